using Workbook.Sim;
using static Workbook.Labs.StagedNetwork;

namespace Workbook.Labs;

/// <summary>
/// Messages that come late, or again. The bench picks them by sender and receiver, so that a
/// reader's Raft may have messages of its own.
/// </summary>
public sealed partial class RaftBench
{
    private static readonly TimeSpan LongestElection = 5 * ElectionTimeout;

    /// <summary>
    /// Holds a candidate's votes back until its next election, of which nobody else hears.
    /// </summary>
    internal async Task DeliverVotesLate()
    {
        var network = Run.Network;
        network.Hold(held => IsAnswer(held) && IsConnected(held.To));
        if (await Until(() => network.Held.Count > 0, LongestElection))
        {
            var candidate = network.Held[0].To;
            var votes = network.Held.Where(held => held.To == candidate).ToList();
            var term = GetState(candidate).Term;
            network.Hold(held => held.From == candidate || held.To == candidate);
            await Until(() => GetState(candidate).Term > term, 2 * ElectionTimeout);
            votes.ForEach(network.Release);
            await Sleep(10.Milliseconds());
            if (GetState(candidate) is (var led, true) && led > term)
                Fail("Late votes are counted",
                    $"{candidate} leads term {led}, but the only votes that it got were from term {term}.",
                    isCertain: true);
        }

        network.ReleaseAll();
    }

    /// <summary>
    /// Holds all messages back until so many servers have asked for votes. Returns the first
    /// request on each link, or nothing if the servers take too long.
    /// </summary>
    internal async Task<List<HeldMessage>> HoldUntilCandidates(int count)
    {
        var held = Run.Network.Held;
        Run.Network.Hold(_ => true);
        return await Until(() => held.DistinctBy(request => request.From).Count() >= count, LongestElection)
            ? [.. held.DistinctBy(request => (request.From, request.To))]
            : [];
    }

    /// <summary>The last request that the leader sends to each follower within a second.</summary>
    internal async Task<List<HeldMessage>> Heartbeats(NodeId leader)
    {
        var sent = await Overhear(() => Sleep(ElectionTimeout));
        return [.. sent.Where(message => message.From == leader && !IsAnswer(message))
            .Reverse()
            .DistinctBy(message => message.To)];
    }

    /// <summary>Delivers a server's copies of earlier requests. Its replies are lost.</summary>
    internal async Task Repeat(IEnumerable<HeldMessage> sent, NodeId server)
    {
        Disconnect(server);
        foreach (var request in sent.Where(message => message.To == server && !IsAnswer(message)))
            Run.Network.Repeat(request);
        await Sleep(5.Milliseconds());
        Connect(server);
    }

    /// <summary>
    /// Delivers copies of requests again and again. Their receivers must refuse them, and must
    /// still start an election.
    /// </summary>
    /// <param name="requests">The requests.</param>
    /// <param name="what">A description of the requests, for the failure's sentence.</param>
    internal async Task RepeatUntilElection(IReadOnlyList<HeldMessage> requests, string what)
    {
        var term = Connected.Select(server => GetState(server).Term).DefaultIfEmpty().Max();
        for (var end = Run.Now + LongestElection; Run.Now < end; await Sleep(100.Milliseconds()))
        {
            if (requests.Count == 0 || Connected.Select(GetState).Any(state => state.IsLeader || state.Term > term))
                return;
            foreach (var request in requests.Where(request => IsConnected(request.To))) Run.Network.Repeat(request);
        }

        Fail("No timer runs out",
            $"nobody has started an election for 5 s, although nobody leads. {Names(Connected)} got only {what}, and those must not restart a timer.");
    }
}
