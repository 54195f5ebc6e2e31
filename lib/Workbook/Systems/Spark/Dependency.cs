using Workbook.Spark.Shuffle;

namespace Workbook.Spark;

/// <summary>An edge of the lineage graph: a dataset is computed from a parent (§4).</summary>
/// <param name="Parent">The parent dataset.</param>
public abstract record Dependency(Rdd Parent);

/// <summary>
/// A narrow dependency: a partition needs only certain partitions of the parent, and is computed in
/// the same task as those. A lost partition costs only what it was computed from.
/// </summary>
/// <param name="Parent">The parent dataset.</param>
/// <param name="ParentsOf">Maps a partition to the parent's partitions that it needs.</param>
public sealed record NarrowDependency(Rdd Parent, Func<int, IReadOnlyList<int>> ParentsOf) : Dependency(Parent)
{
    /// <summary>Partition p needs partition p.</summary>
    public static NarrowDependency OneToOne(Rdd parent) => new(parent, partition => [partition]);
}

/// <summary>
/// A wide dependency: a partition needs records from every partition of the parent. It ends a
/// stage, because the whole parent must be computed and cut into blocks before any block is
/// fetched.
/// </summary>
public abstract record WideDependency : Dependency
{
    private protected WideDependency(Rdd parent, Partitioner partitioner)
        : base(parent)
    {
        Partitioner = partitioner;
        Shuffle = parent.Context.AllocateShuffleNumber();
    }

    /// <summary>The number of the shuffle in its context, from 0.</summary>
    public int Shuffle { get; }

    /// <summary>Assigns each record to a partition.</summary>
    public Partitioner Partitioner { get; }

    /// <summary>
    /// Computes a partition of the parent and cuts it into blocks, one for each partition.
    /// </summary>
    internal abstract MapOutput RunMapTask(int parentPartition, Scheduling.TaskContext task);
}
