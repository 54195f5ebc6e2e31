using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// An object in memory: its word, which has the version and the lock bit, and its value.
/// </summary>
/// <param name="Version">Counts its changes.</param>
/// <param name="LockedBy">The transaction that has set the lock bit; null while it is
/// clear.</param>
/// <param name="Value">The value.</param>
/// <param name="Writer">The transaction that wrote it; null for what was there before all of
/// them.</param>
public sealed record FarmObject(long Version, string? LockedBy, long Value, string? Writer);

/// <summary>
/// Who is there, and who has which region (§3): the first machine of each is its primary, the
/// others are backups.
/// </summary>
/// <param name="Number">Later configurations have higher numbers.</param>
/// <param name="Objects">All objects; the regions take turns.</param>
/// <param name="Machines">The machines.</param>
/// <param name="Regions">The replicas of each region.</param>
/// <param name="Filling">Machines that have just joined: their regions are still being copied
/// (§5.4), so none of them may become primary.</param>
/// <param name="Lives">Which of its lives each machine is in, or was in when it was last
/// there.</param>
public sealed record FarmConfiguration(
    long Number,
    IReadOnlyList<string> Objects,
    IReadOnlyList<NodeId> Machines,
    IReadOnlyList<IReadOnlyList<NodeId>> Regions,
    IReadOnlyList<NodeId> Filling,
    IReadOnlyDictionary<NodeId, long> Lives)
{
    /// <summary>Which region an object is in.</summary>
    /// <exception cref="ArgumentException">There is no such object.</exception>
    public int RegionOf(string key)
    {
        for (var place = 0; place < Objects.Count; place++)
        {
            if (Objects[place] == key) return place % Regions.Count;
        }

        throw new ArgumentException($"There is no object {key}; there are {Words.List(Objects)}.");
    }

    /// <summary><c>2: P1 C1 C2</c></summary>
    public override string ToString() => $"{Number}: {string.Join(' ', Machines)}";
}

/// <summary>
/// Reads another machine's memory. Its network card answers, whatever its processor does.
/// </summary>
public sealed record ReadObject(string Key) : Message;

/// <summary>What was there.</summary>
public sealed record ObjectRead(FarmObject Object, string Key) : Message;

/// <summary>Writes a record into a log in another machine's memory.</summary>
public sealed record WriteRecord(TransactionRecord Record) : Message;

/// <summary>It is in that memory. Nobody has looked at it yet.</summary>
public sealed record HardwareAck : Message;

/// <summary>
/// A change that a transaction wants: the version that it read, and the new value.
/// </summary>
public sealed record Change(string Key, long Version, long Value);

/// <summary>A record in a transaction's log, in the order of a commit (table 1).</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Configuration">In which configuration it commits.</param>
public abstract record TransactionRecord(string Transaction, long Configuration);

/// <summary>To primaries: lock these objects, if they are as I read them.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Configuration">In which configuration it commits.</param>
/// <param name="Regions">All regions that the transaction writes to.</param>
/// <param name="Changes">The changes at this primary.</param>
public sealed record LockObjects(
    string Transaction, long Configuration, IReadOnlyList<int> Regions, IReadOnlyList<Change> Changes)
    : TransactionRecord(Transaction, Configuration);

/// <summary>To backups: the same changes, to be kept.</summary>
/// <inheritdoc cref="LockObjects"/>
public sealed record CommitBackup(
    string Transaction, long Configuration, IReadOnlyList<int> Regions, IReadOnlyList<Change> Changes)
    : TransactionRecord(Transaction, Configuration);

/// <summary>To primaries: do it.</summary>
public sealed record CommitPrimary(string Transaction, long Configuration)
    : TransactionRecord(Transaction, Configuration);

/// <summary>To primaries: somebody else was first.</summary>
public sealed record Abort(string Transaction, long Configuration) : TransactionRecord(Transaction, Configuration);

/// <summary>
/// To all: it is everywhere. Backups bring their copies up to date, and the records may go.
/// </summary>
public sealed record Truncate(string Transaction, long Configuration) : TransactionRecord(Transaction, Configuration);

/// <summary>
/// A primary's processor has found a <see cref="LockObjects"/>: whether all its objects are locked.
/// It is written into the coordinator's memory, whose card acknowledges it.
/// </summary>
public sealed record LockReply(string Transaction, bool IsLocked) : Message;

/// <summary>A machine tells the configuration manager that it is there.</summary>
/// <param name="Incarnation">Which of its lives this is: a machine that has booted again has
/// forgotten the transactions that it ran.</param>
public sealed record StillHere(long Incarnation) : Message;

/// <summary>It may go on for a while.</summary>
public sealed record Lease(long Configuration) : Message;

/// <summary>It was taken for gone, and the others go on without it (§5.2).</summary>
public sealed record Expelled : Message;

/// <summary>Somebody is gone, or has come back (§5.2).</summary>
public sealed record NewConfiguration(FarmConfiguration Configuration) : Message;

/// <summary>
/// Understood: whoever is not in the new configuration is not listened to any more.
/// </summary>
public sealed record ConfigurationAck : Message;

/// <summary>
/// Look at all that is in your logs, and say what you know of transactions (§5.3).
/// </summary>
/// <param name="Configuration">The new configuration.</param>
/// <param name="IsNew">Whether the machine has just joined: what is in its memory is old.</param>
public sealed record Drain(long Configuration, bool IsNew) : Message;

/// <summary>What a machine knows of a transaction that was under way.</summary>
/// <param name="Transaction">The transaction.</param>
/// <param name="Configuration">In which configuration it commits.</param>
public sealed record KnownTransaction(string Transaction, long Configuration)
{
    /// <summary>The regions that it writes to.</summary>
    public IReadOnlyList<int> Regions { get; init; } = [];

    /// <summary>Its changes to regions of this machine.</summary>
    public IReadOnlyList<Change> Changes { get; init; } = [];

    /// <summary>Whether its <see cref="LockObjects"/> succeeded here.</summary>
    public bool IsLocked { get; init; }

    /// <summary>Whether there is a <see cref="CommitBackup"/>.</summary>
    public bool IsBackedUp { get; init; }

    /// <summary>Whether there is a <see cref="CommitPrimary"/>.</summary>
    public bool IsCommitted { get; init; }

    /// <summary>Whether it was everywhere, and its records are gone.</summary>
    public bool IsTruncated { get; init; }
}

/// <summary>What a machine knows.</summary>
/// <param name="Transactions">Transactions that were under way.</param>
/// <param name="Objects">The objects that it has, for machines that have just joined.</param>
public sealed record Known(
    IReadOnlyList<KnownTransaction> Transactions, IReadOnlyDictionary<string, FarmObject> Objects) : Message;

/// <summary>
/// What became of the transactions that were under way, with the changes of those that are done.
/// </summary>
/// <param name="Configuration">The new configuration.</param>
/// <param name="Transactions">The changes of each; null for one that is not done.</param>
/// <param name="Objects">All objects as their primaries have them.</param>
public sealed record Decisions(
    FarmConfiguration Configuration,
    IReadOnlyDictionary<string, IReadOnlyList<Change>?> Transactions,
    IReadOnlyDictionary<string, FarmObject> Objects) : Message;
