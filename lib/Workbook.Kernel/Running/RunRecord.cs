using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running;

/// <summary>
/// Records a notebook's run: each cell's outputs and outcome. It also reports the progress.
/// </summary>
internal sealed class RunRecord(IReadOnlyList<Cell> cells, RunOptions options, IProgress<CellProgress>? progress)
{
    private readonly CellRecord[] _records = [.. cells.Select(_ => new CellRecord(options))];
    private readonly CellRun[] _runs = new CellRun[cells.Count];
    private readonly string?[] _backgroundFailures = new string?[cells.Count];
    private volatile int _current;

    /// <summary>The index of the cell that runs.</summary>
    internal int Current => _current;

    /// <summary>A cell's outputs so far.</summary>
    internal CellRecord RecordOf(int index) => _records[index];

    /// <summary>
    /// A cell's number in messages, from 1. A cell that the render has copied (<see
    /// cref="Cell.CopyOf"/>) has its original's number.
    /// </summary>
    internal int NumberOf(int index)
    {
        var earlier = cells[index].CopyOf is { } id ? cells.TakeWhile(cell => cell.Id != id) : cells.Take(index);
        return earlier.Count(cell => cell.CopyOf is null) + 1;
    }

    /// <summary>A cell begins.</summary>
    internal void BeginCell(int index)
    {
        _current = index;
        ReportProgress(index, run: null, note: null);
    }

    /// <summary>Tells what the cell that runs is waiting for; null ends the wait.</summary>
    internal void ReportWaiting(string? note) => ReportProgress(_current, run: null, note);

    /// <summary>
    /// A cell's background work has not caught an exception. A program would have crashed, so the
    /// cell fails, even if it has ended.
    /// </summary>
    internal void RecordBackgroundError(int index, ErrorOutput error)
    {
        _records[index].Add(error);
        _backgroundFailures[index] ??= $"Its background work has failed. {CellErrors.Summarize(error)}";
    }

    /// <summary>A cell has ended.</summary>
    internal void EndCell(
        int index, CellOutcome outcome, string? reason, IReadOnlyList<ErrorOutput> errors, TimeSpan elapsed)
    {
        foreach (var error in errors) _records[index].Add(error);
        if (outcome != CellOutcome.Failed && cells[index].WhyNotRun is { } why)
        {
            outcome = CellOutcome.NotRun;
            reason = why;
        }

        if (outcome == CellOutcome.Failed && cells[index].HasTag(CellTag.RaisesException))
            outcome = CellOutcome.Succeeded;
        _runs[index] = new CellRun(cells[index].Id, outcome, reason, [], elapsed);
        ReportProgress(index, GetCurrentResult(index), note: null);
    }

    /// <summary>The cells after one that ended the process are not run.</summary>
    internal void SkipCellsAfter(int index)
    {
        // A cell that ends the process fails, even if it has the tag raises-exception.
        _runs[index] = _runs[index] with { Outcome = CellOutcome.Failed };
        for (var laterIndex = index + 1; laterIndex < cells.Count; laterIndex++)
        {
            EndCell(
                laterIndex,
                CellOutcome.NotRun,
                $"Not run: cell {NumberOf(index)} ended the notebook's process, so all variables are lost.",
                [],
                TimeSpan.Zero);
        }
    }

    /// <summary>
    /// The whole run. Outputs are read once more: what cells show may have changed after they
    /// ended.
    /// </summary>
    internal NotebookRun ToNotebookRun(TimeSpan elapsed) =>
        new([.. _runs.Select((_, index) => GetCurrentResult(index))], elapsed);

    private CellRun GetCurrentResult(int index)
    {
        var run = _runs[index] with { Outputs = _records[index].ListOutputs() };
        if (run.Outcome != CellOutcome.Succeeded || cells[index].HasTag(CellTag.RaisesException)) return run;
        if (_backgroundFailures[index] is not { } reason) return run;
        return run with { Outcome = CellOutcome.Failed, Reason = reason };
    }

    private void ReportProgress(int index, CellRun? run, string? note) =>
        progress?.Report(new CellProgress(index, cells.Count, cells[index], run, note));
}
