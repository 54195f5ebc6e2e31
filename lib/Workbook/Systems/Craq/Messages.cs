using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Craq;

// Clients send updates to the head and queries to any server. Updates and acknowledgments pass
// along the chain as StateChange and Ack.

/// <summary>A value of an object, and the update that wrote it.</summary>
/// <param name="Number">
/// The update's sequence number, or 0 for the value before the server's first update.
/// </param>
/// <param name="Value">The value; null for nothing.</param>
public sealed record ObjectVersion(long Number, string? Value)
{
    /// <summary><c>3 “new”</c></summary>
    public override string ToString() => $"{Number} “{Value}”";
}

/// <summary>A bound on the inconsistency of an answer (§2.4).</summary>
/// <param name="Versions">The number of dirty versions by which an answer may be ahead.</param>
/// <param name="Age">The time after its lease ends for which a server may keep answering.</param>
public sealed record Consistency(int Versions, TimeSpan Age)
{
    /// <summary>Strong consistency, which is the default for a query.</summary>
    public static Consistency Strong { get; } = new(0, TimeSpan.Zero);

    /// <summary>
    /// Eventual consistency: the server returns its newest version, committed or not.
    /// </summary>
    public static Consistency Eventual { get; } = new(int.MaxValue, TimeSpan.MaxValue);
}

/// <summary>A query that accepts a weaker consistency.</summary>
public sealed record WeakGet(string Key, Consistency Consistency) : Message, IRequest<KeyValueReply>;

/// <summary>A server asks the tail for its last committed update.</summary>
public sealed record VersionQuery(string Key) : Message, IRequest<VersionReply>;

/// <summary>
/// The last update that is on all servers. The asking server finds the matching version of the
/// object itself.
/// </summary>
public sealed record VersionReply(long Committed) : Message;
