using Workbook.Check;
using Workbook.Memcache;
using Workbook.Sim;

namespace Workbook.Tests.Memcache;

/// <summary>The moves of the lecture's experiments give the results that its text tells.</summary>
public sealed class MemcacheClusterTests
{
    [Theory]
    [InlineData(10, false, 12, 16)]
    [InlineData(100, false, 102, 106)]
    [InlineData(100, true, 1, 1)]
    public void A_herd_grows_with_the_query_time_unless_leases_are_limited(
        int queryMs, bool limitsLeases, int least, int most)
    {
        var options = new MemcacheOptions
        {
            QueryTakes = queryMs.Milliseconds(),
            RepeatAfter = 1.Minutes(),
            WaitAtMost = 1.Minutes(),
        };
        var site = new MemcacheCluster(rules: new() { LimitTokens = limitsLeases }, options: options);

        site.ReadSteadily("k", perSecond: 1_000, during: (queryMs + 20).Milliseconds());

        Assert.InRange(site.Database.Queries, least, most);
    }

    [Fact]
    public void A_crowd_needs_a_rate_above_zero() => Assert.Throws<ArgumentException>(
        () => new MemcacheCluster().ReadSteadily("k", perSecond: 0, during: 1.Seconds()));

    [Theory]
    [InlineData(5, "cat")]
    [InlineData(15, "dog")]
    public void The_gutter_serves_an_old_value_until_it_expires(int secondsLater, string expected)
    {
        var site = new MemcacheCluster(hasGutter: true).Write("k", "cat").Crash("X");
        site.Read("k", "c1");

        site.Write("k", "dog", "c2").RunFor(secondsLater.Seconds());

        Assert.Equal(expected, site.Read("k", "c1"));
    }

    [Fact]
    public void Captions_tell_which_database_answers_a_reload() => ScriptedFailure.Check(
        hasMarkers => Reload(10.Milliseconds(), hasMarkers),
        "A user misses their own write",
        "from the east database");

    [Fact]
    public void A_reload_after_the_lag_needs_no_marker() => Assert.Null(Reload(2.Seconds(), hasMarkers: false).Message);

    [Fact]
    public void A_repeated_delete_gets_a_caption_of_its_own()
    {
        var site = new MemcacheCluster().DrawStepsFromNow("c1", "X", "west");

        site.Write("k", "cat").Write("k", "dog").RunFor(50.Milliseconds());

        var captions = string.Join("\n", site.SpaceTime().Callouts);
        Assert.Contains("deletes in X again", captions, StringComparison.Ordinal);
        Assert.DoesNotContain("reaches Y", captions, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0.04)]
    [InlineData(5)]
    public void A_replaced_value_is_found_stale_however_slow_it_is(double seconds)
    {
        var run = new MemcacheCluster(rules: new() { DeleteRatherThanSet = false }).Play(site =>
        {
            site.SlowOneWay("c1", "X", seconds.Seconds()).Do("c1", server => server.Write("k", "dog"));
            site.RunFor(5.Milliseconds()).Write("k", "owl", "c2").Quiesce();
        });

        Assert.Equal(MemcacheCluster.Convergence.Name, run.Property);
    }

    [Fact]
    public void A_web_server_that_a_script_uses_gets_a_line()
    {
        var site = new MemcacheCluster().DrawStepsFromNow("c1", "X", "west");

        site.Write("k", "cat", "c2");

        Assert.Contains("c2", site.SpaceTime().Nodes);
    }

    private static ScenarioRun Reload(TimeSpan after, bool hasMarkers) =>
        new MemcacheCluster(east: true, rules: new() { RemoteMarkers = hasMarkers }).Play(site =>
        {
            site.Write("k", "cat").RunUntil(() => site.IsQuiet);
            site.DrawStepsFromNow("Z", "c5", "east", "west");
            site.Write("k", "dog", "c5").RunFor(after).Read("k", "c5");
        });
}
