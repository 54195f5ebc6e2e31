using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Picks the run that shows a working protocol best: it has every type of message, and is short.
/// It has no planned faults, so that a viewer has room for their own.
/// </summary>
internal static class GoodRun
{
    private const int MaxSeeds = 8;
    private const int IdealMessageCount = 20;

    public static Schedule? Choose(Exploration exploration)
    {
        var noFaults = new PositionSet([]);
        return Choose(exploration, noFaults) ?? Choose(exploration, faults: null);
    }

    /// <summary>Plays the first seeds with these planned faults. Null means all of them.</summary>
    private static Schedule? Choose(Exploration exploration, PositionSet? faults)
    {
        var deadlineFactor = exploration.IsSlow ? LateRuns.DeadlineFactor : 1;
        List<(Simulation Run, int StateCount)> runs = [];
        for (var seed = 0; seed < Math.Min(exploration.Runs, MaxSeeds); seed++)
        {
            var schedule = Schedule.FromSeed((ulong)seed) with { Faults = faults, DeadlineFactor = deadlineFactor };
            var playback = new Playback(exploration, schedule);
            var states = CollectStates(playback);
            var result = playback.Play();
            var isGood = result.Outcome.Verdict == Verdict.Yes && playback.Error is null;
            if (isGood && playback.Run.Nodes.Count > 0) runs.Add((playback.Run, states.Count));
            if (playback.IsTooLong) break;
        }

        return runs
            .OrderBy(candidate => RankRun(candidate.Run))
            .ThenByDescending(candidate => candidate.StateCount)
            .Select(candidate => candidate.Run.Schedule)
            .FirstOrDefault();
    }

    /// <summary>
    /// Returns a set that fills with the nodes' field values while the run plays. Of two similar
    /// runs, the one with more values shows more of the protocol's work.
    /// </summary>
    private static HashSet<(Node, NodeField)> CollectStates(Playback playback)
    {
        HashSet<(Node, NodeField)> states = [];
        playback.Changed += changedNode =>
        {
            // Only the first events count, so a run gains nothing by being long.
            if (playback.Run.Events > IdealMessageCount) return;
            foreach (var node in playback.Run.Nodes)
            {
                if (changedNode is not null && node != changedNode) continue;
                foreach (var field in NodeFields.Read(node)) states.Add((node, field));
            }
        };
        return states;
    }

    /// <summary>A sort key that puts the best run first.</summary>
    private static (int, int, int) RankRun(Simulation run)
    {
        var sends = run.Trace.Records.Where(record => record.Kind == TraceKind.Sent).ToList();
        var messageTypeCount = sends.DistinctBy(record => record.Message!.GetType()).Count();
        var downNodeCount = run.Nodes.Count(node => !node.IsUp);
        var distanceFromIdeal = Math.Abs(sends.Count - IdealMessageCount);
        return (-messageTypeCount, downNodeCount, distanceFromIdeal);
    }
}
