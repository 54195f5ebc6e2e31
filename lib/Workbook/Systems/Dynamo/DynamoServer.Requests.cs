using Workbook.Sim;

namespace Workbook.Dynamo;

// Puts and gets (§4.5), with sloppy quorums (§4.6) and read repair (§5).
public sealed partial class DynamoServer
{
    /// <summary>
    /// Passes a put on to the first replica that answers. Clocks stay short if only replicas
    /// coordinate.
    /// </summary>
    private async Task RoutePut(ClientPut put, Caller client)
    {
        var replicas = ReplicasOf(put.Key);
        if (!replicas.Contains(Self))
        {
            var candidates = replicas.Where(replica => !rules.SloppyQuorum || !_suspects.Contains(replica));
            foreach (var replica in candidates)
            {
                var reply = await Ask(replica, new Forward(put, client));
                if (reply is not null) return;
            }
        }

        await CoordinatePut(put, client);
    }

    /// <summary>
    /// Stores a new version, and sends it on with all its siblings. Its clock covers this node's
    /// earlier writes, too. If it traveled alone, a client could read it, and then replace those
    /// writes without having seen them. A coordinator that is no replica stores the version with a
    /// hint for the first replica, and serves as the first fallback node.
    /// </summary>
    private async Task CoordinatePut(ClientPut put, Caller client)
    {
        var key = put.Key;
        var replicas = ReplicasOf(key);
        var canCoordinate = replicas.Contains(Self) || rules.SloppyQuorum;
        if (replicas.Count == 0 || !canCoordinate)
        {
            Reply(client, new Unavailable());
            return;
        }

        // A client that tries again needs no second version.
        var version = this[key].Versions.FirstOrDefault(known => known.Put == put.Name) ?? CreateVersion(put);
        StoreVersions(new Store(key, new Siblings([version]), Hint: replicas[0]));

        var siblings = this[key];
        await AskQuorum(
            replicas, FallbacksOf(key).Prepend(Self), options.W, client,
            makeRequest: hint => new Store(key, siblings, hint),
            makeAnswer: _ => new Written(version));
    }

    private DataVersion CreateVersion(ClientPut put)
    {
        var counter = Math.Max(put.Context[Self], this[put.Key].Context[Self]) + 1;
        return new DataVersion(put.Value, put.Context, new Dot(Self, counter), put.Name, Now.SinceStart);
    }

    /// <summary>Any node may coordinate a get, because a get makes no version (§6.4).</summary>
    private async Task CoordinateGet(string key, Caller client)
    {
        var replicas = ReplicasOf(key);
        var replies = await AskQuorum(
            replicas, FallbacksOf(key), options.R, client,
            makeRequest: _ => new Fetch(key),
            makeAnswer: firstReplies => new Versions(key, MergeReplies(firstReplies)));
        if (!rules.ReadRepair) return;

        // Read repair: the client has its answer, and the slower replies are in, too.
        var merged = MergeReplies(replies.Select(reply => reply.Reply));
        foreach (var (node, reply) in replies)
        {
            if (replicas.Contains(node) && reply.Siblings != merged)
                Spawn(() => Ask(node, new Store(key, merged)));
        }
    }

    private Siblings MergeReplies(IEnumerable<FetchReply> replies) =>
        replies.Aggregate(Siblings.None, (all, reply) => all.Merge(reply.Siblings, rules));

    private IEnumerable<NodeId> FallbacksOf(string key) =>
        Ring.PreferenceList(HashRing.PositionOf(key)).Skip(options.N);

    /// <summary>
    /// Asks all replicas at once, and the next fallback node for each node that does not answer.
    /// The client gets its answer as soon as enough nodes have replied.
    /// </summary>
    /// <param name="replicas">The key's replicas.</param>
    /// <param name="fallbacks">The nodes that may replace them, best first.</param>
    /// <param name="quorumSize">R or W.</param>
    /// <param name="client">The client that waits.</param>
    /// <param name="makeRequest">
    /// Makes the request, given the replica that a fallback node replaces.
    /// </param>
    /// <param name="makeAnswer">Makes the client's answer from the first replies.</param>
    /// <returns>All replies, once every node has answered or timed out.</returns>
    private async Task<List<(NodeId Node, TReply Reply)>> AskQuorum<TReply>(
        IReadOnlyList<NodeId> replicas, IEnumerable<NodeId> fallbacks, int quorumSize, Caller client,
        Func<NodeId?, IRequest<TReply>> makeRequest, Func<IEnumerable<TReply>, Message> makeAnswer)
        where TReply : Message
    {
        var unusedFallbacks = new Queue<NodeId>(rules.SloppyQuorum ? fallbacks.Except(replicas) : []);
        var replies = new List<(NodeId Node, TReply Reply)>();
        await Task.WhenAll(replicas.Select(replica => CollectReply(node: replica, replica)));
        if (replies.Count < quorumSize) Reply(client, new Unavailable());
        return replies;

        // Asks a node on behalf of a replica: the replica itself, or a fallback node.
        async Task CollectReply(NodeId node, NodeId replica)
        {
            // A suspect is still asked, because it may be back. But nobody waits for its timeout.
            var fallbackCall = _suspects.Contains(node) ? AskNextFallback(replica) : null;
            var hint = node == replica ? default(NodeId?) : replica;
            var reply = await Ask(node, makeRequest(hint));
            if (reply is not null)
            {
                AssertInvariant(replies.TrueForAll(earlier => earlier.Node != node));
                replies.Add((node, reply));
                if (replies.Count == quorumSize) Reply(client, makeAnswer(replies.Select(entry => entry.Reply)));
            }
            else
            {
                fallbackCall ??= AskNextFallback(replica);
            }

            await (fallbackCall ?? Task.CompletedTask);
        }

        Task AskNextFallback(NodeId replica) =>
            unusedFallbacks.TryDequeue(out var fallback) ? CollectReply(fallback, replica) : Task.CompletedTask;
    }
}
