using System.Runtime.CompilerServices;
using Workbook.Raft;
using Workbook.Sim;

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
}
