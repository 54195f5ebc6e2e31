using Workbook.ChainReplication;

namespace Workbook.Tests.ChainReplication;

/// <summary>Figure 6, and where chains are placed.</summary>
public sealed class FailuresTests
{
    /// <summary>
    /// Of each client, a second: queries before and after, and updates before and after.
    /// </summary>
    [Theory, Slow]
    [InlineData(1, 104.5, 103.7, 10.3, 10.6)]
    [InlineData(2, 104.5, 102.6, 10.3, 10.9)]
    public void After_a_crash_queries_are_a_little_slower_and_updates_faster(
        int failed, double queries, double queriesLater, double updates, double updatesLater)
    {
        var figure = Failures.Figure6(failed);

        Assert.Equal(queries, figure["queries", "before", ""].Ours, 0.005 * queries);
        Assert.Equal(queriesLater, figure["queries", "later", ""].Ours, 0.005 * queriesLater);
        Assert.Equal(updates, figure["updates", "before", ""].Ours, 0.01 * updates);
        Assert.Equal(updatesLater, figure["updates", "later", ""].Ours, 0.01 * updatesLater);
        Assert.All(
            figure.Numbers.Where(number => number.Paper is not null),
            number => Assert.InRange(number.Ratio!.Value, 0.97, 1.03));
    }

    /// <summary>
    /// 8 groups and 24 neighborhoods, of 2,024 ways to choose three of 24; and 1 − (1 −
    /// 1/2024)^5000.
    /// </summary>
    [Theory]
    [InlineData(Spread.Groups, 0.00395, 400)]
    [InlineData(Spread.Ring, 0.01186, 133)]
    [InlineData(Spread.Random, 0.915, 36)]
    public void Random_placement_repairs_faster_but_loses_chains_more_often(Spread spread, double lost, int minutes)
    {
        var placement = new Placement(spread, servers: 24, chains: 5000);

        Assert.Equal(lost, placement.ChainLossProbability, lost * 0.01);
        Assert.Equal(minutes, Math.Round(placement.RepairTime.TotalMinutes));
        Assert.All(placement.Chains, chain => Assert.Equal(3, chain.Distinct().Count()));
    }

    [Fact]
    public void The_table_compares_all_three_placements()
    {
        var table = Placement.Compare(servers: 24, chains: 5000).ToText();

        Assert.Contains("5,000 chains of three on 24 servers", table, StringComparison.Ordinal);
        Assert.Contains("drawn at random", table, StringComparison.Ordinal);
    }

    [Fact]
    public void Bad_arguments_are_refused_with_advice()
    {
        Assert.Contains(
            "at least as many servers",
            Assert.Throws<ArgumentException>(() => new Placement(Spread.Ring, 2, 10)).Message);
        Assert.Throws<ArgumentOutOfRangeException>(() => Failures.Figure6(failed: 3));
        Assert.Throws<ArgumentOutOfRangeException>(() => Throughput.Measure(Scheme.Chain, 3, 15));
        Assert.Throws<ArgumentOutOfRangeException>(() => Cost.MeasureUpdateLatency(Scheme.Chain, 0));
    }
}
