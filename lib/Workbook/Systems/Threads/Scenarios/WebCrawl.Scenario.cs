using Workbook.Check;

namespace Workbook.Threads;

/// <content>The judge of a crawl.</content>
public sealed partial class WebCrawl
{
    /// <summary>
    /// Runs the crawl as a scenario that can be explored. Every page must be fetched exactly once.
    /// </summary>
    public ScenarioRun Play()
    {
        var played = Threads.Play(ThreadProperties.EachPageOnce, Wrong, Main);

        // The captions describe a missing rule. With all rules on, only an edit can fail.
        if (_rules == ThreadRules.All) return Repeated().Key is { } twice ? FetchedTwice(twice, null) : played;
        if (_style == CrawlStyle.Channel)
        {
            return played.Explained(step => ThreadExplanation.Unanswered(step, _web),
                "The coordinator waits forever", "a worker whose page is missing sends an empty list");
        }

        return Repeated().Key is { } page
            ? FetchedTwice(page, "one thread checks and adds under the lock, so the other finds the page")
            : played.Explained(ThreadExplanation.Uncounted,
                "The crawler stops too early", "a parent counts each child before starting it, and so has to wait");

        ScenarioRun FetchedTwice(string url, string? explanation) => played.Explained(
            step => ThreadExplanation.FetchedTwice(step, url), "A page is fetched twice", explanation);
    }

    private KeyValuePair<string, int> Repeated() =>
        _fetches.CountBy(page => page).FirstOrDefault(page => page.Value > 1);

    private string? Wrong()
    {
        var pages = _web.Reachable();
        var (again, times) = Repeated();
        if (times > 1) return $"Page {again} was fetched {times} times.";
        return _fetches.Count < pages.Count ? $"Only {_fetches.Count} of {pages.Count} pages were fetched." : null;
    }
}
