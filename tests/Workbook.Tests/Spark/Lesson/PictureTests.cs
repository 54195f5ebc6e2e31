using Workbook.Spark;
using Workbook.Spark.Apps;

namespace Workbook.Tests.Spark;

/// <summary>The pictures of a run.</summary>
public sealed class PictureTests
{
    private static readonly (string From, string To)[] Lecture =
    [
        ("u1", "u3"),
        ("u1", "u1"),
        ("u2", "u3"),
        ("u2", "u2"),
        ("u3", "u1"),
    ];

    /// <summary>Figure 3: one shuffle a round, that of the contributions; links are kept.</summary>
    [Fact]
    public void A_lineage_shows_stages_wide_dependencies_and_what_is_kept()
    {
        var links = PageRankTests.Links(SparkInputs.Context(), Lecture, 2).Named("links");
        var graph = PageRankTests.Ranks(links, rounds: 2).Named("ranks").DrawLineage();
        Assert.Equal(5, graph.Boxes.DistinctBy(box => box.Group).Count());
        Assert.Equal(4, graph.Links.Count(link => link.Label == "shuffle"));
        Assert.Equal("links, cached", Assert.Single(graph.Boxes, box => box.Hue is not null).Detail);
        Assert.Contains("mapValues, ranks (Stage 4)", $"{graph}", StringComparison.Ordinal);
    }

    [Fact]
    public void A_lineage_that_is_too_long_to_draw_points_to_its_text()
    {
        var numbers = SparkInputs.Context().Range(0, 1);
        for (var step = 1; step < 400; step++) numbers = numbers.Map(number => number);
        Assert.Equal(400, numbers.DrawLineage().Boxes.Count);
        Assert.Contains(
            "ToDebugString", Assert.Throws<SparkException>(numbers.Map(number => number).DrawLineage).Message);
    }

    [Fact]
    public void The_lineage_of_a_job_says_which_stages_were_skipped()
    {
        var spark = SparkInputs.Context();
        var links = PageRankTests.Links(spark, Lecture, 2);
        _ = links.Count();
        _ = PageRankTests.Ranks(links, rounds: 1).Collect();
        var stages = spark.LastJob.DrawLineage().Boxes.GroupBy(box => box.Group);
        Assert.Equal([true, true, false, false], stages.Select(stage => stage.All(box => box.Detail == "skipped")));
    }

    [Fact]
    public void A_dataset_that_two_actions_compute_is_computed_in_both()
    {
        var spark = SparkInputs.Context();
        var lines = spark.Parallelize(["a b", "b c"], 2).Named("lines");
        var words = lines.FlatMap(line => line.Split(' ')).Map(word => (word, 1)).ReduceByKey((a, b) => a + b);
        _ = words.Count();
        _ = words.Count();
        Assert.All(spark.Jobs, job => Assert.Equal(2, job.CountComputedPartitions(lines)));
    }

    [Fact, Slow]
    public void The_lineage_is_drawn_with_its_stages_and_with_what_is_cached()
    {
        var spark = SparkInputs.Context();
        var links = spark.Parallelize(EdgeList.Parse(ScenarioTests.FiveLinks).Links);
        var drawing = PageRank.Run(links, 3, ScenarioTests.Notes).Result.DrawLineage().ToMimeBundle()["text/plain"]!;
        Assert.Contains("Stage 4", drawing);
        Assert.DoesNotContain("Stage 6", drawing);
        Assert.Contains("cached", drawing);
        Assert.Empty(spark.Jobs);
    }
}
