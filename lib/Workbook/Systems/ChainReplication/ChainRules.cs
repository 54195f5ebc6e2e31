namespace Workbook.ChainReplication;

/// <summary>
/// A chain's rules, all switched on. Switch one off and look for a run that goes wrong. A § is a
/// section of the paper, and L10 is lecture 10.
/// </summary>
public sealed partial record ChainRules
{
    /// <summary>All rules.</summary>
    public static readonly ChainRules All = new();

    /// <summary>
    /// The tail answers updates (§3, and the lecture's question). Without it a client is told
    /// “done” when two servers have the update, and then reads the old value from the third. No
    /// crash is needed.
    /// </summary>
    public bool ReplyFromTail { get; init; } = true;

    /// <summary>
    /// Clients send queries to the tail (§5.1 calls the alternative “weak”). Without this rule, a
    /// client reads a value, and later an older one.
    /// </summary>
    public bool QueryAtTail { get; init; } = true;

    /// <summary>
    /// A server answers queries only while it is the tail (§3). Without this rule, a former tail
    /// shows a value that its successor does not have yet.
    /// </summary>
    public bool OnlyTailAnswers { get; init; } = true;

    /// <summary>
    /// A server resends its unacknowledged updates to a new successor (§3). Without it, an update
    /// dies with a middle server.
    /// </summary>
    public bool ResendSent { get; init; } = true;

    /// <summary>
    /// A new tail gets all updates before it serves (§3). Without this rule, the tail misses
    /// updates that arrived during the copy.
    /// </summary>
    public bool CatchUpBeforeServing { get; init; } = true;

    /// <summary>
    /// A tail answers only while its lease lasts (L10). Without it, a tail that was cut off answers
    /// with stale values.
    /// </summary>
    public bool TailLease { get; init; } = true;

    /// <summary>
    /// A server accepts updates only from its predecessor (L10). Without this rule, a deposed
    /// head's stale value overwrites an acknowledged update.
    /// </summary>
    public bool IgnoreOldHead { get; init; } = true;

    /// <summary>
    /// The master alone decides who is in the chain (§3, L10). Without it each half of a divided
    /// chain declares the other dead.
    /// </summary>
    public bool MasterDecides { get; init; } = true;

    /// <summary>
    /// A server applies updates in the order of their numbers (§3 assumes FIFO links). Without this
    /// rule, replicas differ.
    /// </summary>
    public bool KeepOrder { get; init; } = true;

    /// <summary>
    /// The head detects duplicate requests (§2, L10). Without this rule, an append is applied
    /// twice.
    /// </summary>
    public bool RememberRequests { get; init; } = true;

    /// <summary>
    /// A server forgets the updates that the tail has acknowledged (§3). Without this rule, every
    /// server keeps all updates, and resends them after each failure.
    /// </summary>
    public bool ForgetAcknowledged { get; init; } = true;
}
