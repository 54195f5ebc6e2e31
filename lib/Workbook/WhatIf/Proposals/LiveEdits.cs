using System.Globalization;
using Workbook.Draw;

namespace Workbook.Mutants;

/// <summary>
/// Judges a reader's own edit for <c>judging.js</c>, a few runs per question.
/// </summary>
/// <remarks>
/// An edit is code. In a page it runs in the browser's sandbox, and only that page can send one.
/// A kernel has all the reader's rights, so it takes edits only from cells.
/// </remarks>
internal sealed class LiveEdits
{
    private const string BadQuestionMessage = "The library can't read this edit: run the cell again.";

    private JudgedEdit? _lastEdit;

    private sealed record JudgedEdit(string ExcerptId, string Lines, Excerpt Excerpt, MutantVerdict Verdict);

    /// <param name="question">
    /// The first line names a system and the index of an excerpt: <c>Raft 0</c>. The second is the
    /// number of runs to add, or <c>draw</c> for the counterexample. The edited lines follow.
    /// </param>
    /// <exception cref="FormatException">The question makes no sense.</exception>
    public string Answer(string question)
    {
        if (question.Split('\n', 3) is not [var excerptId, var step, var lines])
            throw new FormatException(BadQuestionMessage);

        var edit = _lastEdit;
        if (edit is null || edit.ExcerptId != excerptId || edit.Lines != lines) edit = Compile(excerptId, lines);

        var isDrawn = step == "draw";
        var verdict = isDrawn ? edit.Verdict : edit.Verdict.KeepLooking(ParseNumber(step));
        _lastEdit = edit with { Verdict = verdict };

        var file = edit.Excerpt.File;
        var errorLines = verdict.Errors.Where(error => error.File == file).Select(error => error.Line);
        return StageJson.Object(
            ("headline", verdict.Headline),
            ("count", DescribeCoverage(verdict)),
            ("canGoOn", !verdict.IsFinal),
            ("hasFailed", verdict.Kind.IsFailure()),
            ("hasRun", verdict.ShrunkRun is not null),
            ("lines", errorLines),
            ("html", WriteVerdict(verdict, file, isDrawn))).Text;
    }

    private static JudgedEdit Compile(string excerptId, string lines)
    {
        if (excerptId.Split(' ') is not [var system, var number]) throw new FormatException(BadQuestionMessage);

        var excerpt = Proposals.ReadFile(system)?.Excerpts.ElementAtOrDefault(ParseNumber(number))
            ?? throw new FormatException(BadQuestionMessage);
        var verdict = excerpt.ToMutant(lines).Judge(runs: 0);
        return new(excerptId, lines, excerpt, verdict);
    }

    private static int ParseNumber(string text) =>
        int.TryParse(text, NumberStyles.None, provider: null, out var number)
            ? number
            : throw new FormatException(BadQuestionMessage);

    private static string DescribeCoverage(MutantVerdict verdict) => string.Create(
        CultureInfo.InvariantCulture,
        $"{verdict.Reached:N0} of {Words.Count(verdict.Runs, "run")} reached your edit.");

    private static string WriteVerdict(MutantVerdict verdict, string file, bool isDrawn)
    {
        var reason = ExplainVerdict(verdict, file, isDrawn);
        var box = ProposalsHtml.WriteVerdict(verdict.Kind, RecordedVerdict.HeadlineOf(verdict), reason);
        if (!isDrawn || verdict.Counterexample is not { } run) return box;
        return box + ProposalsHtml.WriteIntroduction(verdict.Kind) + run.Story().ToMimeBundle().Html;
    }

    private static string ExplainVerdict(MutantVerdict verdict, string file, bool isDrawn)
    {
        if (verdict.Errors.Count > 0) return string.Join('\n', verdict.Errors.Select(DescribeError));

        // Shrinking takes seconds, so the first words are about the run as it was found.
        if (!isDrawn && verdict.FirstFailure is { } failure) return failure + verdict.Notes;
        return verdict.Reason;

        string DescribeError(EditError error) =>
            error.File == file ? $"Line {error.Line}: {error.Message}" : $"{error}";
    }
}
