namespace Workbook.Farm;

/// <summary>
/// FaRM's rules, all on. Switch one off and look for a run that goes wrong.
/// </summary>
/// <remarks>The source “L14” is lecture 14.</remarks>
public sealed partial record FarmRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly FarmRules All = new();

    /// <summary>
    /// A primary locks an object only if its version has not changed (§4). Otherwise two
    /// transactions change the same old value, and one update is lost.
    /// </summary>
    public bool LockAtVersion { get; init; } = true;

    /// <summary>
    /// A transaction rechecks the objects that it only read (§4, L14). Otherwise two transactions
    /// each miss the other's write.
    /// </summary>
    public bool ValidateReads { get; init; } = true;

    /// <summary>
    /// Validation treats a lock as a change (L14). Otherwise a transaction relies on a value that
    /// is just being replaced.
    /// </summary>
    public bool ValidateSeesLocks { get; init; } = true;

    /// <summary>
    /// A transaction validates only after it holds all its locks (§4). Otherwise two rivals both
    /// pass validation before either has locked.
    /// </summary>
    public bool ValidateAfterLocking { get; init; } = true;

    /// <summary>
    /// A reader retries while an object is locked (the first FaRM paper, 2014). Otherwise a client
    /// reads the old value after the writer was told “done”.
    /// </summary>
    public bool RereadLocked { get; init; } = true;

    /// <summary>
    /// All backups have a write before any primary commits it (§4). Otherwise a value that a client
    /// has read is lost with the primary.
    /// </summary>
    public bool BackupsFirst { get; init; } = true;

    /// <summary>
    /// A client reports success only after one primary has the commit record (§4). Otherwise
    /// recovery aborts a transaction that was reported as committed.
    /// </summary>
    public bool AwaitCommitPrimary { get; init; } = true;

    /// <summary>
    /// A replica keeps the newer of two versions (§5.4). Otherwise a late log record brings back an
    /// old value.
    /// </summary>
    public bool ApplyNewerOnly { get; init; } = true;

    /// <summary>
    /// Recovery first processes all records in the logs (§5.3). Otherwise recovery overlooks a
    /// commit record, and a write is lost.
    /// </summary>
    public bool DrainLogs { get; init; } = true;

    /// <summary>
    /// A new primary serves no reads or locks until recovery is over (§5.3). Otherwise a new
    /// primary serves old values.
    /// </summary>
    public bool BlockRecovering { get; init; } = true;

    /// <summary>
    /// A replica remembers the transactions whose records it has discarded (§5.3). Otherwise
    /// recovery undoes half of a committed transaction.
    /// </summary>
    public bool RememberTruncated { get; init; } = true;

    /// <summary>
    /// A machine stops when its lease expires, and ignores expelled machines (§5.2). Otherwise a
    /// client reads old values from an expelled primary.
    /// </summary>
    public bool PreciseMembership { get; init; } = true;
}
