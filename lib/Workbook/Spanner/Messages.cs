using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// A read-write transaction: the one that began earlier has the right of way.
/// </summary>
/// <param name="Name">A name that is never used again.</param>
/// <param name="Began">When its client first tried, by its own clock.</param>
public sealed record Ticket(string Name, TimeSpan Began)
{
    /// <summary>Whether it began before another one.</summary>
    public bool IsOlderThan(Ticket other) =>
        Began != other.Began ? Began < other.Began : string.CompareOrdinal(Name, other.Name) < 0;
}

/// <summary>What a record held from some time on.</summary>
/// <param name="Number">The number.</param>
/// <param name="At">The time-stamp of the transaction that wrote it.</param>
/// <param name="Writer">The transaction; null for what was there before all of them.</param>
public sealed record Dated(long Number, TimeSpan At, string? Writer = null);

/// <summary>
/// A read-write transaction reads a record, and locks it (§4.2.1). The answer is a
/// <see cref="ReadReply"/>, or <see cref="Wounded"/>.
/// </summary>
public sealed record Read(Ticket Ticket, string Key) : Message;

/// <summary>The newest value.</summary>
/// <param name="Value">The value.</param>
/// <param name="Session">Names what the leader remembers of the transaction. If it has forgotten
/// its locks, the next one has another name.</param>
/// <param name="Request">The read that this answers.</param>
public sealed record ReadReply(Dated Value, string Session, Read Request) : Message;

/// <summary>An older transaction has taken the lock away: start over.</summary>
public sealed record Wounded : Message;

/// <summary>The client will not go on with this one.</summary>
public sealed record Rollback(string Name) : Message;

/// <summary>
/// The client's code has ended: it sends every group its share, so that data crosses an ocean once
/// (§4.2.1).
/// </summary>
/// <param name="Ticket">The transaction.</param>
/// <param name="Coordinator">The group that decides.</param>
/// <param name="Groups">How many groups take part.</param>
/// <param name="Session">Under which name it has read here; null when it has not.</param>
/// <param name="Writes">What it writes here.</param>
public sealed record CommitRequest(
    Ticket Ticket, string Coordinator, int Groups, string? Session, IReadOnlyDictionary<string, long> Writes) : Message;

/// <summary>
/// A group tells the coordinator's that it can do its share whatever happens, and asks what is
/// decided.
/// </summary>
/// <param name="Name">The transaction.</param>
/// <param name="Group">Who says so.</param>
/// <param name="At">Its prepare time-stamp: it has answered no reads above it; null when it
/// cannot.</param>
public sealed record Prepared(string Name, string Group, TimeSpan? At) : Message;

/// <summary>What was decided, and with which time-stamp.</summary>
public sealed record Decided(string Name, bool IsCommitted, TimeSpan At) : Message;

/// <summary>Reads the past, at any replica, without a lock (§4.1.4).</summary>
public sealed record SnapshotRead(IReadOnlyList<string> Keys, TimeSpan At) : Message;

/// <summary>What the records held then.</summary>
public sealed record SnapshotReply(IReadOnlyList<Dated> Values, SnapshotRead Request) : Message;

/// <summary>
/// A replica asks its leader to promise that nothing will be written any more up to a time
/// (§4.2.4).
/// </summary>
public sealed record Advance(TimeSpan To) : Message;

/// <summary>The promise is in the log.</summary>
public sealed record Advanced : Message;
