using System.Text;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>A node's copy of a key, as it is on disk.</summary>
/// <param name="Siblings">Its versions.</param>
/// <param name="Hints">The replicas to which this node must still pass them on (§4.6).</param>
public sealed record KeyCopy(string Key, Siblings Siblings, IReadOnlyList<NodeId> Hints);

/// <summary>
/// A Dynamo node. All nodes are alike, and none leads. Each stores the keys of its part of the
/// ring, stands in for nodes that don't answer, and coordinates any request that reaches it.
/// </summary>
/// <param name="initialRing">The ring in its configuration; empty for a new node.</param>
/// <param name="seed">The node that all nodes know (§4.8.2).</param>
/// <param name="options">The quorums and timeouts.</param>
public sealed partial class DynamoServer(
    IReadOnlyList<RingChange> initialRing, NodeId seed, DynamoRules rules, DynamoOptions options) : Process
{
    private const string KeyFilePrefix = "key ";

    private readonly SortedDictionary<string, KeyCopy> _copies = new(StringComparer.Ordinal);

    /// <summary>The peers that have missed a timeout, and sent nothing since (§4.8.3).</summary>
    private readonly HashSet<NodeId> _suspects = [];

    /// <summary>The keys that this node has, sorted.</summary>
    public IEnumerable<KeyCopy> Copies => _copies.Values;

    /// <summary>This node's versions of a key.</summary>
    public Siblings this[string key] => _copies.GetValueOrDefault(key)?.Siblings ?? Siblings.None;

    protected override bool AreAllRulesOn { get; } = rules == DynamoRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        foreach (var file in Disk.Files().Where(file => file.StartsWith(KeyFilePrefix, StringComparison.Ordinal)))
        {
            var key = file[KeyFilePrefix.Length..];
            var text = Encoding.UTF8.GetString(Disk.Read(file)!);
            _copies[key] = RecordText.Parse<KeyCopy>(text);
        }

        LoadRing();
        if (rules.HandOffHints) RunPeriodically(options.HandOffEvery, HandOff);
        if (rules.AntiEntropy) RunPeriodically(options.CompareEvery, CompareWithNextPeer);
        RunPeriodically(options.GossipEvery, GossipWithRandomPeer);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        _suspects.Remove(from);
        switch (message)
        {
            case ClientGet get:
                Spawn(() => CoordinateGet(get.Key, from.Caller));
                break;
            case ClientPut put:
                Spawn(() => RoutePut(put, from.Caller));
                break;
            case Forward forward:
                from.Reply(new ForwardReply());
                Spawn(() => CoordinatePut(forward.Put, forward.Client));
                break;
            default:
                var reply = HandleLocally(message, from);
                if (reply is not null && from.ExpectsReply) from.Reply(reply);
                break;
        }
    }

    /// <summary>Handles a request that needs no other node.</summary>
    private Message? HandleLocally(Message request, NodeId from) => request switch
    {
        Store store => StoreVersions(store),
        Fetch fetch => new FetchReply(this[fetch.Key]),
        CompareHashes hashes => OnCompareHashes(hashes, from),
        Exchange exchange => OnExchange(exchange, from),
        Gossip gossip => MergeHistory(gossip.History),
        _ => null,
    };

    /// <summary>Asks a node, which may be this one. Returns null after a timeout.</summary>
    private async Task<TReply?> Ask<TReply>(NodeId node, IRequest<TReply> request) where TReply : Message
    {
        if (node == Self) return (TReply?)HandleLocally((Message)request, Self);
        var reply = await Call(node, request, options.Timeout);
        if (reply is null) _suspects.Add(node);
        else _suspects.Remove(node);
        return reply;
    }

    /// <summary>Merges versions into this node's copy, and writes it to disk.</summary>
    private StoreReply StoreVersions(Store store)
    {
        var hints = ComputeHints(store);
        var siblings = this[store.Key].Merge(store.Siblings, rules);
        SaveCopy(new KeyCopy(store.Key, siblings, hints));
        return new StoreReply();
    }

    /// <summary>The replicas to which this node must pass a key on, after storing it.</summary>
    private IReadOnlyList<NodeId> ComputeHints(Store store)
    {
        var replicas = ReplicasOf(store.Key);
        if (replicas.Contains(Self)) return [];

        // A sender with another view of the ring may mistake this node for a replica, or give a
        // wrong hint. All replicas then get the copy.
        if (store.Hint is not { } hint || !replicas.Contains(hint)) return replicas;

        var oldHints = _copies.GetValueOrDefault(store.Key)?.Hints ?? [];
        return [.. oldHints.Union([hint])];
    }

    private void SaveCopy(KeyCopy copy)
    {
        // A node never forgets a write that it has heard of, unless a later one replaces it.
        var order = copy.Siblings.Context.Compare(this[copy.Key].Context);
        AssertInvariant(order is CausalOrder.Equal or CausalOrder.After);
        _copies[copy.Key] = copy;
        Disk.WriteAtomically(KeyFilePrefix + copy.Key, Encoding.UTF8.GetBytes(RecordText.Of(copy)));
        Disk.Flush();
    }

    private void DeleteCopy(string key)
    {
        Assert(!ReplicasOf(key).Contains(Self));
        _copies.Remove(key);
        Disk.Delete(KeyFilePrefix + key);
        Disk.Flush();
    }

    private IReadOnlyList<NodeId> ReplicasOf(string key) => Ring.ReplicasOf(key, options.N);

    /// <summary>
    /// Repeats a background task. The pause varies by 10 %, so nodes get out of step.
    /// </summary>
    private void RunPeriodically(TimeSpan pause, Func<Task> task) => Spawn(async () =>
    {
        while (true)
        {
            await Sleep(Random.Next(pause * 0.9, pause * 1.1));
            await task();
        }
    });
}
