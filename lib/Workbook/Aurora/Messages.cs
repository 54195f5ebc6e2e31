using Workbook.Sim;

namespace Workbook.Aurora;

// Clients send Get, Put, Append and CompareAndSet to the writer.

/// <summary>Moves money from the first account to the second, in one mini-transaction.</summary>
public sealed record Transfer(int Amount) : Message;

/// <summary>
/// The writer sends a group's new records to its six copies, all at the same time.
/// </summary>
/// <param name="Epoch">Counts the writers that the volume has had.</param>
/// <param name="Group">The protection group.</param>
/// <param name="Records">The records.</param>
/// <param name="Annulled">The numbers that recoveries have crossed out.</param>
/// <param name="MinReadPoint">Nobody reads older versions any more (the paper's PGMRPL).</param>
public sealed record WriteRecords(
    int Epoch, int Group, IReadOnlyList<LogRecord> Records, IReadOnlyList<LsnRange> Annulled, ReadPoint MinReadPoint)
    : Message
{
    /// <inheritdoc/>
    public override long WireBytes() => 32 + Records.Count * 40;
}

/// <summary>The records are on the disk.</summary>
/// <param name="Complete">The copy lacks nothing of its group up to here (the paper's SCL).</param>
public sealed record WriteRecordsReply(long Complete) : Message;

/// <summary>A moment in the log at which a database is read.</summary>
/// <param name="Lsn">The moment: a VDL.</param>
/// <param name="Tails">The last record of each protection group up to then. A quiet group's is much
/// older.</param>
public sealed record ReadPoint(long Lsn, IReadOnlyList<long> Tails);

/// <summary>A database asks one storage node for a page, as it was at that point.</summary>
public sealed record ReadPage(int Page, ReadPoint Point) : Message;

/// <summary>The page; null when this copy cannot say.</summary>
public sealed record ReadPageReply(Page? Page) : Message
{
    /// <inheritdoc/>
    public override long WireBytes() => 16_384;
}

/// <summary>
/// The writer keeps replicas up to date (§4.2.4). They answer with the oldest point at which they
/// still read.
/// </summary>
/// <param name="Epoch">The writer's.</param>
/// <param name="After">The last record sent before these: who lacks that one has missed
/// something.</param>
/// <param name="Records">New records.</param>
/// <param name="Complete">The log has no gap up to here (VCL).</param>
/// <param name="Durable">Up to here replicas may show it (VDL).</param>
public sealed record LogStream(
    int Epoch, long After, IReadOnlyList<LogRecord> Records, long Complete, ReadPoint Durable) : Message;

/// <summary>The oldest point at which a replica still reads.</summary>
public sealed record OldestRead(long Lsn) : Message;

/// <summary>
/// Copies of a group tell each other how far they have come, and send what the other lacks.
/// </summary>
public sealed record Gossip(int Group, long Complete) : Message;

/// <summary>What the other lacks.</summary>
public sealed record GossipReply(int Group, IReadOnlyList<LogRecord> Records, IReadOnlyList<LsnRange> Annulled)
    : Message;

/// <summary>A new writer asks what there is, and nobody listens to the old one any more.</summary>
public sealed record ReadLogState(int Epoch) : Message;

/// <summary>What a storage node has of both groups.</summary>
/// <param name="Copies">One for each protection group.</param>
/// <param name="Annulled">The numbers that recoveries have crossed out.</param>
public sealed record LogState(IReadOnlyList<CopyState> Copies, IReadOnlyList<LsnRange> Annulled) : Message;

/// <summary>What a copy of a protection group has.</summary>
/// <param name="Folded">The point up to which records have become pages: all before it counts for
/// ever.</param>
/// <param name="Tail">The group's last record up to then.</param>
/// <param name="Records">The records since.</param>
public sealed record CopyState(long Folded, long Tail, IReadOnlyList<LogRecord> Records);

/// <summary>A client asks who writes; a database says that it is there, too.</summary>
/// <param name="Incarnation">Which of its machine's lives this is: a database that has booted again
/// has forgotten all that it wrote. Null for a client.</param>
public sealed record WhoWrites(long? Incarnation = null) : Message;

/// <summary>The control plane's answer.</summary>
/// <param name="Epoch">Counts the writers that the volume has had.</param>
/// <param name="Node">The database that writes.</param>
/// <param name="Incarnation">Which of that machine's lives it is.</param>
public sealed record WriterIs(int Epoch, NodeId Node, long Incarnation) : Message;

/// <summary>
/// Asks a replica for all accounts, and for some keys, as they were at one moment; it takes its
/// time.
/// </summary>
public sealed record Look(IReadOnlyList<string> Keys) : Message;

/// <summary>What a replica has found.</summary>
public sealed record Seen(long At, IReadOnlyDictionary<string, string?> Values) : Message;
