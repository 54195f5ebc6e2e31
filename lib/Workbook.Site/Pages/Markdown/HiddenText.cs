using System.Text.RegularExpressions;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// The speaker's notes inside a text: Quarto's and Pandoc's <c>::: notes</c>, and reveal.js's
/// <c>&lt;aside class="notes"&gt;</c>.
/// </summary>
internal static partial class SpeakerNotes
{
    /// <summary>
    /// The text with blank lines in place of its notes, so that warnings name the right lines. A
    /// note without an end takes the rest of the text. Examples in code stay.
    /// </summary>
    public static string Remove(string markdown)
    {
        while (FindOutsideCode(StartRegex(), markdown).FirstOrDefault() is { } start)
        {
            var end = FindEnd(markdown, start);
            var blankLines = new string('\n', markdown.AsSpan(start.Index..end).Count('\n'));
            markdown = markdown[..start.Index] + blankLines + markdown[end..];
        }

        return markdown;
    }

    private static int FindEnd(string markdown, Match start)
    {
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
        ^[ \t]*:{3,}[ \t]*( notes\b | \{[^}\n]*[.]notes\b )
        | (?<aside> <aside\s[^>]*\bclass\s*=\s*["']?[^"'>]*\bnotes\b )
        """,
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex StartRegex();

    [GeneratedRegex(@"^[ \t]*:{3,}(?<end>[ \t]*$)?", RegexOptions.Multiline)]
    private static partial Regex FenceRegex();

    [GeneratedRegex(@"<aside\b|(?<end></aside\s*>)", RegexOptions.IgnoreCase)]
    private static partial Regex AsideRegex();
}
