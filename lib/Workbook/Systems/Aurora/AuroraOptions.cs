using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>Aurora's timeouts, intervals and limits.</summary>
public sealed record AuroraOptions
{
    /// <summary>
    /// The time between a database's heartbeats to the control plane; 10 ms by default.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = 10.Milliseconds();

    /// <summary>
    /// The length of a writer's lease, counted from when it sent the heartbeat; 30 ms by default.
    /// </summary>
    public TimeSpan Lease { get; init; } = 30.Milliseconds();

    /// <summary>
    /// The time without heartbeats after which the control plane appoints another writer; 50 ms by
    /// default.
    /// </summary>
    public TimeSpan FailureTimeout { get; init; } = 50.Milliseconds();

    /// <summary>The timeout after which a client or a writer retries; 100 ms by default.</summary>
    public TimeSpan RetryAfter { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The time between two rounds of gossip among the storage nodes; 100 ms by default.
    /// </summary>
    public TimeSpan GossipEvery { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The number of pages that a database caches. It is small, so that pages have to be read
    /// again. The default is 3.
    /// </summary>
    public int CachedPages { get; init; } = 3;

    /// <summary>
    /// The number of records that the writer may issue beyond the durable point (the paper's LAL,
    /// which is 10,000,000); 1,000 by default.
    /// </summary>
    public long LsnAllocationLimit { get; init; } = 1000;

    /// <summary>Whether storage keeps all records, and never folds old ones into pages.</summary>
    internal bool KeepsWholeLog { get; init; }

    /// <summary>Rejects options with which the database would wait forever.</summary>
    internal void Validate()
    {
        if (LsnAllocationLimit < Page.MaxChanges)
            throw new ArgumentException(
                $"LsnAllocationLimit must be {Page.MaxChanges} or more: the split of a leaf writes so many records.");
        if (new[] { HeartbeatInterval, Lease, RetryAfter, GossipEvery }.Min() <= TimeSpan.Zero)
            throw new ArgumentException("Every time in the options must be longer than 0.");
        if (FailureTimeout <= Lease)
            throw new ArgumentException(
                "FailureTimeout must be longer than Lease, or an old writer still answers when another one writes.");
        if (FailureTimeout <= HeartbeatInterval)
            throw new ArgumentException(
                "FailureTimeout must be longer than HeartbeatInterval, or every database seems to be gone.");
    }
}
