using Workbook.Site.Running;

namespace Workbook.Site.Publishing;

/// <summary>Reports the progress of each notebook, and of the whole render.</summary>
internal sealed class RenderNews(RenderPace pace, IProgress<RenderProgress>? progress)
{
    private readonly Lock _oneAtATime = new();
    private int _told;

    /// <summary>These notebooks need not run.</summary>
    public void Unchanged(IEnumerable<NotebookResult> results)
    {
        foreach (var result in results) Tell(new RenderProgress(result.Name, result.Cells, result.Cells, null, result));
    }

    /// <summary>A notebook begins.</summary>
    public void Begin(string name)
    {
        pace.Begin(name);
        Tell(new RenderProgress(name, 0, 0, null, null));
    }

    /// <summary>Receives the progress of one notebook's cells.</summary>
    public IProgress<CellProgress> Of(string name) => new Cells(this, name);

    /// <summary>A notebook has ended.</summary>
    /// <returns>The time that it took.</returns>
    public TimeSpan End(NotebookResult result)
    {
        var took = pace.End(result.Name);
        Tell(new RenderProgress(result.Name, result.Cells, result.Cells, null, result));
        return took;
    }

    private void Advance(string name, int done, int count, string? note)
    {
        pace.Advance(name, done, count);
        Tell(new RenderProgress(name, done, count, note, null));
    }

    /// <summary>Reports on the caller's thread, so that the order is kept.</summary>
    private void Tell(RenderProgress news)
    {
        if (progress is null) return;
        lock (_oneAtATime)
        {
            if (news.Result is not null) _told++;
            progress.Report(news with { Ended = _told, Total = pace.Total, Left = pace.Left() });
        }
    }

    /// <summary>Turns a cell's progress into progress of the render.</summary>
    private sealed class Cells(RenderNews news, string name) : IProgress<CellProgress>
    {
        public void Report(CellProgress cell)
        {
            var done = cell.Index + (cell.Run is null ? 0 : 1);
            news.Advance(name, done, cell.Count, cell.Note);
        }
    }
}
