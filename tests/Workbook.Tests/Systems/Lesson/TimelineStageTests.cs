using Workbook.Draw;
using Workbook.Rpc;
using Workbook.Spanner;
using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>The stages that draw time lines: each guided step shows what its words claim.</summary>
public sealed class TimelineStageTests
{
    [Fact]
    public void A_Spanner_read_misses_the_write_only_without_commit_wait()
    {
        var steps = Steps<SpannerStage>();

        Assert.Equal(
            ["holds x=10 –", "holds x=11 –", "broken x=11 x=10", "holds x=11 –", "holds x=11 x=11"],
            steps.Select(ScoreOf));
        Assert.Equal(["", "200", "200 148", "200", "200 223"], steps.Select(step => string.Join(' ', Tags(step))));
        Assert.Equal(["", "", "200 148", "", ""], steps.Select(Ringed));
    }

    [Fact]
    public void Commit_wait_ends_when_the_whole_band_has_passed_the_timestamp()
    {
        var bands = Parts<TimeBand>(Steps<SpannerStage>()[3]).ToList();

        Assert.Contains(bands, band => band.Text == "commit wait");
        Assert.Contains(bands, band => band.Text == "done");
        Assert.InRange(bands.First(band => band.Hue == Hue.Gold).Start, 200, 205);
    }

    [Fact]
    public void A_Spanner_write_that_nobody_reads_in_time_is_too_late_for_a_stale_read() =>
        Assert.Equal([1, 2, 3], TileSketch.Missed<SpannerStage>("seed 1 until 0.2s; 1ms c1 write x"));

    [Fact]
    public void A_repeated_call_runs_twice_only_without_saved_replies()
    {
        var steps = Steps<RpcStage>();

        Assert.Equal(
            ["holds 0× 0×", "holds 1× 1×", "broken 2× 2×", "holds 1× 1×", "holds 2× 1×"], steps.Select(ScoreOf));
        Assert.Equal(["", "", "runs #1 runs #1", "", ""], steps.Select(Ringed));
        Assert.Contains(Parts<TileView>(steps[3]), tile => tile is { Text: "c1 #1", Finality: Finality.Final });
        Assert.Contains(Parts<TimeArrow>(steps[4]), arrow => arrow is { Text: "saved reply", IsLost: false });
    }

    [Fact]
    public void A_saved_reply_that_a_crash_has_lost_leaves_a_ghost()
    {
        var script = "seed 1 until 0.06s; without PersistTableWithData; 1ms c1 append a; 30ms crash server; "
            + "50ms restart server";

        var tile = Assert.Single(Parts<TileView>(new RpcStage { Script = script }.Record().Run.Stage));

        Assert.Equal(("c1 #1", Finality.Lost), (tile.Text, tile.Finality));
    }

    private static List<SystemStage> Steps<TStage>()
        where TStage : SystemStage, new() =>
        [.. new TStage().Scenarios.Single().ListSteps()
            .Select(step => StageRecording.Of(typeof(TStage), step.Script).Run.Stage)];

    private static string ScoreOf(SystemStage stage) =>
        (stage.Score!.Holds ? "holds " : "broken ")
        + string.Join(' ', stage.Score.Figures.Select(figure => figure.Number));

    private static IEnumerable<string?> Tags(SystemStage stage) => Parts<TimePoint>(stage).Select(tag => tag.Text);

    private static string Ringed(SystemStage stage) => string.Join(' ',
        Parts<TimePoint>(stage).Where(tag => tag.IsRinged).Select(tag => tag.Text)
            .Concat(Parts<TimeBand>(stage).Where(band => band.IsRinged).Select(band => band.Text)));

    private static IEnumerable<TView> Parts<TView>(SystemStage stage) => Within(stage.Picture).OfType<TView>();

    private static IEnumerable<StageView> Within(object? value) => value switch
    {
        StageView view => view.Fields.SelectMany(part => Within(part.Value)).Prepend(view),
        IEnumerable<StageView> views => views.SelectMany(Within),
        _ => [],
    };
}
