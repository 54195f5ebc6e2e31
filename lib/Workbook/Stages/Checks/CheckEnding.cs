using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Stages;

/// <summary>The ways in which a check's run ends on its stage.</summary>
internal enum EndingKind
{
    /// <summary>The script is over, and all properties hold.</summary>
    Finished,

    /// <summary>The script still waits, and nobody is to blame.</summary>
    Waiting,

    /// <summary>The check has missed a deadline under its own faults.</summary>
    Stuck,

    /// <summary>A safety property has broken, or a process has thrown.</summary>
    Broken,

    /// <summary>
    /// Like <see cref="Broken"/>, but the protocol is not to blame: the reader has caused a fault
    /// that it is not built for.
    /// </summary>
    Lesson,

    /// <summary>The check's own code has thrown.</summary>
    Stopped,
}

/// <summary>The headline and the text that a stage shows at the end of a check's run.</summary>
internal sealed record CheckEnding(EndingKind Kind, string Headline, string Text)
{
    private const int MaxTextLength = 400;
    private const string Invitation = "Your turn: go to any moment, and crash a machine or cut a link.";

    public bool BlamesProtocol => Kind is EndingKind.Stuck or EndingKind.Broken;

    /// <summary>Whether no later move can make the run go on.</summary>
    public bool IsFinal => Kind is EndingKind.Broken or EndingKind.Lesson or EndingKind.Stopped;

    public static CheckEnding Of(Playback playback, ScenarioRun result, ScenarioRun? counterexample, bool hasMoves)
    {
        // Excess moves are the reader's faults beyond those that the protocol is built for.
        var excessNote = playback.ExcessMoves is { Count: > 0 } moves
            ? CheckNarration.DescribeExcessMoves(moves)
            : null;
        if (counterexample is { Violation.IsLiveness: true })
        {
            var explanation = Words.Cut(CheckFailure.Of(counterexample).Explanation, MaxTextLength);
            var text = Join(DescribeWaits(playback), explanation);
            return new(EndingKind.Stuck, "The run is stuck.", text);
        }

        if (playback.Error is not null || (hasMoves && result.Violation is { IsInconclusive: true }))
        {
            var error = Words.Cut(playback.Error ?? result.Harm, MaxTextLength);
            return new(EndingKind.Stopped, "The check can't go on from here.", Join(error, excessNote));
        }

        if (result.Violation is { IsLiveness: true } livenessViolation)
        {
            var advice = excessNote ?? (hasMoves ? "Undo a fault, and see whether the run goes on." : null);
            var headline = $"The check still waits until “{livenessViolation.Property.Name}”.";
            return new(EndingKind.Waiting, headline, Join(DescribeWaits(playback), advice));
        }

        if (result.HasFinding)
        {
            var kind = excessNote is null ? EndingKind.Broken : EndingKind.Lesson;
            var failure = CheckFailure.Of(result);
            var hasExplanation = failure.Explanation != "";
            var harm = hasExplanation ? Words.Cut(failure.Explanation, MaxTextLength) : failure.Headline;

            // The headline repeats neither the verdict above the stage, nor the text below it.
            var headline = counterexample is null && hasExplanation ? failure.Headline : "The run goes wrong here.";
            return new(kind, headline, Join(harm, excessNote));
        }

        if (playback.IsTooLong)
            return new(EndingKind.Waiting, "The run goes on like this.", Join(DescribeWaits(playback), excessNote));

        if (result.IsUndecided)
            return new(EndingKind.Waiting, "The checker gave up.", "Nobody knows whether this run's history is right.");

        var success = playback.HadFaults
            ? "The protocol has survived the faults of this run."
            : "No property has broken.";
        return new(EndingKind.Finished, success, excessNote ?? Invitation);
    }

    private static string DescribeWaits(Playback playback) => Join([.. playback.DescribeWaits().Take(2)]);

    private static string Join(params string?[] sentences) =>
        string.Join(' ', sentences.Where(sentence => !string.IsNullOrEmpty(sentence)));
}
