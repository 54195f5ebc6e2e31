using System.Text.RegularExpressions;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Finds text that a page can't show as its author meant it, such as Quarto's and MyST's markup.
/// </summary>
internal static partial class ForeignMarkup
{
    private const int MaxExamples = 5;
    private const int MaxQuoteLength = 40;
    private const string UnsupportedMarkup = "markup that is not supported, so its page shows it as text";
    private const string TagLikeText = "text that GitHub and Jupyter would hide as a tag; put it in backticks";
    private const string OpenComment = "a comment without an end, which hides the text after it";
    private const string LongRow = @"a table's row that loses the cells beyond its header; write a bar as \|";

    /// <summary>One sentence per problem, with the first few cases; null without any.</summary>
    public static FileWarning? DescribeProblems(Notebook notebook, string label)
    {
        var examplesByProblem =
            from cell in notebook.Cells
            where !cell.HasTag(CellTag.RemoveCell)
            from finding in FindProblems(cell)
            group QuoteFinding(finding, notebook, cell) by finding.Problem;

        var problems = new List<string>();
        var sentences = new List<string>();
        foreach (var examples in examplesByProblem)
        {
            var firstExamples = string.Join(", ", examples.Take(MaxExamples));
            var omittedCount = examples.Count() - MaxExamples;
            var suffix = omittedCount > 0 ? $" and {omittedCount} more" : "";
            problems.Add(examples.Key);
            sentences.Add($"{label} has {examples.Key}: {firstExamples}{suffix}.");
        }

        return sentences.Count > 0 ? new(label, string.Join(' ', problems), string.Join(' ', sentences)) : null;
    }

    private static string QuoteFinding(Finding finding, Notebook notebook, Cell cell)
    {
        var firstLine = finding.Text.Trim().Split('\n')[0];
        var quote = string.Concat(firstLine.Take(MaxQuoteLength));
        return $"“{quote}” ({TextPlace.Describe(notebook, cell, finding.Line)})";
    }

    private static IEnumerable<Finding> FindProblems(Cell cell) => cell.Kind switch
    {
        CellKind.Markdown => FindProblems(GitHubMarkdown.RemovePictureBytes(cell.Source)),
        CellKind.Code => FindMatches(UnsupportedMarkup, cell.Source, firstLine: 0, CellOptionRegex().Matches),
        _ => [],
    };

    private static IEnumerable<Finding> FindProblems(string markdown)
    {
        var lines = markdown.Split('\n');
        var endTags = AuthorHtml.ListEndTags(markdown);
        return GitHubMarkdown.Parse(markdown).Descendants().SelectMany(part => FindProblems(part, endTags, lines));
    }

    private static IEnumerable<Finding> FindProblems(MarkdownObject part, HashSet<string> endTags, string[] lines) =>
        part switch
        {
            FencedCodeBlock { Info: ['{', ..] or "mermaid" } fence =>
                [new(UnsupportedMarkup, $"```{fence.Info}", part.Line)],
            FalseTag tag => [new(TagLikeText, tag.Content.ToString(), part.Line)],
            HtmlBlock html => FindHtmlProblems(html, endTags),
            Table table => FindLongRows(table, lines),
            LeafBlock { Inline: { } text } => FindDirectives(text, part.Line),
            _ => [],
        };

    private static IEnumerable<Finding> FindHtmlProblems(HtmlBlock block, HashSet<string> endTags)
    {
        var html = block.Lines.ToString();
        var falseTags = FindMatches(TagLikeText, html, block.Line, text => AuthorHtml.FindFalseTags(text, endTags));
        var openComments = FindMatches(OpenComment, html, block.Line, EndlessCommentRegex().Matches);
        return falseTags.Concat(openComments);
    }

    private static IEnumerable<Finding> FindDirectives(ContainerInline text, int firstLine)
    {
        var prose = string.Concat(text.Descendants().Select(ToProse));
        return FindMatches(UnsupportedMarkup, prose, firstLine, DirectiveRegex().Matches);
    }

    private static IEnumerable<Finding> FindMatches(
        string problem, string text, int firstLine, Func<string, IEnumerable<Match>> find) =>
        from match in find(text)
        select new Finding(problem, match.Value, firstLine + TextPlace.CountLines(text, match.Index));

    private static IEnumerable<Finding> FindLongRows(Table table, string[] lines)
    {
        foreach (var row in table.OfType<TableRow>())
        {
            if (row.IsHeader || row.Descendants<Formula>().Any()) continue;

            var line = lines.ElementAtOrDefault(row.Line) ?? "";
            var lineWithoutOuterBars = line.Trim(' ', '\t', '\r', '>', '|');
            var writtenCells = CellBorderRegex().Count(lineWithoutOuterBars) + 1;
            if (writtenCells > row.Count) yield return new Finding(LongRow, line, row.Line);
        }
    }

    /// <summary>
    /// An inline's text, for the search for directives. Code and formulas may hold anything, so
    /// code shrinks to one backtick, and a formula to nothing.
    /// </summary>
    private static string ToProse(MarkdownObject inline) => inline switch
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
    private static partial Regex DirectiveRegex();

    /// <summary>Quarto's cell options (<c>#| echo: false</c>), and nbgrader's marks.</summary>
    [GeneratedRegex(@"^(?:(?://|#)\| .*|\s*(?://|#)[# ]*BEGIN (?:SOLUTION|HIDDEN TESTS))", RegexOptions.Multiline)]
    private static partial Regex CellOptionRegex();

    [GeneratedRegex("<!--(?!.*-->)", RegexOptions.Singleline)]
    private static partial Regex EndlessCommentRegex();

    [GeneratedRegex(@"(?<!\\)\|")]
    private static partial Regex CellBorderRegex();

    private sealed record Finding(string Problem, string Text, int Line);
}
