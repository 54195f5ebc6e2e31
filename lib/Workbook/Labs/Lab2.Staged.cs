using System.Runtime.CompilerServices;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.Labs.StagedNetwork;

namespace Workbook.Labs;

/// <summary>
/// The tests that the course does not have. Each stages a run that chance hardly ever finds.
/// </summary>
public static partial class Lab2
{
    /// <summary>Votes arrive when their candidate has already begun its next election.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestLateVotes(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(A, seed, make, expression);

    /// <summary>Refused requests keep arriving, and must not put off an election.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestOldRequests(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(A, seed, make, expression);

    /// <summary>An old AppendEntries arrives after the follower has stored more.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestLateAppend(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>A voter restarts between the requests of two candidates of one term.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestPersistVote(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>An entry of an earlier term reaches a majority, and is then overwritten.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestOldTermCommit(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>A snapshot arrives again after the follower has applied more.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotLate(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    private static async Task LateVotes(RaftBench bench)
    {
        foreach (var _ in bench.Rounds(2))
        {
            var leader = await bench.CheckOneLeader();
            bench.Disconnect(leader);
            await bench.DeliverVotesLate();
            await bench.CheckOneLeader();
            bench.Connect(leader);
        }
    }

    private static async Task OldRequests(RaftBench bench)
    {
        // Every server has voted for itself, so it refuses all of these.
        var requests = await bench.HoldUntilCandidates(bench.Servers.Count);
        bench.Run.Network.ReleaseAll();
        await bench.RepeatUntilElection(requests, "requests for votes that they refused");

        var first = await bench.CheckOneLeader();
        var heartbeats = await bench.Heartbeats(first);
        var term = bench.GetState(first).Term;
        bench.Disconnect(first);
        bench.Disconnect(await bench.CheckOneLeader());
        if (bench.Connected.All(server => bench.GetState(server).Term > term))
            await bench.RepeatUntilElection(heartbeats, "heartbeats of an earlier term");
        await bench.CheckOneLeader();
    }

    private static async Task LateAppend(RaftBench bench)
    {
        await bench.One("101", 3, retry: true);
        var leader = await bench.CheckOneLeader();
        var heartbeats = await bench.Heartbeats(leader);
        bench.Disconnect(bench.After(leader, 2));
        await bench.One("102", 2, retry: true);

        // Now one follower has the only copy within reach.
        bench.Disconnect(leader);
        await bench.Repeat(heartbeats, bench.After(leader, 1));
        bench.Connect(bench.After(leader, 2));
        await bench.One("103", 2, retry: true);
    }

    private static async Task SnapshotLate(RaftBench bench)
    {
        var follower = bench.After(await bench.CheckOneLeader(), 1);
        bench.Disconnect(follower);
        for (var count = 0; count < 12; count++) await bench.One($"missed {count}", 2, retry: true);
        bench.Connect(follower);
        var sent = await bench.Overhear(() => bench.One("caught up", 3, retry: true));
        await bench.Repeat(sent, follower);
    }

    private static async Task PersistVote(RaftBench bench)
    {
        var network = bench.Run.Network;
        var requests = await bench.HoldUntilCandidates(2);
        foreach (var request in requests.Where(request => requests.All(other => other.From != request.To)))
        {
            network.Release(request);
            await bench.Sleep(5.Milliseconds());
            bench.Restart(request.To);
        }

        // The votes arrive first, before the rivals hear of each other.
        foreach (var vote in network.Held.Where(held => requests.All(request => request.From != held.From)).ToList())
            network.Release(vote);
        await bench.Sleep(5.Milliseconds());
        network.ReleaseAll();
    }

    /// <summary>Figure 8 with three servers.</summary>
    private static async Task OldTermCommit(RaftBench bench)
    {
        await bench.One("101", 3, retry: true);
        var first = await bench.CheckOneLeader();
        bench.Disconnect(first);
        bench.Start(first, "old");
        var second = await bench.CheckOneLeader();
        bench.Disconnect(second);
        bench.Start(second, "new");

        // The first leader wins again, and copies its entry to the third server.
        await LetWin(first);
        await bench.Sleep(Bench.ElectionTimeout);
        bench.Disconnect(first);

        // The second leader's log ends in a later term, so it wins, and overwrites that entry.
        await LetWin(second);

        Task LetWin(NodeId server)
        {
            var term = bench.GetState(server).Term;
            bench.Connect(server);
            return bench.Until(() => bench.GetState(server) is (var now, true) && now > term, 10.Seconds());
        }
    }

    // Tests of the state that lasts for exactly one term.

    /// <summary>A candidate gets one vote per term, which must never add up.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestEarlierVotes(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(A, seed, make, expression);

    /// <summary>A rival asks for votes after the voters have heard from the winner.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestLateCandidate(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(A, seed, make, expression);

    /// <summary>A leader is elected again, after its entries have been overwritten.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestLeadsAgain(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>The same, and replies from the leader's first term arrive in its second.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestLateReplies(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    private static async Task EarlierVotes(RaftBench bench)
    {
        var network = new StagedNetwork(bench, bench.Servers);
        foreach (var _ in bench.Rounds(4))
        {
            var leader = await bench.CheckOneLeader();
            bench.Disconnect(leader);
            NodeId? candidate = null;
            var voters = new Dictionary<long, NodeId>();
            network.Pass("let one candidate get one vote per term", sent =>
            {
                if (!bench.IsConnected(sent.From) || network.Leads(sent)) return false;
                if (!IsAnswer(sent)) return sent.From == (candidate ??= sent.From);
                return sent.To == candidate && sent.Message is not RequestVoteReply { VoteGranted: false }
                    && !voters.ContainsValue(sent.From)
                    && voters.TryAdd(bench.Peer(sent.To)!.GetState().Term, sent.From);
            });
            await bench.Until(() => voters.Count == 2, 3 * Bench.ElectionTimeout);
            await bench.Sleep(5.Milliseconds());
            if (bench.TakesAllSteps && voters.Count > 1
                && bench.GetState(candidate!.Value) is (var term, true) && term > voters.Keys.Min())
            {
                bench.Fail("Votes add up",
                    $"{candidate} leads term {term}, but in each term only one of the four other servers has answered it.",
                    isCertain: true);
            }

            network.Mend();
            await bench.CheckOneLeader();
            bench.Connect(leader);
        }
    }

    private static async Task LateCandidate(RaftBench bench)
    {
        var network = new StagedNetwork(bench, bench.Servers);
        foreach (var _ in bench.Rounds(3))
        {
            var leader = await bench.CheckOneLeader();
            bench.Disconnect(leader);
            var requests = network.Stop();
            await bench.Until(() => Candidates().Length > 1, 3 * Bench.ElectionTimeout);
            if (Candidates() is [var winner, var rival, ..])
            {
                NodeId[] voters = [.. bench.Connected.Except([winner, rival])];
                network.Join([winner, .. voters]);
                await network.Deliver($"the requests of {winner}", ToVoters(winner));

                // The voters get a heartbeat. The rival hears nothing, and still waits for votes.
                await bench.Sleep(120.Milliseconds());
                network.Join([rival, .. voters]);
                await network.Deliver($"the requests of {rival}", ToVoters(rival));

                IEnumerable<HeldMessage> ToVoters(NodeId candidate) =>
                    requests.Where(sent => sent.From == candidate && voters.Contains(sent.To));
            }

            network.Mend();
            await bench.CheckOneLeader();
            bench.Connect(leader);

            NodeId[] Candidates() =>
                [.. requests.Where(sent => !IsAnswer(sent)).Select(sent => sent.From).Except([leader])];
        }
    }

    private static async Task LeadsAgain(RaftBench bench, bool areRepliesLate)
    {
        var network = new StagedNetwork(bench, bench.Servers);
        await bench.One("101", 5, retry: true);
        var leader = await bench.CheckOneLeader();
        var (first, second, third) = (bench.After(leader, 1), bench.After(leader, 2), bench.After(leader, 3));

        // One follower stores ten entries.
        network.Stop();
        for (var count = 0; count < 10; count++) bench.Start(leader, $"old {count}");
        var stopped = !areRepliesLate ? network.Join(leader, first) : network.Pass(
            $"connect only {leader} {first}, and hold {first}'s replies back",
            sent => IsAmong(sent, leader, first)
                && (sent.From == leader || sent.Message is AppendEntriesReply { Success: false }));
        await bench.Sleep(250.Milliseconds());

        // The next leader overwrites them.
        bench.Disconnect(leader, first);
        network.Mend();
        await bench.One("102", 3, retry: true);
        bench.Connect(leader, first);
        await bench.One("103", 5, retry: true);

        // The first leader returns. Another follower stores ten entries, which makes two copies.
        await network.Elect(leader, [second, third], 10.Seconds());
        network.Join(leader, second);
        for (var count = 0; count < 10; count++) bench.Start(leader, $"new {count}");
        if (areRepliesLate)
        {
            // The refusals of old requests carry the new term, but say nothing about the logs.
            await network.Deliver($"{first}'s replies", stopped.Where(sent => IsAnswer(sent) && sent.To == leader));
            await network.Deliver("old requests", stopped.Where(sent => sent.From == leader && sent.To == second));
        }

        await bench.Sleep(250.Milliseconds());

        // The other three overwrite those, too.
        bench.Disconnect(leader, second);
        network.Mend();
        await bench.One("104", 3, retry: true);
    }
}
