using Workbook.Site.Notebooks;

namespace Workbook.Site.Running;

/// <summary>Runs notebooks, each in a process of its own.</summary>
public static class NotebookRunner
{
    /// <summary>
    /// Runs every code cell of a notebook, in order, in a new process whose working directory is
    /// the notebook's folder.
    /// </summary>
    /// <param name="notebook">What to run.</param>
    /// <param name="options">Limits.</param>
    /// <param name="progress">Told when a cell begins and ends; called on any thread.</param>
    /// <param name="cancellationToken">Ends the notebook's process and all that it started.</param>
    /// <exception cref="OperationCanceledException">The run was cancelled.</exception>
    /// <exception cref="InvalidOperationException">The process could not be started.</exception>
    public static async Task<NotebookRun> RunAsync(
        Notebook notebook,
        RunOptions options,
        IProgress<CellProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        var cells = notebook.CellsToRun();
        if (cells.Count == 0) return new NotebookRun([], TimeSpan.Zero);
        var run = new RunningNotebook(Path.GetDirectoryName(notebook.Path)!, cells, options, progress);
        return await run.ToEndAsync(cancellationToken);
    }
}

/// <summary>
/// Runs one notebook; <see cref="NotebookRunner.RunAsync"/> is the one that does it here.
/// </summary>
public delegate Task<NotebookRun> RunNotebook(
    Notebook notebook, RunOptions options, IProgress<CellProgress>? progress, CancellationToken cancellationToken);

/// <summary>
/// An engine that can't be used. The message is one sentence: what is missing, and what to do.
/// </summary>
public sealed class EngineException(string message, Exception? inner = null)
    : InvalidOperationException(message, inner);

/// <summary>
/// News of a notebook that runs: a cell began, does something that takes time, or ended.
/// </summary>
/// <param name="Index">Which code cell, from 0.</param>
/// <param name="Count">How many code cells the notebook has.</param>
/// <param name="Cell">The cell.</param>
/// <param name="Run">What came of it, once it has ended; before that null.</param>
/// <param name="Note">What it waits for, such as a package being restored; otherwise null.</param>
public sealed record CellProgress(int Index, int Count, Cell Cell, CellRun? Run, string? Note);
