namespace Workbook.Draw;

/// <summary>
/// Checks that a replay's nodes, steps and messages are consistent. One sentence names any problem.
/// </summary>
internal static class ReplayCheck
{
    public static void Validate(Replay replay)
    {
        if (replay.Nodes.Count == 0 || replay.Steps.Count == 0)
            throw new ArgumentException(
                "A replay needs at least one node and one step; the first step is the state that the run begins with.");
        if (replay.Nodes.GroupBy(node => node).FirstOrDefault(group => group.Count() > 1) is { } duplicate)
            throw new ArgumentException($"The node '{duplicate.Key}' is named twice; name each node once.");

        var knownNodes = replay.Nodes.ToHashSet();
        var sentIds = new HashSet<long>();
        var previousTime = TimeSpan.MinValue;
        foreach (var (index, step) in replay.Steps.Index())
        {
            var number = index + 1;
            if (step.Time < previousTime)
                throw new ArgumentException(
                    $"Step {number} is at {Words.Time(step.Time)}, earlier than the previous step; sort them by time.");
            previousTime = step.Time;

            if (ListMentionedNodes(step).FirstOrDefault(node => !knownNodes.Contains(node)) is { } unknownNode)
                throw new ArgumentException(
                    $"Step {number} names the node '{unknownNode}', which is not among the nodes; add it.");

            foreach (var message in step.Sent)
            {
                if (!sentIds.Add(message.Id))
                    throw new ArgumentException(
                        $"Message {message.Id} is sent again in step {number}; give each message a number of its own.");
            }

            if (step.Ended.FirstOrDefault(end => !sentIds.Contains(end.Id)) is { } unsentMessage)
                throw new ArgumentException($"Message {unsentMessage.Id} ends in step {number}, but no step sent it.");
        }
    }

    private static IEnumerable<string> ListMentionedNodes(ReplayStep step)
    {
        if (step.Node is { } node) yield return node;
        foreach (var change in step.Changes) yield return change.Node;
        foreach (var message in step.Sent)
        {
            yield return message.From;
            yield return message.To;
        }

        foreach (var faultyNode in step.Crashed.Concat(step.Restarted)) yield return faultyNode;
        foreach (var (from, to) in step.Cuts ?? [])
        {
            yield return from;
            yield return to;
        }
    }
}
