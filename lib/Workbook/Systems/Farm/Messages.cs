using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// An object in memory: a header word with the version and the lock bit, and a value.
/// </summary>
/// <param name="Version">Counts its changes.</param>
/// <param name="LockedBy">The transaction that has set the lock bit; null while it is
/// clear.</param>
/// <param name="Writer">The transaction that wrote it, or null for the initial value.</param>
public sealed record FarmObject(long Version, string? LockedBy, long Value, string? Writer);

/// <summary>
/// The members, and the replicas of each region (§3). A region's first machine is its primary, and
/// the others are backups.
/// </summary>
/// <param name="Number">Later configurations have higher numbers.</param>
/// <param name="Objects">All objects. They are assigned to the regions round-robin.</param>
/// <param name="Regions">The replicas of each region.</param>
/// <param name="Joining">Machines that have just joined: their regions are still being copied
/// (§5.4), so none of them may become primary.</param>
/// <param name="Incarnations">Each machine's boot count when it was last a member.</param>
public sealed record FarmConfiguration(
    long Number,
    IReadOnlyList<string> Objects,
    IReadOnlyList<NodeId> Machines,
    IReadOnlyList<IReadOnlyList<NodeId>> Regions,
    IReadOnlyList<NodeId> Joining,
    IReadOnlyDictionary<NodeId, long> Incarnations)
{
    /// <summary>The region of an object.</summary>
    /// <exception cref="ArgumentException">There is no such object.</exception>
    public int RegionOf(string key)
    {
        for (var index = 0; index < Objects.Count; index++)
        {
            if (Objects[index] == key) return index % Regions.Count;
        }

        throw new ArgumentException($"There is no object {key}; there are {Words.List(Objects)}.");
    }

    /// <summary>The machines that have an object, beginning with its primary.</summary>
    internal IReadOnlyList<NodeId> ReplicasOf(string key) => Regions[RegionOf(key)];

    /// <summary><c>2: P1 C1 C2</c></summary>
    public override string ToString() => $"{Number}: {string.Join(' ', Machines)}";
}

/// <summary>
/// A one-sided read of another machine's memory. The network card answers without the processor.
/// </summary>
public sealed record ReadObject(string Key) : Message, IRequest<ObjectRead>;

/// <summary>The object as the network card found it.</summary>
public sealed record ObjectRead(FarmObject Object, string Key) : Message;

/// <summary>Writes a record into a log in another machine's memory.</summary>
public sealed record WriteRecord(TransactionRecord Record) : Message, IRequest<HardwareAck>;

/// <summary>The record is in the receiver's memory. Its processor has not seen it yet.</summary>
public sealed record HardwareAck : Message;

/// <summary>
/// A change that a transaction wants: the version that it read, and the new value.
/// </summary>
public sealed record Change(string Key, long Version, long Value);

/// <summary>A record in a transaction's log, in the order of a commit (table 1).</summary>
/// <param name="Configuration">The configuration in which the transaction commits.</param>
public abstract record TransactionRecord(string Transaction, long Configuration);

/// <summary>
/// Asks a primary to lock these objects, if they still have the versions that were read.
/// </summary>
/// <param name="Configuration">The configuration in which the transaction commits.</param>
/// <param name="Regions">All regions that the transaction writes to.</param>
/// <param name="Changes">The changes at this primary.</param>
public sealed record LockObjects(
    string Transaction, long Configuration, IReadOnlyList<int> Regions, IReadOnlyList<Change> Changes)
    : TransactionRecord(Transaction, Configuration);

/// <summary>Gives a backup the changes, which it keeps in its log.</summary>
/// <inheritdoc cref="LockObjects"/>
public sealed record CommitBackup(
    string Transaction, long Configuration, IReadOnlyList<int> Regions, IReadOnlyList<Change> Changes)
    : TransactionRecord(Transaction, Configuration);

/// <summary>Tells a primary to install the changes and release the locks.</summary>
public sealed record CommitPrimary(string Transaction, long Configuration)
    : TransactionRecord(Transaction, Configuration);

/// <summary>Tells a primary to release the locks, because the transaction has aborted.</summary>
public sealed record Abort(string Transaction, long Configuration) : TransactionRecord(Transaction, Configuration);

/// <summary>
/// Tells a replica that all replicas have the transaction. A backup installs the changes, and the
/// records may go.
/// </summary>
public sealed record Truncate(string Transaction, long Configuration) : TransactionRecord(Transaction, Configuration);

/// <summary>
/// A primary's reply to <see cref="LockObjects"/>, which says whether it has locked all objects. It
/// is written into the coordinator's memory, whose card acknowledges it.
/// </summary>
public sealed record LockReply(string Transaction, bool IsLocked) : Message, IRequest<HardwareAck>
{
    /// <summary>The reason for a no, which only pictures use.</summary>
    public string? Refusal { get; init; }
}

/// <summary>
/// A machine asks the configuration manager for a lease. Leases are mutual, and this is the first
/// message of the three-way handshake that renews both (§5.1).
/// </summary>
/// <param name="Incarnation">
/// The sender's boot count. A rebooted machine has forgotten the transactions that it ran.
/// </param>
public sealed record RenewLease(long Incarnation) : Message;

/// <summary>The manager renews the machine's lease, and asks for a lease in return.</summary>
/// <param name="Configuration">
/// The configuration in which the lease holds; null if the machine is not a member yet.
/// </param>
public sealed record Lease(long? Configuration) : Message;

/// <summary>
/// The machine renews the manager's lease. Only this proves that the machine can also receive.
/// </summary>
/// <param name="Incarnation">The sender's boot count.</param>
public sealed record LeaseGrant(long Incarnation) : Message;

/// <summary>
/// The manager has assumed that the machine failed, and the others go on without it (§5.2).
/// </summary>
public sealed record Expelled : Message;

/// <summary>A machine has failed or come back, so the configuration changes (§5.2).</summary>
public sealed record NewConfiguration(FarmConfiguration Configuration) : Message, IRequest<ConfigurationAck>;

/// <summary>
/// A machine has adopted the new configuration, and no longer trusts machines outside it.
/// </summary>
public sealed record ConfigurationAck : Message;

/// <summary>
/// Tells a machine to process its logs, and to report the transactions that it knows (§5.3).
/// </summary>
/// <param name="Configuration">The new configuration.</param>
/// <param name="IsNew">Whether the machine has just joined, so that its memory is stale.</param>
public sealed record Drain(long Configuration, bool IsNew) : Message, IRequest<Known>;

/// <summary>A machine's record of a transaction.</summary>
/// <param name="Configuration">The configuration in which the transaction commits.</param>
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

    /// <summary>Whether all replicas had it, so that its records were truncated.</summary>
    public bool IsTruncated { get; init; }
}

/// <summary>A machine's reply to <see cref="Drain"/>.</summary>
/// <param name="Transactions">The transactions that the machine knows.</param>
/// <param name="Objects">The objects that it has, for machines that have just joined.</param>
public sealed record Known(
    IReadOnlyList<KnownTransaction> Transactions, IReadOnlyDictionary<string, FarmObject> Objects) : Message;

/// <summary>The outcomes of the open transactions, with the changes of those that commit.</summary>
/// <param name="Configuration">The new configuration.</param>
/// <param name="Transactions">The changes of each transaction, or null if it aborts.</param>
/// <param name="Objects">All objects as their primaries have them.</param>
public sealed record Decisions(
    FarmConfiguration Configuration,
    IReadOnlyDictionary<string, IReadOnlyList<Change>?> Transactions,
    IReadOnlyDictionary<string, FarmObject> Objects) : Message, IRequest<ConfigurationAck>;
