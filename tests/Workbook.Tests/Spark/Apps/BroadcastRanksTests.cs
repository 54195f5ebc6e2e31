using Workbook.Sim;
using Workbook.Spark;
using Workbook.Spark.Apps;
using Workbook.Spark.Cluster;

namespace Workbook.Tests.Spark.Apps;

/// <summary>An edge list gets the ranks of the paper's join, without its costs.</summary>
public sealed class BroadcastRanksTests
{
    [Theory]
    [InlineData(1, null, false)]
    [InlineData(40, null, false)]
    [InlineData(40, null, true)]
    [InlineData(40, 0, false)]
    [InlineData(1, 5, false)]
    [InlineData(2_500, 3, false)]
    public void The_ranks_and_the_rounds_are_those_of_the_join(int pages, int? iterations, bool undirected)
    {
        var links = DrawLinks(pages, undirected);
        var joined = PageRank.Run(links, iterations, PageRankRules.Default);
        var expected = joined.Ranks.ToDictionary();

        var ranking = PageRank.Run(links, iterations);

        Assert.Equal(expected.Keys.Order(), ranking.Ranks.Select(row => row.Page).Order());
        Assert.All(ranking.Ranks, row => Assert.Equal(expected[row.Page], row.Rank, tolerance: 1e-12));
        Assert.Equal(joined.Iterations.Select(round => round.Number), ranking.Iterations.Select(round => round.Number));
        Assert.Equal(joined.Description, ranking.Description);
    }

    [Fact]
    public void A_round_is_one_job_without_a_shuffle()
    {
        var spark = SparkInputs.Context();

        PageRank.Run(DrawLinks(40), iterations: 12, spark: spark);

        Assert.Equal(12, spark.Jobs.Count);
        Assert.All(spark.Jobs, job => Assert.Equal(0, job.ShuffledRecords));
    }

    [Fact]
    public void Rules_and_a_simulated_cluster_still_show_the_costs_of_the_join()
    {
        var links = DrawLinks(40);
        var cluster = new SparkContext(new SparkCluster(workers: 3, seed: 7));

        Assert.NotEqual(0, PageRank.Run(links, 2, PageRankRules.Default).Iterations[1].ShuffledBytes);
        Assert.NotEqual(0, PageRank.Run(links, 2, spark: cluster).Iterations[1].ShuffledBytes);
    }

    [Fact]
    public void Threads_partitions_and_memory_change_no_rank()
    {
        var links = DrawLinks(5_000);
        var small = new SparkContext(new SparkOptions { Threads = 1, Partitions = 1, Memory = 0 });
        var large = new SparkContext(new SparkOptions { Threads = 4, Partitions = 7 });

        Assert.Equal(PageRank.Run(links, 5, spark: small).Ranks, PageRank.Run(links, 5, spark: large).Ranks);
    }

    [Fact]
    public void A_canceled_context_stops_the_rounds()
    {
        var spark = new SparkContext(new SparkOptions { Cancel = new CancellationToken(canceled: true) });

        Assert.ThrowsAny<OperationCanceledException>(() => PageRank.Run(DrawLinks(40), spark: spark));
    }

    /// <summary>Some pages get no link, some have none, and a link of page 0 is repeated.</summary>
    private static EdgeList DrawLinks(int pages, bool undirected = false)
    {
        var random = new Rng(15);
        var lines = Enumerable.Range(0, 2 * pages).Select(_ => $"{random.Next(pages)} {random.Next(pages)}");
        return EdgeList.Parse(["0 0", .. lines, "0 0"], header: false, undirected: undirected);
    }
}
