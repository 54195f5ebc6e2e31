using Workbook.Check;

namespace Workbook.Threads;

public sealed partial record ThreadRules
{
    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. “L2” is lecture 2, and “2020” is that
    /// year's lecture on Go's threads. A number at the end of a row is the minimum number of seeds
    /// to explore.
    /// </summary>
    public static RuleTable<ThreadRules> Table { get; } = new("Threads")
    {
        {
            nameof(LockSharedData), "L2", "two threads both see that a page is new, and both fetch it",
            (schedule, rules) => ThreadScenarios.Crawl(schedule, Web.Diamond, rules, TimeSpan.Zero), 100
        },
        {
            nameof(CountBeforeStart), "L2",
            "the crawler ends early, because its child threads haven't been counted yet",
            (schedule, rules) => ThreadScenarios.Crawl(schedule, Web.Tutorial, rules)
        },
        {
            nameof(AnswerAlways), "L2", "the coordinator waits forever for the links of a missing page",
            (schedule, rules) => ThreadScenarios.CrawlByChannel(schedule, Web.Tutorial, rules)
        },
        { nameof(LookAgainAfterWait), "2020",
            "a thread wakes up and takes from a queue that another thread has just emptied",
            ThreadScenarios.TwoTakers, 300 },
        { nameof(ChangeUnderLock), "2020",
            "the signal comes just before a thread goes to sleep, so the thread sleeps forever",
            ThreadScenarios.Votes, 300 },
        { nameof(CallWithoutLock), "L2",
            "two servers call each other, and each waits forever for the other's lock",
            ThreadScenarios.TwoServers, 100 },
        { nameof(FetchWithoutLock), "L2", "pages are fetched one at a time", ThreadScenarios.MeasureLockedFetchCost },
    };
}
