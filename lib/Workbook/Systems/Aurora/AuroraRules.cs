namespace Workbook.Aurora;

/// <summary>
/// Aurora's rules, all switched on. Switch one off and look for a run that goes wrong. Sections are
/// those of the 2017 paper, “2018” is the second Aurora paper, and “ours” marks a rule that we have
/// added.
/// </summary>
public sealed partial record AuroraRules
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

    /// <summary>The number of copies that a record needs under these rules.</summary>
    internal int Quorum
    {
        get
        {
            if (!FourAreEnough) return 6;
            return WriteQuorumOfFour ? 4 : 3;
        }
    }
}
