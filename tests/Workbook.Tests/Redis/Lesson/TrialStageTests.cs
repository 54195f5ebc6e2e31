using Workbook.Check;
using Workbook.Draw;
using Workbook.Redis;
using Workbook.Stages;
using Workbook.Tests.Conventions;
using Workbook.Trials;

namespace Workbook.Tests.Redis;

/// <summary>
/// Each step shows what its words claim. A sketch has the scoreboard, and then the lanes. A tilde
/// marks a lost order, and “!” a ring.
/// </summary>
public sealed class TrialStageTests
{
    private static readonly StageScript[] Steps =
        [.. new TrialStage().Scenarios.Single().ListSteps().Select(step => step.Script)];

    [Fact]
    public void A_failover_loses_confirmed_orders_only_without_WAIT() => Assert.Equal(
        [
            "holds, 4 done, 0 lost |  | tea, jam | pen, ink | read: tea jam pen ink",
            "holds, 4 done, 0 lost | link is slow | tea, jam | pen, ink | ",
            "broken, 4 done, 2 lost | link is slow, r1 is down | tea, jam | ~pen!, ~ink | read: tea jam!",
            "holds, 4 done, 0 lost | link is slow | tea, jam | pen, ink | ",
            "holds, 4 done, 0 lost | link is slow, r1 is down | tea, jam | pen, ink | read: tea jam pen ink",
        ],
        Steps.Select(Sketch));

    [Theory]
    [InlineData(2, "redis-lost")]
    [InlineData(4, "redis-waits")]
    public void The_stand_in_gives_the_answers_and_the_verdict_of_real_Redis(int step, string name)
    {
        var real = Recording.Load(Repository.FullPath($"data/histories/{name}.txt"));

        var simulated = (RedisTrial)Play(Steps[step]).BootedCluster;

        Assert.Equal(Calls(real.History), Calls(simulated.History));
        Assert.Equal(real.JudgeLinearizable().Verdict, simulated.LastCheck!.Verdict);

        static IEnumerable<string> Calls(History history) => history.Operations.Select(call =>
            $"{call.Client} {call.Function} {call.Argument} {call.Outcome} "
            + string.Join(' ', RedisTrial.OrdersOf(call).Order(StringComparer.Ordinal)));
    }

    [Fact]
    public void An_order_that_was_read_can_vanish_despite_WAIT() => Assert.Equal(
        "broken, 0 done, 1 bad read | link is cut | tea…! |  | read: tea!, read: nothing!",
        Sketch(StageScript.Read("10ms cut r1 r2; 50ms c1 order; 200ms c3 read; 400ms r2 take over; 500ms c3 read")));

    [Fact]
    public void A_confirmed_order_survives_a_restart_of_both_servers() => Assert.EndsWith(
        "read: tea",
        Sketch(StageScript.Read("10ms c1 order; 300ms crash r1; 300ms crash r2; 400ms restart r2; "
            + "500ms r2 take over; 600ms crash r2; 700ms restart r2; 800ms c3 read")));

    private static SystemStage Play(StageScript script) => StageRecording.Of(typeof(TrialStage), script).Run.Stage;

    private static string Sketch(StageScript script)
    {
        var stage = Play(script);
        var timeline = stage.Picture.Fields.Select(field => field.Value).OfType<StageView[]>().Single()
            .OfType<TimelineView>().Single();
        var score = stage.Score!.Figures.Select(figure => $"{figure.Number} {figure.Meaning}")
            .Prepend(stage.Score.Holds ? "holds" : "broken");
        var lanes = timeline.Lanes.Select(lane => lane.Bands.Select(band =>
            (band.Finality == Finality.Lost ? "~" : "") + band.Text + (band.IsRinged ? "!" : "")));
        return string.Join(" | ", lanes.Prepend(score).Select(part => string.Join(", ", part)));
    }
}
