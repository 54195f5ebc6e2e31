using Workbook.CertificateTransparency;
using Workbook.Draw;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.CertificateTransparency;

/// <summary>
/// Each step shows what its words claim. A sketch has the browser's things, the owner's things, and
/// each tree from its root down.
/// </summary>
public sealed class TransparencyStageTests
{
    private const string Fooled = "1ms M submit fake; 300ms browser visit shop";

    [Fact]
    public void A_fake_stays_hidden_unless_the_browser_demands_a_promise() => Assert.Equal(
        [
            "holds: # | # | # # shop site1 site2",
            "broken: # fake! | # | # # shop site1 site2 ~fake!",
            "holds: # fake | # | # # shop site1 site2",
            "holds: # fake | # | # # # shop site1 site2 fake",
            "holds: # fake | # fake | # # # shop site1 site2 fake",
        ],
        TileSketch.OfSteps<TransparencyStage>(0).Select(WithoutDigits));

    [Fact]
    public void The_proof_that_lights_up_is_the_siblings_of_the_fakes_path()
    {
        var script = StageScript.Read($"{Fooled}; 600ms log publish; 700ms browser check log");
        var tiles = TileSketch.Within(StageRecording.Of(typeof(TransparencyStage), script).Run.Stage.Picture);

        Assert.Equal(
            ["#", "site2"],
            tiles.OfType<TileView>().Where(tile => tile.Note == "proof").Select(tile => WithoutDigits(tile.Text)));
    }

    [Fact]
    public void An_erased_fake_is_ringed_with_the_root_that_covered_it() => Assert.Equal(
        "broken: #! # fake | # | # # shop site1 site2 ~fake!",
        Sketch($"without CheckConsistency; {Fooled}; 600ms log publish; 700ms browser check log; "
            + "1600ms log erase fake; 1700ms browser check log"));

    [Theory]
    [InlineData("without Gossip", "broken: #! fake | #! |")]
    [InlineData("seed 1", "holds: # fake | # |")]
    public void Two_trees_hide_the_fake_only_without_gossip(string rule, string watchers) => Assert.Equal(
        $"{watchers} # # # shop site1 site2 fake | # # shop site1 site2",
        Sketch($"{rule}; {Fooled}; 600ms log fork; 700ms browser check log; 1700ms owner check log"));

    [Fact]
    public void A_large_tree_has_four_tiles_at_its_bottom() => Assert.Contains(
        "| # # # 2 more fake+1 2 more 2 more", Sketch($"seed 1 until 90000s; {Fooled}"));

    [Theory]
    [InlineData("seed 1 until 2000s")]
    [InlineData("seed 1 until 1020s")]
    public void A_browser_that_was_cut_off_for_long_answers_within_a_minute(string until) => Assert.Null(
        new TransparencyStage
        {
            Script = $"{until}; 1ms isolate browser; 2ms browser visit shop; 950000ms reconnect browser",
        }.Play().Run.DescribeUnanswered());

    private static string Sketch(string script) => WithoutDigits(TileSketch.Of<TransparencyStage>(script));

    private static string WithoutDigits(string sketch) =>
        string.Join(' ', sketch.Split(' ').Select(word => word.StartsWith('#') ? word.Remove(1, 3) : word));
}
