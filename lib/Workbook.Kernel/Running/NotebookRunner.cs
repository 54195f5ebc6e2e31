using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running;

/// <summary>Runs notebooks, each in a process of its own.</summary>
public static class NotebookRunner
{
    /// <summary>
    /// Runs every code cell of a notebook, in order, in a new process whose working directory is
    /// the notebook's folder.
    /// </summary>
    /// <param name="notebook">The notebook.</param>
    /// <param name="options">Limits.</param>
    /// <param name="progress">Receives the start and the end of each cell, on any thread.</param>
    /// <param name="cancellationToken">Ends the notebook's process and all that it started.</param>
    /// <exception cref="OperationCanceledException">The run was canceled.</exception>
    /// <exception cref="InvalidOperationException">The process could not be started.</exception>
    public static async Task<NotebookRun> RunAsync(
        Notebook notebook,
        RunOptions options,
        IProgress<CellProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        var cells = notebook.ListCellsToRun();
        if (cells.Count == 0) return new NotebookRun([], TimeSpan.Zero);
        var run = new RunningNotebook(Path.GetDirectoryName(notebook.Path)!, cells, options, progress);
        return await run.RunToEndAsync(cancellationToken);
    }
}

/// <summary>Runs one notebook, as <see cref="NotebookRunner.RunAsync"/> does.</summary>
public delegate Task<NotebookRun> RunNotebook(
    Notebook notebook, RunOptions options, IProgress<CellProgress>? progress, CancellationToken cancellationToken);

/// <summary>
/// An engine that can't be used. The message is one sentence: what is missing, and what to do.
/// </summary>
public sealed class EngineException(string message, Exception? inner = null)
    : InvalidOperationException(message, inner);

/// <summary>
/// The progress of a running notebook: a cell began, waits for something, or ended.
/// </summary>
/// <param name="Index">The index of the code cell, from 0.</param>
/// <param name="Count">The number of code cells in the notebook.</param>
/// <param name="Cell">The cell.</param>
/// <param name="Run">Its result; null until it has ended.</param>
/// <param name="Note">
/// The thing that it waits for, such as a package restore or a job's "round 12"; otherwise null.
/// </param>
public sealed record CellProgress(int Index, int Count, Cell Cell, CellRun? Run, string? Note);
