using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Sources;

namespace Workbook.Site.Publishing;

/// <summary>Writes a page, from the cache if possible, and returns it.</summary>
/// <param name="name">The page's address, relative to the site's folder.</param>
/// <param name="content">All that the page depends on; null when it may not be kept.</param>
/// <param name="layOut">Lays the page out.</param>
/// <exception cref="SiteException">The page can't be laid out.</exception>
internal delegate Task<LaidOutPage> WritePage(string name, string? content, Func<Task<LaidOutPage>> layOut);

/// <summary>
/// The pages of source files and guides: one for each file that some page of the site links to.
/// </summary>
/// <param name="layout">Lays the pages out.</param>
internal sealed partial class SourcePages(PageLayout layout)
{
    private readonly ConcurrentDictionary<string, ConcurrentDictionary<string, LectureCard>> _users = new(
        StringComparer.Ordinal);

    [GeneratedRegex("""href="source/([^"#]+)\.html#""")]
    private static partial Regex Links();

    /// <summary>The pages that the links found so far lead to, relative to the site.</summary>
    public IEnumerable<string> Pages => _users.Keys.Select(PageOf);

    /// <summary>Finds the links of a page that has been laid out.</summary>
    public void Use(LectureCard card, string html)
    {
        foreach (var path in LinkedBy(html).Where(IsSource)) Add(path)[card.Name] = card;
    }

    /// <summary>Adds the guides that the first page links to.</summary>
    public void UseForFirstPage(SiteMap site)
    {
        var links = string.Concat(site.Examples.Concat(site.Readers).Select(link => $"<a href=\"{link.Href}\">"));
        foreach (var path in LinkedBy(links).Where(IsSource)) Add(path);
    }

    /// <summary>The source files that a page links to, relative to the repository.</summary>
    public static IEnumerable<string> LinkedBy(string html) =>
        Links().Matches(html).Select(match => Uri.UnescapeDataString(match.Groups[1].Value)).Distinct();

    /// <summary>The page of a source file, relative to the site.</summary>
    public static string PageOf(string path) => SourcePlace.Folder + path + ".html";

    /// <summary>Forgets the files whose pages are among the given ones.</summary>
    public void LeaveOut(IReadOnlySet<string> pages)
    {
        foreach (var path in _users.Keys.Where(path => pages.Contains(PageOf(path)))) _users.TryRemove(path, out _);
    }

    /// <summary>Writes the pages, and returns their search records.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="write">Writes a page, from the cache if possible.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    public async Task<IReadOnlyList<SearchRecord>> WriteAsync(
        SiteMap site, WritePage write, CancellationToken cancellationToken)
    {
        var files = _users.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToArray();
        var pages = new LaidOutPage[files.Length];
        // A source's page needs no more of the site map than this. A guide links to lectures.
        var bare = new SiteMap([], site.AssetVersion) { Cover = site.Cover };
        await Parallel.ForAsync(0, files.Length, cancellationToken, async (place, canceled) =>
        {
            var (path, users) = files[place];
            var code = await File.ReadAllTextAsync(layout.Course.FullPath(path), canceled);
            var cards = users.Values.OrderBy(card => card.Name, StringComparer.Ordinal).ToArray();
            var content =
                $"source {path} {site.AssetVersion} {string.Join('\n', cards.Select(card => card.Name + " " + card.Title))}\n{code}";
            var map = SourcePlace.IsGuide(path) ? bare with { Lectures = site.Lectures } : bare;
            var linked = LinkedFiles(path).ToDictionary(file => file, Text);
            try
            {
                pages[place] = await write(
                    PageOf(path),
                    content + string.Concat(linked) + string.Concat(map.Lectures.Select(card => $"\0{card.Name}")),
                    () => layout.OfSourceAsync(map, path, code, cards, linked));
            }
            catch (SiteException error) when (error.InnerException is ArgumentException && SourcePlace.IsGuide(path))
            {
                // Markdig refuses a text that is nested too deeply. Links to it get a warning.
                pages[place] = new LaidOutPage("", [], []);
            }
        });
        return [.. pages.SelectMany(page => page.Search)];
    }

    /// <summary>Adds a file with the guides that it links to, and returns its users.</summary>
    private ConcurrentDictionary<string, LectureCard> Add(string path)
    {
        if (!_users.TryAdd(path, new(StringComparer.Ordinal))) return _users[path];
        foreach (var guide in LinkedFiles(path).Where(SourcePlace.IsGuide)) Add(guide);
        return _users[path];
    }

    private IEnumerable<string> LinkedFiles(string path) => SourcePlace.IsGuide(path)
        ? GuideReader.FindLinkedFiles(path, Text(path)).Where(file => SiteLinks.Refusal(layout.Course, file) is null)
            .Except(layout.Course.Pages.Select(page => layout.Course.PublicPath(page.File)))
        : [];

    private string Text(string path) => File.ReadAllText(layout.Course.FullPath(path));

    /// <summary>A page may hold any link; only code and guides are shown.</summary>
    private bool IsSource(string path) =>
        (Path.GetExtension(path) is ".cs" or ".js" or ".razor" or ".sol" || SourcePlace.IsGuide(path))
        && !Path.IsPathRooted(path)
        && SiteLinks.Refusal(layout.Course, path) is null;
}
