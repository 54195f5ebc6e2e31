using Workbook.Site.Notebooks;
using Workbook.Site.Running;
using Workbook.Site.Running.Packages;

namespace Workbook.Site.Exporting;

/// <summary>Turns a notebook into a program. A page process does this work.</summary>
internal static class ProgramWriter
{
    /// <summary>Writes the program, and leaves out the cells that do not compile.</summary>
    internal static async Task<ExportedProgram> WriteAsync(Notebook notebook, ExportOptions options)
    {
        var folder = Path.GetDirectoryName(notebook.Path)!;
        var cells = ExportedCell.Of(notebook, options.WithEcosystem);
        var libraries = new LibraryProjects(folder, options.Root, cells);
        await RestoreAsync(folder, cells, libraries);
        new CellChain(folder, cells).Bind();
        CellNames.Settle(cells);
        foreach (var cell in cells.Where(cell => cell.IsKept)) CellCode.Write(cell);

        var program = new ProgramText(notebook, cells, libraries, options);
        // Each round leaves out at least one cell or one `using`.
        while (true)
        {
            var text = program.Write();
            var packages = cells.Where(cell => cell.IsKept).SelectMany(cell => cell.PackageFiles);
            var errors = ProgramCheck.Errors(text, libraries.Files.Concat(packages));
            if (ProgramCheck.Blame(errors, program, cells)) continue;
            var notices = libraries.Notices.Concat(cells.Where(cell => !cell.IsKept).Select(cell => cell.Notice));
            return CellChain.FirstError(errors) is { } left
                ? new ExportedProgram(text, [.. notices, $"the program is written, but {left}."], Compiles: false)
                : new ExportedProgram(text, [.. notices], Compiles: true);
        }
    }

    /// <summary>
    /// Restores the packages, because a cell's names can't be resolved without them. A cell whose
    /// package is unavailable is left out.
    /// </summary>
    private static async Task RestoreAsync(string folder, IReadOnlyList<ExportedCell> cells, LibraryProjects libraries)
    {
        var kept = cells.Where(cell => cell.IsKept).ToList();
        if (!kept.Any(cell => cell.Packages.Count > 0)) return;
        var plan = new RestorePlan(
            [.. kept.Select(cell => cell.Cell)], new PackageRestore(folder, new RunOptions()), CancellationToken.None);
        foreach (var cell in kept)
        {
            if (plan.For(cell.Cell) is not { } restore) continue;
            var result = await restore;
            cell.PackageFiles = result.Packages?.Without(libraries.Files) ?? [];
            if (result.Problem is { } problem) cell.LeaveOut(problem);
        }
    }
}

/// <summary>The options for exporting a notebook as a program.</summary>
public sealed record ExportOptions
{
    /// <summary>
    /// The program's file; paths in the program start at its folder. A relative path starts at the
    /// working directory.
    /// </summary>
    public required string Output { get; init; }

    /// <summary>The repository's folder, whose library the program is built with.</summary>
    public required string Root { get; init; }

    /// <summary>
    /// Whether cells tagged <c>ecosystem</c> are kept, which need packages from outside.
    /// </summary>
    public bool WithEcosystem { get; init; }
}

/// <summary>A notebook as a program.</summary>
/// <param name="Text">The program's source, lines ended by <c>\n</c>.</param>
/// <param name="Notices">
/// One sentence for each cell that is left out, and one if the rest still does not compile.
/// </param>
/// <param name="Compiles">Whether the program compiles.</param>
public sealed record ExportedProgram(string Text, IReadOnlyList<string> Notices, bool Compiles);
