using Workbook.Draw;
using Workbook.Spark;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Spark;

/// <summary>
/// Each step shows what its words claim. A sketch has the verdict, the lost and the repeated
/// partitions, and each tile that is a ghost (~), lit (*) or ringed (!).
/// </summary>
public sealed class SparkStageTests
{
    [Fact]
    public void Only_the_lost_partition_is_computed_again_once_the_errors_are_cached() => Assert.Equal(
        [
            "holds 0 0: ",
            "broken 0 3: ok mail web!, db ok ok!, ok web ok!, ~mail web!, ~db!, ~web!",
            "holds 0 0: ",
            "holds 1 0: db ok ok*, ~db",
            "holds 1 1: db ok ok*",
        ],
        new SparkStage().Scenarios.Single().ListSteps().Select(step => Sketch($"{step.Script}")));

    [Fact]
    public void A_lost_count_lights_up_all_partitions_of_the_errors() => Assert.Equal(
        "holds 2 2: ok web ok*, mail web*, db*, web*",
        Sketch("seed 1 until 5.6s; 1ms driver count by kind; 1900ms crash w3; 3700ms driver count by kind"));

    [Fact]
    public void A_number_that_has_changed_is_ringed_with_its_ghost() => Assert.Matches(
        @"^broken 1 2: ~\d+!, \d+!$",
        Sketch("without FixedSeed; 1ms driver list numbers; 300ms crash w2; 2200ms driver list numbers"));

    private static string Sketch(string script)
    {
        var stage = StageRecording.Of(typeof(SparkStage), StageScript.Read(script)).Run.Stage;
        var marked =
            from tile in TileSketch.Within(stage.Picture).OfType<TileView>()
            let text = (tile.Finality == Finality.Lost ? "~" : "") + tile.Text + (tile.Hue == Hue.Gold ? "*" : "")
                + (tile.IsRinged ? "!" : "")
            where text != tile.Text
            select text;
        var figures = string.Join(' ', stage.Score!.Figures.Select(figure => figure.Number));
        return $"{(stage.Score.Holds ? "holds" : "broken")} {figures}: {string.Join(", ", marked)}";
    }
}
