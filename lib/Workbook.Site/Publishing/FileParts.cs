using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The files that a browser loads in order to show a style sheet or an HTML file. The target of a
/// link is not one of them, so it stays private.
/// </summary>
internal static class FileParts
{
    /// <summary>Lists the parts of the file with this public path.</summary>
    public static IReadOnlyList<PageLink> List(Course course, string file)
    {
        if (Path.GetExtension(file).ToLowerInvariant() is not (".css" or ".html" or ".htm")) return [];

        var folder = file[..Math.Max(0, file.LastIndexOf('/'))];
        var links = new PageLinks(new HashSet<string>(), course) { Folder = folder };
        Rewrite(file, File.ReadAllText(course.FullPathOf(file)), links);
        return links.All;
    }

    /// <summary>A file's text, with other addresses for its parts.</summary>
    public static string Rewrite(string file, string text, PageLinks links)
    {
        if (file.EndsWith(".css", StringComparison.OrdinalIgnoreCase))
            return HtmlTag.RewriteCss(text, InElement("style"));

        var withTags = HtmlTag.Replace(
            text, "=", tag => IsPart(tag) ? tag.RewriteAddresses(InElement(tag.Token.Name)) : null);
        return HtmlTag.RewriteStyles(withTags, InElement("style"));

        Func<string, string> InElement(string element) => address =>
            address is [] or ['#', ..] || address.Contains(':') ? address : links.Rewrite(address, element);
    }

    private static bool IsPart(HtmlTag tag) => tag.Token.Name switch
    {
        "a" or "area" or "base" => false,
        "link" => tag.Token.GetAttribute("rel").Contains("stylesheet", StringComparison.OrdinalIgnoreCase),
        _ => tag.HasAddress,
    };
}
