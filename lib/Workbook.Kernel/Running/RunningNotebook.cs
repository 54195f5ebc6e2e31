using System.Diagnostics;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running.Packages;

namespace Workbook.Kernel.Running;

/// <summary>
/// One run of a notebook. It sends the cells to the process one by one, keeps their outputs, and
/// stops when the process dies.
/// </summary>
internal sealed class RunningNotebook(
    string folder, IReadOnlyList<Cell> cells, RunOptions options, IProgress<CellProgress>? progress)
{
    private readonly RunRecord _record = new(cells, options, progress);
    private readonly Dictionary<long, (int Cell, int Place)> _locationsByValueId = [];

    internal async Task<NotebookRun> RunToEndAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var plan = new RestorePlan(cells, new PackageRestore(folder, options), stop.Token);
        var start = Stopwatch.GetTimestamp();
        CellProcess? process = null;
        try
        {
            process = await CellProcess.StartAsync(folder, options, OnReport, stop.Token);
            for (var i = 0; i < cells.Count; i++)
            {
                await RunCellAsync(i, process, plan, stop.Token);
                if (process.HasExited)
                {
                    _record.SkipCellsAfter(i);
                    break;
                }
            }
        }
        finally
        {
            if (process is not null) await process.DisposeAsync();
            await stop.CancelAsync();
            await plan.WaitForAllAsync();
        }

        return _record.ToNotebookRun(Stopwatch.GetElapsedTime(start));
    }

    private async Task RunCellAsync(int index, CellProcess process, RestorePlan plan, CancellationToken stop)
    {
        _record.BeginCell(index);
        var restored = await WaitForRestoreAsync(index, plan, stop);
        var start = Stopwatch.GetTimestamp();
        var source = cells[index];
        var number = _record.NumberOf(index);
        var cell = new RunCell(number, source.Source, source.Tags, restored?.Packages, restored?.Problem);
        var result = await process.RunAsync(cell with { Id = index }, interrupt: CancellationToken.None);
        _record.EndCell(index, result.Outcome, result.Reason, result.Errors, Stopwatch.GetElapsedTime(start));
    }

    private async Task<RestoreResult?> WaitForRestoreAsync(
        int index, RestorePlan plan, CancellationToken cancellationToken)
    {
        if (plan.For(cells[index]) is not { } restore) return null;
        if (!restore.IsCompleted) _record.ReportWaiting($"restoring {plan.NamesByCellId[cells[index].Id]}");
        return await restore.WaitAsync(cancellationToken);
    }

    private void OnReport(HostReport report)
    {
        var index = (report as CellReport)?.Cell ?? _record.Current;
        var cell = _record.RecordOf(index);
        switch (report)
        {
            case Printed printed:
                cell.Print(printed.IsError, printed.Text);
                break;
            case ProgressChanged changed:
                _record.ReportWaiting(changed.Text);
                break;
            case TextDropped dropped:
                cell.NoteDropped(dropped.Bytes);
                break;
            case ValuesWithheld withheld:
                cell.NoteWithheld(withheld.Values, withheld.Bytes);
                break;
            case WorkFailed { IsUncaught: true } failed:
                _record.RecordBackgroundError(index, failed.Error);
                break;
            case WorkFailed failed:
                cell.Print(isError: true, failed.ToText());
                break;
            case Shown shown:
                var outputIndex = cell.Add(new DisplayOutput(shown.Data));
                _locationsByValueId[shown.Id] = (index, outputIndex);
                break;
            case ValueUpdated update when _locationsByValueId.TryGetValue(update.Id, out var location):
                _record.RecordOf(location.Cell).Replace(location.Place, new DisplayOutput(update.Data));
                break;
        }
    }
}
