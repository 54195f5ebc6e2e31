using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Workbook.Spark.Readers;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark.Lineage;

/// <summary>
/// A dataset after a shuffle. Partition p consists of block p of every map task, in task order.
/// </summary>
internal abstract class ShuffledRdd<TKey, TValue, TCombined, TResult> : Rdd<(TKey Key, TResult Value)>
{
    private protected ShuffledRdd(WideDependency<TKey, TValue, TCombined> shuffle)
        : base(shuffle.Parent.Context, shuffle.Operation, shuffle.By.Partitions, shuffle)
    {
        Shuffle = shuffle;
        Partitioner = shuffle.By;
    }

    protected WideDependency<TKey, TValue, TCombined> Shuffle { get; }

    /// <summary>Fetches the blocks for a partition.</summary>
    protected IReadOnlyList<(TKey Key, TSent Value)[]> Fetch<TSent>(int partition, TaskContext task)
    {
        var outputs = task.Executor.Fetch(Shuffle, partition);
        foreach (var output in outputs)
        {
            task.Metrics.ShuffleBytesRead += output.Bytes(partition);
            task.Metrics.ShuffleRecordsRead += output.Records(partition);
        }

        return [.. outputs.Select(output => ((MapOutput<TKey, TSent>)output).Block(partition))];
    }
}

/// <summary>Records moved to their key's partition, as they were: <c>partitionBy</c>.</summary>
internal sealed class RepartitionedRdd<TKey, TValue>(WideDependency<TKey, TValue, TValue> shuffle)
    : ShuffledRdd<TKey, TValue, TValue, TValue>(shuffle)
{
    internal override Reader<(TKey Key, TValue Value)> Compute(int partition, TaskContext task) =>
        new ConcatReader<(TKey Key, TValue Value)>(
            Fetch<TValue>(partition, task).Select(block => new ArrayReader<(TKey Key, TValue Value)>(block)));
}

/// <summary>One value per key, merged from the map tasks' results.</summary>
internal sealed class CombinedRdd<TKey, TValue, TCombined>(WideDependency<TKey, TValue, TCombined> shuffle)
    : ShuffledRdd<TKey, TValue, TCombined, TCombined>(shuffle)
{
    internal override Reader<(TKey Key, TCombined Value)> Compute(int partition, TaskContext task)
    {
        var aggregator = Shuffle.Aggregator!;
        var site = task.At(this, partition);
        site.Begin();
        var table = aggregator.CombinesBeforeShuffle
            ? Combine(Fetch<TCombined>(partition, task), first => first, aggregator.Merge)
            : Combine(Fetch<TValue>(partition, task), aggregator.Create, aggregator.Add);
        site.End();
        return new ArrayReader<(TKey Key, TCombined Value)>(table.ToArray());
    }

    private static Combiner<TKey, TCombined> Combine<TSent>(
        IReadOnlyList<(TKey Key, TSent Value)[]> blocks,
        Func<TSent, TCombined> create,
        Func<TCombined, TSent, TCombined> add)
    {
        var table = new Combiner<TKey, TCombined>(blocks.Count == 0 ? 0 : blocks.Max(block => block.Length));
        foreach (var block in blocks)
        {
            foreach (var (key, value) in block) table.Add(key, value, create, add);
        }

        return table;
    }
}

/// <summary>
/// All values of each key, in the order of the map tasks: <c>groupByKey</c>. Nothing is combined
/// before the shuffle, since it would save nothing.
/// </summary>
internal sealed class GroupedRdd<TKey, TValue>(WideDependency<TKey, TValue, TValue> shuffle)
    : ShuffledRdd<TKey, TValue, TValue, ImmutableArray<TValue>>(shuffle)
{
    internal override Reader<(TKey Key, ImmutableArray<TValue> Value)> Compute(int partition, TaskContext task) =>
        new ArrayReader<(TKey Key, ImmutableArray<TValue> Value)>(Group(Fetch<TValue>(partition, task)));

    /// <summary>Counts each key's values first, so that each array is allocated once.</summary>
    internal static (TKey Key, ImmutableArray<TValue> Value)[] Group(IReadOnlyList<(TKey Key, TValue Value)[]> blocks)
    {
        var groups = new Combiner<TKey, (TValue[]? Values, int Count)>();
        foreach (var block in blocks)
        {
            foreach (var (key, _) in block) groups.At(key, out _).Count++;
        }

        foreach (var block in blocks)
        {
            foreach (var (key, value) in block)
            {
                ref var group = ref groups.At(key, out _);
                if (group.Values is null) group = (new TValue[group.Count], 0);
                group.Values[group.Count++] = value;
            }
        }

        return Array.ConvertAll(
            groups.ToArray(), group => (group.Key, ImmutableCollectionsMarshal.AsImmutableArray(group.Value.Values)));
    }
}
