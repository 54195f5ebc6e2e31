using Workbook.Data;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Shuffle;

/// <summary>A shuffle of pairs.</summary>
/// <param name="Operation">The transformation that needs the shuffle.</param>
/// <param name="Pairs">The parent dataset.</param>
/// <param name="KeyPartitioner">Assigns keys to partitions.</param>
/// <param name="Reduce">
/// Combines two values of a key, so that a map task sends only one record per key. If null, every
/// record is sent unchanged.
/// </param>
internal sealed record WideDependency<TKey, TValue>(
    string Operation,
    Rdd<(TKey Key, TValue Value)> Pairs,
    Partitioner KeyPartitioner,
    Func<TValue, TValue, TValue>? Reduce = null) : WideDependency(Pairs, KeyPartitioner)
{
    internal override MapOutput RunMapTask(int parentPartition, TaskContext task)
    {
        var scope = task.BeginScope(ScopeKind.Shuffle, Shuffle, Operation, Pairs, parentPartition);
        var records = scope.Consume(Pairs.Read(parentPartition, task));
        var output = Reduce is null ? SplitIntoBlocks(records, scope) : CombineIntoBlocks(records, scope, Reduce);

        for (var partition = 0; partition < KeyPartitioner.Partitions; partition++)
            task.Metrics.ShuffleRecordsWritten += output.CountRecords(partition);
        task.Metrics.ShuffleBytesWritten += output.TotalBytes;
        return output;
    }

    private MapOutput<TKey, TValue> CombineIntoBlocks(
        IEnumerable<(TKey Key, TValue Value)> records, OperationScope scope, Func<TValue, TValue, TValue> reduce)
    {
        var blocks = Enumerable.Range(0, KeyPartitioner.Partitions).Select(_ => new Combiner<TKey, TValue>()).ToArray();
        foreach (var record in records) blocks[PartitionOf(record, scope)].Add(record.Key, record.Value, reduce);
        return new([.. blocks.Select(block => block.ToArray())]);
    }

    private MapOutput<TKey, TValue> SplitIntoBlocks(IEnumerable<(TKey Key, TValue Value)> records, OperationScope scope)
    {
        var blocks = Enumerable.Range(0, KeyPartitioner.Partitions).Select(_ => new List<(TKey, TValue)>()).ToArray();
        foreach (var record in records) blocks[PartitionOf(record, scope)].Add(record);
        return new([.. blocks.Select(block => block.ToArray())]);
    }

    private int PartitionOf((TKey Key, TValue Value) record, OperationScope scope)
    {
        try
        {
            // PartitionOf is generic and virtual, which makes calls slow. BucketOf gives the same
            // answer for the most common partitioner, and is not virtual.
            return KeyPartitioner is HashPartitioner hash
                ? hash.BucketOf(record.Key)
                : KeyPartitioner.PartitionOf(record.Key);
        }
        catch (Exception e) when (e is SparkException || scope.IsUserError(e))
        {
            throw scope.CreatePartitioningError(record, e);
        }
    }
}

/// <summary>
/// The output that a map task leaves on its machine: one block per partition after the shuffle.
/// </summary>
internal abstract class MapOutput(long[] bytes)
{
    /// <summary>The size of a partition's block, in bytes.</summary>
    public long BytesOf(int partition) => bytes[partition];

    /// <summary>The size of all blocks, in bytes.</summary>
    public long TotalBytes => bytes.Sum();

    /// <summary>The number of records in a partition's block.</summary>
    public abstract int CountRecords(int partition);
}

/// <inheritdoc/>
internal sealed class MapOutput<TKey, TValue>((TKey Key, TValue Value)[][] blocks)
    : MapOutput([.. blocks.Select(block => RecordSize.Of<(TKey, TValue)>(block))])
{
    public (TKey Key, TValue Value)[] BlockOf(int partition) => blocks[partition];

    public override int CountRecords(int partition) => blocks[partition].Length;
}
