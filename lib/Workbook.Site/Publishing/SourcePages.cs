using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>Writes a page, from the cache if possible, and returns it.</summary>
/// <param name="name">The page's address, relative to the site's folder.</param>
/// <param name="cacheKey">All that the page depends on; null when it may not be kept.</param>
/// <param name="layOut">Lays the page out.</param>
/// <exception cref="CommandException">The page can't be laid out.</exception>
internal delegate Task<LaidOutPage> WritePage(string name, string? cacheKey, Func<Task<LaidOutPage>> layOut);

/// <summary>
/// The pages of source files and guides: one for each file that some page of the site links to.
/// </summary>
/// <param name="layout">Lays the pages out.</param>
internal sealed partial class SourcePages(PageLayout layout)
{
    /// <summary>For each source file, the lectures that link to it, by their names.</summary>
    private readonly ConcurrentDictionary<string, ConcurrentDictionary<string, LectureCard>> _usersByPath = new(
        StringComparer.Ordinal);

    [GeneratedRegex(@"^source/([^#]+)\.html#")]
    private static partial Regex SourceLinkRegex();

    /// <summary>The pages that the links found so far lead to, relative to the site.</summary>
    public IEnumerable<string> Pages => _usersByPath.Keys.Select(PageOf);

    /// <summary>Finds the links of a page that has been laid out.</summary>
    public void AddLinksFrom(LectureCard card, string html)
    {
        foreach (var path in FindLinkedSources(html).Where(path => _usersByPath.ContainsKey(path) || IsSource(path)))
        {
            AddFile(path);
            _usersByPath[path][card.Name] = card;
        }
    }

    /// <summary>Adds the guides that the first page links to.</summary>
    public void AddFirstPageLinks(SiteMap site)
    {
        var addresses = site.Examples.Concat(site.Readers).Select(link => link.Href);
        foreach (var path in FindSources(addresses).Where(IsSource)) AddFile(path);
    }

    /// <summary>The source files that a page links to, relative to the repository.</summary>
    public static IEnumerable<string> FindLinkedSources(string html) =>
        FindSources(HtmlTag.Find(html, SourcePlace.Folder).Select(tag => tag.Token.GetAttribute("href")));

    private static IEnumerable<string> FindSources(IEnumerable<string> addresses) => addresses
        .SelectMany(address => SourceLinkRegex().Matches(address))
        .Select(match => Uri.UnescapeDataString(match.Groups[1].Value))
        .Distinct();

    /// <summary>The page of a source file, relative to the site.</summary>
    public static string PageOf(string path) => SourcePlace.Folder + path + ".html";

    /// <summary>Forgets the files whose pages are among the given ones.</summary>
    public void RemovePages(IReadOnlySet<string> pages)
    {
        foreach (var path in _usersByPath.Keys.Where(path => pages.Contains(PageOf(path))))
            _usersByPath.TryRemove(path, out _);
    }

    /// <summary>Writes the pages, and returns their search records.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="write">Writes a page, from the cache if possible.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    public async Task<IReadOnlyList<SearchRecord>> WriteAsync(
        SiteMap site, WritePage write, CancellationToken cancellationToken)
    {
        var files = _usersByPath.OrderBy(entry => entry.Key, StringComparer.Ordinal).ToArray();
        var pages = new LaidOutPage[files.Length];
        // A source's page needs no more of the site map than this. A guide links to lectures.
        var minimalMap = new SiteMap([], site.AssetVersion) { Cover = site.Cover };
        await Parallel.ForAsync(0, files.Length, cancellationToken, async (index, token) =>
        {
            var (path, users) = files[index];
            var code = await File.ReadAllTextAsync(layout.Course.FullPathOf(path), token);
            var cards = users.Values.OrderBy(card => card.Name, StringComparer.Ordinal).ToArray();
            var map = NotebookFile.IsMarkdown(path) ? minimalMap with { Lectures = site.Lectures } : minimalMap;
            var linkedTexts = FindLinkedFiles(path).ToDictionary(file => file, ReadText);

            var userTitles = string.Join('\n', cards.Select(card => card.Name + " " + card.Title));
            var lectureNames = string.Concat(map.Lectures.Select(card => $"\0{card.Name}"));
            var cacheKey = $"source {path} {site.AssetVersion} {userTitles}\n{code}"
                + string.Concat(linkedTexts) + lectureNames;
            try
            {
                pages[index] = await write(
                    PageOf(path),
                    cacheKey,
                    () => layout.LayOutSourceAsync(map, path, code, cards, linkedTexts));
            }
            catch (CommandException error)
                when (error.InnerException is ArgumentException && NotebookFile.IsMarkdown(path))
            {
                // Markdig refuses a text that is nested too deeply. Links to it get a warning.
                pages[index] = new LaidOutPage("", Search: [], Mentions: []);
            }
        });
        return [.. pages.SelectMany(page => page.Search)];
    }

    /// <summary>Adds a file with the guides that it links to.</summary>
    private void AddFile(string path)
    {
        var isNew = _usersByPath.TryAdd(path, new(StringComparer.Ordinal));
        if (!isNew) return;
        foreach (var guide in FindLinkedFiles(path).Where(NotebookFile.IsMarkdown)) AddFile(guide);
    }

    private IEnumerable<string> FindLinkedFiles(string path)
    {
        if (!NotebookFile.IsMarkdown(path)) return [];

        var coursePages = layout.Course.Pages.Select(page => layout.Course.PublicPathOf(page.File));
        return GuideReader.FindLinkedFiles(path, ReadText(path))
            .Where(file => SiteLinks.FindPublishProblem(layout.Course, file) is null)
            .Except(coursePages);
    }

    private string ReadText(string path) => File.ReadAllText(layout.Course.FullPathOf(path));

    /// <summary>A page may hold any link; only code and guides are shown.</summary>
    private bool IsSource(string path) =>
        (Path.GetExtension(path) is ".cs" or ".js" or ".razor" or ".sol" || NotebookFile.IsMarkdown(path))
        && !Path.IsPathRooted(path)
        && SiteLinks.FindPublishProblem(layout.Course, path) is null;
}
