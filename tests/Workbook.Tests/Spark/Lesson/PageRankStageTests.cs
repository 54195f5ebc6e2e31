using Workbook.Draw;
using Workbook.Spark;
using Workbook.Spark.Apps;
using Workbook.Stages;

namespace Workbook.Tests.Spark;

/// <summary>Lecture 15's opening stage, judged by its pictures and words.</summary>
public sealed class PageRankStageTests
{
    private const string Eleven = "1ms driver run five rounds; 2ms driver run five rounds; 3000ms driver run a round";

    [Fact]
    public void The_stage_has_the_ranks_of_the_lectures_program_in_every_round()
    {
        var links = new SparkContext().Parallelize(SmallWeb.Original.Links);

        var chart = Find<LineChartView>(Play($"seed 1 until 4s; {Eleven}")).Single();

        Assert.All(chart.Lines, line => Assert.Equal(12, line.Values.Count));
        foreach (var round in Enumerable.Range(0, 12))
        {
            var ranks = PageRank.Run(links, round).Result.CollectAsMap();
            Assert.All(chart.Lines, line => Assert.Equal(ranks[line.Name], line.Values[round], tolerance: 0.0051));
        }
    }

    [Fact]
    public void The_opening_points_at_a_page_with_two_links_that_is_almost_as_large_as_one_with_seven()
    {
        var stage = Step("News catches up");

        var graph = Find<GraphView>(stage).Single();
        var linksTo = graph.Edges.CountBy(edge => edge.End).ToDictionary();
        Assert.Equal((7, 2), (linksTo["Wiki"], linksTo["News"]));
        Assert.Equal((2.48, 2.40), (Ranks(stage)["Wiki"], Ranks(stage)["News"]));
        Assert.Equal("News", Assert.Single(graph.Nodes, node => node.Note is not null).Name);
    }

    [Fact]
    public void A_crashed_workers_partition_is_a_ghost_until_another_worker_has_rebuilt_the_same_ranks()
    {
        var (before, crashed, repaired) = (Step("Spark splits"), Step("Three ranks"), Step("The same ranks"));

        Assert.Empty(Lost(before));
        Assert.Equal(["News", "Yours", "Maps"], Lost(crashed));
        Assert.Equal(7, Find<TileView>(crashed).Count(tile => tile.Finality == Finality.Lost));
        Assert.Empty(Lost(repaired));
        Assert.Equal(Ranks(before), Ranks(repaired));
        var w3 = Find<PanelView>(repaired).Last();
        Assert.Equal("w3", Inside<MachineView>(w3).Single().Name);
        Assert.Contains(Inside<TextView>(w3), text => text.Text == "News, Yours, Maps: **rebuilt**");
        Assert.Null(repaired.Violation);
    }

    [Fact]
    public void The_last_step_has_the_numbers_of_its_text()
    {
        var (before, after) = (Step("The same ranks"), Step("One link doubles"));

        Assert.Contains(
            $"from {Ranks(before)["Yours"]:0.00} to {Ranks(after)["Yours"]:0.00}",
            after.Scenarios.Single().Steps[^1].Text);
        Assert.Equal([("11", "rounds"), ("8.00", "in all")], after.Score!.Figures);
    }

    [Fact]
    public void The_scoreboard_counts_lost_ranks_instead_of_adding_them_up() => Assert.Equal(
        ("8", "lost"), Play("seed 1 until 1s; 1ms crash w1; 2ms crash w2; 3ms crash w3").Score!.Figures[^1]);

    [Fact]
    public void The_scoreboard_judges_by_the_total_also_after_a_leak_is_closed()
    {
        const string Leak = "without KeepAllMass; 1ms driver toggle Wiki → News; 2000ms driver toggle Wiki → Maps";

        var (leaking, closed) = (Play($"seed 1 until 1.9s; {Leak}"), Play($"seed 1 until 4s; {Leak}"));

        Assert.False(leaking.Score!.Holds);
        Assert.Equal("Wiki", Assert.Single(Find<GraphView>(leaking).Single().Nodes, node => node.IsRinged).Name);
        Assert.False(closed.Score!.Holds);
        Assert.DoesNotContain(Find<GraphView>(closed).Single().Nodes, node => node.IsRinged);
        Assert.InRange(Ranks(closed).Values.Sum(), Ranks(leaking).Values.Sum() + 1, 7.9);
    }

    [Theory]
    [InlineData("", 1, true)]
    [InlineData("without KeepAllMass", 0.15, false)]
    public void A_web_without_any_link_has_equal_pages(string rule, double rank, bool holds)
    {
        var moves = SmallWeb.Original.Links.Select(link => $"1ms driver toggle {link.From} → {link.To}");

        var stage = Play($"seed 1 until 3s; {rule}; {string.Join(';', moves)}");

        Assert.All(Ranks(stage).Values, value => Assert.Equal(rank, value));
        Assert.Equal(holds, stage.Score!.Holds);
    }

    [Fact]
    public void A_page_that_nobody_links_to_keeps_the_rank_of_the_random_jump() =>
        Assert.Equal(0.15, Ranks(Play("seed 1 until 2s; 1ms driver toggle News → Video"))["Video"]);

    [Theory]
    [InlineData("3500ms crash w1")]
    [InlineData("100ms crash w2")]
    [InlineData("700ms crash w1; 710ms crash w2; 720ms crash w3; 2000ms restart w3")]
    [InlineData("900ms isolate w3; 2500ms reconnect w3")]
    public void No_fault_of_a_worker_changes_a_rank(string faults)
    {
        const string Work = "seed 1 until 20s; 1ms driver run five rounds; 10000ms driver toggle Wiki → Yours";

        var (calm, hurt) = (Play(Work), Play($"{Work}; {faults}"));

        Assert.Equal(Ranks(calm), Ranks(hurt));
        Assert.Empty(Lost(hurt));
        Assert.Null(hurt.Violation);
    }

    [Fact]
    public void A_repair_begins_at_the_checkpoint()
    {
        var run = Run($"seed 1 until 7s; {Eleven}; 3500ms crash w2; 5000ms driver ask for the ranks");

        Assert.Contains(run.Lines, line => line.Text.Contains("reads round 10 from the **checkpoint**"));
        Assert.Equal(["10", "11"], Find<TileView>(run.Stage).Select(tile => tile.Text).Distinct());
        Assert.Empty(Lost(run.Stage));
    }

    [Fact]
    public void A_new_driver_has_no_lineage_and_starts_from_round_0()
    {
        var stage = Play("""
            seed 1 until 6s; 1ms driver run five rounds
            1000ms crash driver; 2000ms restart driver; 3000ms driver run a round
            """);

        Assert.Equal(Ranks(Step("Rank has flowed")), Ranks(stage));
    }

    private static StageRun Run(string script) =>
        StageRecording.Of(typeof(PageRankStage), StageScript.Read(script)).Run;

    private static SystemStage Play(string script) => Run(script).Stage;

    private static SystemStage Step(string headline) => Play($"{new PageRankStage().Scenarios.Single().ListSteps()
        .Single(step => step.Step.Headline.StartsWith(headline, StringComparison.Ordinal)).Script}");

    private static Dictionary<string, double> Ranks(SystemStage stage) =>
        Find<GraphView>(stage).Single().Nodes.ToDictionary(node => node.Name, node => node.Value);

    private static IEnumerable<string> Lost(SystemStage stage) =>
        Find<GraphView>(stage).Single().Nodes.Where(node => node.IsLost).Select(node => node.Name);

    private static IEnumerable<TView> Find<TView>(SystemStage stage) => Inside<TView>(stage.Picture);

    private static IEnumerable<TView> Inside<TView>(object? part) => part switch
    {
        StageView view =>
            new[] { view }.OfType<TView>().Concat(view.Fields.SelectMany(field => Inside<TView>(field.Value))),
        IEnumerable<StageView> views => views.SelectMany(Inside<TView>),
        _ => [],
    };
}
