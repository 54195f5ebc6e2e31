using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>The files that a browser loads in order to show a style sheet or an HTML file.</summary>
internal static class FileParts
{
    /// <summary>Lists the parts of the file with this public path. A link in it is no part.</summary>
    public static IReadOnlyList<PageLink> List(Course course, string file)
    {
        var extension = Path.GetExtension(file).ToLowerInvariant();
        if (extension is not (".css" or ".html" or ".htm")) return [];

        var text = File.ReadAllText(course.FullPathOf(file));
        var links = new PageLinks(new HashSet<string>()) { Folder = file[..Math.Max(0, file.LastIndexOf('/'))] };
        if (extension == ".css")
        {
            HtmlTag.RewriteCss(text, AddIfLocal);
            return links.All;
        }

        HtmlTag.RewriteStyles(text, AddIfLocal);
        foreach (var tag in HtmlTag.Find(text, "=").Where(IsPart)) tag.RewriteAddresses(AddIfLocal);
        return links.All;

        string AddIfLocal(string address) => address.Contains(':') ? address : links.Rewrite(address);
    }

    private static bool IsPart(HtmlTag tag) => tag.Token.Name switch
    {
        "a" or "area" or "base" => false,
        "link" => tag.Token.GetAttribute("rel").Contains("stylesheet", StringComparison.OrdinalIgnoreCase),
        _ => true,
    };
}
