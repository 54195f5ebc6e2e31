using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>Whether a lock is shared or not.</summary>
public enum LockMode
{
    /// <summary>A shared lock, for reading.</summary>
    Read,

    /// <summary>An exclusive lock, for writing.</summary>
    Write,
}

/// <summary>A workstation mounts the file system.</summary>
/// <param name="Incarnation">The sender's boot count. Each boot gets its own lease.</param>
/// <param name="Attempt">Counts the late answers from 1. A resent request keeps it.</param>
public sealed record OpenTable(long Incarnation, int Attempt = 1) : Message, IRequest<Leased>;

/// <summary>The workstation's lease, on which all its locks depend (§6).</summary>
public sealed record Leased(int Lease) : Message;

/// <summary>A workstation asks to renew its lease.</summary>
public sealed record Renew(int Lease) : Message, IRequest<Renewed>;

/// <summary>Says whether the lease was renewed.</summary>
public sealed record Renewed(bool IsValid) : Message;

/// <summary>A workstation requests a lock. The reply comes when the lock is granted.</summary>
public sealed record Acquire(int Lock, LockMode Mode, int Lease) : Message, IRequest<Granted>;

/// <summary>The lock server grants the lock.</summary>
/// <param name="Grant">The number of this grant, because messages may overtake each other.</param>
public sealed record Granted(long Grant) : Message;

/// <summary>
/// The lock server revokes a lock that another workstation needs. The reply comes when the lock is
/// released.
/// </summary>
/// <param name="Grant">The grant that is taken back.</param>
/// <param name="Lease">
/// The holder's lease. A rebooted workstation must not answer for its old lease.
/// </param>
public sealed record Revoke(int Lock, long Grant, int Lease) : Message, IRequest<Released>;

/// <summary>The workstation has released the lock.</summary>
public sealed record Released(int Lock) : Message;

/// <summary>A lock server that has booted again asks a workstation for its locks (§6).</summary>
/// <param name="Lease">The workstation's lease.</param>
/// <param name="After">
/// The workstation must ignore grants up to this number that are still in flight.
/// </param>
public sealed record ReportLocks(int Lease, long After) : Message, IRequest<LocksHeld>;

/// <summary>The workstation's locks.</summary>
public sealed record LocksHeld(IReadOnlyList<HeldLock> Locks) : Message;

/// <summary>A lock that a workstation has.</summary>
public sealed record HeldLock(int Lock, LockMode Mode, long Grant);

/// <summary>The lock server asks a workstation to replay a dead workstation's log.</summary>
/// <param name="Lease">The dead workstation's lease.</param>
/// <param name="By">The lease of the workstation that replays.</param>
public sealed record Recover(int Lease, int By) : Message, IRequest<Recovered>;

/// <summary>The replay has finished.</summary>
public sealed record Recovered : Message;

/// <summary>Reads from the shared disk.</summary>
public sealed record ReadBlock(int Number) : Message, IRequest<BlockRead>;

/// <summary>The block; null if it is empty.</summary>
public sealed record BlockRead(Inode? Inode) : Message;

/// <summary>A write to the shared disk.</summary>
/// <param name="Lease">The writer's lease.</param>
/// <param name="Number">
/// The writer's number for this write. A retry keeps its number, because a late duplicate must not
/// overwrite newer data.
/// </param>
public abstract record DiskWrite(int Lease, long Number) : Message, IRequest<Stored>;

/// <summary>Writes to the shared disk.</summary>
public sealed record WriteBlock(int Lease, long Number, Inode Inode) : DiskWrite(Lease, Number);

/// <summary>
/// Writes to the end of the writer's own log, which is on the shared disk as well.
/// </summary>
public sealed record WriteLog(int Lease, long Number, IReadOnlyList<MetadataRecord> Records) : DiskWrite(Lease, Number);

/// <summary>The disk acknowledges a write.</summary>
public sealed record Stored : Message;

/// <summary>Reads the log of a lease.</summary>
public sealed record ReadLog(int Lease) : Message, IRequest<LogRead>;

/// <summary>The whole log.</summary>
public sealed record LogRead(IReadOnlyList<MetadataRecord> Records) : Message;
