using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>An administrator adds a node to the ring, or removes it (§4.8.1).</summary>
/// <param name="Number">The order of the changes. A node's latest change counts.</param>
/// <param name="Positions">The positions of its tokens; none if it is removed.</param>
public sealed record RingChange(int Number, NodeId Node, IReadOnlyList<double> Positions);

// Membership (§4.8, §4.9). Only an administrator changes the ring. A timeout never does, because
// most failures are short, and moving keys is expensive.
public sealed partial class DynamoServer
{
    private readonly SortedDictionary<int, RingChange> _history = [];

    /// <summary>The ring, as far as this node has heard of its changes.</summary>
    public HashRing Ring { get; private set; } = new([]);

    /// <summary>The number of changes that this node has heard of.</summary>
    internal int ChangesKnown => _history.Count;

    private Journal<RingChange> RingFile => new(Disk, "ring");

    /// <summary>Takes an administrator's order. Gossip then spreads it.</summary>
    internal void Order(RingChange change) => Learn([change]);

    private void LoadRing()
    {
        Apply(founders.Concat(RingFile.Read()));
        if (_history.Count == founders.Count) return;

        // A crash may have come after a change was logged, but before the hints followed it.
        var doubtful = Copies.Where(copy => copy.Hints.Count > 0 || !ReplicasOf(copy.Key).Contains(Self));
        foreach (var copy in doubtful.ToList()) Keep(new Store(copy.Key, Siblings.None));
    }

    private void Apply(IEnumerable<RingChange> changes)
    {
        foreach (var change in changes) _history[change.Number] = change;
        var latest = _history.Values.GroupBy(change => change.Node).Select(ofNode => ofNode.Last());
        Ring = new(from change in latest from place in change.Positions select new Token(place, change.Node), rules);
    }

    private async Task GossipWithRandomPeer()
    {
        List<NodeId> peers = [.. Ring.Nodes.Union(rules.Seeds ? [seed] : []).Where(node => node != Self)];
        if (peers.Count == 0) return;
        if (await Ask<GossipReply>(Random.Pick(peers), new Gossip([.. _history.Values])) is { } reply)
            Learn(reply.History);
    }

    /// <summary>Merges a history of changes into this node's own, and returns the result.</summary>
    private GossipReply Learn(IReadOnlyList<RingChange> history)
    {
        if (history.Where(change => !_history.ContainsKey(change.Number)).ToList() is [_, ..] news)
        {
            var before = Ring;
            RingFile.Append(news);
            Apply(news);
            Note($"learns that the ring is {string.Join(" ", Ring.Nodes)}");

            // A former replica gets hints for the new replicas, so handoff moves its keys (§4.9).
            var moved = _copies.Keys.Where(key => !before.ReplicasOf(key, options.N).SequenceEqual(ReplicasOf(key)));
            foreach (var key in moved.ToList()) Keep(new Store(key, Siblings.None));
        }

        return new GossipReply([.. _history.Values]);
    }
}
