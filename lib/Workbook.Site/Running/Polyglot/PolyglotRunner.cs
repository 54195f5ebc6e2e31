using Workbook.Site.Notebooks;

namespace Workbook.Site.Running.Polyglot;

/// <summary>
/// Runs notebooks in the C# kernel of .NET Interactive, each in a process of its own.
/// </summary>
/// <param name="program">The file of <see cref="KernelProgram"/>.</param>
internal sealed class PolyglotRunner(string program)
{
    /// <inheritdoc cref="NotebookRunner.RunAsync"/>
    internal async Task<NotebookRun> RunAsync(
        Notebook notebook,
        RunOptions options,
        IProgress<CellProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        var cells = notebook.CellsToRun();
        if (cells.Count == 0) return new NotebookRun([], TimeSpan.Zero);
        return await new PolyglotRun(program, Path.GetDirectoryName(notebook.Path)!, cells, options, progress)
            .ToEndAsync(cancellationToken);
    }
}
