using Workbook.Stages;
using Workbook.Sundr;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Sundr;

/// <summary>
/// Each step shows what its words claim. A sketch has Carol's reads, the log, and Carol's branch.
/// </summary>
public sealed class SundrStageTests
{
    [Fact]
    public void A_hidden_fix_fools_Carol_unless_signatures_cover_the_past() => Assert.Equal(
        [
            "holds:  | login |",
            "holds:  | login login login net |",
            "broken: net! login! | login login login net | ~login login net net login",
            "holds:  | login login login net |",
            "holds:  | login login login net | ~login login net",
        ],
        TileSketch.OfSteps<SundrStage>(0));

    [Fact]
    public void The_openings_last_step_ends_with_a_lie_that_Carol_has_caught()
    {
        var script = new SundrStage().Scenarios.Single().ListSteps().Last().Script;

        Assert.Contains(
            "Bob's signature does not fit", StageRecording.Of(typeof(SundrStage), script).Run.Lines[^1].Text);
    }

    [Fact]
    public void The_place_of_a_fork_stays_in_sight_in_a_long_log() => Assert.Equal(
        "holds: login | login net net net net net | login",
        TileSketch.Of<SundrStage>("1ms server fork Carol; 2ms Carol read login; "
            + string.Concat(Enumerable.Range(1, 10).Select(turn => $"{100 * turn}ms Bob write net; "))));

    [Theory]
    [InlineData("30ms", false)]
    [InlineData("90ms", true)]
    public void A_crash_after_the_lock_is_free_comes_too_late(string time, bool isMissed)
    {
        var script = StageScript.Read($"1ms Alice write login; {time} crash Alice");
        var block = StageRecording.Of(typeof(SundrStage), script).Run.Challenges[1];

        Assert.Equal(isMissed, block.WhyTooLate!() is not null);
    }

    [Fact]
    public void Twenty_interrupted_writes_get_a_verdict()
    {
        var clicks = Enumerable.Range(0, 20).Select(
            n => $"{(500 * n) + 1}ms Alice write login; {(500 * n) + 50}ms crash Alice; "
                + $"{(500 * n) + 100}ms restart Alice; ");

        Assert.Null(new SundrStage { Script = $"{string.Concat(clicks)}11000ms Carol read login" }.Visit().Message);
    }
}
