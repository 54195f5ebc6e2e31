using Workbook.Mutants;

namespace Workbook.Tests.Mutants;

/// <summary>Harmful edits that random faults rarely reveal, and that the sweep does not draw.</summary>
public sealed class DirectedScenarioTests
{
    [Theory]
    [InlineData("Raft/RaftServer.RequestVote.cs", "CandidateId;\n            PersistVote();", "CandidateId;")]
    [InlineData("ShardedKeyValue/ShardServer.cs", "if (!IsNext(next) || ", "if (")]
    public void A_directed_scenario_catches_the_edit(string file, string old, string @new) =>
        Assert.InRange(
            Mutant.Of(file, old, @new).Begin(stopsAtAnyFailure: true).KeepLooking(100).Kind,
            Judgement.Unsafe,
            Judgement.Crashes);
}
