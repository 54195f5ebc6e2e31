using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Part 2A: leader election.</summary>
public static partial class Lab2
{
    private static LabScript<Func<IReadOnlyList<NodeId>, RaftPeer>>[] PartA =>
    [
        DefineTest(
            "TestInitialElection",
            "one leader is elected, and it keeps its term",
            servers: 3,
            TestInitialElection,
            endsWithAgreement: false),
        DefineTest(
            "TestReElection",
            "a cut-off leader is replaced, and only a majority can elect a leader",
            servers: 3,
            TestReElection,
            endsWithAgreement: false),
        DefineTest(
            "TestManyElections",
            "7 servers, ten rounds with 3 of them cut off: always one leader",
            servers: 7,
            TestManyElections,
            endsWithAgreement: false),
        DefineTest(
            "TestLateVotes", "votes that arrive a term too late elect nobody", servers: 3, TestLateVotes,
            endsWithAgreement: false),
        DefineTest(
            "TestOldRequests",
            "refused requests do not put off an election",
            servers: 5,
            TestOldRequests,
            endsWithAgreement: false),
        DefineTest(
            "TestEarlierVotes", "votes of different terms do not add up", servers: 5, TestEarlierVotes,
            endsWithAgreement: false),
        DefineTest(
            "TestLateCandidate", "a vote lasts for its whole term", servers: 5, TestLateCandidate,
            endsWithAgreement: false),
    ];

    private static async Task TestInitialElection(RaftHarness harness)
    {
        await harness.CheckOneLeader();

        // The others may not have heard of the election yet.
        await harness.Sleep(50.Milliseconds());
        var term = harness.CheckTerms();
        await harness.Sleep(2 * Harness.ElectionTimeout);

        // The labs only warn here, because a real machine may be slow for a while. A virtual one is
        // not.
        var laterTerm = harness.CheckTerms();
        if (laterTerm != term)
        {
            harness.Fail(RaftFailures.NeedlessElection,
                $"the term went from {term} to {laterTerm}, although nothing has failed. "
                    + "Does the leader send heartbeats, and does each heartbeat reset a follower's timer?");
        }

        await harness.CheckOneLeader();
    }

    private static async Task TestReElection(RaftHarness harness)
    {
        var first = await harness.CheckOneLeader();
        harness.Disconnect(first);
        await harness.CheckOneLeader();

        harness.Connect(first);
        var second = await harness.CheckOneLeader();

        harness.Disconnect(second, harness.ServerAfter(second, 1));
        await harness.Sleep(2 * Harness.ElectionTimeout);
        harness.CheckNoLeader();

        harness.Connect(harness.ServerAfter(second, 1));
        await harness.CheckOneLeader();
        harness.Connect(second);
        await harness.CheckOneLeader();
    }

    private static async Task TestManyElections(RaftHarness harness)
    {
        await harness.CheckOneLeader();
        foreach (var _ in harness.Rounds(10))
        {
            // One server may be drawn more than once.
            NodeId[] victims = [harness.PickServer(), harness.PickServer(), harness.PickServer()];
            harness.Disconnect(victims);
            await harness.CheckOneLeader();
            harness.Connect(victims);
        }

        await harness.CheckOneLeader();
    }
}
