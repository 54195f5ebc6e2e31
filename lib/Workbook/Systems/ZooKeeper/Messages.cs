using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The kind of znode to create (§2.2).</summary>
[Flags]
public enum CreateFlags
{
    /// <summary>It stays until somebody deletes it.</summary>
    None = 0,

    /// <summary>The znode is deleted when its creator's session ends.</summary>
    Ephemeral = 1,

    /// <summary>
    /// The znode's name ends in a number that grows with each znode created under its parent.
    /// </summary>
    Sequential = 2,
}

/// <summary>The outcome of a request, with ZooKeeper's own numbers.</summary>
public enum ErrorCode
{
    /// <summary>It was done.</summary>
    Ok = 0,

    /// <summary>The connection ended before the reply arrived, so the outcome is unknown.</summary>
    ConnectionLoss = -4,

    /// <summary>This server does not know such a request.</summary>
    Unimplemented = -6,

    /// <summary>The path is invalid, or there is too much data.</summary>
    BadArguments = -8,

    /// <summary>There is no such znode; for a create, no parent.</summary>
    NoNode = -101,

    /// <summary>The znode has another version.</summary>
    BadVersion = -103,

    /// <summary>An ephemeral znode cannot have children.</summary>
    NoChildrenForEphemerals = -108,

    /// <summary>There is such a znode already.</summary>
    NodeExists = -110,

    /// <summary>The znode has children.</summary>
    NotEmpty = -111,

    /// <summary>The session is over, and its ephemeral znodes are gone.</summary>
    SessionExpired = -112,
}

/// <summary>The kind of change that fired a watch. It does not include the new value.</summary>
public enum EventKind
{
    /// <summary>The znode was created.</summary>
    Created = 1,

    /// <summary>The znode was deleted.</summary>
    Deleted = 2,

    /// <summary>The znode's data was set.</summary>
    DataChanged = 3,

    /// <summary>A child was created or deleted.</summary>
    ChildrenChanged = 4,

    /// <summary>
    /// The session is over, and so are its watches. The client library raises this event, not a
    /// server.
    /// </summary>
    SessionExpired = -1,
}

/// <summary>
/// A client's request to the server that it is connected to (§2.2). Requests are executed in the
/// order of their numbers.
/// </summary>
/// <param name="Xid">Numbers the requests of a session.</param>
public abstract record Request(long Xid) : Message;

/// <summary>A request that changes the state. The leader decides its outcome.</summary>
public abstract record WriteRequest(long Xid) : Request(Xid);

/// <summary>
/// The first request of a connection. A server answers when it has seen all that the client has
/// seen.
/// </summary>
/// <param name="Session">The session to continue; 0 starts a new one.</param>
/// <param name="Password">Proves that the session is the client's; it is made by the server that
/// began it.</param>
/// <param name="Timeout">The session ends after this much silence.</param>
/// <param name="LastZxidSeen">The latest state that the client knows.</param>
public sealed record Connect(long Session, long Password, TimeSpan Timeout, long LastZxidSeen)
    : WriteRequest(Xid: 0);

/// <summary>The session goes on, or has begun.</summary>
public sealed record Connected(long Session, long Password, TimeSpan Timeout) : Message;

/// <summary>The session is over.</summary>
public sealed record Expired : Message;

/// <summary>
/// Sets the watches of the last connection again. A watch that has missed a change fires at once.
/// </summary>
/// <param name="Data">The paths whose data the client watches.</param>
/// <param name="Missing">The paths for whose creation it waits.</param>
/// <param name="Children">The paths whose children it watches.</param>
public sealed record SetWatches(
    long Xid,
    long LastZxidSeen,
    IReadOnlyList<string> Data,
    IReadOnlyList<string> Missing,
    IReadOnlyList<string> Children) : Request(Xid);

/// <summary>Creates a znode; the reply has its path, with the number if it is sequential.</summary>
public sealed record Create(long Xid, string Path, string Data, CreateFlags Flags) : WriteRequest(Xid);

/// <summary>Deletes a znode that has that version; −1 is any.</summary>
public sealed record Delete(long Xid, string Path, int Version) : WriteRequest(Xid);

/// <summary>Sets the data of a znode that has that version; −1 is any.</summary>
public sealed record SetData(long Xid, string Path, string Data, int Version) : WriteRequest(Xid);

/// <summary>Asks whether a znode exists. The watch is set even if it does not.</summary>
public sealed record Exists(long Xid, string Path, bool Watch) : Request(Xid);

/// <summary>Reads a znode's data.</summary>
public sealed record GetData(long Xid, string Path, bool Watch) : Request(Xid);

/// <summary>Lists a znode's children.</summary>
public sealed record GetChildren(long Xid, string Path, bool Watch) : Request(Xid);

/// <summary>Waits until this server has all that was written before (§2.3, “slow read”).</summary>
public sealed record Sync(long Xid, string Path) : Request(Xid);

/// <summary>Keeps an idle session alive.</summary>
public sealed record Ping(long Xid) : Request(Xid);

/// <summary>Ends the session, and deletes its ephemeral znodes.</summary>
public sealed record CloseSession(long Xid) : WriteRequest(Xid);

/// <summary>The reply to any client request.</summary>
/// <param name="Xid">The number of the request.</param>
/// <param name="Zxid">
/// For a write, its place in the order of all writes. For a read, the last write that the server
/// had applied.
/// </param>
/// <param name="Error">The outcome.</param>
public sealed record ZooKeeperReply(long Xid, long Zxid, ErrorCode Error) : Message
{
    /// <summary>Whether the request succeeded.</summary>
    public bool IsOk => Error == ErrorCode.Ok;

    /// <summary>The path of a znode just created.</summary>
    public string? Path { get; init; }

    /// <summary>The znode's data.</summary>
    public string? Data { get; init; }

    /// <summary>The znode's metadata.</summary>
    public Stat? Stat { get; init; }

    /// <summary>The names of the children, in order and without their path.</summary>
    public IReadOnlyList<string>? Children { get; init; }
}

/// <summary>A watch has fired, and is used up.</summary>
public sealed record Notification(string Path, EventKind Kind) : Message;

/// <summary>
/// Names a connection: who made it, and its number, which is greater than those of the connections
/// before it.
/// </summary>
public sealed record ConnectionId(NodeId Client, long Number);

/// <summary>A server passes a client's request on to the leader.</summary>
public sealed record Forward(ConnectionId Connection, long Session, Request Request) : Message;

/// <summary>
/// A server tells the leader which sessions it has heard from since its last report (§4.4).
/// </summary>
public sealed record ActiveSessions(IReadOnlyList<long> Sessions) : Message;

/// <summary>
/// The leader says whether a session that has moved to another server is still alive.
/// </summary>
public sealed record Revalidated(ConnectionId Connection, bool IsAlive) : Message;

/// <summary>
/// The leader's reply to a <see cref="Sync"/>. A server that has applied this zxid has all writes
/// from before the sync.
/// </summary>
public sealed record Synced(ConnectionId Connection, long Xid, long Zxid) : Message;

/// <summary>
/// The leader takes nothing from this connection any more: its session is over, or has moved.
/// </summary>
public sealed record Refused(ConnectionId Connection) : Message;

/// <summary>
/// A log entry, which holds the result of a request rather than the request itself, so that it can
/// safely be applied twice (§4.1).
/// </summary>
/// <param name="Session">The session that sent the request.</param>
/// <param name="Xid">The number of the request.</param>
public abstract record Transaction(long Session, long Xid);

/// <summary>
/// A session begins. Its number is this transaction's index in the log, which is not known in
/// advance.
/// </summary>
public sealed record CreateSessionTxn(long Session, long Xid, ConnectionId Connection, long Password, TimeSpan Timeout)
    : Transaction(Session, Xid);

/// <summary>
/// Records a new znode, and how many children have ever been created under its parent.
/// </summary>
public sealed record CreateTxn(long Session, long Xid, string Path, string Data, long Owner, int ParentSequence)
    : Transaction(Session, Xid);

/// <summary>A znode has this data and this version.</summary>
public sealed record SetDataTxn(long Session, long Xid, string Path, string Data, int Version)
    : Transaction(Session, Xid);

/// <summary>Records that a znode was deleted.</summary>
public sealed record DeleteTxn(long Session, long Xid, string Path) : Transaction(Session, Xid);

/// <summary>A session is over, and its ephemeral znodes are gone.</summary>
public sealed record CloseSessionTxn(long Session, long Xid, IReadOnlyList<string> Paths) : Transaction(Session, Xid);

/// <summary>A request failed. It still gets its place in the order of writes.</summary>
public sealed record ErrorTxn(long Session, long Xid, ErrorCode Error) : Transaction(Session, Xid);

/// <summary>
/// The request itself, which each server then executes. Used only without
/// <see cref="ZooKeeperRules.LogResults"/>.
/// </summary>
public sealed record RequestTxn(long Session, long Xid, WriteRequest Request) : Transaction(Session, Xid);
