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
    internal int KnownChangeCount => _history.Count;

    private Journal<RingChange> RingFile => new(Disk, "ring");

    /// <summary>Takes an administrator's order. Gossip then spreads it.</summary>
    internal void AcceptRingChange(RingChange change) => MergeHistory([change]);

    private void LoadRing()
    {
        ApplyChanges(initialRing.Concat(RingFile.Read()));
        if (_history.Count == initialRing.Count) return;

        // The ring has changed. This node may have crashed before it updated its hints for that.
        var handoffCopies = Copies.Where(copy => copy.Hints.Count > 0 || !ReplicasOf(copy.Key).Contains(Self));
        foreach (var copy in handoffCopies.ToList()) RefreshHints(copy.Key);
    }

    /// <summary>Stores no new version, so that only the key's hints are computed again.</summary>
    private void RefreshHints(string key) => StoreVersions(new Store(key, Siblings.None));

    private void ApplyChanges(IEnumerable<RingChange> changes)
    {
        foreach (var change in changes) _history[change.Number] = change;

        var latestChanges = _history.Values.GroupBy(change => change.Node).Select(group => group.Last());
        var tokens =
            from change in latestChanges
            from position in change.Positions
            select new Token(position, change.Node);
        Ring = new(tokens, rules);
    }

    private async Task GossipWithRandomPeer()
    {
        NodeId[] seeds = rules.Seeds ? [seed] : [];
        var peers = Ring.Nodes.Union(seeds).Where(node => node != Self).ToList();
        if (peers.Count == 0) return;

        var peer = Random.Pick(peers);
        var reply = await Ask(peer, new Gossip([.. _history.Values]));
        if (reply is not null) MergeHistory(reply.History);
    }

    /// <summary>Merges a history of changes into this node's own, and returns the result.</summary>
    private GossipReply MergeHistory(IReadOnlyList<RingChange> history)
    {
        var newChanges = history.Where(change => !_history.ContainsKey(change.Number)).ToList();
        if (newChanges.Count > 0)
        {
            var oldRing = Ring;
            RingFile.Append(newChanges);
            ApplyChanges(newChanges);
            Note($"learns that the ring is {string.Join(" ", Ring.Nodes)}");

            // A former replica gets hints for the new replicas, so handoff moves its keys (§4.9).
            var movedKeys = _copies.Keys
                .Where(key => !oldRing.ReplicasOf(key, options.N).SequenceEqual(ReplicasOf(key)));
            foreach (var key in movedKeys.ToList()) RefreshHints(key);
        }

        return new GossipReply([.. _history.Values]);
    }
}
