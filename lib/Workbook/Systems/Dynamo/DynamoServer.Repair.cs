using Workbook.Sim;

namespace Workbook.Dynamo;

// The background tasks that bring a write to all its replicas: hinted handoff and anti-entropy.
public sealed partial class DynamoServer
{
    private const int MerkleLeaves = 16;

    private int _comparisonCount;

    /// <summary>Hinted handoff (§4.6): offers each hinted copy to its replicas.</summary>
    private Task HandOff()
    {
        var hintedCopies = Copies.Where(copy => copy.Hints.Count > 0).ToList();
        return Task.WhenAll(hintedCopies.Select(HandOff));
    }

    private async Task HandOff(KeyCopy copy)
    {
        var store = new Store(copy.Key, copy.Siblings);
        var replies = await Task.WhenAll(copy.Hints.Select(replica => Ask(replica, store)));

        // If anything has arrived for this key meanwhile, the next round sends it again.
        var hasChanged = !ReferenceEquals(_copies[copy.Key], copy);
        if (hasChanged || replies.All(reply => reply is null)) return;
        List<NodeId> remainingHints = [.. copy.Hints.Where((_, index) => replies[index] is null)];

        // A coordinator keeps its copy, whose clock holds its counter. Otherwise it would count
        // from 1 again, and two writes would get the same dot.
        var hasCoordinated = copy.Siblings.Context[Self] > 0;
        if (remainingHints.Count > 0 || hasCoordinated) SaveCopy(copy with { Hints = remainingHints });
        else DeleteCopy(copy.Key);
    }

    /// <summary>
    /// Anti-entropy (§4.7): compares Merkle trees with a peer, level by level. It descends only
    /// where the hashes differ, and then both nodes merge the keys under those leaves. A place is
    /// the index of a hash in the tree.
    /// </summary>
    private async Task CompareWithNextPeer()
    {
        List<NodeId> peers = [.. Ring.Nodes.Where(node => node != Self && KeysSharedWith(node).Any())];
        if (peers.Count == 0) return;
        var peer = peers[_comparisonCount % peers.Count];
        _comparisonCount++;

        var tree = BuildTreeFor(peer);
        IReadOnlyList<int> places = [MerkleTree.Root];
        while (true)
        {
            var hashes = new CompareHashes(places, [.. places.Select(place => tree[place])]);
            var reply = await Ask(peer, hashes);
            if (reply is null || reply.Places.Count == 0) return;

            places = reply.Places;
            if (tree.IsLeaf(places[0])) break;
            places = [.. places.SelectMany(MerkleTree.ChildrenOf)];
        }

        var exchangeReply = await Ask(peer, new Exchange(places, tree.KeysAt(places)));
        foreach (var store in exchangeReply?.Keys ?? []) StoreVersions(store);
    }

    private CompareHashesReply OnCompareHashes(CompareHashes request, NodeId peer)
    {
        var tree = BuildTreeFor(peer);
        return new([.. request.Places.Where((place, index) => tree[place] != request.Hashes[index])]);
    }

    private ExchangeReply OnExchange(Exchange exchange, NodeId peer)
    {
        foreach (var store in exchange.Keys) StoreVersions(store);
        return new(BuildTreeFor(peer).KeysAt(exchange.Leaves));
    }

    private MerkleTree BuildTreeFor(NodeId peer) => new(MerkleLeaves, KeysSharedWith(peer));

    /// <summary>This node's keys of which both it and the peer are replicas.</summary>
    private IEnumerable<Store> KeysSharedWith(NodeId peer) =>
        from copy in Copies
        let replicas = ReplicasOf(copy.Key)
        where replicas.Contains(Self) && replicas.Contains(peer)
        select new Store(copy.Key, copy.Siblings);
}
