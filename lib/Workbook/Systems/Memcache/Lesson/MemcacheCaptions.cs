using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Follows the leases and writes on the stage, and says what happens.</summary>
/// <param name="site">The stage's site.</param>
/// <param name="countWrites">Counts the writes that the reader has started.</param>
/// <param name="hasLeases">False where the caches ignore their leases.</param>
internal sealed class MemcacheCaptions(MemcacheCluster site, Func<int> countWrites, bool hasLeases)
{
    private readonly Dictionary<NodeId, (ulong Token, NodeId Holder)> _leaseByCache = [];
    private readonly Dictionary<string, long> _versionByValue = [];
    private readonly HashSet<(string Topic, object Occasion)> _explainedTopics = [];
    private readonly Dictionary<NodeId, Message> _lastDeleteByCache = [];

    /// <summary>Whether a read has given up on its cache.</summary>
    public bool HasBypassed { get; private set; }

    /// <summary>Whether a cache has sent two readers to the database at once.</summary>
    public bool HasThunderingHerd { get; private set; }

    /// <summary>The latest record in which the database sends a delete again.</summary>
    public TraceRecord? RepeatedDelete { get; private set; }

    /// <summary>The version under which a value was committed; 0 for the first value.</summary>
    public long VersionOf(string value) => _versionByValue.GetValueOrDefault(value);

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        if (record.Kind != TraceKind.Sent) return null;
        var from = record.Node;
        var to = record.Peer;
        if (record.Message is Committed committed) _versionByValue[committed.Row.Value] = committed.Row.Version;
        if (record.Message is Delete delete && from == MemcacheCluster.West)
        {
            // A retry sends the very same object. A new delete would only be equal.
            if (ReferenceEquals(_lastDeleteByCache.GetValueOrDefault(to), delete)) RepeatedDelete = record;
            _lastDeleteByCache[to] = delete;
        }

        return record.Message switch
        {
            Miss miss => ExplainMiss(from, to, miss.Token),
            Hit hit when IsStale(hit.Row) =>
                $"{from} answers with an old photo. It can't know that the database has a newer one.",
            Hit => $"{from} has k, so the database is not asked at all. This is a hit.",
            Wait => ExplainWait(from, to),
            Query => ExplainBypass(from),
            Fill => $"The cache never asks the database, so {from} fills it. This is a look-aside cache.",
            Filled { IsStored: false } => $"{from} refuses the set, because {to}'s lease is no longer valid.",
            Delete when from == MemcacheCluster.West => ExplainLogDelete(),
            Delete => ExplainWriterDelete(from, to),
            _ => null,
        };
    }

    private bool IsStale(Row row) => site.Run[MemcacheCluster.West].IsUp && row != site.Database["k"];

    private string ExplainMiss(NodeId cache, NodeId server, ulong token)
    {
        var isShared = _leaseByCache.TryGetValue(cache, out var lease)
            && lease.Token == token
            && lease.Holder != server;
        _leaseByCache[cache] = (token, server);
        HasThunderingHerd |= isShared;
        if (!hasLeases) return $"{cache} does not have k: a miss. So {server} must ask the database.";
        return isShared
            ? $"{cache} has sent {lease.Holder} to the database already, and now sends {server} there, too."
            : $"{cache} does not have k: a miss. It gives {server} permission to fill in k, called a lease.";
    }

    private string? ExplainWait(NodeId cache, NodeId server)
    {
        if (!TryMarkExplained($"{server} waits", occasion: site.Run.Requests.Count)) return null;

        var holder = _leaseByCache[cache].Holder;
        return $"{cache} has already given {holder} the lease to fill in k, so it tells {server} to wait.";
    }

    private string? ExplainBypass(NodeId name)
    {
        if (site.Run[name].Process is not WebServer { CacheBypassCount: > 0 } server) return null;
        if (!TryMarkExplained("bypass", occasion: (server, server.CacheBypassCount))) return null;

        HasBypassed = true;
        return $"{name} has waited long enough for the cache, and goes straight to the database.";
    }

    private string? ExplainLogDelete()
    {
        if (!TryMarkExplained("log", occasion: site.Database["k"].Version)) return null;
        return "A little later, the database goes through its log of changes, and deletes k from every cache.";
    }

    private string? ExplainWriterDelete(NodeId writer, NodeId cache)
    {
        if (!TryMarkExplained($"{writer} deletes", occasion: countWrites())) return null;
        return $"The database has the new value. {writer} deletes k from {cache}, "
            + "so that the next read there fetches it.";
    }

    /// <summary>
    /// Returns false if the topic was already explained on this occasion. An occasion is any value
    /// that changes when the topic deserves a new caption, such as the number of writes.
    /// </summary>
    private bool TryMarkExplained(string topic, object occasion) => _explainedTopics.Add((topic, occasion));
}
