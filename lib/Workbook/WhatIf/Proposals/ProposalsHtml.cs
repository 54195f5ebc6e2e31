using System.Net;
using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Mutants;

/// <summary>
/// The markup of "Change one line". It can be read as it is. This folder has its style,
/// and the script that asks the reader first and opens the editor.
/// </summary>
internal static partial class ProposalsHtml
{
    private const string Choices = """
        <li data-choice="Unsafe"><b>Unsafe:</b> something bad can happen, such as a wrong answer.</li>
        <li data-choice="Stuck"><b>Stuck:</b> the system can stop making progress.</li>
        <li data-choice="Safe"><b>Safe:</b> at worst, it costs time, messages or space.</li>
        """;

    private const string RulesAreOn = "All `rules` are switched on.";

    private static readonly string Style = EmbeddedAssets.Engine.Style("kit.css", "wb-change")
        + ColorFallbacks.AddTo($"\n{CourseAssets.Files.Text("proposals.css").TrimEnd()}");

    /// <param name="questions">The proposals. An edit of a lecture's cell has no verdict.</param>
    /// <param name="systems">The files whose lines the reader may edit.</param>
    public static string Of(
        IEnumerable<(Proposal Proposal, RecordedVerdict? Verdict)> questions, List<ProposalFile> systems) => $$"""
        <style>{{Style}}</style>
        <div class="wb-change" role="group" aria-label="Change one line">
        <div class="cl-card">
        <ul class="cl-kinds">{{Choices}}</ul>
        {{string.Concat(questions.Select(question => Of(question.Proposal, question.Verdict)))}}
        </div>
        {{OwnEdits(systems)}}
        </div>
        <script data-shared="">
        window.workbookProposals = (function () {
        {{CourseAssets.Files.Script("WhatIf/Proposals/proposals.js")}}return openProposals;
        })();
        </script>
        <script>workbookProposals();</script>
        """;

    /// <summary>What the simulator has found, in a box.</summary>
    public static string Box(Judgment kind, string headline, string reason) => $"""
        <div class="cl-verdict" data-hue="{(kind < Judgment.NoCounterexample ? "bad" : "gray")}">
        <p class="cl-text"><b>{Encode(headline)}</b></p>{string.Concat(reason.Split('\n').Select(Sentence))}</div>
        """;

    /// <summary>The sentence above a counterexample, if it needs one.</summary>
    public static string Introduction(Judgment kind) => kind == Judgment.Stuck
        ? Sentence("A stuck run has no single bad step. The pictures show its end, where the scenario gave up.")
        : "";

    /// <summary>Paragraphs with Markdown's code and italics.</summary>
    private static string Text(string markdown, string start = "") => string.Concat(
        markdown.Split("\n\n", StringSplitOptions.RemoveEmptyEntries).Select((paragraph, place) =>
            $"""<p class="cl-text">{(place == 0 ? start : "")}{Inline(paragraph)}</p>"""));

    private static string NoteOf(Excerpt excerpt) => Text(
        excerpt.Text.Contains("rules.", StringComparison.OrdinalIgnoreCase)
            ? $"{excerpt.Note} {RulesAreOn}"
            : excerpt.Note);

    private static string OwnEdits(List<ProposalFile> systems) => systems.Count == 0 ? "" : $"""
        <details class="cl-own"><summary>Try a change of your own in the library's code</summary>
        {string.Concat(systems.SelectMany(ExcerptsOf))}
        </details>
        """;

    private static IEnumerable<string> ExcerptsOf(ProposalFile system) =>
        system.Excerpts.Select((excerpt, place) => Of(excerpt, $"{system.Name} {place}"));

    private static string Sentence(string text) => $"""<p class="cl-text">{Encode(text)}</p>""";

    private static string Of(Excerpt excerpt, string place) => $"""
        <div class="cl-excerpt" data-place="{place}" data-key="lines of {Encode($"{excerpt.File}: {excerpt.Title}")}">
        <div class="cl-head"><div><p class="cl-title">{Inline(excerpt.Title)}</p>
        <a href="../lib/Workbook/Systems/{excerpt.File}#L{excerpt.FirstLine}">{excerpt.Place}</a></div></div>
        {NoteOf(excerpt)}<div class="cl-code" translate="no">{CodeHtml.Of(excerpt)}</div>
        </div>
        """;

    /// <summary>A saved answer holds as long as the title and the right answer stay.</summary>
    private static string Of(Proposal proposal, RecordedVerdict? verdict) => $"""
        <div class="cl-proposal" data-answer="{proposal.Answer}"
          data-question="{Encode(proposal.Title)}" data-version="{proposal.Answer}">
        <p class="cl-title">{Inline(proposal.Title)}</p>
        {Text(proposal.Argument)}
        {(verdict is null ? CellDiff(proposal) : LibraryDiff(proposal))}
        <details class="cl-fold"><summary>The answer</summary><div class="cl-answer">
        {Text(proposal.Explanation, $"<b>{proposal.Answer}.</b> ")}
        {(verdict is null ? "" : Recording(verdict))}
        </div></details>
        </div>
        """;

    private static string CellDiff(Proposal proposal) => $"""
        <div class="cl-code cl-edit" translate="no" data-old="{Encode(proposal.Excerpt.Text)}"
          data-replacement="{Encode(proposal.Edited)}">{CodeHtml.DiffInContext(proposal)}</div>
        """;

    private static string LibraryDiff(Proposal proposal) => $"""
        <details class="cl-around"><summary>This change in the library's code</summary>
        <div class="cl-note">{NoteOf(proposal.Excerpt)}</div>
        <div class="cl-code" translate="no">{CodeHtml.DiffInContext(proposal)}</div></details>
        """;

    private static string Recording(RecordedVerdict verdict) => $"""
        <div class="cl-recording">{Box(verdict.Kind, $"The simulator says: {verdict.Headline}", verdict.Reason)}
        {Counterexample(verdict)}</div>
        """;

    /// <summary>A site loads the picture with a script, so the words are there, too.</summary>
    private static string Counterexample(RecordedVerdict verdict) => verdict.Picture.Length == 0 ? "" : $"""
        <div class="cl-run">{Introduction(verdict.Kind)}{MimeBundle.Later(verdict.PictureHtml())}
        <noscript>{string.Concat(verdict.Story.Select(Sentence))}</noscript></div>
        """;

    private static string Inline(string markdown) => Marked().Replace(Encode(markdown), marked =>
        marked.Groups[1].Success ? $"<code>{marked.Groups[1]}</code>" : $"<i>{marked.Groups[2]}</i>");

    private static string Encode(string text) => WebUtility.HtmlEncode(text);

    [GeneratedRegex(@"`([^`]+)`|\*(\w[^*`]*)\*")]
    private static partial Regex Marked();
}
