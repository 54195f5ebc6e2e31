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
        var result = Threads.Play(ThreadProperties.EachPageOnce, CheckFetches, RunMainThread);
        var repeatedPage = FindRepeatedPage();

        // With all rules on, a failure comes from a bug planted in the source, so the story must
        // not blame a missing rule.
        if (_rules == ThreadRules.All)
            return repeatedPage is null ? result : ExplainDoubleFetch(repeatedPage, explanation: null);

        if (_style == CrawlStyle.Channel)
        {
            return result.WithStory(
                step => ThreadExplanation.ExplainMissingAnswer(step, _web),
                headline: "The coordinator waits forever",
                explanation: "a worker whose page is missing sends an empty list");
        }

        if (repeatedPage is not null)
        {
            return ExplainDoubleFetch(
                repeatedPage, "one thread checks and adds under the lock, so the other finds the page");
        }

        return result.WithStory(
            ThreadExplanation.ExplainUncountedChild,
            headline: "The crawler stops too early",
            explanation: "a parent counts each child before starting it, and so has to wait");

        ScenarioRun ExplainDoubleFetch(string url, string? explanation) => result.WithStory(
            step => ThreadExplanation.ExplainDoubleFetch(step, url), "A page is fetched twice", explanation);
    }

    private string? FindRepeatedPage() =>
        _fetches.GroupBy(page => page).FirstOrDefault(fetches => fetches.Count() > 1)?.Key;

    private string? CheckFetches()
    {
        var pages = _web.FindReachablePages();
        if (FindRepeatedPage() is { } repeatedPage)
        {
            var fetchCount = _fetches.Count(page => page == repeatedPage);
            return $"Page {repeatedPage} was fetched {fetchCount} times.";
        }

        return _fetches.Count < pages.Count ? $"Only {_fetches.Count} of {pages.Count} pages were fetched." : null;
    }
}
