using System.Text.RegularExpressions;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Finds text that a page can't show as its author meant it, such as Quarto's and MyST's markup.
/// </summary>
internal static partial class ForeignMarkup
{
    private const int MaxExamples = 5;
    private const int MaxLength = 40;
    private const string Unsupported = "markup that is not supported, so its page shows it as text";
    private const string LikeTag = "text that GitHub and Jupyter would hide as a tag; put it in backticks";
    private const string OpenComment = "a comment without an end, which hides the text after it";
    private const string LongRow = @"a table's row that loses the cells beyond its header; write a bar as \|";

    /// <summary>One sentence per problem, with the first few cases; null without any.</summary>
    public static string? Warning(Notebook notebook, string label)
    {
        var sentences = from cell in notebook.Cells
                        where !cell.Has(CellTag.RemoveCell)
                        from found in FindIn(cell)
                        let quote = string.Concat(found.Text.Trim().Split('\n')[0].Take(MaxLength))
                        group $"“{quote}” ({TextPlace.Describe(notebook, cell, found.Line)})" by found.Problem
                        into cases
                        let more = cases.Count() > MaxExamples ? $" and {cases.Count() - MaxExamples} more" : ""
                        select $"{label} has {cases.Key}: {string.Join(", ", cases.Take(MaxExamples))}{more}.";
        return string.Join(' ', sentences) is { Length: > 0 } warning ? warning : null;
    }

    private static IEnumerable<Finding> FindIn(Cell cell) => cell.Kind switch
    {
        CellKind.Markdown => GitHubMarkdown.Parse(cell.Source).Descendants().SelectMany(part => FindIn(part, cell)),
        CellKind.Code => FindMatches(Unsupported, cell.Source, 0, CellOption().Matches),
        _ => [],
    };

    private static IEnumerable<Finding> FindIn(MarkdownObject part, Cell cell) => part switch
    {
        FencedCodeBlock { Info: ['{', ..] or "mermaid" } fence => [new(Unsupported, $"```{fence.Info}", part.Line)],
        FalseTag tag => [new(LikeTag, tag.Content.ToString(), part.Line)],
        HtmlBlock html =>
        [
            .. FindMatches(LikeTag, $"{html.Lines}", part.Line, text => AuthorHtml.FindFalseTags(text, cell.Source)),
            .. FindMatches(OpenComment, $"{html.Lines}", part.Line, EndlessComment().Matches),
        ],
        Table table => FindLongRows(table, cell.Source.Split('\n')),
        LeafBlock { Inline: { } text } =>
            FindMatches(Unsupported, string.Concat(text.Descendants().Select(Prose)), part.Line, Directive().Matches),
        _ => [],
    };

    private static IEnumerable<Finding> FindMatches(
        string problem, string text, int firstLine, Func<string, IEnumerable<Match>> find) =>
        from match in find(text)
        select new Finding(problem, match.Value, firstLine + TextPlace.CountLines(text, match.Index));

    private static IEnumerable<Finding> FindLongRows(Table table, string[] lines) =>
        from row in table.OfType<TableRow>()
        where !row.Descendants<Formula>().Any()
        let line = lines.ElementAtOrDefault(row.Line) ?? ""
        where !row.IsHeader && CellBorder().Count(line.Trim(' ', '\t', '\r', '>', '|')) >= row.Count
        select new Finding(LongRow, line, row.Line);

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

    [GeneratedRegex("<!--(?!.*-->)", RegexOptions.Singleline)]
    private static partial Regex EndlessComment();

    [GeneratedRegex(@"(?<!\\)\|")]
    private static partial Regex CellBorder();

    private sealed record Finding(string Problem, string Text, int Line);
}
