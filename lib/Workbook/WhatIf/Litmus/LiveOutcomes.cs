using System.Globalization;

namespace Workbook.Litmus;

/// <summary>
/// Answers the form of "What can happen?" (<c>Outcomes/outcomes.js</c>), in the reader's
/// browser or in a kernel. Each question says how far its search has come, so any instance can go
/// on with it, even after a restart.
/// </summary>
/// <remarks>
/// A question ends with these lines: the system, the rules that are off, 1 or 0 for failures, 1 or
/// 0 for wrong clocks, and then the programs.
/// </remarks>
internal sealed class LiveOutcomes
{
    private const string BadQuestionMessage = "This is no question about outcomes: load the page again.";

    private (string Question, OutcomeList List)? _lastSearch;

    /// <summary>The rows after some more runs, as JSON.</summary>
    /// <param name="text">
    /// A line with the number of runs to add, a line from <see cref="FormatProgress"/>, and then
    /// a question.
    /// </param>
    /// <exception cref="FormatException">The programs cannot be read or run.</exception>
    public string Search(string text)
    {
        if (text.Split('\n', 3) is not [var runs, var progress, var question])
            throw new FormatException(BadQuestionMessage);
        var list = _lastSearch is { } last && last.Question == question && FormatProgress(last.List) == progress
            ? last.List
            : Resume(BeginSearch(question), progress);
        list = list.Search(ParseNumber(runs));
        _lastSearch = (question, list);
        return LitmusSheet.ToAnswer(list, maxPictures: 0).ToJson(withRows: true).Text;
    }

    /// <summary>The simplest form of one run, drawn, as HTML.</summary>
    /// <param name="text">The run's number, and a question.</param>
    /// <inheritdoc cref="Search"/>
    public static string DrawRun(string text)
    {
        if (text.Split('\n', 2) is not [var run, var question]) throw new FormatException(BadQuestionMessage);

        var list = BeginSearch(question).Resume(runs: 0, unanswered: 0, witnesses: [ParseNumber(run)]);
        var foundOutcome = list.Outcomes.FirstOrDefault(outcome => outcome.IsFound)
            ?? throw new FormatException(BadQuestionMessage);
        return foundOutcome.SpaceTime().ToMimeBundle().Html;
    }

    /// <summary>
    /// A search's state as numbers: the count of runs, the count of unanswered runs, and then, for
    /// each outcome found, the number of the run that shows it.
    /// </summary>
    public static string FormatProgress(OutcomeList list)
    {
        var witnesses = list.Outcomes.Where(outcome => outcome.IsFound).Select(outcome => outcome.Witness!.Number);
        int[] numbers = [list.Runs, list.UnansweredRuns, .. witnesses];
        return string.Join(' ', numbers);
    }

    private static OutcomeList Resume(OutcomeList list, string progress) =>
        progress.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(ParseNumber).ToArray() switch
        {
            [] => list,
            [var runs, var unanswered, .. var witnesses] => list.Resume(runs, unanswered, witnesses),
            _ => throw new FormatException(BadQuestionMessage),
        };

    private static OutcomeList BeginSearch(string question)
    {
        if (question.Split('\n', 5) is not [var name, var rules, var failures, var clocks, var programs])
            throw new FormatException(BadQuestionMessage);

        var system = LitmusSystem.All.FirstOrDefault(system => system.Name == name)
            ?? throw new FormatException(BadQuestionMessage);
        var hasUnknownRule = rules != "" && rules.Split(',').Except(system.Rules).Any();
        var hasWrongClocks = clocks == "1";
        if (hasUnknownRule || (hasWrongClocks && !system.HasClocks)) throw new FormatException(BadQuestionMessage);

        return WhatCanHappen.Begin(new(system, LitmusTest.Parse(programs))
        {
            Without = rules,
            Failures = failures == "1",
            WrongClocks = hasWrongClocks,
        });
    }

    private static int ParseNumber(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new FormatException(BadQuestionMessage);
}
