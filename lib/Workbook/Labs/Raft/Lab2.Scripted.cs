using Workbook.Raft;
using Workbook.Sim;
using static Workbook.Labs.ScriptedNetwork;

namespace Workbook.Labs;

/// <summary>
/// The tests that the course does not have. Each scripts a run that chance hardly ever finds.
/// </summary>
public static partial class Lab2
{
    private static async Task LateVotes(RaftHarness harness)
    {
        foreach (var _ in harness.Rounds(2))
        {
            var leader = await harness.CheckOneLeader();
            harness.Disconnect(leader);
            await harness.DeliverVotesLate();
            await harness.CheckOneLeader();
            harness.Connect(leader);
        }
    }

    private static async Task OldRequests(RaftHarness harness)
    {
        // Every server has voted for itself, so it refuses all of these.
        var requests = await harness.HoldUntilCandidates(harness.Servers.Count);
        harness.Run.Network.ReleaseAll();
        await harness.RepeatUntilElection(requests, "requests for votes that they must refuse");

        var first = await harness.CheckOneLeader();
        var heartbeats = await harness.Heartbeats(first);
        var term = harness.GetState(first).Term;
        harness.Disconnect(first);
        harness.Disconnect(await harness.CheckOneLeader());
        if (harness.Connected.All(server => harness.GetState(server).Term > term))
            await harness.RepeatUntilElection(heartbeats, "heartbeats of an earlier term");
        await harness.CheckOneLeader();
    }

    private static async Task LateAppend(RaftHarness harness)
    {
        await harness.One("101", 3, retry: true);
        var leader = await harness.CheckOneLeader();
        var heartbeats = await harness.Heartbeats(leader);
        harness.Disconnect(harness.After(leader, 2));
        await harness.One("102", 2, retry: true);

        // Now one follower has the only copy within reach.
        harness.Disconnect(leader);
        await harness.Repeat(heartbeats, harness.After(leader, 1));
        harness.Connect(harness.After(leader, 2));
        await harness.One("103", 2, retry: true);
    }

    private static async Task SnapshotLate(RaftHarness harness)
    {
        var follower = harness.After(await harness.CheckOneLeader(), 1);
        harness.Disconnect(follower);
        for (var count = 0; count < 12; count++) await harness.One($"missed {count}", 2, retry: true);
        harness.Connect(follower);
        var sent = await harness.Overhear(() => harness.One("caught up", 3, retry: true));
        await harness.Repeat(sent, follower);
    }

    private static async Task PersistVote(RaftHarness harness)
    {
        var network = harness.Run.Network;
        var requests = await harness.HoldUntilCandidates(2);
        foreach (var request in requests.Where(request => requests.All(other => other.From != request.To)))
        {
            network.Release(request);
            await harness.Sleep(5.Milliseconds());
            harness.Restart(request.To);
        }

        // The votes arrive first, before the rivals hear of each other.
        foreach (var vote in network.Held.Where(held => requests.All(request => request.From != held.From)).ToList())
            network.Release(vote);
        await harness.Sleep(5.Milliseconds());
        network.ReleaseAll();
    }

    /// <summary>Figure 8 with three servers.</summary>
    private static async Task OldTermCommit(RaftHarness harness)
    {
        await harness.One("101", 3, retry: true);
        var first = await harness.CheckOneLeader();
        harness.Disconnect(first);
        harness.Start(first, "old");
        var second = await harness.CheckOneLeader();
        harness.Disconnect(second);
        harness.Start(second, "new");

        // The first leader wins again, and copies its entry to the third server.
        await LetWin(first);
        await harness.Sleep(Harness.ElectionTimeout);
        harness.Disconnect(first);

        // The second leader's log ends in a later term, so it wins, and overwrites that entry.
        await LetWin(second);

        Task LetWin(NodeId server)
        {
            var term = harness.GetState(server).Term;
            harness.Connect(server);
            return harness.Until(() => harness.GetState(server) is (var now, true) && now > term, 10.Seconds());
        }
    }

    // Tests of the state that lasts for exactly one term.

    private static async Task EarlierVotes(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        foreach (var _ in harness.Rounds(4))
        {
            var leader = await harness.CheckOneLeader();
            harness.Disconnect(leader);
            NodeId? candidate = null;
            var voters = new Dictionary<long, NodeId>();
            network.Pass("let one candidate get one vote per term", sent =>
            {
                if (!harness.IsConnected(sent.From) || network.Leads(sent)) return false;
                if (!IsAnswer(sent)) return sent.From == (candidate ??= sent.From);
                return sent.To == candidate && sent.Message is not RequestVoteReply { VoteGranted: false }
                    && !voters.ContainsValue(sent.From)
                    && voters.TryAdd(harness.Peer(sent.To)!.GetState().Term, sent.From);
            });
            await harness.Until(() => voters.Count == 2, 3 * Harness.ElectionTimeout);
            await harness.Sleep(5.Milliseconds());
            if (harness.TakesAllSteps && voters.Count > 1
                && harness.GetState(candidate!.Value) is (var term, true) && term > voters.Keys.Min())
            {
                harness.Fail("Votes add up",
                    $"{candidate} leads term {term}, but in each term only one of the four other servers has answered it.",
                    isCertain: true);
            }

            network.Heal();
            await harness.CheckOneLeader();
            harness.Connect(leader);
        }
    }

    private static async Task LateCandidate(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        foreach (var _ in harness.Rounds(3))
        {
            var leader = await harness.CheckOneLeader();
            harness.Disconnect(leader);
            var requests = network.Stop();
            await harness.Until(() => Candidates().Length > 1, 3 * Harness.ElectionTimeout);
            if (Candidates() is [var winner, var rival, ..])
            {
                NodeId[] voters = [.. harness.Connected.Except([winner, rival])];
                network.Join([winner, .. voters]);
                await network.Deliver($"the requests of {winner}", ToVoters(winner));

                // The voters get a heartbeat. The rival hears nothing, and still waits for votes.
                await harness.Sleep(120.Milliseconds());
                network.Join([rival, .. voters]);
                await network.Deliver($"the requests of {rival}", ToVoters(rival));

                IEnumerable<HeldMessage> ToVoters(NodeId candidate) =>
                    requests.Where(sent => sent.From == candidate && voters.Contains(sent.To));
            }

            network.Heal();
            await harness.CheckOneLeader();
            harness.Connect(leader);

            NodeId[] Candidates() =>
                [.. requests.Where(sent => !IsAnswer(sent)).Select(sent => sent.From).Except([leader])];
        }
    }

    private static async Task LeadsAgain(RaftHarness harness, bool areRepliesLate)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        await harness.One("101", 5, retry: true);
        var leader = await harness.CheckOneLeader();
        var (first, second, third) = (harness.After(leader, 1), harness.After(leader, 2), harness.After(leader, 3));

        // One follower stores ten entries.
        network.Stop();
        for (var count = 0; count < 10; count++) harness.Start(leader, $"old {count}");
        var stopped = !areRepliesLate ? network.Join(leader, first) : network.Pass(
            $"connect only {leader} {first}, and hold {first}'s replies back",
            sent => IsAmong(sent, leader, first)
                && (sent.From == leader || sent.Message is AppendEntriesReply { Success: false }));
        await harness.Sleep(250.Milliseconds());

        // The next leader overwrites them.
        harness.Disconnect(leader, first);
        network.Heal();
        await harness.One("102", 3, retry: true);
        harness.Connect(leader, first);
        await harness.One("103", 5, retry: true);

        // The first leader returns. Another follower stores ten entries, which makes two copies.
        await network.Elect(leader, [second, third], 10.Seconds());
        network.Join(leader, second);
        for (var count = 0; count < 10; count++) harness.Start(leader, $"new {count}");
        if (areRepliesLate)
        {
            // The refusals of old requests carry the new term, but say nothing about the logs.
            await network.Deliver($"{first}'s replies", stopped.Where(sent => IsAnswer(sent) && sent.To == leader));
            await network.Deliver("old requests", stopped.Where(sent => sent.From == leader && sent.To == second));
        }

        await harness.Sleep(250.Milliseconds());

        // The other three overwrite those, too.
        harness.Disconnect(leader, second);
        network.Heal();
        await harness.One("104", 3, retry: true);
    }
}
