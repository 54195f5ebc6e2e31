using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Running;

/// <summary>
/// Records a notebook's run: each cell's outputs and outcome. It also reports the progress.
/// </summary>
internal sealed class RunRecord(IReadOnlyList<Cell> cells, RunOptions options, IProgress<CellProgress>? progress)
{
    private readonly CellRecord[] _records = [.. cells.Select(_ => new CellRecord(options))];
    private readonly CellRun[] _runs = new CellRun[cells.Count];
    private readonly string?[] _failedWork = new string?[cells.Count];
    private volatile int _current;

    /// <summary>The index of the cell that runs.</summary>
    internal int Current => _current;

    /// <summary>A cell's outputs so far.</summary>
    internal CellRecord Of(int index) => _records[index];

    /// <summary>A cell's number in messages, from 1. A copy has its original's number.</summary>
    internal int NumberOf(int index)
    {
        var earlier = cells[index].CopyOf is { } id ? cells.TakeWhile(cell => cell.Id != id) : cells.Take(index);
        return earlier.Count(cell => cell.CopyOf is null) + 1;
    }

    /// <summary>A cell begins.</summary>
    internal void Begin(int index)
    {
        _current = index;
        Tell(index, null, null);
    }

    /// <summary>Tells what the cell that runs is waiting for.</summary>
    internal void Note(string note) => Tell(_current, null, note);

    /// <summary>
    /// A cell's background work has not caught an exception. A program would have crashed, so the
    /// cell fails, even if it has ended.
    /// </summary>
    internal void FailWork(int index, ErrorOutput error)
    {
        _records[index].Add(error);
        _failedWork[index] ??= $"Its background work has failed. {CellErrors.Sentence(error)}";
    }

    /// <summary>A cell has ended.</summary>
    internal void End(
        int index, CellOutcome outcome, string? reason, IReadOnlyList<ErrorOutput> errors, TimeSpan elapsed)
    {
        foreach (var error in errors) _records[index].Add(error);
        if (outcome != CellOutcome.Failed && cells[index].WhyNotRun is { } why)
            (outcome, reason) = (CellOutcome.NotRun, why);
        if (outcome == CellOutcome.Failed && cells[index].Has(CellTag.RaisesException))
            outcome = CellOutcome.Succeeded;
        _runs[index] = new CellRun(cells[index].Id, outcome, reason, [], elapsed);
        Tell(index, Latest(index), null);
    }

    /// <summary>The cells after one that ended the process are not run.</summary>
    internal void LeaveOutAfter(int index)
    {
        // No tag excuses the end of the process.
        _runs[index] = _runs[index] with { Outcome = CellOutcome.Failed };
        for (var left = index + 1; left < cells.Count; left++)
        {
            End(
                left,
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
    internal NotebookRun Whole(TimeSpan elapsed) => new([.. _runs.Select((_, index) => Latest(index))], elapsed);

    private CellRun Latest(int index)
    {
        var run = _runs[index] with { Outputs = _records[index].Outputs() };
        var fails = run.Outcome == CellOutcome.Succeeded && !cells[index].Has(CellTag.RaisesException);
        return fails && _failedWork[index] is { } why ? run with { Outcome = CellOutcome.Failed, Reason = why } : run;
    }

    private void Tell(int index, CellRun? run, string? note) =>
        progress?.Report(new CellProgress(index, cells.Count, cells[index], run, note));
}
