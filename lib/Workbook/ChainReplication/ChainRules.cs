using Workbook.Check;

namespace Workbook.ChainReplication;

/// <summary>
/// A chain's precautions, all switched on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed record ChainRules
{
    /// <summary>All precautions.</summary>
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

    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<ChainRules> Table { get; } = new("Chain replication", staged: ChainStories.OfChain)
    {
        { nameof(ReplyFromTail), "§3", "a client is told “done” and then reads the old value", ChainScenes.SlowLinks },
        { nameof(QueryAtTail), "§5.1", "a client reads a value, and later an older one", ChainScenes.SlowLinks },
        { nameof(OnlyTailAnswers), "§3",
            "a former tail shows a value that the new tail does not have yet",
            ChainScenes.Crashes, 300 },
        { nameof(ResendSent), "§3, Figure 3",
            "a middle server dies, and its successors never get the update that it held",
            ChainScenes.Crashes },
        { nameof(CatchUpBeforeServing), "§3",
            "a new tail misses the updates that arrived during the copy",
            ChainScenes.Crashes },
        { nameof(TailLease), "L10", "a tail that was cut off answers with stale values", ChainScenes.Partitions, 300 },
        { nameof(IgnoreOldHead), "L10",
            "a deposed head's value wipes out an acknowledged update",
            ChainScenes.WithoutMaster, 300 },
        { nameof(MasterDecides), "§3, L10",
            "each half of a divided chain goes on alone, and there are two tails",
            ChainScenes.Partitions },
        { nameof(KeepOrder), "§3",
            "replicas apply updates in different orders, and a crash changes the value",
            ChainScenes.Crashes },
        { nameof(RememberRequests), "§2, L10", "an append that is sent again is done twice", ChainScenes.Partitions },
        { nameof(ForgetAcknowledged), "§3", "every server keeps every update forever", ChainScenes.CostOfKeepingAll },
        new Cure(nameof(IgnoreOldHead), "s2 ignores s1, which is no longer its predecessor", "s1 passes"),
        new Cure(nameof(KeepOrder), "s2 does not apply update 3 before update 2"),
        new Cure(nameof(QueryAtTail), "c2 asks only the tail, so it never sees “new” early", "c2 reads"),
    };
}
