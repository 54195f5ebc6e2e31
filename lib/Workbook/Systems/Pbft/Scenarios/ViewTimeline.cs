using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>Follows a run, and draws each honest replica's views along a time axis.</summary>
internal sealed class ViewTimeline
{
    /// <summary>Each list begins with view 0, and ends with the replica's current view.</summary>
    private readonly Dictionary<NodeId, List<(TimeSpan Since, long View)>> _viewsByReplica = [];

    /// <param name="pbft">A cluster that has just booted.</param>
    public ViewTimeline(PbftCluster pbft)
    {
        foreach (var replica in pbft.HonestReplicas) _viewsByReplica[replica.Self] = [(Since: TimeSpan.Zero, View: 0)];
        pbft.Run.AfterEach += () =>
        {
            foreach (var replica in pbft.HonestReplicas)
            {
                var views = _viewsByReplica[replica.Self];
                if (replica.View != views[^1].View) views.Add((pbft.Run.Now.SinceStart, replica.View));
            }
        };
    }

    /// <summary>The views from the start of the run up to this time.</summary>
    public StripDiagram DrawUntil(TimeSpan end)
    {
        var rows = _viewsByReplica.Keys.Select(replica => DrawRow(replica, end));
        return new("The view of each replica", rows) { Ticks = [(0, "0"), (end.TotalMilliseconds, Words.Time(end))] };
    }

    private Strip DrawRow(NodeId replica, TimeSpan end)
    {
        var views = _viewsByReplica[replica];
        var cells = new List<StripCell>();
        for (var index = 0; index < views.Count; index++)
        {
            var (since, view) = views[index];
            var until = index + 1 < views.Count ? views[index + 1].Since : end;
            if (until > end) until = end;
            if (since < until)
                cells.Add(new StripCell(since.TotalMilliseconds, until.TotalMilliseconds, $"{view}", Hue: (int)view));
        }

        return new Strip(replica.Name, cells);
    }
}
