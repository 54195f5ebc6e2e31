using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Replays a scenario that records no states, with its nodes' fields and files.</summary>
internal sealed class FieldReplay(ScenarioRun scenario)
{
    private readonly Dictionary<Simulation, ReplayBuilder> _builderByRun = [];
    private readonly HashSet<(string Node, string Field)> _parameters = [];

    /// <summary>Null if the scenario does not give its schedule to a run with nodes.</summary>
    public Replay? Record(Func<Schedule, ScenarioRun> play, string title)
    {
        var rerun = play(scenario.Run.Schedule with { Trace = TraceLimit.Unlimited, Observer = ObserveRun });
        if (rerun.Run.Nodes.Count == 0 || !_builderByRun.TryGetValue(rerun.Run, out var builder)) return null;

        var replay = builder.ToReplay(title);
        return new(title, replay.Nodes, HideConstants(replay.Steps));
    }

    private void ObserveRun(Simulation run)
    {
        if (!run.Trace.IsOn) return;
        var capture = new RunCapture(run, process => DescribeFields(run[process.Self])) { AvoidsInvariantCalls = true };
        var builder = new ReplayBuilder(run, capture);
        builder.AddLandmark("fault", step => step.Kind == ReplayKind.Fault);
        _builderByRun[run] = builder;
    }

    private IEnumerable<(string Field, ReplayView View)> DescribeFields(Node node)
    {
        foreach (var field in NodeFields.Read(node))
        {
            if (field.Kind == FieldKind.Parameter) _parameters.Add((node.Id.Name, field.Label));
            yield return (field.Label, field.Value.ToView());
        }
    }

    /// <summary>Hides the constructor parameters that keep their first value.</summary>
    private List<ReplayStep> HideConstants(IReadOnlyList<ReplayStep> steps)
    {
        var changeCounts = steps.SelectMany(step => step.Changes).CountBy(change => (change.Node, change.Field));
        var fieldsSetOnce = changeCounts.Where(count => count.Value == 1).Select(count => count.Key);
        var constants = fieldsSetOnce.Intersect(_parameters).ToHashSet();
        return [.. steps.Select(KeepVariables)];

        ReplayStep KeepVariables(ReplayStep step) => step with { Changes = [.. step.Changes.Where(IsVariable)] };

        bool IsVariable(ReplayChange change) => !constants.Contains((change.Node, change.Field));
    }
}
