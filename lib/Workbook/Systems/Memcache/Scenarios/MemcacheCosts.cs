using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Measures the costs that the table of rules quotes.</summary>
internal static class MemcacheCosts
{
    public static double MeasureQueriesPerDelete(double readsPerSecond, MemcacheRules? rules = null)
    {
        const int WriteCount = 20;
        var site = BootBusySite(readsPerSecond, rules, hasGutter: false);
        var queriesBefore = site.Database.Queries;
        for (var write = 1; write <= WriteCount; write++)
            site.Write("k", $"{write}", client: "c2").RunFor(100.Milliseconds());

        // Each write causes two deletes, the writer's and the log's, and both cost the same.
        return (site.Database.Queries - queriesBefore) / (2.0 * WriteCount);
    }

    public static long CountQueriesAfterCrash(MemcacheRules? rules = null)
    {
        var site = BootBusySite(readsPerSecond: 1000, rules, hasGutter: true);
        var queriesBefore = site.Database.Queries;
        site.Crash("X").RunFor(1.Seconds());
        return site.Database.Queries - queriesBefore;
    }

    /// <summary>
    /// A site in which c1 reads one key at the given rate. A refill after a miss takes about 10 ms:
    /// 6 ms in the database, and four messages.
    /// </summary>
    private static MemcacheCluster BootBusySite(double readsPerSecond, MemcacheRules? rules, bool hasGutter)
    {
        var options = new MemcacheOptions
        {
            QueryTakes = 6.Milliseconds(),
            GetTimeout = 5.Milliseconds(),
            AskAgainAfter = 2.Milliseconds(),
        };
        var site = new MemcacheCluster(
            webServers: 2, hasGutter: hasGutter, judgesOwnWrites: false,
            seed: Schedule.FromSeed(1) with { Trace = TraceLimit.Off }, rules: rules, options: options);

        var meanPauseMilliseconds = 1000 / readsPerSecond;
        site.Do("c1", async server =>
        {
            while (true)
            {
                await server.Sleep(server.ScriptRandom.NextExponential(meanPauseMilliseconds).Milliseconds());

                // Start the read without waiting for it, so that slow reads do not lower the rate.
                server.Do(reader => reader.Read("k"));
            }
        });
        return site.RunFor(100.Milliseconds());
    }
}
