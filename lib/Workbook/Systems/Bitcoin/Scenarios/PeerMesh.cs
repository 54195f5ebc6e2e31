using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// Chooses random connections between peers. Each peer opens a few, and messages go both ways (§5,
/// "best effort").
/// </summary>
internal static class PeerMesh
{
    /// <summary>Each peer's neighbors, ascending; all peers can be reached from any.</summary>
    /// <param name="peerCount">The number of peers.</param>
    /// <param name="links">The number of connections that each peer opens, 1 or more.</param>
    /// <param name="random">Chooses the neighbors.</param>
    public static int[][] ChooseNeighbors(int peerCount, int links, Rng random)
    {
        var neighbors = Enumerable.Range(0, peerCount).Select(_ => new SortedSet<int>()).ToArray();
        int[] order = [.. Enumerable.Range(0, peerCount)];
        random.Shuffle(order.AsSpan());

        // One path through all peers keeps the network connected. The other links are random.
        for (var position = 1; position < peerCount; position++) Connect(order[position - 1], order[position]);
        for (var peer = 0; peer < peerCount; peer++)
        {
            var wantedLinks = Math.Min(links, peerCount - 1);

            // The path counts as the peer's first link.
            var openedLinks = 1;
            while (openedLinks < wantedLinks && neighbors[peer].Count < peerCount - 1)
            {
                var other = random.Next(peerCount);
                if (other == peer || neighbors[peer].Contains(other)) continue;
                Connect(peer, other);
                openedLinks++;
            }
        }

        return [.. neighbors.Select(set => set.ToArray())];

        void Connect(int opener, int other)
        {
            neighbors[opener].Add(other);
            neighbors[other].Add(opener);
        }
    }
}
