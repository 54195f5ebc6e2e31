using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Follows the leases and writes on the stage, and says what happens.</summary>
/// <param name="site">The stage's site.</param>
/// <param name="writes">Counts the writes that the reader has started.</param>
/// <param name="hasLeases">False where the caches ignore their leases.</param>
internal sealed class MemcacheCaptions(MemcacheCluster site, Func<int> writes, bool hasLeases)
{
    private readonly Dictionary<NodeId, (ulong Token, NodeId Holder)> _leases = [];
    private readonly Dictionary<string, long> _versions = [];
    private readonly HashSet<(string Topic, object Detail)> _topics = [];
    private readonly Dictionary<NodeId, Message> _deletes = [];

    /// <summary>Whether a read has given up on its cache.</summary>
    public bool HasBypassed { get; private set; }

    /// <summary>Whether a cache has sent two readers to the database at once.</summary>
    public bool IsHerd { get; private set; }

    /// <summary>The latest record in which the database sends a delete again.</summary>
    public TraceRecord? RepeatedDelete { get; private set; }

    /// <summary>The version under which a value was committed; 0 for the first value.</summary>
    public long VersionOf(string value) => _versions.GetValueOrDefault(value);

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        if (record.Kind != TraceKind.Sent) return null;
        var from = record.Node;
        var to = record.Peer;
        if (record.Message is Committed committed) _versions[committed.Row.Value] = committed.Row.Version;
        if (record.Message is Delete delete && from == MemcacheCluster.West)
        {
            if (ReferenceEquals(_deletes.GetValueOrDefault(to), delete)) RepeatedDelete = record;
            _deletes[to] = delete;
        }

        return record.Message switch
        {
            Miss miss => Lease(from, to, miss.Token),
            Hit hit => site.Run[MemcacheCluster.West].IsUp && hit.Row != site.Database["k"]
                ? $"{from} answers with an old photo. It can't know that the database has a newer one."
                : $"{from} has k, so the database is not asked at all. This is a hit.",
            Wait when IsFirst($"{to} waits", site.Run.Requests.Count) =>
                $"{from} has already given {_leases[from].Holder} the lease to fill in k, so it tells {to} to wait.",
            Query when site.Run[from].Process is WebServer { Bypasses: > 0 } server
                && IsFirst("bypass", (server, server.Bypasses)) => Bypass(from),
            Fill => $"The cache never asks the database, so {from} fills it. This is a look-aside cache.",
            Filled { IsStored: false } => $"{from} refuses the set, because {to}'s lease is no longer valid.",
            Delete when from != MemcacheCluster.West && IsFirst($"{from} deletes", writes()) =>
                $"The database has the new value. {from} deletes k from {to}, so that the next read there fetches it.",
            Delete when from == MemcacheCluster.West && IsFirst("log", site.Database["k"].Version) =>
                "A little later, the database goes through its log of changes, and deletes k from every cache.",
            _ => null,
        };
    }

    private string Lease(NodeId cache, NodeId server, ulong token)
    {
        var isShared = _leases.TryGetValue(cache, out var lease) && lease.Token == token && lease.Holder != server;
        _leases[cache] = (token, server);
        IsHerd |= isShared;
        if (!hasLeases) return $"{cache} does not have k: a miss. So {server} must ask the database.";
        return isShared
            ? $"{cache} has sent {lease.Holder} to the database already, and now sends {server} there, too."
            : $"{cache} does not have k: a miss. It gives {server} permission to fill in k, called a lease.";
    }

    private string Bypass(NodeId server)
    {
        HasBypassed = true;
        return $"{server} has waited long enough for the cache, and goes straight to the database.";
    }

    private bool IsFirst(string topic, object detail) => _topics.Add((topic, detail));
}
