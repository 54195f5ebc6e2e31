using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Site.Pages;

/// <summary>A small picture on the first page, from <c>data/course/pictures</c>.</summary>
/// <param name="Svg">The picture. Its page must contain the symbols of <c>cast.svg</c>.</param>
/// <param name="Caption">Its title as plain text; null when it has none.</param>
public sealed partial record Thumbnail(string Svg, string? Caption)
{
    /// <summary>The picture of a lecture or an example that has none of its own.</summary>
    internal static readonly Thumbnail Default = new(
        """<svg viewBox="0 0 160 96"><use href="#cast-server" transform="translate(80 80) scale(.8)"/></svg>""",
        Caption: null);

    /// <summary>
    /// Reads an SVG file's text. Its title becomes the caption, and is removed from the picture,
    /// where a browser would show it as a tooltip.
    /// </summary>
    internal static Thumbnail Of(string svg)
    {
        var title = TitleRegex().Match(svg);
        var caption = title.Success ? WebUtility.HtmlDecode(title.Groups[1].Value) : null;
        var svgWithoutTitle = TitleRegex().Replace(svg, "", count: 1).Trim();
        return new Thumbnail(svgWithoutTitle, caption);
    }

    [GeneratedRegex("<title>([^<]*)</title>")]
    private static partial Regex TitleRegex();
}
