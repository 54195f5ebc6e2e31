namespace Workbook.Frangipani;

/// <summary>
/// Frangipani's rules, all on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed partial record FrangipaniRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly FrangipaniRules All = new();

    /// <summary>
    /// A workstation writes its changes back before it releases the lock (§5). Otherwise the next
    /// reader gets the old contents from Petal.
    /// </summary>
    public bool FlushBeforeRelease { get; init; } = true;

    /// <summary>
    /// A workstation drops its cached copy when it releases the lock (§5). Otherwise a workstation
    /// reads a stale copy from its own cache.
    /// </summary>
    public bool DropCacheOnRelease { get; init; } = true;

    /// <summary>
    /// An operation keeps all its locks until it is complete (L12). Otherwise a file that is being
    /// moved is in neither directory.
    /// </summary>
    public bool KeepLocksUntilDone { get; init; } = true;

    /// <summary>
    /// All workstations take locks in the same order (§5). Otherwise two moves in opposite
    /// directions wait for each other forever.
    /// </summary>
    public bool LockInOrder { get; init; } = true;

    /// <summary>
    /// A workstation writes its log before the blocks that the log describes (§4). Otherwise a
    /// crash leaves a name that leads to no file.
    /// </summary>
    public bool LogBeforeMetadata { get; init; } = true;

    /// <summary>
    /// Recovery replays a record only if it is newer than the block on the disk (§4). Otherwise
    /// replaying an old log undoes newer changes.
    /// </summary>
    public bool ReplayOnlyNewer { get; init; } = true;

    /// <summary>
    /// A dead workstation keeps its locks until its log has been replayed (§4, §6). Otherwise other
    /// workstations use a directory that recovery has not repaired yet.
    /// </summary>
    public bool ReplayBeforeRelease { get; init; } = true;

    /// <summary>
    /// A workstation stops writing well before its lease ends (§6). Otherwise a delayed write
    /// overwrites the next lock holder's changes.
    /// </summary>
    public bool StopWritingEarly { get; init; } = true;
}
