using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Site.Notebooks;
using Workbook.Site.Sources;

namespace Workbook.Site.Pages;

/// <summary>Turns a Markdown file of the repository, such as a README, into HTML.</summary>
internal static partial class GuideReader
{
    private const string Guides = "data/guides/";

    /// <summary>
    /// The texts and drawings that are published with a guide. Only links from or to the workbook's
    /// own guides count, so an instructor's notes never publish other notes.
    /// </summary>
    public static IEnumerable<string> LinkedFiles(string path, string text)
    {
        var links = new PageLinks(new HashSet<string>()) { Folder = new SourcePage(path, [], []).Folder };
        foreach (Match link in MarkdownLink().Matches(text)) links.Rewrite(link.Groups["file"].Value);
        return links.All.Select(link => link.File).OfType<string>().Distinct().Where(file =>
            path.StartsWith(Guides, StringComparison.Ordinal) || file.StartsWith(Guides, StringComparison.Ordinal));
    }

    /// <summary>The page of a guide that a lecture links to.</summary>
    /// <param name="path">The file, from the repository's folder on.</param>
    /// <param name="text">Its text.</param>
    /// <param name="lectures">The names of the notebooks that have pages.</param>
    /// <param name="course">The course, for links to an instructor's pages.</param>
    /// <param name="linked">The texts of its <see cref="LinkedFiles"/>, by their paths.</param>
    public static SourcePage Read(
        string path, string text, IEnumerable<string> lectures, Course course, Dictionary<string, string> linked)
    {
        var page = new SourcePage(path, [], []);
        var links = new PageLinks(lectures.ToHashSet(StringComparer.Ordinal), course) { Folder = page.Folder };
        var html = Html(text, links, page.Base, linked).Html;
        return page with { Guide = new(MarkdownText.Opening([text]).Title, html) };
    }

    /// <summary>The page of the license and the notices: its HTML and its headings.</summary>
    public static (string Html, IReadOnlyList<Heading> Headings) ReadLicense(CourseCover cover) =>
        Html(LicenseText.GetMarkdown(cover), new PageLinks(new HashSet<string>()), "", []);

    /// <summary>
    /// A guide keeps its links to sections, lectures, other sites and its linked files. A linked
    /// drawing goes into the page, to take its colors. An instructor's pictures stay. Other links
    /// and pictures become plain text.
    /// </summary>
    private static (string Html, IReadOnlyList<Heading> Headings) Html(
        string text, PageLinks links, string up, Dictionary<string, string> linked)
    {
        var markdown = new MarkdownText(new PageIds(), new CodeHighlighter(AppContext.BaseDirectory), links);
        var html = LocalPicture().Replace(markdown.ToHtml(text), ShowPicture);
        return (LocalLink().Replace(html, Aim), markdown.Headings);

        string ShowPicture(Match picture)
        {
            var address = picture.Groups["file"];
            if (address.Value.StartsWith($"{PageLinks.Files}{Course.Own}/", StringComparison.Ordinal))
                return picture.Value.Insert(address.Index - picture.Index, up);
            return linked.FirstOrDefault(file => PageLinks.Files + file.Key == address.Value).Value
                ?? picture.Groups["description"].Value;
        }

        string Aim(Match link)
        {
            var (page, words) = (link.Groups["page"].Value, link.Groups["words"].Value);
            var section = PageIds.Slug(Uri.UnescapeDataString(link.Groups["section"].Value));
            var isPublished = !page.Contains('/') || linked.Keys.Any(file => SourcePlace.PageOf(file) == page);
            if (!isPublished || page + section == "") return words;
            var href = (page == "" ? "" : up + page) + (section == "" ? "" : "#" + section);
            return $"<a {link.Groups["before"]}href=\"{href}\"{link.Groups["after"]}>{words}</a>";
        }
    }

    [GeneratedRegex(@"\]\((?<file>[^)#\s]+\.(md|svg))[)#]")]
    private static partial Regex MarkdownLink();

    [GeneratedRegex("""<img(?=[^>]* src="(?!//)(?<file>[^":]*)")(?:[^>]*? alt="(?<description>[^"]*)")?[^>]*>""")]
    private static partial Regex LocalPicture();

    [GeneratedRegex(
        """<a (?<before>[^>]*?)href="(?!//)(?<page>[^":#]*)(#(?<section>[^"]*))?"(?<after>[^>]*)>(?<words>.*?)</a>""",
        RegexOptions.Singleline)]
    private static partial Regex LocalLink();
}
