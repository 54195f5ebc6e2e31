using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Memcache;

public sealed partial record MemcacheRules
{
    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. A number after the scenario is the
    /// minimum number of seeds to explore.
    /// </summary>
    public static RuleTable<MemcacheRules> Table { get; } = new("Memcache", scripted: FindScriptedStory)
    {
        { nameof(CheckTokenOnSet), "§3.2.1",
            "an old value arrives after the delete and stays in the cache",
            MemcacheScenarios.TwoRegions },
        { nameof(DeleteFromCommitLog), "§4.1",
            "the other clusters never hear of a write and stay stale",
            MemcacheScenarios.TwoRegions },
        { nameof(RepeatLostDeletes), "§4.1", "one lost delete leaves a stale value forever",
            MemcacheScenarios.TwoRegions, 300 },
        { nameof(DeleteInOwnCluster), "§4.1",
            "a user still finds the old value in the cache after their own write",
            MemcacheScenarios.TwoRegions },
        { nameof(WriteBeforeDelete), "§2",
            "a reader refills the cache before the database has changed",
            MemcacheScenarios.TwoRegions },
        { nameof(DeleteRatherThanSet), "§2",
            "two values reach the cache in the wrong order, and the older one stays",
            MemcacheScenarios.TwoWriters, 150 },
        { nameof(DeletesFollowData), "§5",
            "a remote region refills its cache from a database that lags behind",
            MemcacheScenarios.TwoRegions },
        { nameof(HoldOffInColdCluster), "§4.3",
            "a stale value is copied from the warm cluster and stays",
            MemcacheScenarios.ColdCluster },
        { nameof(RemoteMarkers), "§5",
            "a user in a remote region reads the old value after their own write",
            MemcacheScenarios.TwoRegions },
        { nameof(ExpireInGutter), "§3.3",
            "the gutter keeps stale values, and serves them after the next failure",
            MemcacheScenarios.DeadServer },
        {
            nameof(LimitTokens), "§3.2.1", "every reader of a deleted key queries the database at once",
            DescribeHerdCost
        },
        {
            nameof(UseGutter), "§3.3", "the database gets the whole load of a dead cache",
            DescribeDeadCacheCost
        },
        new RuleExplanation(nameof(CheckTokenOnSet), "the delete has canceled c1's lease, so X refuses the fill"),
        new RuleExplanation(nameof(DeleteFromCommitLog), "the database sends a delete to every cluster")
        {
            When = record => record.Event is LogDeletesSkipped,
        },
        new RuleExplanation(nameof(ExpireInGutter), "the gutter soon drops the old value by itself"),
        new RuleExplanation(nameof(HoldOffInColdCluster), "X refuses a copy so soon after a delete"),
        new RuleExplanation(nameof(RepeatLostDeletes), "the delete is sent again until the cache confirms it"),
        new RuleExplanation(nameof(DeletesFollowData), "the delete waits until the region's database has the write"),
    };

    private static string DescribeHerdCost()
    {
        const int ReadsPerSecond = 1000;
        var withoutRule = MemcacheCosts.MeasureQueriesPerDelete(ReadsPerSecond, All with { LimitTokens = false });
        var withRule = MemcacheCosts.MeasureQueriesPerDelete(ReadsPerSecond);
        return $"At 1,000 reads per second, a delete causes {withoutRule:0.#} queries instead of {withRule:0.#}.";
    }

    private static string DescribeDeadCacheCost()
    {
        var withoutRule = MemcacheCosts.CountQueriesAfterCrash(All with { UseGutter = false });
        var withRule = MemcacheCosts.CountQueriesAfterCrash();
        return $"While a cache is dead, about 1,000 reads cause {withoutRule:N0} queries instead of {withRule}.";
    }

    private static Story? FindScriptedStory(string rule) => rule switch
    {
        nameof(CheckTokenOnSet) => Table.TellStory(rule, MemcacheStories.LateFill),
        nameof(DeleteRatherThanSet) => Table.TellStory(rule, MemcacheStories.TwoWriters),
        nameof(HoldOffInColdCluster) => Table.TellStory(rule, MemcacheStories.ColdCopy),
        nameof(RemoteMarkers) => Table.TellStory(rule, MemcacheStories.FromAfar),
        _ => null,
    };
}
