using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>A staged test finds its mistake without luck, and blames no correct Raft.</summary>
public sealed class StagedTests
{
    private static readonly Dictionary<string, RaftOptions> Variants = new()
    {
        ["pre-vote"] = RaftOptions.Lab with { PreVote = true },
        ["small batches"] = RaftOptions.Lab with { MostEntries = 2, TellCommitsAtOnce = true },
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

    private static readonly (Slip Slip, string Test)[] Staged =
    [
        (Slip.KeepsVotes, nameof(Lab2.TestEarlierVotes)),
        (Slip.HeartbeatClearsVote, nameof(Lab2.TestLateCandidate)),
        (Slip.KeepsMatchIndex, nameof(Lab2.TestLeadsAgain)),
        (Slip.KeepsNextIndex, nameof(Lab2.TestLeadsAgain)),
        (Slip.TakesOldReplies, nameof(Lab2.TestLateReplies)),
        (Slip.TrustsEveryRefusal, nameof(Lab2.TestLateReplies)),
        (Slip.EmptyLogHasTermZero, nameof(Lab2.TestSnapshotVote)),
        (Slip.SnapshotTermIsNotSaved, nameof(Lab2.TestSnapshotVote)),
        (Slip.SnapshotIsNotKeptAtBoot, nameof(Lab2.TestSnapshotVote)),
        (Slip.SnapshotGetsCurrentTerm, nameof(Lab2.TestSnapshotTerm)),
        (Slip.ReadsBeforeSnapshot, nameof(Lab2.TestSnapshotOverlap)),
        (Slip.ShiftsOverlappingEntries, nameof(Lab2.TestSnapshotOverlap)),
        (Slip.DropsLogAtSnapshot, nameof(Lab2.TestSnapshotBehindLog)),
        (Slip.ComparesWithOwnSnapshot, nameof(Lab2.TestSnapshotBehindState)),
        (Slip.InstalledSnapshotIsNotKept, nameof(Lab2.TestSnapshotRelay)),
        (Slip.MatchesLatestSnapshot, nameof(Lab2.TestSnapshotLateReply)),
        (Slip.SnapshotMatchesWholeLog, nameof(Lab2.TestSnapshotLateReply)),
        (Slip.TrustsItsRole, nameof(Lab3.TestOldWaiters)),
        (Slip.AddsWaiterTwice, nameof(Lab3.TestOldWaiters)),
        (Slip.ControllerTrustsTheIndex, nameof(Lab4.TestOldAdministrators)),
        (Slip.GroupTrustsTheIndex, nameof(Lab4.TestOldWaiters)),
        (Slip.GroupTrustsItsRole, nameof(Lab4.TestOldWaiters)),
        (Slip.SnapshotLacksSeen, nameof(Lab4.TestSnapshotLateRetry)),
        (Slip.SnapshotLacksConfiguration, nameof(Lab4.TestSnapshotMidMove)),
        (Slip.SnapshotLacksPrevious, nameof(Lab4.TestSnapshotMidMove)),
        (Slip.SnapshotLacksAwaited, nameof(Lab4.TestSnapshotMidMove)),
        (Slip.SnapshotLacksGiven, nameof(Lab4.TestSnapshotMidMove)),
    ];

    public static TheoryData<string, string> Mistakes => [.. Staged.Select(row => ($"{row.Slip}", row.Test))];

    public static TheoryData<string> CorrectRafts => [.. Variants.Keys];

    [Theory]
    [MemberData(nameof(Mistakes))]
    public void A_staged_mistake_is_found_in_nine_of_ten_seeds(string slip, string name)
    {
        var solution = Solution.OfStudents.Single(solution => solution.Name == slip);
        var test = solution.Tests.Single(test => test.Name == name);

        Assert.InRange(Enumerable.Range(0, 10).Count(seed => !Solution.Play(test, (ulong)seed).Passed), 9, 10);
    }

    [Theory]
    [MemberData(nameof(CorrectRafts))]
    public void A_correct_Raft_of_another_kind_passes(string variant) => Assert.Empty(
        from part in Lab2.Parts
        from name in part.Tests.Intersect(Staged.Select(row => row.Test))
        from seed in Enumerable.Range(0, Seeds.Count(10))
        let run = Solution.Play(part.Test(name, servers => new RaftServer(servers, Variants[variant])), (ulong)seed)
        where !run.Passed
        select run.ToString());
}
