using System.Collections;

namespace Workbook.Threads;

/// <summary>
/// Pages and their links, to be crawled starting from the first page. Links may form cycles or lead
/// to missing pages.
/// </summary>
/// <example><code>
/// var web = new Web { { "home", "news", "shop" }, { "news", "home" } };   // shop is missing
/// </code></example>
public sealed class Web : IEnumerable<string>
{
    private readonly Dictionary<string, IReadOnlyList<string>> _linksByPage = [];

    /// <summary>
    /// The web of the Go tour, which the lecture crawls: four pages, and a link to a missing one.
    /// </summary>
    public static Web Tutorial => new()
    {
        { "/", "pkg", "cmd" },
        { "pkg", "/", "cmd", "fmt", "os" },
        { "fmt", "/", "pkg" },
        { "os", "/", "pkg" },
    };

    /// <summary>Two pages that both link to a third: a → b, c; b → d; c → d.</summary>
    public static Web Diamond => new() { { "a", "b", "c" }, { "b", "d" }, { "c", "d" }, { "d" } };

    /// <summary>The page to begin with: the first that was added.</summary>
    /// <exception cref="InvalidOperationException">There is no page.</exception>
    public string First
    {
        get => field ?? throw new InvalidOperationException("This web has no page to begin with; add one.");
        private set;
    }

    /// <summary>Adds a page, or adds more links to an existing page.</summary>
    public void Add(string page, params string[] links)
    {
        if (_linksByPage.Count == 0) First = page;
        var oldLinks = LinksOf(page) ?? [];
        _linksByPage[page] = [.. oldLinks, .. links];
    }

    /// <summary>The links of a page; null when it is missing.</summary>
    public IReadOnlyList<string>? LinksOf(string page) => _linksByPage.GetValueOrDefault(page);

    /// <summary>
    /// All pages that can be reached from the first, including missing ones. A crawler must fetch
    /// each of them once.
    /// </summary>
    public IReadOnlyList<string> FindReachablePages()
    {
        // This is a breadth-first search, and the list is also its queue.
        List<string> pages = [First];
        for (var next = 0; next < pages.Count; next++)
        {
            var links = LinksOf(pages[next]) ?? [];
            var newPages = links.Except(pages).ToList();
            pages.AddRange(newPages);
        }

        return pages;
    }

    /// <summary>The pages that exist.</summary>
    public IEnumerator<string> GetEnumerator() => _linksByPage.Keys.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
