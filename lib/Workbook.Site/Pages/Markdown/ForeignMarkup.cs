using System.Text.RegularExpressions;
using Markdig;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>Finds the markup of Quarto, MyST and other tools, which a page shows as text.</summary>
internal static partial class ForeignMarkup
{
    private const int MaxExamples = 5, MaxLength = 40;

    /// <summary>One sentence with the first few cases; null when there is none.</summary>
    public static string? Warning(Notebook notebook, string label)
    {
        var found = notebook.Cells.Where(cell => !cell.Has(CellTag.RemoveCell)).SelectMany(In)
            .Select(text => $"“{string.Concat(text.Trim().Split('\n')[0].Take(MaxLength))}”").Distinct().ToList();
        var more = found.Count > MaxExamples ? $" and {found.Count - MaxExamples} more" : "";
        return found.Count == 0 ? null
            : $"{label} has markup that is not supported, so its page shows it as text: "
                + $"{string.Join(", ", found.Take(MaxExamples))}{more}.";
    }

    private static IEnumerable<string> In(Cell cell) => cell.Kind switch
    {
        CellKind.Markdown => Markdown.Parse(cell.Source, MarkdownText.Pipeline).Descendants().SelectMany(In),
        CellKind.Code => CellOption().Matches(cell.Source).Select(match => match.Value),
        _ => [],
    };

    private static IEnumerable<string> In(MarkdownObject part) => part switch
    {
        FencedCodeBlock { Info: ['{', ..] or "mermaid" or "math" } fence => [$"```{fence.Info}"],
        HtmlBlock html => Tags(html.Lines.ToString()),
        HtmlInline html => Tags(html.Tag),
        LeafBlock { Inline: { } text } =>
            Directive().Matches(string.Concat(text.Descendants().Select(Prose))).Select(match => match.Value),
        _ => [],
    };

    private static IEnumerable<string> Tags(string html) =>
        OpeningTag().Matches(HarmlessHtml.WithoutKept(html)).Select(match => match.Value + ">");

    /// <summary>Code and formulas may hold anything, so only a mark stands for code.</summary>
    private static string Prose(MarkdownObject inline) => inline switch
    {
        LiteralInline literal => literal.Content.ToString(),
        LineBreakInline => "\n",
        CodeInline => "`",
        _ => "",
    };

    [GeneratedRegex(
        """
        ^(?::::+|!!!)[ ]*[^\s:].* | ^\([\w:-]+\)=$      # a box; a label
        | \{\{[^{}]+\}\} | \{%.*?%\} | \{:toc\}         # a shortcode or a template
        | \{[a-z:]+\}(?=`) | \{:?[ ]?(?:[#.][a-z]|(?:width|height|fig-\w+)=)[^{}]*\} # a role; attributes
        | \[@[^\]]+\] | (?<!\w)@(?:fig|tbl|sec|eq)-[\w-]+  # a citation; a reference
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Directive();

    [GeneratedRegex(@"^(?:(?://|#)\| .*|\s*(?://|#)[# ]*BEGIN (?:SOLUTION|HIDDEN TESTS))", RegexOptions.Multiline)]
    private static partial Regex CellOption();

    [GeneratedRegex("<[a-z][a-z0-9]*")]
    private static partial Regex OpeningTag();
}
