using System.Net;
using System.Text;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Site.Pages;

/// <summary>
/// A name in code: its index in the page's symbol table, and the address of its declaration, if it
/// has one.
/// </summary>
internal sealed record SymbolMark(int Index, string? Href);

/// <summary>Code in its colors as HTML.</summary>
internal static class CodePainter
{
    /// <summary>Paints a part of a text.</summary>
    /// <param name="text">The whole text.</param>
    /// <param name="part">The part to paint.</param>
    /// <param name="spans">The tokens in order, each with a CSS class that may be empty.</param>
    /// <param name="marks">The known names, by start position.</param>
    /// <param name="isByLine">Whether each line must be well-formed HTML by itself.</param>
    public static string Paint(
        string text,
        TextSpan part,
        IEnumerable<(TextSpan Span, string Color)> spans,
        IReadOnlyDictionary<int, SymbolMark>? marks = null,
        bool isByLine = false)
    {
        var html = new StringBuilder();
        var position = part.Start;
        var seenSymbols = new HashSet<int>();

        foreach (var (span, color) in spans.Where(token => part.Contains(token.Span)))
        {
            var mark = marks?.GetValueOrDefault(span.Start);
            if (color is "" && mark is null) continue;

            html.Append(WebUtility.HtmlEncode(text[position..span.Start]));
            position = span.End;

            var isRepeated = mark is not null && seenSymbols.Contains(mark.Index);
            if (mark is not null) seenSymbols.Add(mark.Index);
            var (startTag, endTag) = CreateTags(color, mark, isRepeated);
            var content = WebUtility.HtmlEncode(text[span.Start..span.End]);
            if (isByLine) content = content.Replace("\n", endTag + "\n" + startTag, StringComparison.Ordinal);
            html.Append(startTag).Append(content).Append(endTag);
        }

        return html.Append(WebUtility.HtmlEncode(text[position..part.End])).ToString();
    }

    /// <summary>
    /// In one piece of code the tab key stops at a name's first link only; all of them can be
    /// clicked.
    /// </summary>
    private static (string Open, string Close) CreateTags(string color, SymbolMark? mark, bool isRepeated)
    {
        var classAttribute = color is "" ? "" : $" class=\"{color}\"";
        if (mark is null) return ($"<span{classAttribute}>", "</span>");
        if (mark.Href is null) return ($"<span{classAttribute} data-s=\"{mark.Index}\">", "</span>");

        var href = WebUtility.HtmlEncode(mark.Href);
        var tabIndex = isRepeated ? " tabindex=\"-1\"" : "";
        return ($"<a{classAttribute} href=\"{href}\" data-s=\"{mark.Index}\"{tabIndex}>", "</a>");
    }
}
