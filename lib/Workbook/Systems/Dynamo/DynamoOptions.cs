using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>The quorums and timeouts of Dynamo. (N, R, W) is (3, 2, 2), as in §6.</summary>
public sealed record DynamoOptions
{
    /// <summary>The number of nodes that store each key; 3 by default.</summary>
    public int N { get; init; } = 3;

    /// <summary>The number of nodes that must answer a get, 1 to N; 2 by default.</summary>
    public int R { get; init; } = 2;

    /// <summary>The number of nodes that must store a put, 1 to N; 2 by default.</summary>
    public int W { get; init; } = 2;

    /// <summary>
    /// The number of random tokens (positions on the ring) per node, 1 to 1,024. By default, the
    /// nodes that the cluster boots with have one token each, evenly spaced. The keys “cart” and
    /// “x” then live on the first N nodes.
    /// </summary>
    public int? Tokens { get; init; }

    /// <summary>
    /// The time for which a node waits for another. It must exceed a round trip. The default is
    /// 100 ms.
    /// </summary>
    public TimeSpan Timeout { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The time between a fallback node's attempts to reach a replica (§4.6); 250 ms by default.
    /// </summary>
    public TimeSpan HandOffEvery { get; init; } = 250.Milliseconds();

    /// <summary>
    /// The time between a node's comparisons with its peers (§4.7); 1 s by default.
    /// </summary>
    public TimeSpan CompareEvery { get; init; } = 1.Seconds();

    /// <summary>The time between a node's rounds of gossip (§4.8.1); 1 s by default.</summary>
    public TimeSpan GossipEvery { get; init; } = 1.Seconds();

    /// <summary>Says why these options make no sense on so many nodes; null if they do.</summary>
    internal string? FindMistake(int nodes)
    {
        if (N < 1) return "Every key needs a replica: give an N of at least 1.";
        if (N > nodes) return $"N = {N} copies need as many nodes: keep N between 1 and {nodes}.";
        if (R < 1 || R > N) return $"A get can't wait for R = {R} of N = {N} copies: keep R between 1 and N.";
        if (W < 1 || W > N) return $"A put can't wait for W = {W} of N = {N} copies: keep W between 1 and N.";
        if (Tokens is < 1 or > 1024) return "Give each node 1 to 1,024 tokens.";
        return null;
    }
}
