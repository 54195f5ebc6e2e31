using Workbook.ChainReplication;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.ChainReplication;

/// <summary>
/// Figure 4. The numbers were computed by another model with the same parameters, and agree
/// with the paper's plots within 5 %.
/// </summary>
public sealed class ThroughputTests
{
    private static readonly double[] Chain = [200, 183, 169, 158, 147, 131, 109, 94, 66, 40];
    private static readonly double[] PrimaryBackup = [200, 156, 128, 110, 96, 85, 76, 68, 54, 36];

    [Theory]
    [InlineData(Scheme.Chain, 3, 94)]
    [InlineData(Scheme.Chain, 10, 241)]
    [InlineData(Scheme.PrimaryBackup, 3, 74)]
    [InlineData(Scheme.PrimaryBackup, 10, 74)]
    [InlineData(Scheme.Weak, 1, 52)]
    public void An_update_costs_more_the_longer_the_chain(Scheme scheme, int replicas, int milliseconds) =>
        Assert.Equal(milliseconds.Milliseconds(), Cost.MeasureUpdateLatency(scheme, replicas));

    [Fact]
    public void A_single_client_waits_for_nobody() => Assert.Equal(
        1 / Cost.MeasureUpdateLatency(Scheme.Chain, replicas: 3).TotalSeconds,
        Throughput.Measure(Scheme.Chain, replicas: 3, updates: 1, clients: 1).Rate,
        tolerance: 0.01);

    /// <summary>
    /// For queries to any replica, the last number is computed by hand (the other model had 38, by
    /// the chance of its seed). By hand the chain is ahead from 30u = 5(1−u)(1−1/t) on, which is
    /// 10 %; the paper's text says 15, but its Figure 4b also crosses near 10.
    /// </summary>
    [Fact]
    public void Figure_4_is_that_of_the_paper()
    {
        var figure = Throughput.Figure4(replicas: 3);

        Near(Chain, Ours(figure, "chain"));
        Near(PrimaryBackup, Ours(figure, "primary/backup"));
        Near([574, 314, 216, 163, 132, 112, 96, 83, 62, 38.7], Ours(figure, "weak chain"));
        Assert.Equal(("15 %", "10 %"), figure.ToComparison().Rows.Select(row => (row.Published, row.Ours)).Single());
    }

    /// <summary>
    /// With 3, 15 and 50 % of updates. The last is by hand, 1000 / (50u + 5(1−u)/t): there the head
    /// is the limit.
    /// </summary>
    [Theory]
    [InlineData(2, new[] { 250, 104, 38.1 })]
    [InlineData(10, new[] { 494, 127, 39.6 })]
    public void More_replicas_help_only_where_all_of_them_answer(int replicas, double[] weak)
    {
        Near(
            weak, new[] { 0.03, 0.15, 0.5 }.Select(updates => Throughput.Measure(Scheme.Weak, replicas, updates).Rate));
        Near([Chain[5]], [Throughput.Measure(Scheme.Chain, replicas, 0.15).Rate]);
        Near([PrimaryBackup[5]], [Throughput.Measure(Scheme.PrimaryBackup, replicas, 0.15).Rate]);
    }

    [Fact]
    public void At_14_percent_of_updates_head_and_tail_are_equally_busy()
    {
        var (queries, level, updates) = (Run(0.05), Run(0.143), Run(0.3));

        Assert.InRange(queries.UtilizationOf("s1"), 0, 0.6);
        Assert.InRange(queries.UtilizationOf("s3"), 0.99, 1);
        Assert.All(new NodeId[] { "s1", "s3" }, server => Assert.InRange(level.UtilizationOf(server), 0.95, 1));
        Assert.InRange(updates.UtilizationOf("s1"), 0.99, 1);
        Assert.InRange(updates.UtilizationOf("s3"), 0, 0.75);

        static LoadReport Run(double updates) => Throughput.Measure(Scheme.Chain, replicas: 3, updates);
    }

    private static IEnumerable<double> Ours(PaperFigure figure, string series) =>
        figure.Numbers.Where(number => number.Series == series).Select(number => number.Ours);

    private static void Near(double[] expected, IEnumerable<double> ours)
    {
        List<double> all = [.. ours];
        Assert.Equal(expected.Length, all.Count);
        Assert.All(expected.Zip(all), pair => Assert.InRange(pair.Second / pair.First, 0.98, 1.02));
    }
}
