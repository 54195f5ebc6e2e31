using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Replays a scenario that records no states, with its nodes' fields and files.</summary>
internal sealed class FieldReplay(ScenarioRun scenario)
{
    private readonly Dictionary<Simulation, ReplayBuilder> _builders = [];
    private readonly HashSet<(string Node, string Field)> _parameters = [];

    /// <summary>Null if the scenario does not give its schedule to a run with nodes.</summary>
    public Replay? Record(Func<Schedule, ScenarioRun> play, string title)
    {
        var again = play(scenario.Run.Schedule with { Trace = TraceLimit.Unlimited, Observer = Observe });
        if (again.Run.Nodes.Count == 0 || !_builders.TryGetValue(again.Run, out var builder)) return null;
        var replay = builder.ToReplay(title);
        var steps = HideConstants(replay.Steps);
        if (scenario.Violation is { } violation) AddEnding(steps, violation);
        return new(title, replay.Nodes, steps);
    }

    /// <summary>A deadline or a history is judged after the last event.</summary>
    private void AddEnding(List<ReplayStep> steps, string violation)
    {
        if (steps.Exists(step => step.Verdicts.Any(verdict => !verdict.Holds))) return;
        var property = scenario.Property ?? "no process throws";
        steps[0] = steps[0] with { Verdicts = [.. steps[0].Verdicts, new(property, true)] };
        steps.Add(new(steps[^1].Time, "the run ends", null, ReplayKind.Other)
        {
            Verdicts = [new(property, false)],
            Remarks = [violation],
        });
    }

    private void Observe(Simulation run)
    {
        if (!run.Trace.IsOn) return;
        var builder = new ReplayBuilder(run, process => Describe(run[process.Self])) { IsPassive = true };
        builder.AddLandmark("fault", step => step.Kind == ReplayKind.Fault);
        _builders[run] = builder;
    }

    private IEnumerable<(string Field, ReplayView View)> Describe(Node node)
    {
        foreach (var field in NodeFields.Read(node))
        {
            if (field.Kind == FieldKind.Parameter) _parameters.Add((node.Id.Name, field.Label));
            yield return (field.Label, field.Value.ToView());
        }
    }

    private List<ReplayStep> HideConstants(IReadOnlyList<ReplayStep> steps)
    {
        var constants = steps.SelectMany(step => step.Changes).CountBy(change => (change.Node, change.Field))
            .Where(changes => changes.Value == 1).Select(changes => changes.Key).Intersect(_parameters).ToHashSet();
        return [.. steps.Select(step => step with
        {
            Changes = [.. step.Changes.Where(change => !constants.Contains((change.Node, change.Field)))],
        })];
    }
}
