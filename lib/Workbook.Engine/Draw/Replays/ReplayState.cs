namespace Workbook.Draw;

/// <summary>The state of a whole run between two steps.</summary>
internal sealed class ReplayState
{
    private readonly Dictionary<string, List<(string Field, ReplayView View)>> _fieldsByNode = [];

    public List<string> DownNodes { get; } = [];

    public List<ReplayVerdict> Verdicts { get; } = [];

    public IReadOnlyList<(string From, string To)> Cuts { get; private set; } = [];

    /// <summary>A node's fields, in the order in which they first came.</summary>
    public IReadOnlyList<(string Field, ReplayView View)> this[string node] =>
        _fieldsByNode.TryGetValue(node, out var fields) ? fields : [];

    public void Apply(ReplayStep step)
    {
        foreach (var change in step.Changes) Apply(change);
        DownNodes.AddRange(step.Crashed.Where(node => !DownNodes.Contains(node)));
        DownNodes.RemoveAll(step.Restarted.Contains);
        foreach (var verdict in step.Verdicts)
        {
            var index = Verdicts.FindIndex(known => known.Property == verdict.Property);
            if (index < 0) Verdicts.Add(verdict);
            else Verdicts[index] = verdict;
        }

        Cuts = step.Cuts ?? Cuts;
    }

    /// <summary>
    /// One step that leads from nothing to the state after the step at the index, with the messages
    /// then in flight.
    /// </summary>
    public static ReplayStep MergeStepsThrough(Replay replay, int index)
    {
        var mergedSteps = replay.Steps.Take(index + 1).ToList();
        var state = new ReplayState();
        foreach (var step in mergedSteps) state.Apply(step);

        var changes = new List<ReplayChange>();
        foreach (var node in replay.Nodes)
        {
            foreach (var (field, view) in state[node]) changes.Add(new(node, field, view));
        }

        // A duplicated message may have arrived once and still be in flight.
        var laterSteps = replay.Steps.Skip(index + 1);
        var endedIds = ListEndedMessageIds(mergedSteps).Except(ListEndedMessageIds(laterSteps)).ToHashSet();
        var sentMessages = mergedSteps.SelectMany(step => step.Sent);

        var lastStep = mergedSteps[^1];
        return new(lastStep.Time, lastStep.Text, lastStep.Node, ReplayKind.Start)
        {
            Changes = [.. changes],
            Sent = [.. sentMessages.Where(message => !endedIds.Contains(message.Id))],
            Crashed = [.. state.DownNodes],
            Verdicts = [.. state.Verdicts],
            Cuts = state.Cuts,
            Source = lastStep.Source,
        };
    }

    private static IEnumerable<long> ListEndedMessageIds(IEnumerable<ReplayStep> steps) =>
        steps.SelectMany(step => step.Ended).Select(end => end.Id);

    private void Apply(ReplayChange change)
    {
        if (!_fieldsByNode.ContainsKey(change.Node)) _fieldsByNode[change.Node] = [];

        var fields = _fieldsByNode[change.Node];
        var index = fields.FindIndex(field => field.Field == change.Field);
        if (change.View is not { } view)
        {
            if (index >= 0) fields.RemoveAt(index);
        }
        else if (index < 0)
        {
            fields.Add((change.Field, view));
        }
        else
        {
            fields[index] = (change.Field, view);
        }
    }
}
