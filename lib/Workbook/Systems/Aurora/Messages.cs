using Workbook.Sim;

namespace Workbook.Aurora;

// Clients send Get, Put, Append and CompareAndSet to the writer.

/// <summary>Moves money from the first account to the second, in one mini-transaction.</summary>
public sealed record Transfer(int Amount) : Message;

/// <summary>
/// The writer sends a group's new records to its six copies, all at the same time.
/// </summary>
/// <param name="Epoch">The writer's epoch. Each new writer gets a higher one.</param>
/// <param name="Group">The protection group.</param>
/// <param name="Annulled">The record numbers that recoveries have annulled.</param>
/// <param name="MinReadPoint">Nobody reads older versions any more (the paper's PGMRPL).</param>
public sealed record WriteRecords(
    int Epoch, int Group, IReadOnlyList<LogRecord> Records, IReadOnlyList<LsnRange> Annulled, ReadPoint MinReadPoint)
    : Message, IRequest<WriteRecordsReply>
{
    private const int HeaderBytes = 32;
    private const int RecordBytes = 40;

    /// <inheritdoc/>
    public override long WireBytes() => HeaderBytes + Records.Count * RecordBytes;
}

/// <summary>The records are on the disk.</summary>
/// <param name="Complete">
/// The copy has all records of its group up to here (the paper's SCL).
/// </param>
public sealed record WriteRecordsReply(long Complete) : Message;

/// <summary>A moment in the log at which a database is read.</summary>
/// <param name="Lsn">The moment: a VDL.</param>
/// <param name="Tails">The last record of each protection group up to then. A quiet group's is much
/// older.</param>
public sealed record ReadPoint(long Lsn, IReadOnlyList<long> Tails);

/// <summary>A database asks one storage node for a page, as it was at that point.</summary>
public sealed record ReadPage(int Page, ReadPoint Point) : Message, IRequest<ReadPageReply>;

/// <summary>The page, or null if this copy does not have that version.</summary>
public sealed record ReadPageReply(Page? Page) : Message
{
    /// <inheritdoc/>
    public override long WireBytes() => 16_384;
}

/// <summary>
/// The writer keeps replicas up to date (§4.2.4). They answer with the oldest point at which they
/// still read.
/// </summary>
/// <param name="Epoch">The writer's epoch.</param>
/// <param name="After">
/// The last record sent before these. A replica that lacks it has missed a message.
/// </param>
/// <param name="Records">New records.</param>
/// <param name="Complete">The log has no gap up to here (VCL).</param>
/// <param name="Durable">Replicas may show the log up to here (VDL).</param>
public sealed record LogStream(
    int Epoch, long After, IReadOnlyList<LogRecord> Records, long Complete, ReadPoint Durable) : Message;

/// <summary>The oldest point at which a replica still reads.</summary>
public sealed record OldestRead(long Lsn) : Message;

/// <summary>A storage node tells another how far its copy of a group is complete.</summary>
public sealed record Gossip(int Group, long Complete) : Message;

/// <summary>The records that the sender of the gossip lacks.</summary>
public sealed record GossipReply(int Group, IReadOnlyList<LogRecord> Records, IReadOnlyList<LsnRange> Annulled)
    : Message;

/// <summary>
/// A new writer asks for a node's log. From then on, the node ignores older writers.
/// </summary>
public sealed record ReadLogState(int Epoch) : Message, IRequest<LogState>;

/// <summary>A storage node's copies of both groups.</summary>
/// <param name="Copies">One for each protection group.</param>
/// <param name="Annulled">The record numbers that recoveries have annulled.</param>
public sealed record LogState(IReadOnlyList<CopyState> Copies, IReadOnlyList<LsnRange> Annulled) : Message;

/// <summary>The state of one copy of a protection group.</summary>
/// <param name="Folded">
/// The point up to which records are folded into pages. Those records are final.
/// </param>
/// <param name="Tail">The group's last record up to then.</param>
/// <param name="Records">The records since.</param>
public sealed record CopyState(long Folded, long Tail, IReadOnlyList<LogRecord> Records);

/// <summary>A client asks which database writes. A database sends this as its heartbeat.</summary>
/// <param name="Incarnation">
/// The sender's boot count, because a rebooted database has lost its memory. Null for a client.
/// </param>
public sealed record GetWriter(long? Incarnation = null) : Message, IRequest<GetWriterReply>;

/// <summary>The control plane's answer.</summary>
/// <param name="Epoch">The writer's epoch. Each new writer gets a higher one.</param>
/// <param name="Node">The database that writes.</param>
/// <param name="Incarnation">The writer's boot count when it was appointed.</param>
public sealed record GetWriterReply(int Epoch, NodeId Node, long Incarnation) : Message;

/// <summary>
/// Asks a replica for the values of some keys, all as of one moment. The read is slow on purpose.
/// </summary>
public sealed record ReplicaRead(IReadOnlyList<string> Keys) : Message, IRequest<ReplicaReadReply>;

/// <summary>The values that a replica has read, and their point in the log.</summary>
public sealed record ReplicaReadReply(long At, IReadOnlyDictionary<string, string?> Values) : Message;
