using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>A scripted test finds its mistake without luck, and blames no correct Raft.</summary>
public sealed class ScriptedTests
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

    private static readonly (Mutant Mutant, string Test)[] Scripted =
    [
        (Mutant.KeepsVotes, nameof(Lab2.TestEarlierVotes)),
        (Mutant.HeartbeatClearsVote, nameof(Lab2.TestLateCandidate)),
        (Mutant.KeepsMatchIndex, nameof(Lab2.TestLeadsAgain)),
        (Mutant.KeepsNextIndex, nameof(Lab2.TestLeadsAgain)),
        (Mutant.TakesOldReplies, nameof(Lab2.TestLateReplies)),
        (Mutant.TrustsEveryRefusal, nameof(Lab2.TestLateReplies)),
        (Mutant.EmptyLogHasTermZero, nameof(Lab2.TestSnapshotVote)),
        (Mutant.SnapshotTermIsNotSaved, nameof(Lab2.TestSnapshotVote)),
        (Mutant.SnapshotIsNotKeptAtBoot, nameof(Lab2.TestSnapshotVote)),
        (Mutant.SnapshotGetsCurrentTerm, nameof(Lab2.TestSnapshotTerm)),
        (Mutant.ReadsBeforeSnapshot, nameof(Lab2.TestSnapshotOverlap)),
        (Mutant.ShiftsOverlappingEntries, nameof(Lab2.TestSnapshotOverlap)),
        (Mutant.DropsLogAtSnapshot, nameof(Lab2.TestSnapshotBehindLog)),
        (Mutant.ComparesWithOwnSnapshot, nameof(Lab2.TestSnapshotBehindState)),
        (Mutant.InstalledSnapshotIsNotKept, nameof(Lab2.TestSnapshotRelay)),
        (Mutant.MatchesLatestSnapshot, nameof(Lab2.TestSnapshotLateReply)),
        (Mutant.SnapshotMatchesWholeLog, nameof(Lab2.TestSnapshotLateReply)),
        (Mutant.TrustsItsRole, nameof(Lab3.TestOldWaiters)),
        (Mutant.AddsWaiterTwice, nameof(Lab3.TestOldWaiters)),
        (Mutant.ControllerTrustsTheIndex, nameof(Lab4.TestOldAdministrators)),
        (Mutant.GroupTrustsTheIndex, nameof(Lab4.TestOldWaiters)),
        (Mutant.GroupTrustsItsRole, nameof(Lab4.TestOldWaiters)),
        (Mutant.SnapshotLacksSeen, nameof(Lab4.TestSnapshotLateRetry)),
        (Mutant.SnapshotLacksConfiguration, nameof(Lab4.TestSnapshotMidMove)),
        (Mutant.SnapshotLacksPrevious, nameof(Lab4.TestSnapshotMidMove)),
        (Mutant.SnapshotLacksAwaited, nameof(Lab4.TestSnapshotMidMove)),
        (Mutant.SnapshotLacksGiven, nameof(Lab4.TestSnapshotMidMove)),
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
