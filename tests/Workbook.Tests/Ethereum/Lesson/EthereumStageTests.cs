using Workbook.Ethereum;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Ethereum;

/// <summary>
/// Each step shows what its words claim. A sketch begins with the ether of alice, the bank and
/// mallory, and each later part is a panel of the last call.
/// </summary>
public sealed class EthereumStageTests
{
    private static readonly string[][] Steps =
        [.. TileSketch.OfSteps<EthereumStage>(0).Select(sketch => sketch.Split('|', StringSplitOptions.TrimEntries))];

    [Fact]
    public void A_bank_that_pays_first_loses_the_deposit() => Assert.Equal(
        [
            "holds: 10 0 10 The bank owes alice 0",
            "holds: 6.96 3 10 The bank owes alice 3",
            "holds: 6.96 3 10 The bank owes alice 3",
            "broken: 6.96 ~3! 0 12.91 The bank owes alice 3!",
            "holds: 6.96 3 9.93 The bank owes alice 3",
        ],
        Steps.Select(parts => parts[0]));

    [Fact]
    public void The_robbery_nests_four_calls_and_the_rule_leaves_two() =>
        Assert.Equal([4, 2], Steps[3..].Select(parts => parts.Length - 2));

    [Fact]
    public void The_robbery_reaches_every_node_before_the_run_ends()
    {
        var script = new EthereumStage().Scenarios.Single().ListSteps().ElementAt(3).Script;

        var run = new EthereumStage { Script = $"{script}" }.Play().Run;

        Assert.All(run.Nodes, node => Assert.Equal(2, (int)((EthereumNode)node.Process!).Height));
    }

    [Theory]
    [InlineData("1ms mallory loop forever; 1000ms m1 mine", true)]
    [InlineData("1ms crash m1", false)]
    public void A_miner_in_an_endless_loop_looks_stuck_and_a_crashed_one_does_not(string moves, bool isStuck)
    {
        var script = StageScript.Read($"seed 1 until 2s; without ChargeGas; {moves}");

        var segment = StageRecording.Of(typeof(EthereumStage), script).TakeSegment().Text;

        Assert.Equal(isStuck, segment.Contains("[\"stuck in the loop\",", StringComparison.Ordinal));
    }

    [Fact]
    public void A_forged_block_does_not_displace_an_honest_one_that_waits_for_the_same_parent() =>
        Assert.Null(new EthereumStage
        {
            Script = "seed 1000992; 2725.1234ms m1 mine; 2817.8458ms crash m2; 6468.0226ms mallory forge block",
        }.Visit().Message);
}
