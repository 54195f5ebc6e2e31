using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>A reader who is too slow for a challenge hears why, and hears it once.</summary>
public sealed class MissedChanceTests
{
    [Theory]
    [InlineData("MemcacheStage", 0, "seed 1 until 0.1s; 0ms c3 read k; 10ms c1 write k; 70ms c3 read k", "its deletes")]
    [InlineData("MemcacheStage", 2, "without LimitTokens; 1ms c1 read k; 20ms c2 read k", "X has k now")]
    [InlineData("ShardStage", 0, "1ms admin x to 2a", "no longer stuck")]
    [InlineData("ShardStage", 2, "without KeepUntilInstalled; 1ms admin x to 2a", "has stored it")]
    [InlineData("ShardStage", 3, "without MoveDuplicateTable; 1ms c1 append", "has the answer")]
    [InlineData("KeyValueStage", 0, "1ms c1 get x", "has its answer")]
    [InlineData("ZooKeeperStage", 2, "without ReadsWaitForOwnWrites; 1ms c1 write x", "write is done")]
    [InlineData("ZooKeeperStage", 3, "without CheckAgainstPending; 1ms c1 lock/unlock", "is committed")]
    [InlineData("CopsStage", 2, "1ms c1 add photo", "has crossed the ocean")]
    [InlineData("CopsStage", 3, "without BreakTies; 1ms c1 add photo", "has crossed the ocean")]
    [InlineData("AuroraStage", 2, "0.1ms c1 put x", "a second disk")]
    [InlineData("AuroraStage", 3, "without ReadWhereComplete; 0.1ms c1 put x", "have caught up")]
    [InlineData("TrialStage", 2, "without WaitForReplica; 1ms c1 order; 300ms r2 take over", "with all orders")]
    [InlineData("TrialStage", 3, "1ms cut r1 r2; 2ms c1 order; 300ms r2 take over", "c3 has seen")]
    public void A_chance_that_has_passed_is_explained(string stage, int challenge, string script, string words)
    {
        var run = StageRecording.Of(Scenarios.Stages[stage], StageScript.Read(script)).Run;

        Assert.Contains(words, Assert.Single(run.MissedChances, missed => missed.Challenge == challenge).Why);
    }
}
