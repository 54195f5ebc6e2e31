using System.Net;
using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Mutants;

/// <summary>
/// The HTML of "Change one line", which is readable without scripts. <c>proposals.js</c> lets the
/// reader guess before it shows an answer, and opens the editor.
/// </summary>
internal static partial class ProposalsHtml
{
    private const string Choices = """
        <li data-choice="Unsafe"><b>Unsafe:</b> something bad can happen, such as a wrong answer.</li>
        <li data-choice="Stuck"><b>Stuck:</b> the system can stop making progress.</li>
        <li data-choice="Safe"><b>Safe:</b> at worst, it costs time, messages or space.</li>
        """;

    private const string RulesNote = "All `rules` are switched on.";

    private static readonly string Style = EmbeddedAssets.Engine.GetStyle("kit.css", "wb-change")
        + ColorFallbacks.AddTo($"\n{CourseAssets.Files.ReadText("proposals.css").TrimEnd()}");

    /// <param name="questions">The proposals. An edit of a lecture's cell has no verdict.</param>
    /// <param name="systems">The files whose lines the reader may edit.</param>
    public static string Of(
        IEnumerable<(Proposal Proposal, RecordedVerdict? Verdict)> questions, List<ProposalFile> systems) => $$"""
        <style>{{Style}}</style>
        <div class="wb-change" role="group" aria-label="Change one line">
        <div class="cl-card">
        <ul class="cl-kinds">{{Choices}}</ul>
        {{string.Concat(questions.Select(question => WriteProposal(question.Proposal, question.Verdict)))}}
        </div>
        {{WriteEditors(systems)}}
        </div>
        <script data-shared="">
        window.workbookProposals = (function () {
        {{CourseAssets.Files.GetScript("WhatIf/Proposals/proposals.js")}}return openProposals;
        })();
        </script>
        <script>workbookProposals();</script>
        """;

    /// <summary>What the simulator has found, in a box.</summary>
    public static string WriteVerdict(Judgment kind, string headline, string reason)
    {
        var hue = kind.IsFailure() ? "bad" : "gray";
        var sentences = string.Concat(reason.Split('\n').Select(WriteSentence));
        return $"""
            <div class="cl-verdict" data-hue="{hue}">
            <p class="cl-text"><b>{Encode(headline)}</b></p>{sentences}</div>
            """;
    }

    /// <summary>The sentence above a counterexample, if it needs one.</summary>
    public static string WriteIntroduction(Judgment kind) => kind == Judgment.Stuck
        ? WriteSentence("A stuck run has no single bad step. The pictures show its end, where the scenario gave up.")
        : "";

    /// <summary>Paragraphs with Markdown's code and italics.</summary>
    private static string WriteParagraphs(string markdown, string prefix = "")
    {
        var paragraphs = markdown.Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Select(WriteInline).ToList();
        if (paragraphs.Count > 0) paragraphs[0] = prefix + paragraphs[0];
        return string.Concat(paragraphs.Select(paragraph => $"""<p class="cl-text">{paragraph}</p>"""));
    }

    private static string WriteNote(Excerpt excerpt)
    {
        var usesRules = excerpt.Text.Contains("rules.", StringComparison.OrdinalIgnoreCase);
        return WriteParagraphs(usesRules ? $"{excerpt.Note} {RulesNote}" : excerpt.Note);
    }

    private static string WriteEditors(List<ProposalFile> systems) => systems.Count == 0 ? "" : $"""
        <details class="cl-own"><summary>Try a change of your own in the library's code</summary>
        {string.Concat(systems.SelectMany(WriteExcerpts))}
        </details>
        """;

    private static IEnumerable<string> WriteExcerpts(ProposalFile system) =>
        system.Excerpts.Select((excerpt, index) => WriteExcerpt(excerpt, $"{system.Name} {index}"));

    private static string WriteSentence(string text) => $"""<p class="cl-text">{Encode(text)}</p>""";

    private static string WriteExcerpt(Excerpt excerpt, string id)
    {
        var key = Encode($"{excerpt.File}: {excerpt.Title}");
        return $"""
            <div class="cl-excerpt" data-place="{id}" data-key="lines of {key}">
            <div class="cl-head"><div><p class="cl-title">{WriteInline(excerpt.Title)}</p>
            <a href="../lib/Workbook/Systems/{excerpt.File}#L{excerpt.FirstLine}">{excerpt.Location}</a></div></div>
            {WriteNote(excerpt)}<div class="cl-code" translate="no">{CodeHtml.Of(excerpt)}</div>
            </div>
            """;
    }

    /// <summary>A saved answer holds as long as the title and the right answer stay.</summary>
    private static string WriteProposal(Proposal proposal, RecordedVerdict? verdict)
    {
        var diff = verdict is null ? WriteCellDiff(proposal) : WriteLibraryDiff(proposal);
        var explanation = WriteParagraphs(proposal.Explanation, prefix: $"<b>{proposal.Answer}.</b> ");
        var recording = verdict is null ? "" : WriteRecording(verdict);
        return $"""
            <div class="cl-proposal" data-answer="{proposal.Answer}"
              data-question="{Encode(proposal.Title)}" data-version="{proposal.Answer}">
            <p class="cl-title">{WriteInline(proposal.Title)}</p>
            {WriteParagraphs(proposal.Argument)}
            {diff}
            <details class="cl-fold"><summary>The answer</summary><div class="cl-answer">
            {explanation}
            {recording}
            </div></details>
            </div>
            """;
    }

    private static string WriteCellDiff(Proposal proposal) => $"""
        <div class="cl-code cl-edit" translate="no" data-old="{Encode(proposal.Excerpt.Text)}"
          data-replacement="{Encode(proposal.EditedText)}">{CodeHtml.WriteDiffInContext(proposal)}</div>
        """;

    private static string WriteLibraryDiff(Proposal proposal) => $"""
        <details class="cl-around"><summary>This change in the library's code</summary>
        <div class="cl-note">{WriteNote(proposal.Excerpt)}</div>
        <div class="cl-code" translate="no">{CodeHtml.WriteDiffInContext(proposal)}</div></details>
        """;

    private static string WriteRecording(RecordedVerdict verdict)
    {
        var headline = $"The simulator says: {verdict.Headline}";
        return $"""
            <div class="cl-recording">{WriteVerdict(verdict.Kind, headline, verdict.Reason)}
            {WriteCounterexample(verdict)}</div>
            """;
    }

    /// <summary>
    /// The site loads the picture with a script, so readers without scripts get the story as text.
    /// </summary>
    private static string WriteCounterexample(RecordedVerdict verdict) => verdict.Picture.Length == 0 ? "" : $"""
        <div class="cl-run">{WriteIntroduction(verdict.Kind)}{MimeBundle.MarkForLazyLoading(verdict.ToPictureHtml())}
        <noscript>{string.Concat(verdict.Story.Select(WriteSentence))}</noscript></div>
        """;

    private static string WriteInline(string markdown) => CodeOrItalicsPattern().Replace(Encode(markdown), match =>
    {
        var code = match.Groups[1];
        var italics = match.Groups[2];
        return code.Success ? $"<code>{code}</code>" : $"<i>{italics}</i>";
    });

    private static string Encode(string text) => WebUtility.HtmlEncode(text);

    [GeneratedRegex(@"`([^`]+)`|\*(\w[^*`]*)\*")]
    private static partial Regex CodeOrItalicsPattern();
}
