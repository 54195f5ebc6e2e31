using System.Collections.Immutable;
using Workbook.Spark.Lineage;

namespace Workbook.Spark;

/// <content> Two datasets of pairs brought together by key. Each side is moved to its key's
/// partition first, unless it is there: of two datasets with equal partitioners nothing is moved.
/// </content>
public static partial class PairRdd
{
    /// <summary>
    /// Pairs up the records of two datasets that have the same key. Keys that only one side has are
    /// left out.
    /// </summary>
    /// <param name="left">The side whose order is kept, and whose partitioner is taken if it has
    /// one.</param>
    /// <param name="right">The other side.</param>
    /// <param name="partitions">
    /// The number of partitions. The default is that of a side with a partitioner, or else that of
    /// the left side.
    /// </param>
    public static Rdd<(TKey Key, (TLeft Left, TRight Right) Value)> Join<TKey, TLeft, TRight>(
        this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(right);
        return left.Join(right, Common(left, right, partitions));
    }

    /// <inheritdoc cref="Join{TKey, TLeft, TRight}(Rdd{ValueTuple{TKey, TLeft}}, Rdd{ValueTuple{TKey, TRight}}, int?)"/>
    public static Rdd<(TKey Key, (TLeft Left, TRight Right) Value)> Join<TKey, TLeft, TRight>(
        this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, Partitioner partitioner)
    {
        ArgumentNullException.ThrowIfNull(right);
        RefuseUnhashed<TKey>("join", left);
        return JoinedRdd<TKey, TLeft, TRight, (TLeft Left, TRight Right)>.Of(
            left.PartitionBy(partitioner),
            right.PartitionBy(partitioner),
            "join",
            (value, other, _) => (value, other!),
            wantsAllOfLeft: false);
    }

    /// <summary>
    /// A join that also keeps the left records without a match, with <c>Found</c> false.
    /// </summary>
    public static Rdd<(TKey Key, (TLeft Left, TRight? Right, bool Found) Value)> LeftOuterJoin<TKey, TLeft, TRight>(
        this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(right);
        RefuseUnhashed<TKey>("leftOuterJoin", left);
        var partitioner = Common(left, right, partitions);
        var (lefts, rights) = (left.PartitionBy(partitioner), right.PartitionBy(partitioner));
        return JoinedRdd<TKey, TLeft, TRight, (TLeft Left, TRight? Right, bool Found)>.Of(
            lefts, rights, "leftOuterJoin", (value, other, isFound) => (value, other, isFound), wantsAllOfLeft: true);
    }

    /// <summary>All values of each key on both sides.</summary>
    public static Rdd<
        (TKey Key, (ImmutableArray<TLeft> Left, ImmutableArray<TRight> Right) Value)> CoGroup<TKey, TLeft, TRight>(
            this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(right);
        RefuseUnhashed<TKey>("cogroup", left);
        var partitioner = Common(left, right, partitions);
        return CoGroupedRdd<TKey, TLeft, TRight>.Of(left.PartitionBy(partitioner), right.PartitionBy(partitioner));
    }

    private static Partitioner Common(Rdd left, Rdd right, int? partitions) =>
        partitions is { } given
            ? new HashPartitioner(given)
            : left.Partitioner ?? right.Partitioner ?? new HashPartitioner(left.Partitions);
}
