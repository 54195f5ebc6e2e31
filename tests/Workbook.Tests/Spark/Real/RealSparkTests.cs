using System.Globalization;
using System.Text.Json.Nodes;
using Workbook.Spark;
using Workbook.Spark.Apps;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Spark.Real;

/// <summary>Apache Spark computes our ranks, both live and in lecture 15's recording.</summary>
public sealed class RealSparkTests
{
    private const string Program = "data/spark/pagerank.py";

    /// <summary>The relative difference that the order of a floating-point sum may cause.</summary>
    private const double Rounding = 1e-12;

    private static readonly string? Master = Environment.GetEnvironmentVariable("WORKBOOK_SPARK");

    private static readonly PageRankRules Notes = new() { KeepAllMass = false };

    private readonly Rdd<(int From, int To)> _largeGraph = Rmat.Edges(new SparkContext(), 1 << 16, 500_000, seed: 7);

    [Fact, Slow]
    public void The_recorded_ranks_of_lecture_15_are_still_ours()
    {
        var recording = JsonNode.Parse(Repository.Text("data/recordings/15-spark.json"))!;

        AssertAgrees((string)recording[0]!["outputs"]![0]!["data"]!["text/plain"]!);
    }

    [Fact, Slow]
    public void A_real_Spark_ranks_the_large_graph_as_our_engine_does() =>
        AssertAgrees(Compare(_largeGraph, PageRank.Run(_largeGraph, 10, Notes).Result));

    [Fact, Slow]
    public void A_real_Spark_exposes_a_missing_round()
    {
        var links = Rmat.Edges(new SparkContext(), 1 << 6, 200, seed: 7);

        Assert.InRange(LargestDifference(Compare(links, PageRank.Run(links, 9, Notes).Result)), 1e-4, 1);
    }

    [Fact, Slow]
    public void Lecture_15_shows_the_lines_that_Spark_runs() =>
        Assert.Contains(NotebookFiles.Block("15-spark", "python", "reduceByKey"), Repository.Text(Program));

    [Fact]
    public void Without_Spark_the_table_says_what_to_do() => Assert.Contains(
        "WORKBOOK_SPARK",
        RealSpark.CompareRanks(null, Program, _largeGraph, PageRank.Run(_largeGraph, 10, Notes).Result).ToText());

    private static string Compare(Rdd<(int From, int To)> links, Rdd<(int Key, double Value)> ranks)
    {
        Assert.SkipWhen(Master is null, "WORKBOOK_SPARK is not set; lecture 15 says how to get Spark.");
        return RealSpark.CompareRanks(Master, Repository.FullPath(Program), links, ranks).ToText();
    }

    /// <summary>Checks a comparison against the ranks that we compute now.</summary>
    private void AssertAgrees(string table)
    {
        var ranks = PageRank.Run(_largeGraph, 10, Notes).Result.Collect();
        var expected = ranks.OrderByDescending(page => page.Value).Take(5)
            .Select(page => (Page: $"{page.Key}", Rank: page.Value))
            .Append((Page: "all pages", Rank: ranks.Sum(page => page.Value)));
        var rows = table.Split('\n')[3..].Select(row => row.Split("  ", StringSplitOptions.RemoveEmptyEntries));

        Assert.Contains($"All {ranks.Length:N0} ranks", table);
        Assert.InRange(LargestDifference(table), 0, Rounding);
        Assert.Equal(expected.Select(page => page.Page), rows.Select(row => row[0]));
        foreach (var ((_, rank), row) in expected.Zip(rows))
            Assert.All(row[1..], shown => Assert.Equal(rank, Number(shown), tolerance: Rounding * rank));
    }

    private static double LargestDifference(string table) => Number(table.Split('\n')[0].Split(' ')[^1]);

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
