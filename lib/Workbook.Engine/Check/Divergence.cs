using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The place where a run without a rule first differs from the run with it.</summary>
/// <param name="Record">The event of the run without the rule.</param>
/// <param name="SentenceWithRule">A sentence that says what happens there with the rule.</param>
internal sealed record Divergence(TraceRecord Record, string SentenceWithRule)
{
    /// <summary>A shorter wait is a side effect, such as a message of another size.</summary>
    private static readonly TimeSpan MinNoticeableDelay = TimeSpan.FromMilliseconds(0.5);

    private sealed record Step(TraceRecord Record, string Clause)
    {
        public bool IsAction => Record.Kind is TraceKind.Sent or TraceKind.State or TraceKind.Note;
    }

    /// <summary>
    /// Finds the first machine that has seen the same events in both runs, and yet acts
    /// differently. Where the rule only makes a machine wait, this is the first action that comes
    /// too early.
    /// </summary>
    /// <param name="withoutRule">The run without the rule.</param>
    /// <param name="withRule">The run with it.</param>
    /// <param name="canShow">Picks the events at which a story may show the divergence.</param>
    /// <returns>Null when the traces show no such difference.</returns>
    public static Divergence? Find(Simulation withoutRule, Simulation withRule, Func<TraceRecord, bool> canShow)
    {
        var stepsWithoutRule = GroupStepsByNode(withoutRule);
        var stepsWithRule = GroupStepsByNode(withRule);
        return FindEarliest(CompareActions) ?? FindEarliest(CompareTimes);

        Divergence? FindEarliest(Func<List<Step>, List<Step>, Divergence?> compare) => stepsWithoutRule
            .Select(nodeSteps => compare([.. nodeSteps], [.. stepsWithRule[nodeSteps.Key]]))
            .OfType<Divergence>()
            .Where(divergence => canShow(divergence.Record))
            .MinBy(divergence => divergence.Record.Index);
    }

    /// <summary>Describes the first of one machine's steps that differs between the runs.</summary>
    private static Divergence? CompareActions(List<Step> withoutRule, List<Step> withRule)
    {
        var commonCount = CountCommonSteps(withoutRule, withRule);
        var step = withoutRule.ElementAtOrDefault(commonCount);
        var stepWithRule = withRule.ElementAtOrDefault(commonCount);
        var actionWithRule = stepWithRule is { IsAction: true } ? stepWithRule : null;

        // The machine does not act here without the rule. So the rule can only have added an action
        // to the machine's response to the last common step.
        if (step is not { IsAction: true })
        {
            if (actionWithRule is null || commonCount == 0) return null;
            var lastCommon = commonCount - 1;
            var followsAtOnce = actionWithRule.Record.Time == withRule[lastCommon].Record.Time;
            if (!followsAtOnce) return null;
            var sentence = $"With the rule, one more step follows: {actionWithRule.Clause}.";
            return new(withoutRule[lastCommon].Record, sentence);
        }

        var record = step.Record;

        // The step is extra if the run with the rule skips it, and does nothing in its place.
        var nextStep = withoutRule.ElementAtOrDefault(commonCount + 1);
        var isExtraStep = actionWithRule is null || actionWithRule.Clause == nextStep?.Clause;

        // An extra note, such as "votes again", already says what went wrong.
        if (record.Kind == TraceKind.Note && isExtraStep) return new(record, "The rule prevents this.");
        if (actionWithRule is not null) return new(record, $"With the rule, {actionWithRule.Clause}.");
        if (record.Kind != TraceKind.Sent) return new(record, $"With the rule, {record.Node} stays as it was.");

        var isSentLater = withRule.Skip(commonCount).Any(laterStep => laterStep.Clause == step.Clause);
        var ending = isSentLater ? " yet." : ".";
        return new(record, $"With the rule, {record.Node} does not send this message{ending}");
    }

    /// <summary>Describes the first of one machine's actions that the rule delays.</summary>
    private static Divergence? CompareTimes(List<Step> withoutRule, List<Step> withRule)
    {
        var commonCount = CountCommonSteps(withoutRule, withRule);
        for (var index = 0; index < commonCount; index++)
        {
            var step = withoutRule[index];
            var delay = withRule[index].Record.Time - step.Record.Time;
            if (step.IsAction && delay >= MinNoticeableDelay)
                return new(step.Record, $"With the rule, this happens {Words.RoundTime(delay)} later.");
        }

        return null;
    }

    private static int CountCommonSteps(List<Step> left, List<Step> right) =>
        left.Zip(right).TakeWhile(pair => pair.First.Clause == pair.Second.Clause).Count();

    private static ILookup<NodeId, Step> GroupStepsByNode(Simulation run)
    {
        var words = new TraceWords(run);
        List<Step> steps = [];
        foreach (var record in run.Trace.Records)
        {
            if (record.Node.Name is null || record.Kind == TraceKind.Dropped) continue;
            if (record.Time.SinceStart < run.View.StartTime) continue;
            if (record.Message is { } message && !run.View.Shows(message)) continue;
            if (words.ClauseOf(record) is { } clause) steps.Add(new Step(record, clause));
        }

        return steps.ToLookup(step => step.Record.Node);
    }
}
