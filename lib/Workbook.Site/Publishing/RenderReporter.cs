using Workbook.Kernel.Running;

namespace Workbook.Site.Publishing;

/// <summary>Reports the progress of each notebook, and of the whole render.</summary>
internal sealed class RenderReporter(int notebookCount, IProgress<RenderProgress>? progress)
{
    private readonly Lock _lock = new();
    private int _endedCount;

    /// <summary>These notebooks need not run.</summary>
    public void ReportUnchanged(IEnumerable<NotebookResult> results)
    {
        foreach (var result in results) ReportEnd(result);
    }

    /// <summary>A notebook begins.</summary>
    public void ReportStart(string name) => ReportCells(name, doneCells: 0, cellCount: 0, note: null);

    /// <summary>Receives the progress of one notebook's cells.</summary>
    public IProgress<CellProgress> CreateCellReporter(string name) => new CellReporter(this, name);

    /// <summary>A notebook has ended.</summary>
    public void ReportEnd(NotebookResult result) =>
        Report(new RenderProgress(result.Name, DoneCells: result.Cells, CellCount: result.Cells, Note: null, result));

    private void ReportCells(string name, int doneCells, int cellCount, string? note) =>
        Report(new RenderProgress(name, doneCells, cellCount, note, Result: null));

    /// <summary>Reports on the caller's thread, so that the order is kept.</summary>
    private void Report(RenderProgress update)
    {
        if (progress is null) return;
        lock (_lock)
        {
            if (update.Result is not null) _endedCount++;
            progress.Report(update with { EndedNotebooks = _endedCount, TotalNotebooks = notebookCount });
        }
    }

    /// <summary>Turns a cell's progress into progress of the render.</summary>
    private sealed class CellReporter(RenderReporter reporter, string name) : IProgress<CellProgress>
    {
        public void Report(CellProgress cell)
        {
            var doneCells = cell.Index + (cell.Run is null ? 0 : 1);
            reporter.ReportCells(name, doneCells, cell.Count, cell.Note);
        }
    }
}
