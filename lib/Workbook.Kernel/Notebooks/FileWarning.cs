namespace Workbook.Kernel.Notebooks;

/// <summary>A warning about one of the author's files.</summary>
/// <param name="File">The file, as its author knows it.</param>
/// <param name="Cause">Warnings with the same cause repeat one fact.</param>
/// <param name="Sentence">The whole warning.</param>
public sealed record FileWarning(string File, string Cause, string Sentence)
{
    private const int MaxRepeats = 3;
    private const int MaxNamedFiles = 5;

    /// <summary>The sentences to print. A frequent warning appears once, with its count.</summary>
    internal static IEnumerable<string> Summarize(IEnumerable<FileWarning> warnings) =>
        warnings.GroupBy(warning => warning.Cause).SelectMany(group => SummarizeCause([.. group]));

    private static IEnumerable<string> SummarizeCause(List<FileWarning> warnings)
    {
        if (warnings.Count <= MaxRepeats) return warnings.Select(warning => warning.Sentence);

        var files = warnings.Select(warning => warning.File).Distinct().ToList();
        var names = string.Join(", ", files.Take(MaxNamedFiles));
        var rest = files.Count > MaxNamedFiles ? $" and {files.Count - MaxNamedFiles} more" : "";
        return [$"{warnings[0].Sentence} This occurs {warnings.Count} times, for {names}{rest}."];
    }
}
