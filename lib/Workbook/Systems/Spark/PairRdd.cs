using System.Collections.Immutable;
using Workbook.Data;
using Workbook.Spark.Lineage;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark;

/// <summary>
/// Transformations and actions of key/value pairs (Table 2). Grouping by key needs a shuffle,
/// unless the dataset already has the right partitioner.
/// </summary>
/// <remarks>
/// A key must be plain data whose hash is the same on every machine: numbers, texts, tuples and
/// records of these.
/// </remarks>
public static class PairRdd
{
    /// <summary>The keys.</summary>
    public static Rdd<TKey> Keys<TKey, TValue>(this Rdd<(TKey Key, TValue Value)> pairs) =>
        pairs.Map("keys", pair => pair.Key);

    /// <summary>The values.</summary>
    public static Rdd<TValue> Values<TKey, TValue>(this Rdd<(TKey Key, TValue Value)> pairs) =>
        pairs.Map("values", pair => pair.Value);

    /// <summary>Transforms each value. The keys and the partitioner stay the same.</summary>
    public static Rdd<(TKey Key, TResult Value)> MapValues<TKey, TValue, TResult>(
        this Rdd<(TKey Key, TValue Value)> pairs, Func<TValue, TResult> map)
    {
        ArgumentNullException.ThrowIfNull(map);
        return pairs.Map("mapValues", pair => (pair.Key, map(pair.Value)), keepsPartitioner: true);
    }

    /// <summary>
    /// Moves each record to its key's partition. A dataset that already has this partitioner is
    /// returned unchanged.
    /// </summary>
    public static Rdd<(TKey Key, TValue Value)> PartitionBy<TKey, TValue>(
        this Rdd<(TKey Key, TValue Value)> pairs, Partitioner partitioner)
    {
        if (CanSkipShuffle(pairs, partitioner)) return pairs;
        return new RepartitionedRdd<TKey, TValue>(new("partitionBy", pairs, partitioner));
    }

    /// <summary>
    /// Groups the values by key. To sum or count them, use <see cref="ReduceByKey{TKey,
    /// TValue}(Rdd{ValueTuple{TKey, TValue}}, Func{TValue, TValue, TValue}, int?)"/>, which moves
    /// far less data.
    /// </summary>
    public static Rdd<(TKey Key, ImmutableArray<TValue> Value)> GroupByKey<TKey, TValue>(
        this Rdd<(TKey Key, TValue Value)> pairs, int? partitions = null) =>
        pairs.GroupByKey(ChoosePartitioner(partitions, pairs));

    /// <inheritdoc cref="GroupByKey{TKey, TValue}(Rdd{ValueTuple{TKey, TValue}}, int?)"/>
    public static Rdd<(TKey Key, ImmutableArray<TValue> Value)> GroupByKey<TKey, TValue>(
        this Rdd<(TKey Key, TValue Value)> pairs, Partitioner partitioner)
    {
        CheckKeyType<TKey>("groupByKey", pairs);
        if (!CanSkipShuffle(pairs, partitioner))
            return new GroupedRdd<TKey, TValue>(new("groupByKey", pairs, partitioner));
        return pairs.MapPartitions(
            "groupByKey",
            (records, _) => GroupedRdd<TKey, TValue>.Group(blocks: [records.ToArray()]),
            keepsPartitioner: true);
    }

    /// <summary>
    /// Combines the values of each key into one, with a function that is associative and
    /// commutative. Map tasks combine their own values before any data is moved.
    /// </summary>
    public static Rdd<(TKey Key, TValue Value)> ReduceByKey<TKey, TValue>(
        this Rdd<(TKey Key, TValue Value)> pairs, Func<TValue, TValue, TValue> reduce, int? partitions = null) =>
        pairs.ReduceByKey(reduce, ChoosePartitioner(partitions, pairs));

    /// <inheritdoc cref="ReduceByKey{TKey, TValue}(Rdd{ValueTuple{TKey, TValue}}, Func{TValue, TValue, TValue}, int?)"/>
    public static Rdd<(TKey Key, TValue Value)> ReduceByKey<TKey, TValue>(
        this Rdd<(TKey Key, TValue Value)> pairs, Func<TValue, TValue, TValue> reduce, Partitioner partitioner)
    {
        ArgumentNullException.ThrowIfNull(reduce);
        CheckKeyType<TKey>("reduceByKey", pairs);
        if (!CanSkipShuffle(pairs, partitioner))
            return new CombinedRdd<TKey, TValue>(new("reduceByKey", pairs, partitioner, reduce));
        return pairs.MapPartitions(
            "reduceByKey", (records, _) => CombinedRdd<TKey, TValue>.Combine(records, reduce), keepsPartitioner: true);
    }

    /// <summary>
    /// Sorts by key across all partitions, with the smallest keys in partition 0. The partition
    /// boundaries come from a sample, which runs a job immediately (as in Spark). Records with the
    /// same key keep their original order.
    /// </summary>
    public static Rdd<(TKey Key, TValue Value)> SortByKey<TKey, TValue>(
        this Rdd<(TKey Key, TValue Value)> pairs, bool ascending = true, int? partitions = null)
    {
        var order = ascending ? KeyOrder<TKey>.Ascending : KeyOrder<TKey>.Descending;
        var rangeCount = partitions ?? pairs.Partitions;
        if (rangeCount < 1)
            throw new SparkException($"A dataset needs at least 1 partition; it was given {rangeCount}.");
        var partitioner = rangeCount == 1
            ? new RangePartitioner<TKey>([], order)
            : RangePartitioner<TKey>.FromSample(KeySample.Of(pairs, rangeCount), rangeCount, order);
        var ranges = new RepartitionedRdd<TKey, TValue>(new("sortByKey", pairs, partitioner));
        return ranges.MapPartitions(
            "sortByKey", (records, _) => records.OrderBy(pair => pair.Key, order), keepsPartitioner: true);
    }

    private static Partitioner ChoosePartitioner(int? partitions, Rdd pairs) =>
        partitions is { } count
            ? new HashPartitioner(count)
            : pairs.Partitioner ?? new HashPartitioner(pairs.Partitions);

    /// <summary>
    /// Whether every record is already in the partition that the partitioner would choose.
    /// </summary>
    private static bool CanSkipShuffle(Rdd pairs, Partitioner partitioner)
    {
        ArgumentNullException.ThrowIfNull(partitioner);
        return pairs.Context.Options.Rules.SkipNeedlessShuffles && partitioner.Equals(pairs.Partitioner);
    }

    /// <summary>
    /// Refuses a bad key type when the transformation is called, before any record is computed.
    /// </summary>
    private static void CheckKeyType<TKey>(string operation, Rdd pairs)
    {
        if (RecordHash.ExplainInvalidKeyType<TKey>() is { } reason)
            throw new SparkException($"{operation} on {pairs.Label}: {reason}");
    }

    // Joins. Each side is moved to its keys' partitions first, unless it is there already.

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
        return left.Join(right, ChooseJoinPartitioner(left, right, partitions));
    }

    /// <inheritdoc cref="Join{TKey, TLeft, TRight}(Rdd{ValueTuple{TKey, TLeft}}, Rdd{ValueTuple{TKey, TRight}}, int?)"/>
    public static Rdd<(TKey Key, (TLeft Left, TRight Right) Value)> Join<TKey, TLeft, TRight>(
        this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, Partitioner partitioner)
    {
        ArgumentNullException.ThrowIfNull(right);
        CheckKeyType<TKey>("join", left);
        return JoinedRdd<TKey, TLeft, TRight, (TLeft Left, TRight Right)>.Of(
            left.PartitionBy(partitioner),
            right.PartitionBy(partitioner),
            "join",
            (value, other, _) => (value, other!),
            isLeftOuter: false);
    }

    /// <summary>
    /// A join that also keeps the left records without a match, with <c>Found</c> false.
    /// </summary>
    public static Rdd<(TKey Key, (TLeft Left, TRight? Right, bool Found) Value)> LeftOuterJoin<TKey, TLeft, TRight>(
        this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(right);
        CheckKeyType<TKey>("leftOuterJoin", left);
        var partitioner = ChooseJoinPartitioner(left, right, partitions);
        var leftSide = left.PartitionBy(partitioner);
        var rightSide = right.PartitionBy(partitioner);
        return JoinedRdd<TKey, TLeft, TRight, (TLeft Left, TRight? Right, bool Found)>.Of(
            leftSide,
            rightSide,
            "leftOuterJoin",
            (value, other, isFound) => (value, other, isFound),
            isLeftOuter: true);
    }

    /// <summary>All values of each key on both sides.</summary>
    public static Rdd<(TKey Key, (ImmutableArray<TLeft> Left, ImmutableArray<TRight> Right) Value)>
        CoGroup<TKey, TLeft, TRight>(
            this Rdd<(TKey Key, TLeft Value)> left, Rdd<(TKey Key, TRight Value)> right, int? partitions = null)
    {
        ArgumentNullException.ThrowIfNull(right);
        CheckKeyType<TKey>("cogroup", left);
        var partitioner = ChooseJoinPartitioner(left, right, partitions);
        return CoGroupedRdd<TKey, TLeft, TRight>.Of(left.PartitionBy(partitioner), right.PartitionBy(partitioner));
    }

    private static Partitioner ChooseJoinPartitioner(Rdd left, Rdd right, int? partitions) =>
        partitions is { } count
            ? new HashPartitioner(count)
            : left.Partitioner ?? right.Partitioner ?? new HashPartitioner(left.Partitions);

    // Actions.

    /// <summary>
    /// Collects all pairs into a dictionary. If a key has several values, the last wins.
    /// </summary>
    public static IReadOnlyDictionary<TKey, TValue> CollectAsMap<TKey, TValue>(this Rdd<(TKey Key, TValue Value)> pairs)
        where TKey : notnull
    {
        var map = new Dictionary<TKey, TValue>();
        foreach (var (key, value) in pairs.Collect()) map[key] = value;
        return map;
    }

    /// <summary>
    /// The values of a key. If the dataset has a partitioner, only one partition is computed.
    /// </summary>
    public static TValue[] Lookup<TKey, TValue>(this Rdd<(TKey Key, TValue Value)> pairs, TKey key)
    {
        if (key is null) throw new SparkException($"Lookup on {pairs.Label} was given null, which is not a key.");
        var partitions = pairs.Partitioner is { } partitioner
            ? [partitioner.PartitionOf(key)]
            : Enumerable.Range(0, pairs.Partitions);
        var valuesByPartition = pairs.Context.RunJob("lookup", pairs, partitions, (records, _) => FindValues(records));
        return [.. valuesByPartition.SelectMany(values => values)];

        TValue[] FindValues(IEnumerable<(TKey Key, TValue Value)> records) => records
            .Where(pair => EqualityComparer<TKey>.Default.Equals(pair.Key, key))
            .Select(pair => pair.Value)
            .ToArray();
    }
}
