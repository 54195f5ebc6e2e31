using Workbook.Sim;

namespace Workbook.Gfs;

// The messages are in the order of an append (§3.1, Figure 2).

/// <summary>A client asks where a chunk is, to read it.</summary>
/// <param name="File">The file's path.</param>
/// <param name="Index">The chunk's index in the file, from 0.</param>
public sealed record FindLocation(string File, int Index) : Message;

/// <summary>
/// Step 1: a client asks for a chunk's primary. The master creates the file, or the chunk after its
/// last one, on demand.
/// </summary>
/// <param name="File">The file's path.</param>
/// <param name="Index">The chunk's index in the file, from 0. Null means the last chunk.</param>
/// <param name="FailedVersion">A version whose primary has failed the client, or null.</param>
/// <param name="DeletedAt">The time from the master's <see cref="FileDeleted"/>, or null.</param>
public sealed record FindLeaseHolder(
    string File, int? Index = null, HeldChunk? FailedVersion = null, TimeSpan? DeletedAt = null) : Message;

/// <summary>
/// The file was deleted. The master creates a new one only for a request that repeats this time,
/// because any other request may be a late one from before the deletion.
/// </summary>
/// <param name="At">The time of the latest deletion, on the master's clock.</param>
public sealed record FileDeleted(TimeSpan At) : Message;

/// <summary>Step 2: the location of a chunk, on the servers with its newest version.</summary>
/// <param name="Index">The chunk's index in its file, from 0.</param>
/// <param name="Handle">The chunk's number, which no other chunk ever has.</param>
/// <param name="Version">Its version; a server with an older one has missed something.</param>
/// <param name="Replicas">The servers.</param>
/// <param name="Primary">The server with the lease. Null if the client did not ask for it.</param>
public sealed record ChunkLocation(
    int Index, long Handle, long Version, IReadOnlyList<NodeId> Replicas, NodeId? Primary = null) : Message;

/// <summary>The kind of reason for which a request was refused.</summary>
public enum GfsError
{
    /// <summary>The file does not exist, or it exists when it must not.</summary>
    NoSuchFile,

    /// <summary>The file has no such chunk.</summary>
    EndOfFile,

    /// <summary>The request cannot be done now, but a retry may succeed.</summary>
    NotNow,

    /// <summary>
    /// The server is not the primary, or its replica is missing, stale or damaged. The client
    /// should ask the master.
    /// </summary>
    NotHere,

    /// <summary>The request is invalid, and no retry will help.</summary>
    Never,
}

/// <summary>A request was not done, or not everywhere.</summary>
/// <param name="Error">The kind of reason.</param>
/// <param name="Why">The reason, in a sentence.</param>
public sealed record Refused(GfsError Error, string Why) : Message
{
    /// <summary>The primary's reply when a secondary has not confirmed a mutation.</summary>
    internal static Refused Unconfirmed => new(GfsError.NotNow, "Not all replicas have it.");
}

/// <summary>A request has succeeded.</summary>
public sealed record Done : Message;

/// <summary>The master tells a server to create a chunk.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="CopyOf">A chunk on the same server to copy, or null for an empty chunk.</param>
/// <param name="Incarnation">The boot of the server that the order is for, from 1.</param>
public sealed record CreateChunk(long Handle, long Version, long? CopyOf = null, long Incarnation = 1)
    : Message, IRequest<Done>;

/// <summary>The master gives a chunk a new version. Orders under the old one are void.</summary>
public sealed record RaiseVersion(long Handle, long Version) : Message, IRequest<Done>;

/// <summary>The master makes a server the chunk's primary for a limited time.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Secondaries">The other replicas.</param>
/// <param name="Length">The length of the lease, from when this message arrives.</param>
public sealed record GrantLease(long Handle, long Version, IReadOnlyList<NodeId> Secondaries, TimeSpan Length)
    : Message, IRequest<Done>;

/// <summary>The master asks for a lease back.</summary>
public sealed record RevokeLease(long Handle, long Version) : Message, IRequest<Done>;

/// <summary>The unique id of pushed data or of an order, which its client assigns.</summary>
public readonly record struct DataId(string Client, long Number);

/// <summary>
/// Step 3: data flows along the chain of replicas (§3.2). Each keeps it in memory until the primary
/// says where it goes.
/// </summary>
/// <param name="Id">The data's id.</param>
/// <param name="Bytes">The data.</param>
/// <param name="Chain">The servers that do not have it yet.</param>
public sealed record PushData(DataId Id, byte[] Bytes, IReadOnlyList<NodeId> Chain) : Message, IRequest<Done>
{
    /// <inheritdoc/>
    public override long WireBytes() => Bytes.Length;
}

/// <summary>Step 4: a client asks the primary to append or write the pushed data.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">Its version, as far as the client knows.</param>
/// <param name="Offset">The offset in the chunk; null for a record append.</param>
public sealed record Mutate(long Handle, long Version, DataId Data, int? Offset = null) : Message;

/// <summary>Step 5: the primary tells a secondary what to write, and where.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">The version under which the primary leads.</param>
/// <param name="Serial">The place of this change in the primary's order, from 1.</param>
/// <param name="Offset">The offset in the chunk.</param>
/// <param name="Data">The data; null fills the rest of the chunk with zeros.</param>
public sealed record Apply(long Handle, long Version, long Serial, int Offset, DataId? Data) : Message, IRequest<Done>;

/// <summary>Step 7: the data is on all replicas.</summary>
/// <param name="Offset">
/// The data's offset. The primary gives it within the chunk, and the client library within the
/// file.
/// </param>
public sealed record Written(long Offset) : Message;

/// <summary>The record does not fit, so the client must retry in the file's next chunk.</summary>
public sealed record NextChunk : Message;

/// <summary>Asks for a part of a chunk.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">The oldest acceptable version.</param>
/// <param name="Offset">The offset in the chunk.</param>
/// <param name="Length">The maximum number of bytes.</param>
public sealed record ReadChunk(long Handle, long Version, int Offset, int Length) : Message;

/// <summary>A part of a chunk, as far as the chunk goes.</summary>
/// <param name="Version">The version that the server has.</param>
public sealed record ChunkData(byte[] Bytes, long Version) : Message
{
    /// <inheritdoc/>
    public override long WireBytes() => Bytes.Length;
}

/// <summary>The master makes a server copy a chunk from another one.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">Its version, which both must agree on.</param>
/// <param name="From">A server that has the chunk.</param>
/// <param name="Incarnation">The boot of the server that the order is for, from 1.</param>
public sealed record CloneChunk(long Handle, long Version, NodeId From, long Incarnation = 1) : Message, IRequest<Done>;

/// <summary>A replica: a chunk's handle and its version.</summary>
public readonly record struct HeldChunk(long Handle, long Version);

/// <summary>A faulty replica, which ignores its primary or has damaged bytes.</summary>
public readonly record struct Failing(long Handle, NodeId Server);

/// <summary>A server tells the master what it has.</summary>
/// <param name="Chunks">All its chunks.</param>
/// <param name="LeasesToExtend">Its leases on chunks that are still being changed.</param>
/// <param name="Failures">The faulty replicas that it has noticed.</param>
/// <param name="Incarnation">The number of the server's boot, from 1.</param>
public sealed record HeartBeat(
    IReadOnlyList<HeldChunk> Chunks,
    IReadOnlyList<HeldChunk> LeasesToExtend,
    IReadOnlyList<Failing> Failures,
    long Incarnation = 1)
    : Message, IRequest<HeartBeatReply>;

/// <summary>A server that has long heard nothing from the master asks for any answer.</summary>
public sealed record Handshake : Message, IRequest<Done>;

/// <summary>The master's answer.</summary>
/// <param name="Extended">The extended leases, counted from the heartbeat's sending.</param>
/// <param name="Garbage">
/// The replicas that the server may delete, unless it has a newer version by now.
/// </param>
public sealed record HeartBeatReply(IReadOnlyList<HeldChunk> Extended, IReadOnlyList<HeldChunk> Garbage) : Message;

/// <summary>A client asks the master for an operation on metadata.</summary>
/// <param name="File">The file that it is about.</param>
public abstract record FileOrder(string File) : Message
{
    /// <summary>The order's id, so that the master can detect a duplicate.</summary>
    public DataId Id { get; init; }
}

/// <summary>Asks the master for a new file with the content of another (§3.4).</summary>
public sealed record Snapshot(string From, string To) : FileOrder(From);

/// <summary>Asks the master to hide a file; its chunks go later (§4.4).</summary>
public sealed record Delete(string File) : FileOrder(File);

/// <summary>Asks the master to bring a deleted file back.</summary>
public sealed record Undelete(string File) : FileOrder(File);
