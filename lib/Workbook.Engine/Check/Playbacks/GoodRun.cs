using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Picks the run that shows a working protocol best: it has every type of message, and is short.
/// It has no planned faults, so that a viewer has room for their own.
/// </summary>
internal static class GoodRun
{
    private const int Candidates = 8;
    private const int IdealMessages = 20;

    public static Schedule? Choose(Exploration check) =>
        Choose(check, new PositionSet([])) ?? Choose(check, faults: null);

    private static Schedule? Choose(Exploration check, PositionSet? faults)
    {
        var factor = check.IsSlow ? LateRuns.DeadlineFactor : 1;
        List<(Simulation Run, int States)> runs = [];
        for (var seed = 0; seed < Math.Min(check.Runs, Candidates); seed++)
        {
            var schedule = Schedule.FromSeed((ulong)seed) with { Faults = faults, DeadlineFactor = factor };
            var playback = new Playback(check, schedule);
            var states = CollectStates(playback);
            var isGood = playback.Play().Violation is null && playback.Error is null;
            if (isGood && playback.Run.Nodes.Count > 0) runs.Add((playback.Run, states.Count));
            if (playback.IsTooLong) break;
        }

        return runs.OrderBy(good => RankRun(good.Run)).ThenByDescending(good => good.States)
            .Select(good => good.Run.Schedule).FirstOrDefault();
    }

    /// <summary>Of two similar runs, the one that changes more has done its work.</summary>
    private static HashSet<(Node, NodeField)> CollectStates(Playback playback)
    {
        HashSet<(Node, NodeField)> states = [];
        playback.Changed += touched =>
        {
            if (playback.Run.Events > IdealMessages) return;
            foreach (var node in playback.Run.Nodes.Where(other => touched is null || other == touched))
                states.UnionWith(NodeFields.Read(node).Select(field => (node, field)));
        };
        return states;
    }

    private static (int Types, int Crashes, int Length) RankRun(Simulation run)
    {
        var sent = run.Trace.Records.Where(record => record.Kind == TraceKind.Sent).ToList();
        var types = sent.DistinctBy(record => record.Message!.GetType()).Count();
        return (-types, run.Nodes.Count(node => !node.IsUp), Math.Abs(sent.Count - IdealMessages));
    }
}
