namespace Workbook.Draw;

/// <summary>The state of a whole run between two steps.</summary>
internal sealed class ReplayState
{
    private readonly Dictionary<string, List<(string Field, ReplayView View)>> _fields = [];
    private readonly List<string> _down = [];
    private readonly List<ReplayVerdict> _verdicts = [];
    private IReadOnlyList<(string From, string To)> _cuts = [];

    public IReadOnlyList<string> Down => _down;

    public IReadOnlyList<ReplayVerdict> Verdicts => _verdicts;

    public IReadOnlyList<(string From, string To)> Cuts => _cuts;

    /// <summary>A node's fields, in the order in which they first came.</summary>
    public IReadOnlyList<(string Field, ReplayView View)> this[string node] =>
        _fields.TryGetValue(node, out var own) ? own : [];

    public void Apply(ReplayStep step)
    {
        foreach (var change in step.Changes) Apply(change);
        _down.AddRange(step.Crashed.Where(node => !_down.Contains(node)));
        _down.RemoveAll(step.Restarted.Contains);
        foreach (var verdict in step.Verdicts)
        {
            var at = _verdicts.FindIndex(known => known.Property == verdict.Property);
            if (at < 0) _verdicts.Add(verdict);
            else _verdicts[at] = verdict;
        }

        _cuts = step.Cuts ?? _cuts;
    }

    /// <summary>
    /// One step that leads from nothing to the state after the step at the index, with the messages
    /// then in flight.
    /// </summary>
    public static ReplayStep Before(Replay replay, int index)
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
            Crashed = [.. state._down],
            Verdicts = [.. state._verdicts],
            Cuts = state._cuts,
            Source = done[^1].Source,
        };
    }

    private void Apply(ReplayChange change)
    {
        if (!_fields.TryGetValue(change.Node, out var own)) _fields[change.Node] = own = [];
        var at = own.FindIndex(field => field.Field == change.Field);
        if (change.View is not { } view)
        {
            if (at >= 0) own.RemoveAt(at);
        }
        else if (at < 0)
        {
            own.Add((change.Field, view));
        }
        else
        {
            own[at] = (change.Field, view);
        }
    }
}
