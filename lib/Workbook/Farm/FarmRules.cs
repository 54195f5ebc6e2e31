using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Farm;

/// <summary>
/// FaRM's precautions, all on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed record FarmRules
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
    /// A reader retries while an object is locked (2014). Otherwise a client reads the old value
    /// after the writer was told “done”.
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

    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<FarmRules> Table { get; } = new("FaRM", staged: Staged)
    {
        { nameof(LockAtVersion), "§4",
            "two transactions change the same old value, and one update is lost",
            FarmScenes.Quiet },
        { nameof(ValidateReads), "§4, L14", "two transactions each miss the other's write", FarmScenes.Quiet },
        { nameof(ValidateSeesLocks), "L14",
            "a transaction relies on a value that is just being replaced",
            FarmScenes.Quiet },
        { nameof(ValidateAfterLocking), "§4",
            "two rivals both pass validation before either has locked",
            FarmScenes.Quiet },
        { nameof(RereadLocked), "2014",
            "a client reads the old value after the writer was told “done”",
            FarmScenes.Quiet },
        { nameof(BackupsFirst), "§4",
            "a value that a client has read is lost with the primary",
            FarmScenes.WithoutBackup },
        { nameof(AwaitCommitPrimary), "§4",
            "recovery aborts a transaction that was reported as committed",
            FarmScenes.WithoutPrimary },
        { nameof(ApplyNewerOnly), "§5.4", "a late log record brings back an old value", FarmScenes.Loss },
        { nameof(DrainLogs), "§5.3", "recovery overlooks a commit record, and a write is lost", FarmScenes.Busy },
        { nameof(BlockRecovering), "§5.3", "a new primary serves old values", FarmScenes.Loss },
        { nameof(RememberTruncated), "§5.3",
            "recovery undoes half of a committed transaction",
            FarmScenes.PuttingAway },
        { nameof(PreciseMembership), "§5.2",
            "a client reads old values from an expelled primary",
            FarmScenes.Expelled, 100 },
        new Cure(nameof(AwaitCommitPrimary), "C1 reports nothing until a primary has the record", "reports"),
        new Cure(nameof(RereadLocked), "C2 reads again until the lock is gone"),
        new Cure(nameof(ValidateAfterLocking), "both lock first, so at least one sees its rival's lock", "validates"),
    };

    private static Story? Staged(string rule) => rule switch
    {
        nameof(ValidateReads) => Table.Tell(rule, FarmStories.Skew),
        nameof(RereadLocked) => Table.Tell(rule, FarmStories.EarlyRead),
        nameof(AwaitCommitPrimary) => Table.Tell(rule, FarmStories.LostCommit),
        _ => null,
    };
}
