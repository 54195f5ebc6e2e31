namespace Workbook.Spark;

/// <summary>
/// Places items side by side in a given order, with minimum distances, and as near to their
/// preferred positions as possible (least squares). Neighbours that would come too close are
/// pooled, and each pool moves to its members' weighted mean. This is isotonic regression.
/// </summary>
internal static class RowSpacing
{
    /// <param name="wanted">The preferred position of each item's middle.</param>
    /// <param name="weights">The weight of each preference, above 0.</param>
    /// <param name="apart">The least distance of the middle of the i-th from that of the one before
    /// it; the first entry is not read.</param>
    public static double[] Place(
        IReadOnlyList<double> wanted, IReadOnlyList<double> weights, IReadOnlyList<double> apart)
    {
        var offsets = new double[wanted.Count];
        var pools = new List<(double Sum, double Weight, int Count)>();
        for (var i = 0; i < wanted.Count; i++)
        {
            offsets[i] = i == 0 ? 0 : offsets[i - 1] + apart[i];
            var pool = (Sum: (wanted[i] - offsets[i]) * weights[i], Weight: weights[i], Count: 1);
            while (pools.Count > 0 && pools[^1].Sum / pools[^1].Weight >= pool.Sum / pool.Weight)
            {
                pool = (pool.Sum + pools[^1].Sum, pool.Weight + pools[^1].Weight, pool.Count + pools[^1].Count);
                pools.RemoveAt(pools.Count - 1);
            }

            pools.Add(pool);
        }

        var placed = new double[wanted.Count];
        var next = 0;
        foreach (var (sum, weight, count) in pools)
        {
            for (var end = next + count; next < end; next++) placed[next] = sum / weight + offsets[next];
        }

        return placed;
    }
}
