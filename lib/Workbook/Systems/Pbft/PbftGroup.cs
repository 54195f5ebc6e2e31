using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>The replicas, and the numbers of them that must agree (§3).</summary>
/// <param name="Replicas">Their names, in the order in which they become primary.</param>
/// <param name="F">The most replicas that may be faulty.</param>
/// <param name="Quorum">
/// The votes that a replica waits for. f replicas may never vote, so it is at most n − f. Two such
/// quorums share n − 2f replicas, which include an honest one only if n is at least 3f + 1.
/// </param>
public sealed record PbftGroup(IReadOnlyList<NodeId> Replicas, int F, int Quorum)
{
    /// <summary>The replicas take turns, so at most f primaries in a row are faulty (§4).</summary>
    /// <remarks>The unsigned remainder is a valid index even for a liar's negative view.</remarks>
    public NodeId PrimaryOf(long view) => Replicas[(int)((ulong)view % (ulong)Replicas.Count)];
}

/// <summary>The timeouts and sizes of PBFT.</summary>
public sealed record PbftOptions
{
    /// <summary>
    /// The time after which a client sends its request to all replicas (§4.1); 60 ms by default.
    /// </summary>
    public TimeSpan RetryAfter { get; init; } = 60.Milliseconds();

    /// <summary>
    /// The time for which a replica waits for a request to execute (§4.4); 100 ms by default.
    /// </summary>
    public TimeSpan ViewTimeout { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The time between two <see cref="Status"/> messages of a replica; 50 ms by default.
    /// </summary>
    public TimeSpan StatusEvery { get; init; } = 50.Milliseconds();

    /// <summary>
    /// A replica takes a checkpoint after this many sequence numbers; at least 1. The paper
    /// suggests 100. The default is 4.
    /// </summary>
    public int CheckpointEvery { get; init; } = 4;

    /// <summary>The distance between the low and the high water mark (§4.3).</summary>
    public long Window => 2L * CheckpointEvery;
}
