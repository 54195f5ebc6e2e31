using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>A scripted test finds its mistake without luck, and blames no correct Raft.</summary>
[Slow]
public sealed class ScriptedTests
{
    private static readonly Dictionary<string, RaftOptions> Variants = new()
    {
        ["pre-vote"] = RaftOptions.Lab with { PreVote = true },
        ["check quorum"] = RaftOptions.Lab with { Rules = RaftOptions.Lab.Rules with { CheckQuorum = true } },
        ["small batches"] = RaftOptions.Lab with { MaxEntries = 2, TellCommitsAtOnce = true },
        ["short timeouts"] = RaftOptions.Lab with
        {
            ElectionTimeoutMin = 150.Milliseconds(),
            ElectionTimeoutMax = 300.Milliseconds(),
        },
        ["long timeouts"] = RaftOptions.Lab with
        {
            ElectionTimeoutMin = 800.Milliseconds(),
            ElectionTimeoutMax = 1400.Milliseconds(),
        },
    };

    private static readonly (Mutant Mutant, string Test)[] Scripted =
    [
        (Mutant.KeepsVotes, "TestEarlierVotes"),
        (Mutant.HeartbeatClearsVote, "TestLateCandidate"),
        (Mutant.KeepsMatchIndex, "TestLeadsAgain"),
        (Mutant.KeepsNextIndex, "TestLeadsAgain"),
        (Mutant.TakesOldReplies, "TestLateReplies"),
        (Mutant.TrustsEveryRefusal, "TestLateReplies"),
        (Mutant.EmptyLogHasTermZero, "TestSnapshotVote"),
        (Mutant.SnapshotTermIsNotSaved, "TestSnapshotVote"),
        (Mutant.SnapshotIsNotKeptAtBoot, "TestSnapshotVote"),
        (Mutant.SnapshotGetsCurrentTerm, "TestSnapshotTerm"),
        (Mutant.ReadsBeforeSnapshot, "TestSnapshotOverlap"),
        (Mutant.ShiftsOverlappingEntries, "TestSnapshotOverlap"),
        (Mutant.ConfirmsOverlapUnstored, "TestSnapshotOverlap"),
        (Mutant.SendsEntriesAtBorder, "TestSnapshotOverlap"),
        (Mutant.DropsLogAtSnapshot, "TestSnapshotBehindLog"),
        (Mutant.ComparesWithOwnSnapshot, "TestSnapshotBehindState"),
        (Mutant.InstalledSnapshotIsNotKept, "TestSnapshotRelay"),
        (Mutant.MatchesLatestSnapshot, "TestSnapshotLateReply"),
        (Mutant.SnapshotMatchesWholeLog, "TestSnapshotLateReply"),
        (Mutant.MatchesPastSnapshot, "TestSnapshotLateReply"),
        (Mutant.MatchesPastSnapshotCountsRarely, "TestSnapshotRelay"),
        (Mutant.IgnoresHeartbeatReplies, "TestFailAgree"),
        (Mutant.HeartbeatsHaveNoEntries, "TestFailAgree"),
        (Mutant.HeartbeatsHaveNoCommit, "TestFailAgree"),
        (Mutant.SendsSnapshotsOnlyInStart, "TestSnapshotLate"),
        (Mutant.ReadsTermOfOldSnapshot, "TestSnapshotLate"),
        (Mutant.InstallsSnapshotBeforeOwn, "TestSnapshotLate"),
        (Mutant.SavesOldSnapshot, "TestSnapshotLate"),
        (Mutant.KeepsOldSnapshot, "TestSnapshotLate"),
        (Mutant.TrustsItsRole, "TestOldWaiters"),
        (Mutant.AddsWaiterTwice, "TestOldWaiters"),
        (Mutant.ControllerTrustsTheIndex, "TestOldAdministrators"),
        (Mutant.GroupTrustsTheIndex, "TestOldWaiters"),
        (Mutant.GroupTrustsItsRole, "TestOldWaiters"),
        (Mutant.SnapshotLacksSeen, "TestSnapshotLateRetry"),
        (Mutant.SnapshotLacksConfiguration, "TestSnapshotMidMove"),
        (Mutant.SnapshotLacksPrevious, "TestSnapshotMidMove"),
        (Mutant.SnapshotLacksAwaited, "TestSnapshotMidMove"),
        (Mutant.SnapshotLacksGiven, "TestSnapshotMidMove"),
    ];

    public static TheoryData<string, string> Mistakes => [.. Scripted.Select(row => ($"{row.Mutant}", row.Test))];

    public static TheoryData<string> CorrectRafts => [.. Variants.Keys];

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void A_scripted_test_finds_its_mutant_in_nine_of_ten_seeds(string mutant, string name)
    {
        var solution = Solution.OfStudents.Single(solution => solution.Name == mutant);
        var test = solution.Tests.Single(test => test.Name == name);

        Assert.InRange(Enumerable.Range(0, 10).Count(seed => !Solution.Play(test, (ulong)seed).Passed), 9, 10);
    }

    [Theory]
    [MemberData(nameof(CorrectRafts))]
    public void A_correct_Raft_of_another_kind_passes(string variant) => Assert.Empty(
        from part in Lab2.Parts
        from name in part.Tests.Intersect(Scripted.Select(row => row.Test))
        from seed in Enumerable.Range(0, Seeds.Count(10))
        let run = Solution.Play(part.Test(name, servers => new RaftServer(servers, Variants[variant])), (ulong)seed)
        where !run.Passed
        select run.ToString());
}
