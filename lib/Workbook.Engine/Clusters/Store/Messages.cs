using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>The outcome of a request.</summary>
public enum Err
{
    /// <summary>It was done.</summary>
    Ok,

    /// <summary>It was done, and there is nothing under the key.</summary>
    NoKey,

    /// <summary>
    /// This server is not the leader, or is no longer the leader: ask another server. The request
    /// may still be executed, now or later.
    /// </summary>
    WrongLeader,

    /// <summary>
    /// This group does not have the key's shard, or does not have it yet: ask the controller which
    /// group does. The request was not executed.
    /// </summary>
    WrongGroup,

    /// <summary>
    /// The client gave up waiting, so the request was executed, will be, or never will. No server
    /// sends this.
    /// </summary>
    Maybe,
}

/// <summary>
/// A client's request to a key/value store, regardless of how the store keeps its servers in sync.
/// </summary>
/// <param name="ClientId">The client's unique name.</param>
/// <param name="Sequence">Numbers the client's requests from 1 on. A request that is sent again
/// keeps its number.</param>
public abstract record KeyValueRequest(string ClientId, long Sequence, string Key) : Message
{
    /// <summary>The size of a request without its key and values.</summary>
    private protected const int HeaderBytes = 24;

    /// <summary>
    /// Applies the request to the key's old value, or to null. Returns the new value and the reply.
    /// </summary>
    public abstract (string? Value, KeyValueReply Reply) Apply(string? oldValue);
}

/// <summary>Reads the key's value.</summary>
public sealed record Get(string ClientId, long Sequence, string Key) : KeyValueRequest(ClientId, Sequence, Key)
{
    /// <inheritdoc/>
    public override (string? Value, KeyValueReply Reply) Apply(string? oldValue) =>
        (oldValue, oldValue is null ? new(Err.NoKey) : new(Err.Ok, oldValue));

    /// <inheritdoc/>
    public override long WireBytes() => HeaderBytes + Key.Length;
}

/// <summary>Replaces the key's value.</summary>
public sealed record Put(string ClientId, long Sequence, string Key, string Value)
    : KeyValueRequest(ClientId, Sequence, Key)
{
    /// <inheritdoc/>
    public override (string? Value, KeyValueReply Reply) Apply(string? oldValue) => (Value, new(Err.Ok));

    /// <inheritdoc/>
    public override long WireBytes() => HeaderBytes + Key.Length + Value.Length;
}

/// <summary>
/// Adds to the end of the key's value. On a missing key, it acts as a put.
/// </summary>
public sealed record Append(string ClientId, long Sequence, string Key, string Value)
    : KeyValueRequest(ClientId, Sequence, Key)
{
    /// <inheritdoc/>
    public override (string? Value, KeyValueReply Reply) Apply(string? oldValue) => (oldValue + Value, new(Err.Ok));

    /// <inheritdoc/>
    public override long WireBytes() => HeaderBytes + Key.Length + Value.Length;
}

/// <summary>
/// A put, if the key holds <c>Expected</c> (a missing key holds the empty text); the reply's
/// value says <c>true</c> or <c>false</c>.
/// </summary>
public sealed record CompareAndSet(string ClientId, long Sequence, string Key, string Expected, string Value)
    : KeyValueRequest(ClientId, Sequence, Key)
{
    /// <inheritdoc/>
    public override (string? Value, KeyValueReply Reply) Apply(string? oldValue)
    {
        var isMatch = Expected == (oldValue ?? "");
        if (isMatch) return (Value, new(Err.Ok, "true"));
        return (oldValue, new(Err.Ok, "false"));
    }

    /// <inheritdoc/>
    public override long WireBytes() => HeaderBytes + Key.Length + Expected.Length + Value.Length;
}

/// <summary>The reply to any key/value request.</summary>
/// <param name="Err">The outcome.</param>
/// <param name="Value">
/// The value that a get found, or whether a compare-and-set wrote; null otherwise.
/// </param>
/// <param name="Leader">
/// With <see cref="Err.WrongLeader"/>: the leader, as far as the server knows.
/// </param>
public sealed record KeyValueReply(Err Err, string? Value = null, NodeId? Leader = null) : Message
{
    private const int HeaderBytes = 8;

    /// <inheritdoc/>
    public override long WireBytes() => HeaderBytes + (Value?.Length ?? 0);
}

/// <summary>
/// Texts for the requests and replies of a key/value store. Use them in a <see cref="TraceView"/>.
/// </summary>
public static class StoreWords
{
    /// <summary>
    /// A short label, such as <c>put x “1”</c>, <c>get x</c> or <c>done</c>. Any other kind of
    /// message gets the name of its type.
    /// </summary>
    public static string Of(Message message) => message switch
    {
        Put put => $"put {put.Key} “{Shorten(put.Value)}”",
        Append append => $"append {append.Key} “{Shorten(append.Value)}”",
        CompareAndSet set => $"cas {set.Key} “{Shorten(set.Value)}”",
        KeyValueRequest request => $"get {request.Key}",
        KeyValueReply { Err: Err.WrongLeader } reply => reply.Leader is { } leader ? $"ask {leader}" : "ask another",
        KeyValueReply { Err: Err.WrongGroup } => "not mine",
        KeyValueReply { Err: Err.NoKey } => "nothing",
        KeyValueReply reply => reply.Value is { } value ? $"“{Shorten(value)}”" : "done",
        _ => message.GetType().Name,
    };

    /// <summary>
    /// A client's request or its answer, as a story tells it; null for other events.
    /// </summary>
    public static string? Describe(TraceRecord record) => record.Message switch
    {
        Put put => $"{record.Node} asks {record.Peer} to set {put.Key} to “{Shorten(put.Value)}”",
        Append append => $"{record.Node} asks {record.Peer} to append “{Shorten(append.Value)}” to {append.Key}",
        CompareAndSet set =>
            $"{record.Node} asks {record.Peer} to set {set.Key} to “{Shorten(set.Value)}” if it has not changed",
        Get get => $"{record.Node} asks {record.Peer} for {get.Key}",
        KeyValueReply { Err: Err.WrongLeader or Err.WrongGroup } =>
            $"{record.Node} tells {record.Peer} to ask elsewhere",
        KeyValueReply reply => $"{record.Node} answers {record.Peer} with “{Of(reply).Trim('“', '”')}”",
        _ => null,
    };

    /// <summary>The end of a value, without the comma that ends each value of a workload.</summary>
    public static string Shorten(string value, int maxLength = 12) => Words.Tail(value.TrimEnd(','), maxLength);
}
