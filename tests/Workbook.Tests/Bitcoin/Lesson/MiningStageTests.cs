using Workbook.Bitcoin;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Tests.Bitcoin;

/// <summary>The mining stage shows what its steps say, and its peers judge real blocks.</summary>
public sealed class MiningStageTests
{
    [Fact]
    public void The_first_frame_shows_a_search_whose_only_winner_is_the_last_block()
    {
        var stage = Step(0);
        var attempts = stage.Lottery.Rounds.SelectMany(round => round).ToList();

        Assert.Equal(attempts[^1], Assert.Single(attempts, attempt => attempt.Wins));
        Assert.Equal((3, attempts[^1].Hash), (Peer(stage, "bob").Chain.Height, Peer(stage, "bob").Chain.Tip.Hash));
        Assert.Equal(attempts[^1].Nonce, Peer(stage, "bob").Chain.Tip.Header.Nonce);
    }

    [Fact]
    public void One_nonce_loses_and_mining_adds_block_4()
    {
        Assert.Equal((1, false), (Step(1).Lottery.AttemptCount, Step(1).Lottery.LastAttempt!.Wins));
        Assert.All(["ann", "bob", "eve"], miner => Assert.Equal(4, Peer(Step(2), miner).Chain.Height));
    }

    [Fact]
    public void The_edit_ruins_the_proof_of_work_and_the_next_link_and_the_property_holds()
    {
        var stage = Step(3);
        var copy = Lanes(stage)[1].Blocks;

        Assert.Equal([true, false, false], copy.Select(block => block.HasBadHash));
        Assert.NotEqual(copy[0].Hash, copy[1].Previous);
        Assert.Equal(2, stage.Run.Trace.Since(0).Count(record => record.Event is BlockRefused));
        Assert.True(stage.Score.Holds);
    }

    [Fact]
    public void The_honest_chain_outgrows_a_weak_forger()
    {
        var (before, after) = (Step(3), Step(4));

        Assert.False(after.Lottery.IsRunning);
        Assert.Equal([("4", "honest blocks"), ("3", "ahead of eve")], before.Score.Figures);
        Assert.Equal([("11", "honest blocks"), ("7", "ahead of eve")], after.Score.Figures);
        Assert.True(after.Score.Holds);
    }

    [Fact]
    public void A_majority_wins_with_valid_blocks_and_the_two_payments_are_ringed()
    {
        var stage = Step(5);
        var blocks = Lanes(stage).SelectMany(lane => lane.Blocks).ToList();

        Assert.False(stage.Score.Holds);
        Assert.DoesNotContain(blocks, block => block.HasBadHash);
        Assert.Equal(
            ["eve pays shop", "eve pays eve"], blocks.Where(block => block.IsRinged).Select(block => block.Contents));
    }

    [Fact, Slow]
    public void The_share_of_the_power_decides_most_races()
    {
        Assert.InRange(Wins(power: 2), 0, 3);
        Assert.InRange(Wins(power: 8), 17, 20);

        static int Wins(int power) => Enumerable.Range(1, 20).Count(seed => Played(
            $"seed {seed} until 200s; set power {power}; 1ms eve edit block 2; 1000ms miners mine ten blocks")
            .Violation is not null);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(8)]
    public void The_difficulty_holds_for_every_block_and_is_the_line_on_the_scale(int zeros)
    {
        var stage = Played(
            $"seed 5 until 400s; set difficulty {zeros}; 1ms eve edit block 2; 1000ms miners mine ten blocks");
        var scale = Members(stage.Picture).OfType<ScaleView>().Single();
        var blocks = Peer(stage, "ann").Chain.Blocks.Concat(Peer(stage, "eve").MiningChain.Blocks);

        Assert.All(blocks, block => Assert.Equal(1 << zeros, (int)block.Header.Bits.Work));
        Assert.All(blocks, block => Assert.True(block.Hash.ToNumber().GetBitLength() <= 256 - zeros));
        Assert.Equal(
            stage.Lottery.Rounds.SelectMany(round => round).Select(attempt => attempt.Wins),
            scale.Showers.SelectMany(shower => shower.Values).Select(value => value.Value < scale.Threshold));
    }

    [Fact]
    public void Without_the_check_a_forger_also_beats_a_block_that_is_on_its_way() => Assert.NotNull(Played(
        "seed 1; without CheckProofOfWork; set difficulty 5; 4000ms miners mine a block; 4250ms eve edit block 2")
        .Violation);

    [Fact]
    public void A_crash_loses_the_forgers_secret_blocks()
    {
        var stage = Played($"{StepScript(4) with { Until = 60.Seconds() }}; 50000ms crash eve; 51000ms restart eve");

        Assert.All(Lanes(stage)[1].Blocks, block => Assert.Equal(Finality.Lost, block.Finality));
        Assert.Equal(Peer(stage, "ann").Chain.Tip.Hash, Peer(stage, "eve").MiningChain.Tip.Hash);
    }

    [Fact]
    public void Mining_ends_when_nobody_is_left_to_mine() => Assert.False(
        Played("1ms miners mine ten blocks; 2ms crash ann; 3ms crash bob; 4ms crash eve").Lottery.IsRunning);

    [Theory]
    [InlineData("set difficulty 40", "from 2 to 8")]
    [InlineData("set power all", "from 1 to 9")]
    public void A_wrong_input_gets_one_sentence(string script, string complaint) =>
        Assert.Contains(complaint, Assert.Throws<FormatException>(() => Played(script)).Message);

    private static StageScript StepScript(int step) => MiningStory.Steps.ListSteps().ElementAt(step).Script;

    private static MiningStage Step(int step) => Played(StepScript(step));

    private static MiningStage Played(string script) => Played(StageScript.Read(script));

    private static MiningStage Played(StageScript script) =>
        (MiningStage)StageRecording.Of(typeof(MiningStage), script).Run.Stage;

    private static BitcoinPeer Peer(MiningStage stage, NodeId name) => stage.Run.Process<BitcoinPeer>(name);

    private static IReadOnlyList<ChainLane> Lanes(MiningStage stage) => ((ChainView)stage.Blocks.View).Lanes;

    private static StageView[] Members(StageView stack) =>
        (StageView[])stack.Fields.Single(field => field.Name == "members").Value!;
}
