using System.Net;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The public address of a site, and everything that depends on it. The address enters a page when
/// the page is written, so cached and kept pages follow a change without a new layout.
/// </summary>
public sealed partial record SiteAddress
{
    /// <summary>The file that lists all pages for search engines.</summary>
    internal const string Sitemap = "sitemap.xml";

    /// <summary>The file that tells GitHub Pages to publish a branch as it is.</summary>
    internal const string NoJekyll = ".nojekyll";

    private SiteAddress(string? url) => Url = url;

    /// <summary>The address of a site whose host is not known.</summary>
    public static SiteAddress Unknown { get; } = new((string?)null);

    /// <summary>The address of the site's folder, with a final slash; null if unknown.</summary>
    public string? Url { get; }

    /// <summary>Reads the address of a site's folder, or of its first page.</summary>
    /// <param name="text">The address.</param>
    /// <param name="setting">Its place, for an error.</param>
    /// <exception cref="CommandException">The text is no such address.</exception>
    public static SiteAddress Parse(string text, string setting = "--url")
    {
        // The message does not repeat the text, because that may hold a password.
        if (!Uri.TryCreate(text, UriKind.Absolute, out var uri)
            || uri is not { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" })
        {
            throw new CommandException(
                $"{setting} takes an address like https://example.org/course/, without a user name, a ? or a #.");
        }

        var folder = uri.Segments[^1] == CoursePage.First.Href ? new Uri(uri, ".") : uri;
        return new(folder.AbsoluteUri.TrimEnd('/') + "/");
    }

    /// <summary>Puts the address into a page's head, in the place of any earlier one.</summary>
    /// <param name="page">The page's file, relative to the site's folder, with slashes.</param>
    /// <param name="html">The page.</param>
    internal string AddToPage(string page, string html)
    {
        var depth = page.AsSpan().Count('/');
        var site = Url is null ? string.Concat(Enumerable.Repeat("../", depth)) : WebUtility.HtmlEncode(Url);
        var pageUrl = WebUtility.HtmlEncode(UrlOf(page));
        var links = Url is null
            ? ""
            : $"<link rel=\"canonical\" href=\"{pageUrl}\"><meta property=\"og:url\" content=\"{pageUrl}\">";
        return AddressTagsRegex().Replace(html, RewriteTags, count: 1);

        string RewriteTags(Match oldTags) =>
            $"{links}<meta property=\"og:image\" content=\"{site}{oldTags.Groups["picture"]}\"";
    }

    /// <summary>Adds the files for hosts and search engines to a site that has its pages.</summary>
    internal void WriteHostFiles(string site, CourseCover cover)
    {
        if (Url is not null) WriteSitemap(site);

        // This page comes after the sitemap, which must not list it.
        File.WriteAllText(Path.Combine(site, CoursePage.Missing.Href), MissingPage.Of(Url, cover));
        File.WriteAllText(Path.Combine(site, NoJekyll), "");
    }

    private void WriteSitemap(string site)
    {
        var pages = Directory.EnumerateFiles(site, "*.html", SearchOption.AllDirectories)
            .Select(file => Path.GetRelativePath(site, file).Replace(Path.DirectorySeparatorChar, '/'))
            .Where(page => !page.Contains('/') || page.StartsWith(SourcePlace.Folder, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal);

        XNamespace schema = "http://www.sitemaps.org/schemas/sitemap/0.9";
        var sitemap = new XElement(schema + "urlset");
        foreach (var page in pages)
            sitemap.Add(new XElement(schema + "url", new XElement(schema + "loc", UrlOf(page))));
        sitemap.Save(Path.Combine(site, Sitemap), SaveOptions.DisableFormatting);
    }

    private string UrlOf(string page)
    {
        if (page == CoursePage.First.Href) return Url ?? "";
        return Url + string.Join('/', page.Split('/').Select(Uri.EscapeDataString));
    }

    /// <summary>The picture of <c>SharingView.razor</c>, with the links that precede it.</summary>
    [GeneratedRegex(
        """(<link rel="canonical"[^>]*><meta property="og:url"[^>]*>)?"""
        + """<meta property="og:image" content="[^"]*(?<picture>assets/[^"]*)\x22""")]
    private static partial Regex AddressTagsRegex();
}
