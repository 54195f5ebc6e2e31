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
        // The index of the first frame in which the rule acts, or else that of the last frame.
        var ruleFrameIndex = story.Frames.SkipLast(1).TakeWhile(frame => !IsWhereRuleActs(frame)).Count();
        List<StoryFrame> frames = [];
        foreach (var (index, frame) in story.Frames.Index())
        {
            var sentence = index == ruleFrameIndex ? $"With the rule, {Clause}." : "";
            frames.Add(frame with { Otherwise = sentence });
        }

        return story with { Frames = frames };
    }

    private bool IsWhereRuleActs(StoryFrame frame)
    {
        if (frame.IsWhereRuleActs) return true;
        return frame.Subject is TraceRecord record && When is not null && When(record);
    }
}
