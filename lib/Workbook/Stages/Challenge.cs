using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>Something that a reader tries to bring about on a stage.</summary>
/// <param name="Goal">The end of “Can you…”: <c>get two leaders into one term</c>.</param>
/// <param name="IsMet">Says whether it has happened. The stage asks after every event.</param>
public sealed record Challenge(string Goal, Func<bool> IsMet)
{
    /// <summary>A hint that lets a newcomer find the rest of the solution.</summary>
    public required string Hint { get; init; }

    /// <summary>Shown on success: why it happened, and how the real system deals with it.</summary>
    public required string Lesson { get; init; }

    /// <summary>
    /// A script that meets the challenge, which “Show me” leads the reader through. It names the
    /// rule that must be off, if any. A move may end in a cue, a sentence after “ — ” that asks the
    /// reader to make it. The moves before the first cue also happen when the reader tries alone.
    /// </summary>
    public required string SolutionScript { get; init; }

    /// <summary>
    /// The script from which the reader starts, where the solution is a change of the inputs. By
    /// default, the reader starts from the solution's inputs and its moves before the first cue.
    /// </summary>
    public string? StartingScript { get; init; }

    /// <summary>
    /// For a goal that needs a rule off. If the reader tries with the rule on, this recognizes the
    /// record at which the rule prevents the goal, and says how. It returns null for all others.
    /// </summary>
    public Func<TraceRecord, string?>? HowRulePrevents { get; init; }

    /// <summary>
    /// For a goal that needs good timing: says why the chance has passed, and is null while it is
    /// open or still to come. The stage asks after every event. Each time that a sentence appears,
    /// the stage says “Too late”, and offers to take back the reader's last move.
    /// </summary>
    public Func<string?>? WhyTooLate { get; init; }
}
