using Workbook.ChainReplication;
using Workbook.Sim;
using Workbook.Tests.Systems;

namespace Workbook.Tests.ChainReplication;

/// <summary>
/// Each step shows what its words claim. A sketch has the puts, the gets, and then the servers.
/// </summary>
public sealed class ChainStageTests
{
    [Fact]
    public void An_early_done_lets_a_get_miss_a_put_and_the_tails_done_does_not() => Assert.Equal(
        [
            "holds: 0 |  | 0 | 0 | 0",
            "holds: 1 |  | 0 1? | 0 1? | 0",
            "broken: 1! | 0! | 0 1? | 0 1? | 0",
            "holds: 0 1? | 0 | 0 1? | 0 1? | 0",
            "holds: 1 | 0 1 | 0 1 | 0 1 | 0 1",
        ],
        TileSketch.OfSteps<ChainStage>(0));

    [Fact]
    public void A_dead_server_leaves_a_ghost_and_the_chain_closes_without_it() => Assert.Equal(
        ["holds: 0 1? |  | 0 1? | 0 | 0", "holds: 0 1? |  | 0 1? | ~0 | 0", "holds: 1 |  | 0 1 | 0 1 | ~0"],
        TileSketch.OfSteps<ChainStage>(1));

    [Fact]
    public void A_skipped_update_is_ringed_with_the_one_after_it() => Assert.Contains(
        "| 0 missing! 2! |",
        TileSketch.Of<ChainStage>(
            "without ResendSent; 1ms c1 put x; 2.5ms crash s2; 120ms crash c1; 121ms restart c1; 125ms c1 put x"));

    [Fact]
    public void The_stage_says_that_the_chain_is_dead_whatever_the_master_believes()
    {
        var stage = new ChainStage
        {
            Script = "seed 1 until 3s; 410ms crash s2; 450ms crash s3; 500ms crash s1; "
                + "560ms restart s1; 561ms restart s2; 562ms restart s3; 620ms c2 get x",
        };

        Assert.Equal(500.Milliseconds(), stage.Record().Run.Death?.At);
        Assert.Contains("lost for good", stage.ToMimeBundle().Plain);
        Assert.Null(stage.Visit().Message);
    }
}
