using Workbook.Draw;
using Workbook.Threads;

namespace Workbook.Tests.Threads;

/// <summary>The pictures of threads mark the steps that matter.</summary>
public sealed class ThreadPicturesTests
{
    [Theory]
    [InlineData("1122", "After 2 additions, n is 2", 0)]
    [InlineData("1212", "After 2 additions, n is 1", 1)]
    [InlineData("2 1111 2 1 2222 1", "After 6 additions, n is 2", 2)]
    public void An_order_shows_its_sum_and_its_stale_writes(string order, string title, int stale)
    {
        var picture = ThreadPictures.DrawInterleaving(order);

        Assert.Equal(title, picture.Title);
        Assert.Equal(stale, picture.Strips.Sum(strip => strip.Cells.Count(cell => cell.Accent == Accent.Culprit)));
    }

    [Fact]
    public void An_order_with_a_third_thread_is_refused() =>
        Assert.Throws<ArgumentException>(() => ThreadPictures.DrawInterleaving("123"));

    [Fact]
    public void The_thick_links_of_a_crawl_reach_each_page_once() => Assert.Equal(
        ["pkg", "cmd", "fmt", "os"],
        ThreadPictures.DrawTutorialCrawl().Links.Where(link => link.Accent == Accent.Strong).Select(link => link.To));

    [Theory]
    [InlineData(nameof(ThreadRules.LockSharedData), "(?s)It is not.*It is not.*fetches it.*fetches it")]
    [InlineData(nameof(ThreadRules.CountBeforeStart), "finds its wait group at 0")]
    [InlineData(nameof(ThreadRules.AnswerAlways), "cmd finds that its page is missing")]
    [InlineData(nameof(ThreadRules.LookAgainAfterWait), "(?s)takes the item.*doesn't check again")]
    [InlineData(nameof(ThreadRules.ChangeUnderLock), "(?s)the signal is lost.*go to sleep")]
    [InlineData(nameof(ThreadRules.CallWithoutLock), "(?s)keeps it.*keeps it.*so it waits.*so it waits")]
    public void The_story_of_a_rule_names_the_cause(string rule, string cause) =>
        Assert.Matches(cause, ThreadRules.Table.Story(rule).ToString());

    [Fact]
    public void A_run_is_shown_with_a_column_for_each_thread()
    {
        var steps = ThreadGroupTests.Adding(out _, withLock: false).ListSteps().ToText();

        Assert.Matches(@"step\W+T1\W+T2", steps);
        Assert.Contains("writes “n”: 1", steps, StringComparison.Ordinal);
    }
}
