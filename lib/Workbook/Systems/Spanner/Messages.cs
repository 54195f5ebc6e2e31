using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>The identity of a read-write transaction. In a conflict, the older one wins.</summary>
/// <param name="Name">A name that is never used again.</param>
/// <param name="Began">The time of its client's first attempt, by the client's clock.</param>
public sealed record Ticket(string Name, TimeSpan Began)
{
    /// <summary>Whether it began before another one.</summary>
    public bool IsOlderThan(Ticket other) =>
        Began != other.Began ? Began < other.Began : string.CompareOrdinal(Name, other.Name) < 0;
}

/// <summary>A version of a record: a value with its timestamp.</summary>
/// <param name="Number">The value.</param>
/// <param name="At">The timestamp of the transaction that wrote it.</param>
/// <param name="Writer">The transaction that wrote it, or null for the initial value.</param>
public sealed record TimestampedValue(long Number, TimeSpan At, string? Writer = null);

/// <summary>
/// A read-write transaction reads a record, and locks it (§4.2.1). The answer is a
/// <see cref="ReadReply"/>, or <see cref="Wounded"/>.
/// </summary>
public sealed record Read(Ticket Ticket, string Key) : Message;

/// <summary>The newest value.</summary>
/// <param name="Session">
/// Identifies the leader's state for this transaction. It changes if the leader loses the
/// transaction's locks.
/// </param>
/// <param name="Request">The read that this answers.</param>
public sealed record ReadReply(TimestampedValue Value, string Session, Read Request) : Message;

/// <summary>An older transaction has taken the lock away, so the client must start over.</summary>
public sealed record Wounded : Message;

/// <summary>The client abandons a transaction.</summary>
public sealed record Rollback(string Name) : Message;

/// <summary>
/// The client asks to commit. It sends each group its writes directly, so that data crosses an
/// ocean only once (§4.2.1).
/// </summary>
/// <param name="Ticket">The transaction.</param>
/// <param name="Coordinator">The group that decides.</param>
/// <param name="Groups">The number of participating groups.</param>
/// <param name="Session">The session of its reads at this group; null without any.</param>
/// <param name="Writes">The transaction's writes to this group.</param>
public sealed record CommitRequest(
    Ticket Ticket, string Coordinator, int Groups, string? Session, IReadOnlyDictionary<string, long> Writes)
    : Message, IRequest<Decided>;

/// <summary>A participating group sends its vote to the coordinator.</summary>
/// <param name="Name">The transaction.</param>
/// <param name="Group">The group that votes.</param>
/// <param name="At">Its prepare timestamp, or null if it votes no.</param>
public sealed record Prepared(string Name, string Group, TimeSpan? At) : Message, IRequest<Decided>;

/// <summary>The decision on a transaction, with the commit timestamp.</summary>
public sealed record Decided(string Name, bool IsCommitted, TimeSpan At) : Message;

/// <summary>Reads the past, at any replica, without a lock (§4.1.4).</summary>
public sealed record SnapshotRead(IReadOnlyList<string> Keys, TimeSpan At) : Message, IRequest<SnapshotReply>;

/// <summary>The values of the records as of that time.</summary>
public sealed record SnapshotReply(IReadOnlyList<TimestampedValue> Values, SnapshotRead Request) : Message;

/// <summary>A replica asks its leader to give all further writes a later time (§4.2.4).</summary>
public sealed record Advance(TimeSpan To) : Message, IRequest<Advanced>;

/// <summary>The promise is in the log.</summary>
public sealed record Advanced : Message;
