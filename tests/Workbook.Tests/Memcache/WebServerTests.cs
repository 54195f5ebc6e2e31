using Workbook.Check;
using Workbook.Clusters;
using Workbook.Memcache;
using Workbook.Sim;

namespace Workbook.Tests.Memcache;

/// <summary>
/// Nobody waits for a dead cache or a lost message, and what was written stays written.
/// </summary>
public sealed class WebServerTests
{
    [Fact]
    public void A_dead_cache_holds_up_neither_writers_nor_readers()
    {
        var site = new MemcacheCluster().Write("k", "old", "c1").Crash("X");
        var began = site.Run.Now;
        Assert.Equal("new", site.Write("k", "new", "c1").Read("k", "c1"));
        Assert.InRange((site.Run.Now - began).TotalMilliseconds, 1, 250);
    }

    [Fact]
    public void A_web_server_that_boots_again_is_not_taken_for_the_one_before()
    {
        var site = new MemcacheCluster().Write("k", "old", "c1").Crash("c1").Restart("c1");
        Assert.Equal("new", site.Write("k", "new", "c1").Read("k", "c1"));
    }

    [Fact]
    public void A_database_that_boots_again_has_all_and_tells_the_caches()
    {
        var site = new MemcacheCluster().Write("k", "old", "c1");
        site.RunFor(1.Seconds()).Read("k", "c3");
        site.Write("k", "new", "c1").Crash("west").Restart("west").RunFor(100.Milliseconds());
        Assert.Equal("new", site.Read("k", "c3"));
    }

    [Fact]
    public void A_write_that_the_database_has_lost_is_noticed_in_the_end()
    {
        var site = new MemcacheCluster();
        var played = ((ICluster)site).RunToCompletion(run =>
        {
            run.Ask("c1", "write k");
            run.RunFor(20.Milliseconds());
            site.Crash("west");
            run["west"].Disk.Delete("journal");
            site.Restart("west");
        });
        Assert.Contains("has forgotten a write to k", played.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_lost_token_keeps_nobody_waiting_for_long()
    {
        var site = new MemcacheCluster();
        site.Run.Plan([new LostMessageFault(default, "X", "c1", 1)]);
        var began = site.Run.Now;
        site.Read("k", "c1");
        Assert.InRange((site.Run.Now - began).TotalMilliseconds, 1, 150);
    }

    [Fact]
    public void A_slow_network_delays_and_the_cache_still_helps()
    {
        var site = new MemcacheCluster(network: new() { Delay = Delay.Constant(10.Milliseconds()) });
        site.Write("k", "new", "c1").RunFor(1.Seconds()).Read("k", "c1");
        var queries = site.Database.Queries;
        Assert.Equal("new", site.Read("k", "c1"));
        Assert.Equal(queries, site.Database.Queries);
    }

    [Fact]
    public void Arguments_that_would_hang_a_run_are_refused_at_once()
    {
        Assert.Throws<ArgumentException>(() => new MemcacheCluster(0));
        Assert.Throws<ArgumentException>(() => new MemcacheCluster(options: new() { RepeatAfter = TimeSpan.Zero }));
    }

    [Fact]
    public void A_cold_cache_that_boots_again_does_not_copy_a_deleted_value() =>
        Assert.Null(MemcacheScenarios.ColdReboot(1).Message);

    [Fact]
    public void The_database_is_asked_only_for_values_that_no_cache_can_supply() =>
        Assert.Empty(Explore.Seeds(Seeds.Count(20), schedule => MemcacheScenarios.Load(schedule)).Violations);

    [Theory]
    [InlineData(3, 1)]
    [InlineData(30, 30)]
    [InlineData(300, 300)]
    public void The_cache_helps_on_a_slow_network_once_the_timeouts_are_raised(int milliseconds, int factor)
    {
        var usual = new MemcacheOptions();
        var raised = usual with
        {
            GetTimeout = factor * usual.GetTimeout,
            RepeatAfter = factor * usual.RepeatAfter,
            WaitAtMost = factor * usual.WaitAtMost,
        };
        var network = new NetworkOptions { Delay = Delay.Constant(milliseconds.Milliseconds()) };
        var site = new MemcacheCluster(options: raised, network: network).Write("k", "new", "c1").RunFor(5.Seconds());

        Assert.Equal(("new", "new", 1), (site.Read("k", "c1"), site.Read("k", "c2"), site.Database.Queries));
        Assert.Equal("new", new MemcacheCluster(network: network).Write("k", "new", "c1").Read("k", "c1"));
    }
}
