using Workbook.Spark.Readers;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Lineage;

/// <summary>
/// A dataset whose partition p is a function of its parent's partition p: map, filter, flatMap,
/// sample, and the operations built on them.
/// </summary>
internal sealed class NarrowRdd<T, TResult> : Rdd<TResult>
{
    private readonly Rdd<T> _parent;
    private readonly Func<Reader<T>, Site, Reader<TResult>> _open;

    public NarrowRdd(
        Rdd<T> parent, string operation, Func<Reader<T>, Site, Reader<TResult>> open, bool keepsPartitioner = false)
        : base(parent.Context, operation, parent.Partitions, NarrowDependency.OneToOne(parent))
    {
        (_parent, _open) = (parent, open);
        if (keepsPartitioner) Partitioner = parent.Partitioner;
    }

    internal override Reader<TResult> Compute(int partition, TaskContext task) =>
        _open(_parent.Read(partition, task), task.At(this, partition));
}

/// <summary>The partitions of several datasets, one dataset's after the other's.</summary>
internal sealed class UnionRdd<T>(IReadOnlyList<Rdd<T>> parents)
    : Rdd<T>(
        parents[0].Context,
        "union",
        parents.Sum(parent => parent.Partitions),
        [.. parents.Select((parent, at) => Of(parents, at))])
{
    internal override Reader<T> Compute(int partition, TaskContext task)
    {
        var at = 0;
        while (partition >= parents[at].Partitions) partition -= parents[at++].Partitions;
        return parents[at].Read(partition, task);
    }

    private static NarrowDependency Of(IReadOnlyList<Rdd<T>> parents, int at)
    {
        var first = parents.Take(at).Sum(parent => parent.Partitions);
        var count = parents[at].Partitions;
        return new NarrowDependency(
            parents[at], partition => partition >= first && partition < first + count ? [partition - first] : []);
    }
}

/// <summary>
/// All pairs of records, with one partition per pair of partitions. The right side is held in
/// memory while the left side streams by.
/// </summary>
internal sealed class CartesianRdd<TLeft, TRight>(Rdd<TLeft> left, Rdd<TRight> right)
    : Rdd<(TLeft Left, TRight Right)>(
        left.Context,
        "cartesian",
        checked(left.Partitions * right.Partitions),
        new NarrowDependency(left, partition => [partition / right.Partitions]),
        new NarrowDependency(right, partition => [partition % right.Partitions]))
{
    internal override Reader<(TLeft Left, TRight Right)> Compute(int partition, TaskContext task)
    {
        var site = task.At(this, partition);
        return new SequenceReader<(TLeft Left, TRight Right)>(Pairs, site);

        IEnumerable<(TLeft Left, TRight Right)> Pairs()
        {
            using var rights = right.Read(partition % right.Partitions, task);
            var others = rights.Drain();
            using var lefts = left.Read(partition / right.Partitions, task);
            foreach (var record in lefts.AsEnumerable(site))
            {
                foreach (var other in others) yield return (record, other);
            }
        }
    }
}
