using Workbook.Clusters;
using Workbook.KeyValue;

namespace Workbook.ShardedKeyValue;

/// <summary>Whether a group may answer for a shard.</summary>
public enum ShardState
{
    /// <summary>Another group owns the shard.</summary>
    Elsewhere,

    /// <summary>This group owns the shard, but the old owner still has the contents.</summary>
    Awaited,

    /// <summary>This group owns the shard, and has its contents.</summary>
    Served,
}

/// <summary>
/// A tenth of the store: lab 3's data and duplicate table. Each shard has its own table, which
/// travels with it. A single table per server would have to be merged whenever a shard arrives.
/// </summary>
/// <param name="state">Whether its group may answer for it.</param>
/// <param name="contents">Its contents; empty when left out.</param>
public sealed class Shard(ShardState state, ShardContents? contents = null)
{
    internal static readonly ShardContents Empty = new(
        new Dictionary<string, string>(), new Dictionary<string, Session>());

    // Copy the contents, because many servers share the message that carries them.
    private readonly SortedDictionary<string, string> _data = Copy((contents ?? Empty).Data);
    private readonly SortedDictionary<string, Session> _sessions = Copy((contents ?? Empty).Sessions);

    /// <summary>Whether its group may answer for it.</summary>
    public ShardState State => state;

    /// <summary>Its current contents.</summary>
    public ShardContents Contents => new(_data, _sessions);

    /// <summary>The reply to a request that was already executed; null for a new request.</summary>
    internal KeyValueReply? FindCachedReply(KeyValueRequest request)
    {
        if (!_sessions.TryGetValue(request.ClientId, out var session)) return null;
        if (request.Sequence > session.Sequence) return null;

        // The client no longer waits for an older request, so any refusal will do.
        return request.Sequence == session.Sequence ? session.Reply : new KeyValueReply(Err.WrongLeader);
    }

    /// <summary>Executes a request, unless it is a duplicate.</summary>
    internal KeyValueReply ExecuteOnce(KeyValueRequest request)
    {
        if (FindCachedReply(request) is { } cachedReply) return cachedReply;
        var reply = Execute(request);
        _sessions[request.ClientId] = new Session(request.Sequence, reply);
        return reply;
    }

    /// <summary>
    /// Executes a request without the duplicate table. That is safe for requests that name the
    /// version that they replace.
    /// </summary>
    internal KeyValueReply Execute(KeyValueRequest request)
    {
        var (value, reply) = request.Apply(_data.GetValueOrDefault(request.Key));
        if (value is not null) _data[request.Key] = value;
        return reply;
    }

    private static SortedDictionary<string, T> Copy<T>(IReadOnlyDictionary<string, T> source)
    {
        var copy = new SortedDictionary<string, T>(StringComparer.Ordinal);
        foreach (var (key, value) in source) copy.Add(key, value);
        return copy;
    }
}
