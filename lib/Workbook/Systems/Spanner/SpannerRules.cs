namespace Workbook.Spanner;

/// <summary>
/// Spanner's rules, all switched on. Switch one off and look for a run that goes wrong.
/// </summary>
/// <remarks>The source “L13” is lecture 13.</remarks>
public sealed partial record SpannerRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly SpannerRules All = new();

    /// <summary>
    /// A leader says "done" only when the write's timestamp has certainly passed (§4.1.2).
    /// Otherwise a read misses a write that finished before the read began.
    /// </summary>
    public bool CommitWait { get; init; } = true;

    /// <summary>
    /// A reader takes the latest possible time as its timestamp (§4.1.4, L13). Otherwise a reader
    /// with a slow clock misses a finished write.
    /// </summary>
    public bool ReadAtLatest { get; init; } = true;

    /// <summary>
    /// A replica answers only when it has every write up to the read's timestamp (§4.1.3).
    /// Otherwise a replica that lags behind returns an old value.
    /// </summary>
    public bool WaitForSafeTime { get; init; } = true;

    /// <summary>
    /// A prepared transaction holds back all later reads until it is decided (§4.1.3). Otherwise a
    /// reader misses a transaction that then commits with an earlier timestamp.
    /// </summary>
    public bool PreparedHoldsSafeTime { get; init; } = true;

    /// <summary>
    /// A commit timestamp is at least as late as every prepare timestamp (§4.2.1). Otherwise a
    /// write gets a timestamp for which another group has already answered reads.
    /// </summary>
    public bool CommitAfterPrepares { get; init; } = true;

    /// <summary>
    /// A leader's timestamps only grow (§4.1.2). Otherwise a leader stamps a write with a time that
    /// has already been read.
    /// </summary>
    public bool MonotonicTimestamps { get; init; } = true;

    /// <summary>
    /// A read-only transaction reads all records at one timestamp (L13). Otherwise a reader sees
    /// one account before a transfer and the other after it.
    /// </summary>
    public bool ReadSnapshots { get; init; } = true;

    /// <summary>
    /// A group aborts a transaction that has lost its locks (L13). Otherwise two transactions
    /// change the same old value, and one update is lost.
    /// </summary>
    public bool RefuseLostLocks { get; init; } = true;

    /// <summary>
    /// An older transaction takes locks away from a younger one (§4.2.1). Otherwise two
    /// transactions wait for each other forever.
    /// </summary>
    public bool WoundWait { get; init; } = true;

    /// <summary>
    /// An idle leader advances the safe time when a replica asks (§4.2.4). Otherwise a reader waits
    /// for a write that never comes.
    /// </summary>
    public bool AdvanceWhenIdle { get; init; } = true;
}
