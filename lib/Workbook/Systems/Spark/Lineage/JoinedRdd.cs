using System.Collections.Immutable;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark.Lineage;

/// <summary>Builds a join's result from a left value and its match, if it has one.</summary>
internal delegate TResult JoinResultBuilder<TLeft, TRight, TResult>(TLeft left, TRight? right, bool hasMatch);

/// <summary>
/// Joins two datasets with the same partitioner, partition by partition. The right side is held in
/// a table while the left side streams by. This is a hash join.
/// </summary>
/// <param name="left">The left side. Its order is kept.</param>
/// <param name="right">The right side, partitioned like the left.</param>
/// <param name="operation">The transformation.</param>
/// <param name="buildResult">Builds a result from two values.</param>
/// <param name="isLeftOuter">Whether left records without a match are in the result.</param>
internal sealed class JoinedRdd<TKey, TLeft, TRight, TResult>(
    Rdd<(TKey Key, TLeft Value)> left,
    Rdd<(TKey Key, TRight Value)> right,
    string operation,
    JoinResultBuilder<TLeft, TRight, TResult> buildResult,
    bool isLeftOuter)
    : Rdd<(TKey Key, TResult Value)>(
        left.Context, operation, left.Partitions, NarrowDependency.OneToOne(left), NarrowDependency.OneToOne(right))
{
    internal override IEnumerable<(TKey Key, TResult Value)> Compute(int partition, TaskContext task)
    {
        var rightValuesByKey = new Combiner<TKey, List<TRight>?>();
        foreach (var (key, value) in right.Read(partition, task))
        {
            ref var values = ref rightValuesByKey.GetOrAddSlot(key, out _);
            values ??= [];
            values.Add(value);
        }

        var scope = task.CreateScope(this, partition);
        return JoinRecords(scope.Consume(left.Read(partition, task)), rightValuesByKey);
    }

    internal static JoinedRdd<TKey, TLeft, TRight, TResult> Of(
        Rdd<(TKey Key, TLeft Value)> left,
        Rdd<(TKey Key, TRight Value)> right,
        string operation,
        JoinResultBuilder<TLeft, TRight, TResult> buildResult,
        bool isLeftOuter) =>
        new(left, right, operation, buildResult, isLeftOuter) { Partitioner = left.Partitioner };

    private IEnumerable<(TKey Key, TResult Value)> JoinRecords(
        IEnumerable<(TKey Key, TLeft Value)> leftRecords, Combiner<TKey, List<TRight>?> rightValuesByKey)
    {
        foreach (var (key, value) in leftRecords)
        {
            if (rightValuesByKey.TryGet(key, out var matches))
            {
                foreach (var match in matches!) yield return (key, buildResult(value, match, hasMatch: true));
            }
            else if (isLeftOuter)
            {
                yield return (key, buildResult(value, default, hasMatch: false));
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
        var leftValuesByKey = GroupedRdd<TKey, TLeft>.Group([left.Read(partition, task).ToArray()]);
        var rightValuesByKey = GroupedRdd<TKey, TRight>.Group([right.Read(partition, task).ToArray()]);
        var table = new Combiner<TKey, (ImmutableArray<TLeft> Left, ImmutableArray<TRight> Right)>();
        foreach (var (key, values) in leftValuesByKey) table.GetOrAddSlot(key, out _) = (values, []);
        foreach (var (key, values) in rightValuesByKey)
        {
            ref var sides = ref table.GetOrAddSlot(key, out var isKnown);
            sides = (isKnown ? sides.Left : [], values);
        }

        return table.ToArray();
    }
}
