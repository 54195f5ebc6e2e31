namespace Workbook.Draw;

/// <summary>The state of a whole run between two steps.</summary>
internal sealed class ReplayState
{
    private readonly Dictionary<string, List<(string Field, ReplayView View)>> _fieldsByNode = [];
    private readonly List<string> _downNodes = [];
    private readonly List<ReplayVerdict> _verdicts = [];
    private IReadOnlyList<(string From, string To)> _cuts = [];

    public IReadOnlyList<string> DownNodes => _downNodes;

    public IReadOnlyList<ReplayVerdict> Verdicts => _verdicts;

    public IReadOnlyList<(string From, string To)> Cuts => _cuts;

    /// <summary>A node's fields, in the order in which they first came.</summary>
    public IReadOnlyList<(string Field, ReplayView View)> this[string node] =>
        _fieldsByNode.TryGetValue(node, out var fields) ? fields : [];

    public void Apply(ReplayStep step)
    {
        foreach (var change in step.Changes) Apply(change);
        _downNodes.AddRange(step.Crashed.Where(node => !_downNodes.Contains(node)));
        _downNodes.RemoveAll(step.Restarted.Contains);
        foreach (var verdict in step.Verdicts)
        {
            var index = _verdicts.FindIndex(known => known.Property == verdict.Property);
            if (index < 0) _verdicts.Add(verdict);
            else _verdicts[index] = verdict;
        }

        _cuts = step.Cuts ?? _cuts;
    }

    /// <summary>
    /// One step that leads from nothing to the state after the step at the index, with the messages
    /// then in flight.
    /// </summary>
    public static ReplayStep MergeStepsThrough(Replay replay, int index)
    {
        var state = new ReplayState();
        var done = replay.Steps.Take(index + 1).ToList();
        done.ForEach(state.Apply);
        var ended = done.SelectMany(step => step.Ended).Select(end => end.Id).ToHashSet();
        // A duplicated message may have arrived once and still be in flight.
        ended.ExceptWith(replay.Steps.Skip(index + 1).SelectMany(step => step.Ended).Select(end => end.Id));
        return new(done[^1].Time, done[^1].Text, done[^1].Node, ReplayKind.Start)
        {
            Changes = [.. replay.Nodes.SelectMany(
                node => state[node].Select(field => new ReplayChange(node, field.Field, field.View)))],
            Sent = [.. done.SelectMany(step => step.Sent).Where(message => !ended.Contains(message.Id))],
            Crashed = [.. state._downNodes],
            Verdicts = [.. state._verdicts],
            Cuts = state._cuts,
            Source = done[^1].Source,
        };
    }

    private void Apply(ReplayChange change)
    {
        if (!_fieldsByNode.TryGetValue(change.Node, out var fields)) _fieldsByNode[change.Node] = fields = [];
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
