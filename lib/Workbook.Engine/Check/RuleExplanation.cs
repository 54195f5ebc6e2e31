using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// The effect of a rule that acts inside a machine, so that no message in its story shows it.
/// </summary>
/// <param name="Rule">The rule's name.</param>
/// <param name="Clause">Completes “With the rule, …”, without a full stop.</param>
public sealed record RuleExplanation(string Rule, string Clause)
{
    /// <summary>
    /// Picks the event of the first frame in which the rule would act. Without a match, the
    /// sentence goes under the last frame.
    /// </summary>
    public Func<TraceRecord, bool>? When { get; init; }

    internal Story AddTo(Story story)
    {
        var place = story.Frames.SkipLast(1)
            .TakeWhile(frame => !frame.IsWhereRuleActs)
            .TakeWhile(frame => frame.Subject is not TraceRecord record || When?.Invoke(record) != true)
            .Count();
        var frames = story.Frames.Select(
            (frame, index) => frame with { Otherwise = index == place ? $"With the rule, {Clause}." : "" });
        return story with { Frames = [.. frames] };
    }
}
