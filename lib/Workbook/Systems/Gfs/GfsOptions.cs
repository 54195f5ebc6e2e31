using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Sizes and times, with the paper's section where it gives a value. The paper has chunks of 64 MB
/// and blocks of 64 KB. Ours are a thousand times smaller.
/// </summary>
public sealed record GfsOptions
{
    private readonly TimeSpan? _mutationTimeout;

    /// <summary>Bytes in a chunk, above 0; 65,536 by default.</summary>
    public int ChunkSize { get; init; } = 65_536;

    /// <summary>Bytes under one checksum, above 0 (§5.2); 64 by default.</summary>
    public int BlockSize { get; init; } = 64;

    /// <summary>The number of replicas per chunk, 1 or more; 3 by default.</summary>
    public int Replicas { get; init; } = 3;

    /// <summary>The length of a primary's lease (§3.1); 60 s by default.</summary>
    public TimeSpan Lease { get; init; } = 60.Seconds();

    /// <summary>
    /// The time for which a deleted file can be restored (§4.4); 72 h by default.
    /// </summary>
    public TimeSpan KeepDeleted { get; init; } = 72.Hours();

    /// <summary>The time between a server's heartbeats; 1 s by default.</summary>
    public TimeSpan HeartbeatInterval { get; init; } = 1.Seconds();

    /// <summary>
    /// The time for which clients cache chunk locations (§2.7.1); 60 s by default.
    /// </summary>
    public TimeSpan CacheFor { get; init; } = 60.Seconds();

    /// <summary>The timeout for a reply; 1 s by default.</summary>
    public TimeSpan RpcTimeout { get; init; } = 1.Seconds();

    /// <summary>
    /// The time for which a client retries a mutation. It should outlast a dead primary's lease.
    /// The default is two leases, and at least 2 min.
    /// </summary>
    public TimeSpan MutationTimeout
    {
        get => _mutationTimeout ?? (Lease > 1.Minutes() ? 2 * Lease : 2.Minutes());
        init => _mutationTimeout = value;
    }

    /// <summary>
    /// The longest write that is one operation; 1,024 bytes by default. A longer write is split,
    /// and other writes may come between its parts (§3.1).
    /// </summary>
    public int MaxWriteSize { get; init; } = 1024;

    /// <summary>
    /// The largest record: a quarter of a chunk, so that little is lost to padding (§3.3).
    /// </summary>
    public int MaxRecordSize => ChunkSize / 4;

    /// <summary>The time without heartbeats after which a server counts as down.</summary>
    internal TimeSpan FailureTimeout => 3 * HeartbeatInterval;

    /// <summary>
    /// The time that the master waits for a lease to end, because a clock may be 10 % slow.
    /// </summary>
    internal TimeSpan LongestLease => 1.1 * Lease;

    /// <summary>Rejects options that cannot work.</summary>
    internal GfsOptions Validate()
    {
        // A record may fill a quarter of a chunk, which must be at least one byte.
        RequireAtLeast(4, ChunkSize, nameof(ChunkSize));
        RequireAtLeast(1, BlockSize, nameof(BlockSize));
        RequireAtLeast(1, Replicas, nameof(Replicas));
        RequireAtLeast(1, MaxWriteSize, nameof(MaxWriteSize));
        (string Name, TimeSpan Time)[] times =
        [
            (nameof(Lease), Lease), (nameof(HeartbeatInterval), HeartbeatInterval),
            (nameof(RpcTimeout), RpcTimeout), (nameof(MutationTimeout), MutationTimeout),
        ];
        foreach (var (name, time) in times)
        {
            if (time <= TimeSpan.Zero) throw new ArgumentException($"{name} is {time}: give it more than no time.");
        }

        return this;
    }

    private static void RequireAtLeast(int minimum, int value, string name)
    {
        if (value < minimum) throw new ArgumentException($"{name} is {value}: give {minimum} or more.");
    }
}
