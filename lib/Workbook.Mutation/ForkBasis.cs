namespace Workbook.Mutation;

/// <summary>One way to compile a fork: its changes, and the files to which they apply.</summary>
/// <param name="Folder">The fork.</param>
/// <param name="Sources">Today's library, or the files that the fork was copied from.</param>
/// <param name="Changes">The whole text of each file that the reader has changed or added.</param>
internal sealed record ForkBasis(ForkFolder Folder, SourceSet Sources, Dictionary<string, string> Changes)
{
    /// <summary>
    /// The systems that are built on the forked one, but don't compile with its files.
    /// </summary>
    public IReadOnlyList<string> LeftOutSystems { get; init; } = [];

    /// <summary>
    /// The lines that a result must add, each after a line break; empty for none.
    /// </summary>
    public string Note
    {
        get
        {
            if (Sources.IsLibrary) return "";
            var note = $"\nAn update of the workbook has changed {Folder.System}, and your changes no longer fit it. "
                + "So we ran your fork from its own files, and compared it with the code that you started from.";
            if (LeftOutSystems.Count == 0) return note;
            return $"{note}\nWe left out {string.Join(" and ", LeftOutSystems)}, "
                + "whose current code does not compile with your files.";
        }
    }
}
