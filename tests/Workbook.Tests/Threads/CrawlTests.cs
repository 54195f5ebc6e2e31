using Workbook.Check;
using Workbook.Sim;
using Workbook.Threads;

namespace Workbook.Tests.Threads;

/// <summary>
/// The lecture's crawlers: every page once, in the time that the depth of the web takes.
/// </summary>
public sealed class CrawlTests
{
    private static readonly ThreadRules Open = ThreadRules.All with { LockSharedData = false };

    [Fact]
    public void Five_pages_take_500_ms_one_by_one_and_300_with_threads() => Assert.Equal(
        [
            new(CrawlStyle.Serial, 5, 500.Milliseconds(), 1),
            new(CrawlStyle.Mutex, 5, 300.Milliseconds(), 11),
            new(CrawlStyle.Channel, 5, 300.Milliseconds(), 7),
        ],
        WebCrawl.Compare(Web.Tutorial));

    [Theory]
    [InlineData(CrawlStyle.Serial)]
    [InlineData(CrawlStyle.Mutex)]
    [InlineData(CrawlStyle.Channel)]
    public void Circles_doubled_links_and_missing_pages_are_no_trouble(CrawlStyle style)
    {
        var crawl = new WebCrawl(new Web { { "a", "a", "b", "b", "nowhere" }, { "b", "a", "nowhere" } }, style);

        Assert.Equal(3, crawl.Run().Fetches);
        Assert.Equal(["a", "b", "nowhere"], crawl.Fetches.Order());
    }

    [Fact]
    public void Each_style_fetches_each_page_of_a_tangled_web_once_in_any_order() =>
        Assert.Empty(Explore.Seeds(Seeds.Count(30), ThreadScenarios.TangledCrawl).Violations);

    [Fact]
    public void A_web_without_pages_is_refused() =>
        Assert.Contains(
            "no page to begin with",
            Assert.Throws<SimulationException>(() => new WebCrawl([]).Run()).Message,
            StringComparison.Ordinal);

    [Fact]
    public void Every_order_of_a_small_crawl_fetches_each_page_once_and_without_the_lock_some_do_not()
    {
        var (with, without) = (Everything(ThreadRules.All), Everything(Open));

        Assert.True(with.IsComplete && without.IsComplete);
        Assert.Equal((65, 0), (with.Runs, with.Violations.Count));
        Assert.Contains(
            without.Violations, run => run.Violation.Contains("d was fetched 2 times", StringComparison.Ordinal));

        static Exploration Everything(ThreadRules rules) =>
            Explore.Everything(
                schedule => ThreadScenarios.Crawl(schedule, Web.Diamond, rules, TimeSpan.Zero),
                new Bounds { SkipEquivalent = true },
                countFailures: true);
    }

    [Fact]
    public void Slow_pages_hide_a_missing_lock_and_cached_ones_show_it()
    {
        Assert.Empty(Explore.Seeds(300, schedule => ThreadScenarios.Crawl(schedule, Web.Tutorial, Open)).Violations);
        Assert.NotEmpty(
            Explore.Seeds(
                300, schedule => ThreadScenarios.Crawl(schedule, Web.Tutorial, Open, TimeSpan.Zero)).Violations);
    }

    [Fact]
    public void A_missing_lock_is_a_race_though_all_went_well()
    {
        var crawl = new WebCrawl(Web.Tutorial, rules: Open);

        Assert.Equal(5, crawl.Run().Fetches);
        Assert.Contains(crawl.Threads.Races, race => race.Variable == "fetched");
    }

    [Fact]
    public void Go_before_the_serial_call_fetches_one_page()
    {
        var threads = new ThreadGroup(seed: 1);
        var fetchedPages = new List<string>();

        threads.Run(() => CrawlPage("/"));

        Assert.Equal(["/"], fetchedPages);

        async Task CrawlPage(string page)
        {
            await threads.Sleep(100.Milliseconds());
            fetchedPages.Add(page);
            foreach (var link in Web.Tutorial.LinksOf(page) ?? []) threads.Go(() => CrawlPage(link));
        }
    }
}
