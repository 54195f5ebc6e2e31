using Workbook.Sim;

namespace Workbook.Gfs;

// In the order of an append (§3.1, Figure 2).

/// <summary>A client asks where a chunk is, to read it.</summary>
/// <param name="File">The file's path.</param>
/// <param name="Index">Which of its chunks, from 0.</param>
public sealed record FindLocation(string File, int Index) : Message;

/// <summary>
/// A client asks who puts changes to a chunk in order. The file, and the chunk after its last one,
/// are made when they are asked for.
/// </summary>
/// <param name="File">The file's path.</param>
/// <param name="Index">Which of its chunks, from 0; the last one when null.</param>
/// <param name="Doubted">A version under which the client has found nobody who leads; null when it
/// knows of none.</param>
public sealed record FindLeaseHolder(string File, int? Index = null, HeldChunk? Doubted = null) : Message;

/// <summary>Where a chunk is: the servers that have its newest version.</summary>
/// <param name="Index">Which chunk of its file, from 0.</param>
/// <param name="Handle">The chunk's number, which no other chunk ever has.</param>
/// <param name="Version">Its version; a server with an older one has missed something.</param>
/// <param name="Replicas">The servers.</param>
/// <param name="Primary">Who has the lease; null where nobody was asked for one.</param>
public sealed record ChunkLocation(
    int Index, long Handle, long Version, IReadOnlyList<NodeId> Replicas, NodeId? Primary = null) : Message;

/// <summary>What stands in the way of a request.</summary>
public enum Obstacle
{
    /// <summary>
    /// There is no file of that name, or there is one already where there must be none.
    /// </summary>
    NoSuchFile,

    /// <summary>The file has no such chunk.</summary>
    EndOfFile,

    /// <summary>It cannot be done now; later, or elsewhere, it can.</summary>
    NotNow,

    /// <summary>
    /// The server asked does not lead, or has missed something: the master knows better.
    /// </summary>
    NotHere,

    /// <summary>It can never be done as it was asked.</summary>
    Never,
}

/// <summary>A request was not done, or not everywhere.</summary>
/// <param name="Obstacle">What kind of reason there is.</param>
/// <param name="Why">The reason, in a sentence.</param>
public sealed record Refused(Obstacle Obstacle, string Why) : Message;

/// <summary>It is done, and on disk.</summary>
public sealed record Done : Message;

/// <summary>The master makes a server keep a new chunk.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">Its version.</param>
/// <param name="CopyOf">The chunk whose bytes it begins with, which this server has; null for an
/// empty one.</param>
public sealed record CreateChunk(long Handle, long Version, long? CopyOf = null) : Message;

/// <summary>
/// The master gives a chunk a new version. What was ordered under the old one does not count any
/// more.
/// </summary>
public sealed record RaiseVersion(long Handle, long Version) : Message;

/// <summary>The master lets a server put changes to a chunk in order, for a while.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">Its version.</param>
/// <param name="Secondaries">Who has to follow.</param>
/// <param name="Length">For how long, from when this arrives.</param>
public sealed record GrantLease(long Handle, long Version, IReadOnlyList<NodeId> Secondaries, TimeSpan Length)
    : Message;

/// <summary>The master asks for a lease back.</summary>
public sealed record RevokeLease(long Handle, long Version) : Message;

/// <summary>
/// Tells pieces of data, and orders, apart: a client's name, and a number of its own for each.
/// </summary>
public readonly record struct DataId(string Client, long Number);

/// <summary>
/// Data on its way to all replicas, from one to the next (§3.2). It is kept in memory until
/// somebody says where it belongs.
/// </summary>
/// <param name="Id">Its name.</param>
/// <param name="Bytes">The data.</param>
/// <param name="Chain">The servers that do not have it yet.</param>
public sealed record PushData(DataId Id, byte[] Bytes, IReadOnlyList<NodeId> Chain) : Message
{
    /// <inheritdoc/>
    public override long WireBytes() => Bytes.Length;
}

/// <summary>
/// A client asks the primary to add pushed data to a chunk, or to write it at a place.
/// </summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">Its version, as far as the client knows.</param>
/// <param name="Data">The data.</param>
/// <param name="Offset">Where in the chunk; null is a record append: the primary chooses.</param>
public sealed record Mutate(long Handle, long Version, DataId Data, int? Offset = null) : Message;

/// <summary>The primary tells a secondary what to write, and where.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">The version under which the primary leads.</param>
/// <param name="Serial">The place of this change in the primary's order, from 1.</param>
/// <param name="Offset">Where in the chunk.</param>
/// <param name="Data">The data; null fills the rest of the chunk with zeros.</param>
public sealed record Apply(long Handle, long Version, long Serial, int Offset, DataId? Data) : Message;

/// <summary>The data is on all replicas.</summary>
/// <param name="Offset">Where: from the primary, in the chunk; from a client, in the file.</param>
public sealed record Written(long Offset) : Message;

/// <summary>The record does not fit: it belongs into the file's next chunk.</summary>
public sealed record NextChunk : Message;

/// <summary>Asks for a part of a chunk.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">The oldest version that will do.</param>
/// <param name="Offset">From where.</param>
/// <param name="Length">How many bytes at the most.</param>
public sealed record ReadChunk(long Handle, long Version, int Offset, int Length) : Message;

/// <summary>A part of a chunk, as far as the chunk goes.</summary>
/// <param name="Bytes">The bytes.</param>
/// <param name="Version">The version that the server has.</param>
public sealed record ChunkData(byte[] Bytes, long Version) : Message
{
    /// <inheritdoc/>
    public override long WireBytes() => Bytes.Length;
}

/// <summary>The master makes a server copy a chunk from another one.</summary>
/// <param name="Handle">The chunk.</param>
/// <param name="Version">Its version, which both must agree on.</param>
/// <param name="From">Who has it.</param>
public sealed record CloneChunk(long Handle, long Version, NodeId From) : Message;

/// <summary>A replica: which chunk, and which version of it.</summary>
public readonly record struct HeldChunk(long Handle, long Version);

/// <summary>
/// A server that has failed a chunk: it does not follow its primary, or has damaged bytes.
/// </summary>
public readonly record struct Failing(long Handle, NodeId Server);

/// <summary>A server tells the master what it has.</summary>
/// <param name="Chunks">All its chunks.</param>
/// <param name="LeasesToExtend">The chunks on which it leads and is not done.</param>
/// <param name="Failures">Replicas that cannot be counted on.</param>
public sealed record HeartBeat(
    IReadOnlyList<HeldChunk> Chunks, IReadOnlyList<HeldChunk> LeasesToExtend, IReadOnlyList<Failing> Failures)
    : Message;

/// <summary>The master's answer.</summary>
/// <param name="Extended">The leases that begin anew, from when the server asked.</param>
/// <param name="Garbage">What may be removed, unless the server has a newer version by now.</param>
public sealed record HeartBeatReply(IReadOnlyList<HeldChunk> Extended, IReadOnlyList<HeldChunk> Garbage) : Message;

/// <summary>A client asks the master for something that needs no data.</summary>
/// <param name="File">The file that it is about.</param>
public abstract record FileOrder(string File) : Message
{
    /// <summary>Its name: an order that is sent again is done once.</summary>
    public DataId Id { get; init; }
}

/// <summary>
/// Asks the master to let a new file have the same content as another one (§3.4).
/// </summary>
public sealed record Snapshot(string From, string To) : FileOrder(From);

/// <summary>Asks the master to hide a file; its chunks go later (§4.4).</summary>
public sealed record Delete(string File) : FileOrder(File);

/// <summary>Asks the master to bring a deleted file back.</summary>
public sealed record Undelete(string File) : FileOrder(File);
