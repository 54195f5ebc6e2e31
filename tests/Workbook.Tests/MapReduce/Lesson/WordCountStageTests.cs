using System.Collections;
using Workbook.Draw;
using Workbook.MapReduce;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.MapReduce;

/// <summary>Lecture 1's picture shows what its steps claim, for any text.</summary>
public sealed class WordCountStageTests
{
    private const string RightCounts =
        "is 4, ship 3, and 2, small 1, strong 1, wide 1, the 6, sails 2, sea 2, cold 1, wind 1";

    [Fact]
    public void Every_mapper_puts_ship_into_partition_0()
    {
        var (split, mapped) = (At(WordCountScenarios.NormalRun, 0), At(WordCountScenarios.NormalRun, 1));

        Assert.All(Views<BucketView>(split).Where(bucket => bucket.IsPaper),
            sheet => Assert.Contains(sheet.Items, word => word.Text == "ship"));
        Assert.Equal(
            ["w1 partition 0", "w2 partition 0", "w3 partition 0"],
            Views<BucketView>(mapped).Where(bucket => bucket.Items.Any(pair => pair.Text == "(ship, 1)"))
                .Select(bucket => bucket.Key));
        Assert.Empty(Piles(mapped));
    }

    [Fact]
    public void The_piles_are_in_memory_and_then_in_temporary_files_and_then_renamed()
    {
        var steps = Enumerable.Range(2, 3).Select(step => At(WordCountScenarios.NormalRun, step)).ToList();

        Assert.All(steps, step => Assert.Equal(RightCounts, Counts(step)));
        Assert.Equal(["w4's memory", "w5's memory"], Titles(steps[0]));
        Assert.Equal(["mr-out-0.w4.1.3", "mr-out-1.w5.1.4"], Titles(steps[1]));
        Assert.Equal(["mr-out-0", "mr-out-1"], Titles(steps[2]));
        Assert.Equal(["0", "13", "24"], steps.Select(step => step.Score!.Figures[1].Number));
    }

    [Fact]
    public void A_crashed_reducers_file_is_abandoned_and_finished_files_survive()
    {
        var steps = Enumerable.Range(1, 3).Select(step => At(WordCountScenarios.WorkerCrash, step)).ToList();

        Assert.Equal([Finality.Final, Finality.Lost], Views<PanelView>(steps[0]).Select(card => card.Finality));
        Assert.Contains(Views<LinkView>(steps[1]), link => (link.Start, link.End) == ("w4", "output 1"));
        Assert.False(steps[2].Run["w4"].IsUp || steps[2].Run["w5"].IsUp);
        Assert.All(steps[1..], IsRight);
    }

    [Fact]
    public void A_second_report_counts_split_2_twice_unless_the_rule_is_on()
    {
        var steps = Enumerable.Range(1, 3).Select(step => At(WordCountScenarios.DoubleCount, step)).ToList();

        Assert.Contains(Views<LinkView>(steps[0]), link => (link.Start, link.End) == ("split 2", "w1"));
        Assert.Contains(Piles(steps[1]), pile => pile is { Label: "ship", Count: 4, ShouldBe: 3 });
        Assert.Equal(
            ["w1 partition 0", "w1 partition 1", "w3 partition 0", "w3 partition 1"],
            Views<BucketView>(steps[1]).Where(bucket => bucket.IsRinged).Select(bucket => bucket.Key));
        Assert.False(steps[1].Score!.Holds);
        IsRight(steps[2]);
    }

    [Fact]
    public void A_crashed_mappers_pairs_are_ghosts_and_another_mapper_makes_them_again()
    {
        var stage = Play("seed 1 until 12s; 1550ms crash w3");

        Assert.Equal(
            ["w3 partition 0", "w3 partition 1"],
            Views<BucketView>(stage).Where(bucket => bucket.IsLost).Select(bucket => bucket.Key));
        IsRight(stage);
    }

    [Fact]
    public void A_new_job_begins_with_empty_partitions_and_piles()
    {
        var stage = Play("seed 1 until 4.5s; 4000ms coordinator new job");

        Assert.Empty(Piles(stage));
        Assert.Empty(Views<BucketView>(stage).Where(bucket => !bucket.IsPaper).SelectMany(bucket => bucket.Items));
    }

    [Theory]
    [InlineData("without SamePartitionEverywhere", "“the” has two counts")]
    [InlineData("without ReduceWaitsForAllMaps; 1ms w3 slow down", "“is” is 3, not 4")]
    [InlineData("without AtomicRename; 2700ms w5 slow down", "“the” is 12, not 6")]
    public void A_wrong_output_has_a_ringed_pile(string moves, string sentence)
    {
        var stage = Play($"seed 1 until 10s; {moves}");

        Assert.Contains(sentence, stage.Violation?.Message);
        Assert.Contains(Piles(stage), pile => pile.ShouldBe is not null);
    }

    [Theory]
    [InlineData("", "")]
    [InlineData("?! 😀", "")]
    [InlineData("Ahoy", "ahoy 1")]
    [InlineData("a%0Ab%3B A", "a 2, b 1")]
    [InlineData("人人为我，我为人人。", "为 2, 人 4, 我 2")]
    public void Any_text_is_counted(string text, string counts)
    {
        var stage = Play($"seed 1 until 4s; set text {text}");

        Assert.True(stage.Score!.Holds);
        Assert.Equal(["mr-out-0", "mr-out-1"], Titles(stage));
        Assert.Equal(counts, string.Join(", ", Counts(stage).Split(", ").Order(StringComparer.Ordinal)));
        Assert.Equal(counts == "", stage.Introduction.Contains("no words", StringComparison.Ordinal));
    }

    [Theory, Slow]
    [InlineData("ship ", 150)]
    [InlineData("o", 1)]
    [InlineData("a𠮷", 150)]
    public void Of_a_huge_text_only_the_beginning_is_counted_and_the_stage_says_so(string part, int words)
    {
        var stage = Play($"seed 1 until 4s; set text {string.Concat(Enumerable.Repeat(part, 100_000))}");

        Assert.Equal([$"{words}", $"{words}"], stage.Score!.Figures.Select(figure => figure.Number));
        Assert.Contains($"only the first {words} word", stage.Introduction);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(130)]
    public void The_stage_finishes_soon_after_a_long_cut_between_its_workers(int seconds)
    {
        string[] cables = ["w1 w4", "w2 w4", "w3 w4", "w1 w5", "w2 w5", "w3 w5"];
        var moves = cables.Select(cable => $"1ms cut {cable}")
            .Concat(cables.Select(cable => $"{1000 * seconds}ms heal {cable}"));

        var stage = new MapReduceStage { Script = $"seed 1 until {seconds + 12}s; {string.Join("; ", moves)}" };

        var lines = stage.Record().Run.Lines.ConvertAll(line => line.Text);
        Assert.Contains(lines, line => line.Contains("A request for pairs is lost", StringComparison.Ordinal));
        Assert.Contains(lines, line => line.Contains("The job is done", StringComparison.Ordinal));
    }

    private static void IsRight(SystemStage stage)
    {
        Assert.Equal(RightCounts, Counts(stage));
        Assert.Equal(["mr-out-0", "mr-out-1"], Titles(stage));
        Assert.True(stage.Score!.Holds);
    }

    private static SystemStage At(StageScenario scenario, int step) =>
        Play($"{scenario.ListSteps().ElementAt(step).Script}");

    private static SystemStage Play(string script) =>
        StageRecording.Of(typeof(MapReduceStage), StageScript.Read(script)).Run.Stage;

    private static IEnumerable<Pile> Piles(SystemStage stage) => Views<PilesView>(stage).SelectMany(view => view.Piles);

    private static string Counts(SystemStage stage) =>
        string.Join(", ", Piles(stage).Select(pile => $"{pile.Label} {pile.Count}"));

    private static IEnumerable<string> Titles(SystemStage stage) => Views<PanelView>(stage).Select(card => card.Title);

    private static IEnumerable<T> Views<T>(SystemStage stage) => Within(stage.Picture).OfType<T>();

    private static IEnumerable<StageView> Within(object? part) => part switch
    {
        StageView view => view.Fields.SelectMany(field => Within(field.Value)).Prepend(view),
        IEnumerable members and not string => members.Cast<object>().SelectMany(Within),
        _ => [],
    };
}
