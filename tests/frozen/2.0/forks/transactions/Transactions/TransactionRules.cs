namespace Workbook.Mutated.Transactions;

/// <summary>
/// The rules of two-phase locking and two-phase commit, all switched on. Switch one off and
/// look for a run that goes wrong.
/// </summary>
/// <remarks>The source “L11” is lecture 11.</remarks>
public sealed partial record TransactionRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly TransactionRules All = new();

    /// <summary>
    /// A transaction keeps its locks until it ends (L11, §9.5.3). Otherwise an audit sees half a
    /// transfer, or an update is lost.
    /// </summary>
    public bool HoldLocksToEnd { get; init; } = true;

    /// <summary>
    /// A transaction also locks the records that it only reads (L11). Otherwise two transactions
    /// each miss the other's write.
    /// </summary>
    public bool LockReads { get; init; } = true;

    /// <summary>
    /// A transaction aborts when it has waited too long for a lock (L11). Otherwise transactions
    /// wait for each other until a server drops one of them as idle
    /// (<see cref="TransactionOptions.IdleTimeout"/>).
    /// </summary>
    public bool BreakDeadlocks { get; init; } = true;

    /// <summary>
    /// A participant writes its vote to disk before it says yes (L11). Otherwise a participant
    /// crashes and forgets its half of a committed transfer.
    /// </summary>
    public bool ForcePrepared { get; init; } = true;

    /// <summary>
    /// A participant that restarts locks its prepared records again (§9.6.3). Otherwise a client
    /// uses a record that a prepared transaction is about to change.
    /// </summary>
    public bool RestoreLocks { get; init; } = true;

    /// <summary>
    /// The coordinator writes its decision to disk before it tells anyone (L11). Otherwise the
    /// coordinator says “commit”, crashes, and then says “abort”.
    /// </summary>
    public bool ForceDecision { get; init; } = true;

    /// <summary>
    /// A participant that voted yes waits for the decision (L11). Otherwise one participant aborts
    /// a transfer that the others commit.
    /// </summary>
    public bool BlockAfterYes { get; init; } = true;

    /// <summary>
    /// A participant writes the outcome to disk before it acknowledges (L11). Otherwise a
    /// participant loses a commit that the coordinator has already forgotten.
    /// </summary>
    public bool ForceOutcomeBeforeAck { get; init; } = true;

    /// <summary>
    /// The coordinator keeps a decision until all have acknowledged it (L11). Otherwise a
    /// participant that missed “commit” is later told “abort”.
    /// </summary>
    public bool ForgetAfterAllAcks { get; init; } = true;

    /// <summary>
    /// A participant that restarted during a transaction votes no (our addition). Otherwise a
    /// transaction commits without the steps that a crash erased.
    /// </summary>
    public bool NoticeRestarts { get; init; } = true;

    /// <summary>
    /// A server executes a repeated request only once (L11, §9.6.3). Otherwise a deposit that
    /// arrives twice is added twice.
    /// </summary>
    public bool FilterDuplicates { get; init; } = true;
}
