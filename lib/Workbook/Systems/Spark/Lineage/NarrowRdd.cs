using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Lineage;

/// <summary>
/// A dataset whose partition p is a function of its parent's partition p: map, filter, flatMap,
/// sample, and the operations built on them.
/// </summary>
internal sealed class NarrowRdd<T, TResult> : Rdd<TResult>
{
    private readonly Rdd<T> _parent;
    private readonly Func<IEnumerable<T>, OperationScope, IEnumerable<TResult>> _transform;

    public NarrowRdd(
        Rdd<T> parent, string operation, Func<IEnumerable<T>, OperationScope, IEnumerable<TResult>> transform,
        bool keepsPartitioner)
        : base(parent.Context, operation, parent.Partitions, NarrowDependency.OneToOne(parent))
    {
        _parent = parent;
        _transform = transform;
        if (keepsPartitioner) Partitioner = parent.Partitioner;
    }

    /// <summary>Whether its function neither changes nor keeps the parent's records.</summary>
    public bool OnlyReads { get; init; }

    internal override IEnumerable<TResult> Compute(int partition, TaskContext task)
    {
        var scope = task.CreateScope(this, partition);
        var records = OnlyReads ? _parent.ReadWithoutCopying(partition, task) : _parent.Read(partition, task);
        return _transform(scope.Consume(records), scope);
    }
}

/// <summary>The partitions of several datasets, one dataset's after the other's.</summary>
internal sealed class UnionRdd<T>(IReadOnlyList<Rdd<T>> parents)
    : Rdd<T>(
        parents[0].Context,
        "union",
        parents.Sum(parent => parent.Partitions),
        [.. parents.Select((parent, parentIndex) => CreateDependency(parents, parentIndex))])
{
    internal override IEnumerable<T> Compute(int partition, TaskContext task)
    {
        var parentIndex = 0;
        while (partition >= parents[parentIndex].Partitions)
        {
            partition -= parents[parentIndex].Partitions;
            parentIndex++;
        }

        return parents[parentIndex].Read(partition, task);
    }

    private static NarrowDependency CreateDependency(IReadOnlyList<Rdd<T>> parents, int parentIndex)
    {
        var firstPartition = parents.Take(parentIndex).Sum(parent => parent.Partitions);
        var count = parents[parentIndex].Partitions;
        return new NarrowDependency(parents[parentIndex], ParentsOf);

        IReadOnlyList<int> ParentsOf(int partition)
        {
            var parentPartition = partition - firstPartition;
            return parentPartition >= 0 && parentPartition < count ? [parentPartition] : [];
        }
    }
}

/// <summary>
/// All pairs of records. The pairs from left partition l and right partition r are in partition l ×
/// right.Partitions + r. The right side is held in memory while the left side streams by.
/// </summary>
internal sealed class CartesianRdd<TLeft, TRight>(Rdd<TLeft> left, Rdd<TRight> right)
    : Rdd<(TLeft Left, TRight Right)>(
        left.Context,
        "cartesian",
        checked(left.Partitions * right.Partitions),
        new NarrowDependency(left, partition => [partition / right.Partitions]),
        new NarrowDependency(right, partition => [partition % right.Partitions]))
{
    internal override IEnumerable<(TLeft Left, TRight Right)> Compute(int partition, TaskContext task)
    {
        var rightRecords = right.Read(partition % right.Partitions, task).ToArray();
        var leftRecords = left.Read(partition / right.Partitions, task);
        var pairs = from leftRecord in leftRecords
                    from rightRecord in rightRecords
                    select (leftRecord, rightRecord);
        return task.CreateScope(this, partition).Produce(() => pairs);
    }
}
