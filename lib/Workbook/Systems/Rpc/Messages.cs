using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// A call. The body holds the client's ID and the call's number (its XID), and both stay the same
/// when the call is resent.
/// </summary>
/// <param name="SeenUpTo">The client has the replies to all its calls up to this one.</param>
/// <param name="Body">The operation to execute.</param>
public sealed record RpcRequest(long SeenUpTo, KeyValueRequest Body) : Message, IRequest<KeyValueReply>
{
    /// <inheritdoc/>
    public override long WireBytes() => sizeof(long) + Body.WireBytes();
}

/// <summary>Asks for a key's value and version.</summary>
public sealed record GetVersion(string Key) : Message, IRequest<VersionReply>;

/// <summary>
/// A put that names the version it replaces, or 0 for a new key. So it can take effect only once
/// (the lock lab).
/// </summary>
public sealed record PutVersion(string Key, string Value, long Version) : Message, IRequest<VersionReply>;

/// <summary>The reply to <see cref="GetVersion"/> and <see cref="PutVersion"/>.</summary>
/// <param name="Result">The outcome.</param>
/// <param name="Value">The key's current value; empty if it has none.</param>
/// <param name="Version">The number of successful puts to the key.</param>
public sealed record VersionReply(VersionResult Result, string Value = "", long Version = 0) : Message;

/// <summary>The outcome of a get or a versioned put.</summary>
public enum VersionResult
{
    /// <summary>The put succeeded, or the get found the key.</summary>
    Done,

    /// <summary>The key has another version, so the put changed nothing.</summary>
    WrongVersion,

    /// <summary>The key does not exist. Only a put with version 0 creates it.</summary>
    NoKey,

    /// <summary>
    /// The key has another version, but the put was resent, so an earlier copy may have succeeded.
    /// Only a client reports this, never the server.
    /// </summary>
    Maybe,
}
