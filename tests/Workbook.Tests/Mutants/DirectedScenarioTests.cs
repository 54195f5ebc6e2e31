using Workbook.Check;
using Workbook.Mutants;

namespace Workbook.Tests.Mutants;

/// <summary>Scenarios for harmful edits that random faults rarely reveal.</summary>
public sealed class DirectedScenarioTests
{
    [Theory]
    [InlineData("RaftScenarios.VoterReboots")]
    [InlineData("RaftScenarios.EveryCall")]
    [InlineData("RaftScenarios.ReadAtOldLeader")]
    [InlineData("RaftScenarios.FlippedBit")]
    [InlineData("KeyValueScenarios.StaleLeader")]
    [InlineData("ShardedKeyValueScenarios.SlowLogs")]
    [InlineData("ShardedKeyValueScenarios.ImpatientCallers")]
    [InlineData("ShardedKeyValueScenarios.Rebalancing")]
    [InlineData("DrivenScenarios.LateOrderAfterReboot")]
    [InlineData("ZooKeeperScenarios.LatePacket")]
    [InlineData("ZooKeeperScenarios.LateGreeting")]
    [InlineData("RecipeScenarios.LostReplies")]
    [InlineData("RecipeScenarios.Calm")]
    public void The_real_code_passes_the_scenario(string name)
    {
        var explored = Explore.Seeds(Seeds.Count(10), Scenarios.All[name], name);

        Assert.True(explored.Violations.Count == 0, $"{explored}");
        Assert.Empty(explored.NeverMet);
    }

    /// <summary>The sweep deletes no calls and no parts of a condition.</summary>
    [Theory]
    [InlineData("Raft/RaftServer.RequestVote.cs", "CandidateId;\n            PersistVote();", "CandidateId;")]
    [InlineData("ShardedKeyValue/ShardServer.cs", "if (!IsNext(next) || ", "if (")]
    public void A_scenario_catches_an_edit_that_the_sweep_does_not_draw(string file, string old, string @new) =>
        Assert.InRange(Mutant.Of(file, old, @new).Judge(30).Kind, Judgement.Unsafe, Judgement.Crashes);
}
