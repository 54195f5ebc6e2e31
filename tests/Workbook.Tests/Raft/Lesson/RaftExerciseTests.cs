using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

/// <summary>
/// The exercises of lectures 5 to 8 know right answers from wrong ones, and say why.
/// </summary>
public sealed class RaftExerciseTests
{
    [Fact]
    public void The_timeout_for_a_slow_and_lossy_network_is_long_random_and_not_too_long()
    {
        var patient = new RaftOptions
        {
            HeartbeatInterval = 100.Milliseconds(),
            ElectionTimeoutMin = 1.Seconds(),
            ElectionTimeoutMax = 2.Seconds(),
        };

        Assert.True(RaftExercises.CheckTiming(patient).IsRight, RaftExercises.CheckTiming(patient).Reason);
        Assert.Contains(
            "time out too soon", RaftExercises.CheckTiming(new RaftOptions()).Reason, StringComparison.Ordinal);
        var slow = patient with { ElectionTimeoutMin = 8.Seconds(), ElectionTimeoutMax = 9.Seconds() };
        Assert.Contains(
            "no leader after the crash (5 s)", RaftExercises.CheckTiming(slow).Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("s2 s3", true, "s2 and s3, and nobody else.")]
    [InlineData("s3, s2", true, "nobody else")]
    [InlineData("s1 s2 s3", false, "s1 cannot win: only s1 would vote for it.")]
    [InlineData("s2", false, "s3 can win: the votes of s3 and s1 are enough.")]
    public void Who_can_win_is_compared_with_an_election_of_each(string answer, bool isRight, string reason)
    {
        var result = RaftExercises.CheckWhoCanWin(["5 6 7", "5 8", "5 8"], answer);

        Assert.Equal(isRight, result.IsRight);
        Assert.Contains(reason, result.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Logs_have_diverged_when_two_terms_stand_at_one_index()
    {
        var cluster = new RaftCluster(3, seed: 4, RaftRules.Paper with { NoOpAtTermStart = false }).RunUntilLeader();
        Assert.Contains(
            "still agree on the term", RaftExercises.CheckDiverged(cluster).Reason, StringComparison.Ordinal);

        var old = cluster.Leader!;
        cluster.Partition(old.Self);
        old.Start("reaches nobody");
        cluster.RunFor(1.Seconds()).Start("another");
        Assert.Equal(
            $"At index 1 the logs have terms {old.CurrentTerm} and {cluster.Leader!.CurrentTerm}. One must go.",
            RaftExercises.CheckDiverged(cluster).Reason);
    }

    [Theory, Slow]
    [InlineData(1, nameof(RaftRules.PersistVote))]
    [InlineData(2, nameof(RaftRules.TruncateOnlyOnConflict))]
    [InlineData(3, nameof(RaftRules.IgnoreOldReplies))]
    [InlineData(4, nameof(RaftRules.ElectionRestriction))]
    [InlineData(5, nameof(RaftRules.CommitOnlyOwnTerm))]
    [InlineData(6, nameof(RaftRules.ResetTimerSparingly))]
    [InlineData(7, nameof(RaftRules.PersistSnapshotWithLog))]
    [InlineData(8, nameof(RaftRules.IgnoreOldSnapshots))]
    [InlineData(9, nameof(RaftRules.PersistLog))]
    [InlineData(10, nameof(RaftRules.JointConsensus))]
    public void Each_mutant_goes_wrong_and_has_one_answer(int number, string answer)
    {
        Assert.Contains(Enumerable.Range(0, 500), seed =>
            RaftMutants.Run(
                number, Schedule.FromSeed((ulong)seed) with { Trace = TraceLimit.Off }).Message is not null);
        Assert.True(RaftMutants.Check(number, answer).IsRight);
        Assert.Contains(
            "go wrong in another way",
            RaftMutants.Check(number, nameof(RaftRules.RandomizedTimeouts)).Reason,
            StringComparison.Ordinal);
        Assert.Contains("has no rule “Luck”", RaftMutants.Check(number, "Luck").Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void There_is_no_eleventh_mutant() =>
        Assert.Equal(
            "There is no mutant 11; there are 10.",
            Assert.Throws<ArgumentException>(() => RaftMutants.Check(11, "PersistLog")).Message);
}
