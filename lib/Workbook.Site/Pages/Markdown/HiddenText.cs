using System.Text;
using System.Text.RegularExpressions;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// The parts of a text that other tools keep from readers: speaker's notes, Quarto's hidden blocks,
/// MyST's removed cells, and comments that aren't HTML.
/// </summary>
internal static partial class HiddenText
{
    /// <summary>
    /// The text with blank lines in place of those parts, so that warnings name the right lines. A
    /// part without an end takes the rest of the text. Examples in code stay.
    /// </summary>
    public static string Remove(string markdown)
    {
        // Only in MyST does a percent sign begin a comment.
        var comments = MystDirectiveRegex().IsMatch(markdown) ? FindOutsideCode(MystCommentRegex(), markdown) : [];
        foreach (var comment in comments.Reverse()) markdown = markdown.Remove(comment.Index, comment.Length);

        var rest = 0;
        var text = new StringBuilder();
        foreach (var start in FindOutsideCode(StartRegex(), markdown))
        {
            if (start.Index < rest) continue;

            text.Append(markdown.AsSpan(rest..start.Index));
            rest = FindEnd(markdown, start);
            text.Append('\n', markdown.AsSpan(start.Index..rest).Count('\n'));
        }

        return rest == 0 ? markdown : text.Append(markdown.AsSpan(rest)).ToString();
    }

    private static int FindEnd(string markdown, Match start)
    {
        if (start.Groups["whole"].Success) return start.Index + start.Length;

        var borders = start.Groups["aside"].Success ? AsideRegex() : FenceRegex();
        var depth = 0;
        foreach (var border in FindOutsideCode(borders, markdown).Where(border => border.Index >= start.Index))
        {
            depth += border.Groups["end"].Success ? -1 : 1;
            if (depth == 0) return border.Index + border.Length;
        }

        return markdown.Length;
    }

    private static IEnumerable<Match> FindOutsideCode(Regex regex, string markdown)
    {
        var matches = regex.Matches(markdown);
        if (matches.Count == 0) return [];

        var document = GitHubMarkdown.TryParse(markdown) ?? [];
        var code = document.Descendants().Where(part => part is FencedCodeBlock or CodeInline).ToList();
        return matches.Where(
            match => !code.Exists(part => part.Span.Start <= match.Index && match.Index <= part.Span.End));
    }

    [GeneratedRegex(
        """
        ^[ \t]*:{3,}[ \t]*( notes\b | \{[^}\n]*[.](
            notes\b
            | content-hidden(?![^}\n]*(when-format="(?!html)|unless-format="html))
            | content-visible[^}\n]*when-(profile|meta) ))
        | (?<aside> <aside\s[^>]*\bclass\s*=\s*["']?[^"'>]*\bnotes\b )
        | (?<whole> ^[+]{3}[ ].*(remove[-_]cell|"notes").*(\n(?![+]{3}).*)* )    # a cell in MyST
        | (?<whole> ^\[(//|comment)\]:[ ]*(\#|<>)[ ].* )                         # a link that nothing uses
        """,
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex StartRegex();

    [GeneratedRegex(@"^(```|:::)[`:]*\{[a-z-]+\}", RegexOptions.Multiline)]
    private static partial Regex MystDirectiveRegex();

    [GeneratedRegex("^%.*", RegexOptions.Multiline)]
    private static partial Regex MystCommentRegex();

    [GeneratedRegex(@"^[ \t]*:{3,}(?<end>[ \t]*$)?", RegexOptions.Multiline)]
    private static partial Regex FenceRegex();

    [GeneratedRegex(@"<aside\b|(?<end></aside\s*>)", RegexOptions.IgnoreCase)]
    private static partial Regex AsideRegex();
}
