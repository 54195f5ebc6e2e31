using System.Text;
using System.Text.RegularExpressions;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace Workbook.Site.Pages;

/// <summary>
/// The parts of a text that other tools keep from readers: speaker's notes, Quarto's hidden blocks,
/// MyST's removed cells, and comments that aren't HTML.
/// </summary>
internal sealed partial class HiddenText(string markdown)
{
    /// <summary>For each character, whether it is in code or in an HTML comment.</summary>
    private bool[] IsQuoted => field ??= FindQuotedCharacters();

    /// <summary>The line of a part that never ends, counted from 1; null if there is none.</summary>
    public int? FindEndlessPart() => FindParts()
        .Where(part => part.End is null)
        .Select(part => (int?)TextPlace.CountLines(markdown, part.Start) + 1)
        .FirstOrDefault();

    /// <summary>
    /// The text with blank lines in place of those parts, so that warnings name the right lines.
    /// Examples in code stay.
    /// </summary>
    public string Remove()
    {
        var rest = 0;
        var text = new StringBuilder();
        foreach (var (start, end) in FindParts())
        {
            text.Append(markdown.AsSpan(rest..start));
            rest = end ?? markdown.Length;
            text.Append('\n', markdown.AsSpan(start..rest).Count('\n'));
        }

        return rest == 0 ? markdown : text.Append(markdown.AsSpan(rest)).ToString();
    }

    private IEnumerable<(int Start, int? End)> FindParts()
    {
        // Only in MyST does a percent sign begin a comment.
        var isMyst = MystDirectiveRegex().IsMatch(markdown);
        var rest = 0;
        foreach (var start in FindUnquoted(StartRegex(), position: 0))
        {
            if (start.Index < rest || (start.Value[0] == '%' && !isMyst)) continue;

            var end = FindEnd(start);
            yield return (start.Index, end);
            rest = end ?? markdown.Length;
        }
    }

    private int? FindEnd(Match start)
    {
        if (start.Groups["whole"].Success) return start.Index + start.Length;

        var tag = start.Groups["tag"].Value;
        var depth = 0;
        foreach (var border in FindUnquoted(BorderRegex(), start.Index))
        {
            if (!border.Groups["tag"].Value.Equals(tag, StringComparison.OrdinalIgnoreCase)) continue;

            depth += border.Groups["end"].Success ? -1 : 1;
            if (depth == 0) return border.Index + border.Length;
        }

        return null;
    }

    private IEnumerable<Match> FindUnquoted(Regex regex, int position) =>
        regex.Matches(markdown, position).Where(match => !IsQuoted[match.Index]);

    private bool[] FindQuotedCharacters()
    {
        var document = GitHubMarkdown.TryParse(markdown) ?? [];
        var code = document.Descendants().Where(part => part is FencedCodeBlock or CodeInline);
        var isQuoted = new bool[markdown.Length];
        foreach (var span in code.Select(part => part.Span).Concat(HtmlComments.Find(document, markdown)))
            isQuoted.AsSpan(span.Start, Math.Clamp(span.Length, 0, markdown.Length - span.Start)).Fill(true);
        return isQuoted;
    }

    [GeneratedRegex(
        """
        ^[ \t>*-]*:{3,}[ \t]*( notes(?![\w-]) | \{[^}\n]*[.](
            (notes|hidden)(?![\w-])
            | content-hidden(?![^}\n]*(when-format=(?>["']?)(?!html)|unless-format=["']?html))
            | content-visible[^}\n]*when-(profile|meta) ))
        | <(?<tag>aside|div)\s[^>]*\bclass\s*=\s*["']?([^"'>]*\s)?notes(?![\w-])
        | (?<whole> ^[+]{3}[ ].*(remove[-_]cell|"notes").*(\n(?![+]{3}).*)* )    # a cell in MyST
        | (?<whole> ^\[(//|comment)\]:[ ]*(\#|<>)[ ].* | ^%.* )                  # a comment
        """,
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex StartRegex();

    [GeneratedRegex(
        @"^[ \t>*-]*:{3,}(?<end>[ \t]*$)?|<(?<tag>aside|div)\b|(?<end></(?<tag>aside|div)\s*>)",
        RegexOptions.IgnoreCase | RegexOptions.Multiline)]
    private static partial Regex BorderRegex();

    [GeneratedRegex(@"^(```|:::)[`:]*\{[a-z-]+\}", RegexOptions.Multiline)]
    private static partial Regex MystDirectiveRegex();
}
