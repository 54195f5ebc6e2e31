using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Aurora;

/// <summary>
/// Aurora's precautions, all switched on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed record AuroraRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly AuroraRules All = new();

    /// <summary>
    /// A record counts only when four nodes have it (§2.1). Otherwise recovery asks the three nodes
    /// that lack a record, and a commit is lost.
    /// </summary>
    public bool WriteQuorumOfFour { get; init; } = true;

    /// <summary>
    /// A commit waits until no earlier record is missing (§4.2.2). Otherwise recovery ends the log
    /// at a gap, and a later commit is lost.
    /// </summary>
    public bool WaitForVdl { get; init; } = true;

    /// <summary>
    /// Recovery ends the log at the end of a mini-transaction (§4.1). Otherwise half of a transfer
    /// survives a crash.
    /// </summary>
    public bool TruncateAtConsistencyPoint { get; init; } = true;

    /// <summary>
    /// A new writer never reuses the record numbers that recovery cut off (§4.3). Otherwise an old
    /// record and a new one have the same number.
    /// </summary>
    public bool AnnulLateRecords { get; init; } = true;

    /// <summary>
    /// Storage nodes ignore a writer from an older epoch (2018). Otherwise a replaced writer says
    /// “done” for a write that nobody will see.
    /// </summary>
    public bool RefuseOldEpoch { get; init; } = true;

    /// <summary>
    /// A new writer first copies the records that it found to four nodes (ours). Otherwise a value
    /// is read after one crash and is gone after the next.
    /// </summary>
    public bool RepairBeforeServing { get; init; } = true;

    /// <summary>
    /// A node serves a page only if it has all the records for it (§4.2.3). Otherwise a node that
    /// missed a record serves an old page.
    /// </summary>
    public bool ReadWhereComplete { get; init; } = true;

    /// <summary>
    /// A page stays in the cache until its last change is durable (§4.2.3). Otherwise the writer
    /// reads a page back without its own latest change.
    /// </summary>
    public bool EvictOnlyDurablePages { get; init; } = true;

    /// <summary>
    /// Storage keeps the page versions that a replica still reads (§4.2.3). Otherwise a long read
    /// mixes pages from two moments.
    /// </summary>
    public bool KeepVersionsInUse { get; init; } = true;

    /// <summary>
    /// A replica shows only durable records (§4.2.4). Otherwise a replica shows a change that the
    /// next crash takes back.
    /// </summary>
    public bool ReplicaStopsAtVdl { get; init; } = true;

    /// <summary>
    /// A replica applies only whole mini-transactions (§4.2.4). Otherwise a replica shows half of a
    /// transfer.
    /// </summary>
    public bool WholeMiniTransactions { get; init; } = true;

    /// <summary>
    /// A writer answers reads only while its lease lasts (ours). Otherwise a replaced writer serves
    /// old values from its cache.
    /// </summary>
    public bool LeaseForReads { get; init; } = true;

    /// <summary>
    /// A commit does not wait for the fifth and sixth node (§2.1, §3.1). Otherwise every commit
    /// waits for the slowest disk.
    /// </summary>
    public bool FourAreEnough { get; init; } = true;

    internal int Quorum => !FourAreEnough ? 6 : WriteQuorumOfFour ? 4 : 3;

    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<AuroraRules> Table { get; } = new("Aurora", staged: Staged)
    {
        { nameof(WriteQuorumOfFour), "§2.1",
            "recovery asks the three nodes that lack a record, and a commit is lost",
            AuroraScenes.ThreeCopies },
        { nameof(WaitForVdl), "§4.2.2",
            "recovery ends the log at a gap, and a later commit is lost",
            AuroraScenes.Gap },
        { nameof(TruncateAtConsistencyPoint), "§4.1",
            "half of a mini-transaction survives a crash",
            AuroraScenes.HalfATransfer },
        { nameof(AnnulLateRecords), "§4.3",
            "an old record and a new one have the same number",
            AuroraScenes.LateRecord },
        { nameof(RefuseOldEpoch), "2018",
            "a replaced writer says “done” for a write that nobody will see",
            AuroraScenes.OldWriter },
        { nameof(RepairBeforeServing), "ours",
            "a value is read after one crash and is gone after the next",
            AuroraScenes.CrashAfterCrash },
        { nameof(ReadWhereComplete), "§4.2.3", "a node that missed a record serves an old page", AuroraScenes.Losses },
        { nameof(EvictOnlyDurablePages), "§4.2.3",
            "the writer reads a page back without its own latest change",
            AuroraScenes.Losses },
        { nameof(KeepVersionsInUse), "§4.2.3", "a long read mixes pages from two moments", AuroraScenes.Losses },
        { nameof(ReplicaStopsAtVdl), "§4.2.4",
            "a replica shows a change that the next crash takes back",
            AuroraScenes.HalfATransfer },
        { nameof(WholeMiniTransactions), "§4.2.4", "a replica shows half of a mini-transaction", AuroraScenes.Losses },
        { nameof(LeaseForReads), "ours", "a replaced writer serves old values from its cache", AuroraScenes.OldWriter },
        { nameof(FourAreEnough), "§2.1, §3.1", "every commit waits for the slowest disk", AuroraFigures.CostOfSix },
        new Cure(nameof(RefuseOldEpoch), "the nodes ignore db1's old epoch, so db1 gets no quorum", "acknowledge"),
        new Cure(nameof(WaitForVdl), "c2 hears nothing until the gap is filled", "c2 writes"),
        new Cure(nameof(WriteQuorumOfFour), "a write waits for four copies, so any three nodes include one", "settles"),
    };

    private static Story? Staged(string rule) => rule switch
    {
        nameof(RefuseOldEpoch) => Table.Tell(rule, AuroraStories.OldWriter),
        nameof(WaitForVdl) => AuroraStories.Gap(Table[rule].Without),
        _ => null,
    };
}
