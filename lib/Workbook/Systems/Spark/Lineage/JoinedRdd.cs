using System.Collections.Immutable;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark.Lineage;

/// <summary>
/// Joins two datasets with the same partitioner, partition by partition. The right side is held in
/// a table while the left side streams by.
/// </summary>
/// <param name="left">The left side. Its order is kept.</param>
/// <param name="right">The right side, partitioned like the left.</param>
/// <param name="operation">The transformation.</param>
/// <param name="pair">
/// Builds a result from two values. Its flag is false if the left record has no match.
/// </param>
/// <param name="wantsAllOfLeft">Whether left records without a match are in the result.</param>
internal sealed class JoinedRdd<TKey, TLeft, TRight, TResult>(
    Rdd<(TKey Key, TLeft Value)> left,
    Rdd<(TKey Key, TRight Value)> right,
    string operation,
    Func<TLeft, TRight?, bool, TResult> pair,
    bool wantsAllOfLeft)
    : Rdd<(TKey Key, TResult Value)>(
        left.Context, operation, left.Partitions, NarrowDependency.OneToOne(left), NarrowDependency.OneToOne(right))
{
    internal override IEnumerable<(TKey Key, TResult Value)> Compute(int partition, TaskContext task)
    {
        var rights = new Combiner<TKey, List<TRight>?>();
        foreach (var (key, value) in right.Read(partition, task)) (rights.At(key, out _) ??= []).Add(value);
        return Joined(task.At(this, partition).Consume(left.Read(partition, task)), rights);
    }

    internal static JoinedRdd<TKey, TLeft, TRight, TResult> Of(
        Rdd<(TKey Key, TLeft Value)> left,
        Rdd<(TKey Key, TRight Value)> right,
        string operation,
        Func<TLeft, TRight?, bool, TResult> pair,
        bool wantsAllOfLeft) =>
        new(left, right, operation, pair, wantsAllOfLeft) { Partitioner = left.Partitioner };

    private IEnumerable<(TKey Key, TResult Value)> Joined(
        IEnumerable<(TKey Key, TLeft Value)> lefts, Combiner<TKey, List<TRight>?> rights)
    {
        foreach (var (key, value) in lefts)
        {
            if (rights.TryGet(key, out var matches))
            {
                foreach (var match in matches!) yield return (key, pair(value, match, true));
            }
            else if (wantsAllOfLeft)
            {
                yield return (key, pair(value, default, false));
            }
        }
    }
}

/// <summary>
/// Groups the values of two datasets with the same partitioner by key: <c>cogroup</c>. The left
/// side's keys come first.
/// </summary>
internal sealed class CoGroupedRdd<TKey, TLeft, TRight>(
    Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right)
    : Rdd<(TKey Key, (ImmutableArray<TLeft> Left, ImmutableArray<TRight> Right) Value)>(
        left.Context, "cogroup", left.Partitions, NarrowDependency.OneToOne(left), NarrowDependency.OneToOne(right))
{
    internal static CoGroupedRdd<TKey, TLeft, TRight> Of(
        Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right) =>
        new(left, right) { Partitioner = left.Partitioner };

    internal override IEnumerable<(TKey Key, (ImmutableArray<TLeft> Left, ImmutableArray<TRight> Right) Value)> Compute(
        int partition, TaskContext task)
    {
        var lefts = GroupedRdd<TKey, TLeft>.Group([left.Read(partition, task).ToArray()]);
        var rights = GroupedRdd<TKey, TRight>.Group([right.Read(partition, task).ToArray()]);
        var table = new Combiner<TKey, (ImmutableArray<TLeft> Left, ImmutableArray<TRight> Right)>();
        foreach (var (key, values) in lefts) table.At(key, out _) = (values, []);
        foreach (var (key, values) in rights)
        {
            ref var both = ref table.At(key, out var isKnown);
            both = (isKnown ? both.Left : [], values);
        }

        return table.ToArray();
    }
}
