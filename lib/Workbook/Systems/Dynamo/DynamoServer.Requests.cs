using Workbook.Sim;

namespace Workbook.Dynamo;

// Puts and gets (§4.5), with sloppy quorums (§4.6) and read repair (§5).
public sealed partial class DynamoServer
{
    /// <summary>
    /// Passes a put on to the first replica that answers. Clocks stay short if only replicas
    /// coordinate.
    /// </summary>
    private async Task Route(ClientPut put, Caller client)
    {
        var replicas = ReplicasOf(put.Key);
        if (!replicas.Contains(Self))
        {
            foreach (var replica in replicas.Where(replica => !rules.SloppyQuorum || !_suspects.Contains(replica)))
            {
                if (await Ask<ForwardReply>(replica, new Forward(put, client)) is not null) return;
            }
        }

        await CoordinatePut(put, client);
    }

    /// <summary>
    /// Stores a new version, and sends it on with all its siblings. Otherwise a reader could get a
    /// context that covers an earlier write of this node, without getting that write.
    /// </summary>
    private async Task CoordinatePut(ClientPut put, Caller client)
    {
        var key = put.Key;
        var replicas = ReplicasOf(put.Key);
        if (replicas.Count == 0 || !(replicas.Contains(Self) || rules.SloppyQuorum))
        {
            Reply(client, new Unavailable());
            return;
        }

        // A client that tries again needs no second version.
        var version = this[key].Versions.FirstOrDefault(known => known.Put == put.Name) ?? NewVersion(put);
        Keep(new Store(key, new Siblings([version]), replicas[0]));

        var siblings = this[key];
        await AskQuorum<StoreReply>(
            replicas, FallbacksOf(key).Prepend(Self), options.W, client,
            request: hint => new Store(key, siblings, hint),
            answer: _ => new Written(version));
    }

    private DataVersion NewVersion(ClientPut put)
    {
        var counter = Math.Max(put.Context[Self], this[put.Key].Context[Self]) + 1;
        return new DataVersion(put.Value, put.Context, new Dot(Self, counter), put.Name, Now.SinceStart);
    }

    /// <summary>Any node may coordinate a get, because a get makes no version (§6.4).</summary>
    private async Task CoordinateGet(string key, Caller client)
    {
        var replicas = ReplicasOf(key);
        var replies = await AskQuorum<FetchReply>(
            replicas, FallbacksOf(key), options.R, client,
            request: _ => new Fetch(key),
            answer: first => new Versions(key, Merged(first)));
        if (!rules.ReadRepair) return;

        // Read repair: the client has its answer, and the slower replies are in, too.
        var merged = Merged(replies.Select(reply => reply.Reply));
        foreach (var (node, reply) in replies)
        {
            if (replicas.Contains(node) && reply.Siblings != merged)
                Spawn(() => Ask<StoreReply>(node, new Store(key, merged)));
        }
    }

    private Siblings Merged(IEnumerable<FetchReply> replies) =>
        replies.Aggregate(Siblings.None, (all, reply) => all.Merge(reply.Siblings, rules));

    private IEnumerable<NodeId> FallbacksOf(string key) =>
        Ring.PreferenceList(HashRing.PositionOf(key)).Skip(options.N);

    /// <summary>
    /// Asks all replicas at once, and the next fallback node for each node that does not answer.
    /// The client gets its answer as soon as enough nodes have replied.
    /// </summary>
    /// <param name="replicas">The key's replicas.</param>
    /// <param name="fallbacks">The nodes that may replace them, best first.</param>
    /// <param name="needed">R or W.</param>
    /// <param name="client">The client that waits.</param>
    /// <param name="request">
    /// Makes the request, given the replica that a fallback node replaces.
    /// </param>
    /// <param name="answer">Makes the client's answer from the first replies.</param>
    /// <returns>All replies, once every node has answered or timed out.</returns>
    private async Task<List<(NodeId Node, TReply Reply)>> AskQuorum<TReply>(
        IReadOnlyList<NodeId> replicas, IEnumerable<NodeId> fallbacks, int needed, Caller client,
        Func<NodeId?, Message> request, Func<IEnumerable<TReply>, Message> answer) where TReply : Message
    {
        var spares = new Queue<NodeId>(rules.SloppyQuorum ? fallbacks.Except(replicas) : []);
        var replies = new List<(NodeId Node, TReply Reply)>();
        await Task.WhenAll(replicas.Select(replica => Reach(replica, replica)));
        if (replies.Count < needed) Reply(client, new Unavailable());
        return replies;

        async Task Reach(NodeId node, NodeId replica)
        {
            // A suspect is still asked, because it may be back. But nobody waits for its timeout.
            var replacement = _suspects.Contains(node) ? Replace(replica) : null;
            if (await Ask<TReply>(node, request(node == replica ? default(NodeId?) : replica)) is { } reply)
            {
                Assert(!rules.DistinctNodes || replies.TrueForAll(earlier => earlier.Node != node));
                replies.Add((node, reply));
                if (replies.Count == needed) Reply(client, answer(replies.Select(each => each.Reply)));
            }
            else
            {
                replacement ??= Replace(replica);
            }

            await (replacement ?? Task.CompletedTask);
        }

        Task Replace(NodeId replica) =>
            spares.TryDequeue(out var fallback) ? Reach(fallback, replica) : Task.CompletedTask;
    }
}
