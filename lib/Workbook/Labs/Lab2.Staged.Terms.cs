using System.Runtime.CompilerServices;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.Labs.StagedNetwork;

namespace Workbook.Labs;

/// <summary>Staged tests of the state that lasts for exactly one term.</summary>
public static partial class Lab2
{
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
