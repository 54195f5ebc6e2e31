using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>Whether a lock is shared or not.</summary>
public enum LockMode
{
    /// <summary>Many may read.</summary>
    Read,

    /// <summary>One may change.</summary>
    Write,
}

/// <summary>A directory, or a file, as stored on the disk.</summary>
/// <param name="Number">Its number; the root of the tree is known by its own.</param>
/// <param name="Version">Counts the changes of all but a file's text (§4).</param>
/// <param name="Names">A directory's entries: name and number; null for a file.</param>
/// <param name="Text">A file's contents. They are in no log.</param>
public sealed record Inode(int Number, long Version, IReadOnlyDictionary<string, int>? Names, string Text = "");

/// <summary>
/// What an operation changes, with everything that somebody else needs to do it again. It holds for
/// all of it or for nothing.
/// </summary>
public sealed record MetadataRecord(IReadOnlyList<Inode> Changes);

/// <summary>A workstation mounts the file system.</summary>
/// <param name="Incarnation">Which of its machine's lives it is: each has a lease of its
/// own.</param>
public sealed record OpenTable(long Incarnation) : Message;

/// <summary>All its locks hang on this lease (§6).</summary>
public sealed record Leased(int Lease) : Message;

/// <summary>It is still there.</summary>
public sealed record Renew(int Lease) : Message;

/// <summary>Whether the lease goes on.</summary>
public sealed record Renewed(bool IsValid) : Message;

/// <summary>It wants a lock, and waits until it has it.</summary>
public sealed record Acquire(int Lock, LockMode Mode, int Lease) : Message;

/// <summary>It has it.</summary>
/// <param name="Grant">Numbers the grants of a lock, for a message may overtake another
/// one.</param>
public sealed record Granted(long Grant) : Message;

/// <summary>Somebody else wants it. The answer comes when the lock is free.</summary>
/// <param name="Lock">The lock.</param>
/// <param name="Grant">The grant that is taken back.</param>
/// <param name="Lease">Whose lock it is: a workstation that has booted again must not answer for
/// the one that it was.</param>
public sealed record Revoke(int Lock, long Grant, int Lease) : Message;

/// <summary>It is.</summary>
public sealed record Released : Message;

/// <summary>A lock server that has booted again asks a workstation for its locks (§6).</summary>
/// <param name="Lease">The workstation's lease.</param>
/// <param name="After">Grants with lower numbers that are still under way do not count any
/// more.</param>
public sealed record ReportLocks(int Lease, long After) : Message;

/// <summary>The workstation's locks.</summary>
public sealed record LocksHeld(IReadOnlyList<HeldLock> Locks) : Message;

/// <summary>A lock that a workstation has.</summary>
public sealed record HeldLock(int Lock, LockMode Mode, long Grant);

/// <summary>A workstation is dead: another one finishes what is in its log.</summary>
/// <param name="Lease">The dead one's lease.</param>
/// <param name="By">The lease of the one that does it.</param>
public sealed record Recover(int Lease, int By) : Message;

/// <summary>It is done.</summary>
public sealed record Recovered : Message;

/// <summary>Reads from the shared disk.</summary>
public sealed record ReadBlock(int Number) : Message;

/// <summary>The block; null if it is empty.</summary>
public sealed record BlockRead(Inode? Inode) : Message;

/// <summary>Something for the shared disk.</summary>
/// <param name="Lease">The writer's lease.</param>
/// <param name="Number">Counts what this writer has written. What is sent again keeps its number:
/// a copy that comes late must not overwrite what others have written since.</param>
public abstract record DiskWrite(int Lease, long Number) : Message;

/// <summary>Writes to the shared disk.</summary>
public sealed record WriteBlock(int Lease, long Number, Inode Inode) : DiskWrite(Lease, Number);

/// <summary>
/// Writes to the end of the writer's own log, which is on the shared disk as well.
/// </summary>
public sealed record WriteLog(int Lease, long Number, IReadOnlyList<MetadataRecord> Records) : DiskWrite(Lease, Number);

/// <summary>It is written.</summary>
public sealed record Stored : Message;

/// <summary>Reads somebody's log.</summary>
public sealed record ReadLog(int Lease) : Message;

/// <summary>All of it.</summary>
public sealed record LogRead(IReadOnlyList<MetadataRecord> Records) : Message;
