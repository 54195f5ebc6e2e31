using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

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

    /// <summary>The same, after a move that the protocol is not built for.</summary>
    Lesson,

    /// <summary>The check's own code has thrown.</summary>
    Stopped,
}

/// <summary>The last words of a check's run.</summary>
internal sealed partial record CheckEnding(EndingKind Kind, string Headline, string Text)
{
    private const int LongestText = 300;
    private const string Invitation = "Your turn: go to any moment, and crash a machine or cut a link.";

    public bool IsAccusation => Kind is EndingKind.Stuck or EndingKind.Broken;

    /// <summary>Whether no later move can make the run go on.</summary>
    public bool IsFinal => Kind is EndingKind.Broken or EndingKind.Lesson or EndingKind.Stopped;

    public static CheckEnding Of(Playback playback, ScenarioRun result, ScenarioRun? found, bool hasMoves)
    {
        var excess = playback.ExcessMoves is { Count: > 0 } moves ? CheckNarration.DescribeExcess(moves) : null;
        var harm = Words.Cut(DescribeHarm(result), LongestText);
        if (found is { Broken.IsLiveness: true })
            return new(EndingKind.Stuck, "The run is stuck.", Join(DescribeMissing(found), DescribeWaits(playback)));
        if (playback.Error is not null || (hasMoves && result.Broken is { IsInconclusive: true }))
        {
            var error = Words.Cut(playback.Error ?? harm, LongestText);
            return new(EndingKind.Stopped, "The check can't go on from here.", Join(error, excess));
        }

        if (result.Broken is { IsLiveness: true } late)
        {
            var advice = excess ?? (hasMoves ? "Undo a fault, and see whether the run goes on." : null);
            var headline = $"The check still waits until “{late.Property.Name}”.";
            return new(EndingKind.Waiting, headline, Join(DescribeWaits(playback), advice));
        }

        if (result.Violation is not null)
        {
            var kind = excess is null ? EndingKind.Broken : EndingKind.Lesson;
            // The verdict above the stage has the counterexample's headline.
            return new(kind, found is null ? $"{result.Headline}." : "The run goes wrong here.", Join(harm, excess));
        }

        return playback.IsTooLong
            ? new(EndingKind.Waiting, "The run goes on like this.", Join(DescribeWaits(playback), excess))
            : new(EndingKind.Finished, "No property has broken.", excess ?? Invitation);
    }

    /// <summary>A stage shows no history, so its shorthand, such as Wx1, is spelled out.</summary>
    private static string DescribeHarm(ScenarioRun result)
    {
        if (result.Broken?.Property != Property.Linearizability) return result.Harm;
        var text = RegisterCall().Replace(result.Harm, call => (call.Value[0], call.Groups["value"].Value) switch
        {
            ('W', var value) => $"the write of {value}",
            (_, "nil") => "the empty read",
            (_, var value) => $"the read of {value}",
        });
        return string.Concat(StepNumber().Split(text).Select(Words.Capital));
    }

    /// <summary>The property's own words, without the last sentence, about its deadline.</summary>
    private static string DescribeMissing(ScenarioRun stuck) =>
        Words.Cut(stuck.Harm[..(stuck.Harm.LastIndexOf(". ", StringComparison.Ordinal) + 1)], LongestText);

    private static string DescribeWaits(Playback playback) => Join([.. playback.DescribeWaits().Take(2)]);

    private static string Join(params string?[] sentences) =>
        string.Join(' ', sentences.Where(sentence => !string.IsNullOrEmpty(sentence)));

    [GeneratedRegex(@"\b[RW]x(?<value>\d+|nil)\b\??")]
    private static partial Regex RegisterCall();

    [GeneratedRegex(@"\(\d+\) ")]
    private static partial Regex StepNumber();
}
