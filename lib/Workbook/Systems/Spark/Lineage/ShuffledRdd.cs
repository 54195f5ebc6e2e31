using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Workbook.Sim;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark.Lineage;

/// <summary>
/// A dataset after a shuffle. Partition p consists of block p of every map task, in task order.
/// </summary>
internal abstract class ShuffledRdd<TKey, TValue, TResult> : Rdd<(TKey Key, TResult Value)>
{
    private protected ShuffledRdd(WideDependency<TKey, TValue> shuffle)
        : base(shuffle.Parent.Context, shuffle.Operation, shuffle.KeyPartitioner.Partitions, shuffle)
    {
        Shuffle = shuffle;
        Partitioner = shuffle.KeyPartitioner;
    }

    protected WideDependency<TKey, TValue> Shuffle { get; }

    /// <summary>Fetches the blocks for a partition.</summary>
    protected IReadOnlyList<(TKey Key, TValue Value)[]> FetchBlocks(int partition, TaskContext task)
    {
        var outputs = task.Executor.FetchMapOutputs(Shuffle, partition);
        foreach (var output in outputs)
        {
            task.Metrics.ShuffleBytesRead += output.BytesOf(partition);
            task.Metrics.ShuffleRecordsRead += output.CountRecords(partition);
        }

        var blocks = outputs.Select(output => ((MapOutput<TKey, TValue>)output).BlockOf(partition));
        return [.. blocks.Select(Copies.OfArray)];
    }
}

/// <summary>Records moved to their key's partition, as they were: <c>partitionBy</c>.</summary>
internal sealed class RepartitionedRdd<TKey, TValue>(WideDependency<TKey, TValue> shuffle)
    : ShuffledRdd<TKey, TValue, TValue>(shuffle)
{
    internal override IEnumerable<(TKey Key, TValue Value)> Compute(int partition, TaskContext task) =>
        FetchBlocks(partition, task).SelectMany(block => block);
}

/// <summary>One value per key, merged from the map tasks' results: <c>reduceByKey</c>.</summary>
internal sealed class CombinedRdd<TKey, TValue>(WideDependency<TKey, TValue> shuffle)
    : ShuffledRdd<TKey, TValue, TValue>(shuffle)
{
    internal override IEnumerable<(TKey Key, TValue Value)> Compute(int partition, TaskContext task)
    {
        var scope = task.CreateScope(this, partition);
        scope.Begin();
        var blocks = FetchBlocks(partition, task);
        var table = new Combiner<TKey, TValue>(blocks.Max(block => block.Length));
        foreach (var block in blocks)
        {
            foreach (var (key, value) in block) table.Add(key, value, Shuffle.Reduce!);
        }

        scope.End();
        return table.ToArray();
    }

    /// <summary>Combines records that are already in the right partition.</summary>
    internal static (TKey Key, TValue Value)[] Combine(
        IEnumerable<(TKey Key, TValue Value)> records, Func<TValue, TValue, TValue> reduce)
    {
        var table = new Combiner<TKey, TValue>();
        foreach (var (key, value) in records) table.Add(key, value, reduce);
        return table.ToArray();
    }
}

/// <summary>
/// All values of each key, in the order of the map tasks: <c>groupByKey</c>. Nothing is combined
/// before the shuffle, since it would save nothing.
/// </summary>
internal sealed class GroupedRdd<TKey, TValue>(WideDependency<TKey, TValue> shuffle)
    : ShuffledRdd<TKey, TValue, ImmutableArray<TValue>>(shuffle)
{
    internal override IEnumerable<(TKey Key, ImmutableArray<TValue> Value)> Compute(int partition, TaskContext task) =>
        Group(FetchBlocks(partition, task));

    /// <summary>Counts each key's values first, so that each array is allocated once.</summary>
    internal static (TKey Key, ImmutableArray<TValue> Value)[] Group(IReadOnlyList<(TKey Key, TValue Value)[]> blocks)
    {
        var groups = new Combiner<TKey, (TValue[]? Values, int Count)>();
        foreach (var block in blocks)
        {
            foreach (var (key, _) in block)
            {
                ref var group = ref groups.GetOrAddSlot(key, out _);
                group.Count++;
            }
        }

        // The second pass fills the arrays. When it allocates a group's array, it resets Count,
        // which from then on is the next free index.
        foreach (var block in blocks)
        {
            foreach (var (key, value) in block)
            {
                ref var group = ref groups.GetOrAddSlot(key, out _);
                if (group.Values is null) group = (new TValue[group.Count], 0);
                group.Values[group.Count] = value;
                group.Count++;
            }
        }

        return Array.ConvertAll(
            groups.ToArray(), group => (group.Key, ImmutableCollectionsMarshal.AsImmutableArray(group.Value.Values)));
    }
}
