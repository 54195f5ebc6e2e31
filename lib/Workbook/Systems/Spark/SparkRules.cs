using Workbook.Spark.Apps;

namespace Workbook.Spark;

/// <summary>
/// Spark's own rules. Switch one off to see what it prevents. A program's rules, such as caching,
/// are in <see cref="PageRankRules"/>.
/// </summary>
public sealed partial record SparkRules
{
    /// <summary>All rules switched on.</summary>
    public static SparkRules All { get; } = new();

    /// <summary>
    /// An accumulator counts each partition's updates once, however often the partition is
    /// computed. Without it, the sum is too large after a failure.
    /// </summary>
    public bool CountUpdatesOnce { get; init; } = true;

    /// <summary>
    /// A transformation that groups by key moves nothing if the dataset already has the right
    /// partitioner (§3.2.2, §5.1). Without this rule, every join and grouping shuffles its input.
    /// </summary>
    public bool SkipNeedlessShuffles { get; init; } = true;

    /// <summary>
    /// A full cache evicts a partition of the least recently used dataset, but never of the dataset
    /// that needs the room (§5.3). Without this rule, it evicts the least recently used partition.
    /// A scan of a dataset larger than memory then evicts each partition just before it is needed.
    /// </summary>
    public bool EvictOtherDatasets { get; init; } = true;
}
