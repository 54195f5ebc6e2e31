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
        var steps = HideConstants(replay.Steps);
        if (scenario.Message is { } violation) AddEnding(steps, violation);
        return new(title, replay.Nodes, steps);
    }

    /// <summary>
    /// Adds a last step that shows the violation, unless some step already does. A missed deadline
    /// or a wrong history is found only after the last event, and so has no step of its own.
    /// </summary>
    private void AddEnding(List<ReplayStep> steps, string violation)
    {
        var showsViolation = steps.SelectMany(step => step.Verdicts).Any(verdict => !verdict.Holds);
        if (showsViolation) return;

        var property = scenario.Property ?? "no process throws";
        steps[0] = steps[0] with { Verdicts = [.. steps[0].Verdicts, new(property, Holds: true)] };
        steps.Add(new(steps[^1].Time, "the run ends", Node: null, ReplayKind.Other)
        {
            Verdicts = [new(property, Holds: false)],
            Remarks = [violation],
        });
    }

    private void ObserveRun(Simulation run)
    {
        if (!run.Trace.IsOn) return;
        var builder = new ReplayBuilder(run, process => DescribeFields(run[process.Self]))
        {
            AvoidsInvariantCalls = true,
        };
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
