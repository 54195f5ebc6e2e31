using Workbook.Sim;

namespace Workbook.Spark.Apps;

/// <summary>
/// Random graphs whose degrees are as skewed as the web's (Chakrabarti, Zhan, Faloutsos:
/// <em>R-MAT</em>, SDM 2004). The link matrix is split into quarters recursively. A link falls into
/// the upper left quarter with probability 0.57, the upper right or lower left with 0.19 each, and
/// the lower right with 0.05.
/// </summary>
public static class Rmat
{
    /// <summary>
    /// Each block of this many links has its own random stream, so the links do not depend on the
    /// partitioning.
    /// </summary>
    private const int Block = 1024;

    /// <summary>
    /// Generates the links, which are the same for a given seed regardless of the number of
    /// partitions. Some are duplicates, and some lead from a page to itself.
    /// </summary>
    /// <param name="spark">The context that gets the dataset.</param>
    /// <param name="nodes">The number of pages, a power of two. Pages are numbered from 0.</param>
    /// <param name="edges">The number of links.</param>
    /// <param name="seed">Selects the graph.</param>
    /// <param name="partitions">The number of partitions. The default is the context's.</param>
    /// <exception cref="SparkException">
    /// The number of pages is not a power of two, or the number of links is negative.
    /// </exception>
    public static Rdd<(int From, int To)> Edges(
        SparkContext spark, int nodes = 1 << 20, int edges = 10_000_000, ulong seed = 1, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(spark);
        if (!int.IsPow2(nodes))
            throw new SparkException(
                $"R-MAT halves the pages again and again, so their number must be a power of two; {nodes} is none.");
        if (edges < 0) throw new SparkException($"A graph cannot have {edges} links.");
        var parts = partitions ?? spark.Options.Partitions;
        var blocks = (edges / Block) + 1L;
        return spark.Generate(parts, Drawn, bytes: 2L * sizeof(int) * edges / Math.Max(1, parts));

        IEnumerable<(int From, int To)> Drawn(int partition)
        {
            for (var block = blocks * partition / parts; block < blocks * (partition + 1) / parts; block++)
            {
                var random = new Rng(seed).Fork(block);
                for (var left = Math.Min(Block, edges - (block * Block)); left > 0; left--)
                    yield return Edge(random, nodes);
            }
        }
    }

    private static (int From, int To) Edge(Rng random, int nodes)
    {
        const uint UpperLeft = (uint)(0.57 * uint.MaxValue);
        const uint UpperRight = (uint)(0.76 * uint.MaxValue);
        const uint LowerLeft = (uint)(0.95 * uint.MaxValue);
        var (from, to, bits) = (0, 0, 0UL);
        for (var (level, isFirst) = (1, true); level < nodes; (level, isFirst) = (level << 1, !isFirst))
        {
            // One draw of 64 bits is enough for two levels.
            bits = isFirst ? random.NextUInt64() : bits >> 32;
            var quarter = (uint)bits;
            if (quarter >= UpperRight) from |= level;
            if (quarter >= LowerLeft || (quarter >= UpperLeft && quarter < UpperRight)) to |= level;
        }

        return (from, to);
    }
}
