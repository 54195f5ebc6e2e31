using Workbook.Data;
using Workbook.Spark.Readers;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Shuffle;

/// <summary>A shuffle of pairs.</summary>
/// <param name="Operation">The transformation that needs the shuffle.</param>
/// <param name="Pairs">The parent dataset.</param>
/// <param name="By">Assigns keys to partitions.</param>
/// <param name="Aggregator">
/// Combines the values of a key. If null, every record is sent unchanged.
/// </param>
internal sealed record WideDependency<TKey, TValue, TCombined>(
    string Operation,
    Rdd<(TKey Key, TValue Value)> Pairs,
    Partitioner By,
    Aggregator<TValue, TCombined>? Aggregator = null) : WideDependency(Pairs, By)
{
    internal override MapOutput Map(int parentPartition, TaskContext task)
    {
        var site = task.At(Work.Shuffle, Shuffle, Operation, Pairs, parentPartition);
        using var reader = new AttendedReader<(TKey Key, TValue Value)>(Pairs.Read(parentPartition, task), site);
        var placer = new Placer<TKey, TValue>(By, site);
        MapOutput output = Aggregator is { CombinesBeforeShuffle: true } aggregator
            ? Combine(reader, placer, aggregator)
            : Cut(reader, placer);
        site.End();
        for (var at = 0; at < By.Partitions; at++) task.Metrics.ShuffleRecordsWritten += output.Records(at);
        task.Metrics.ShuffleBytesWritten += output.TotalBytes;
        return output;
    }

    private static MapOutput<TKey, TCombined> Combine(
        Reader<(TKey Key, TValue Value)> reader, Placer<TKey, TValue> placer, Aggregator<TValue, TCombined> aggregator)
    {
        var blocks = new Combiner<TKey, TCombined>[placer.Partitions];
        for (var at = 0; at < blocks.Length; at++) blocks[at] = new();
        while (reader.Read(out var batch))
        {
            var places = placer.Place(batch);
            for (var at = 0; at < batch.Length; at++)
                blocks[places[at]].Add(batch[at].Key, batch[at].Value, aggregator.Create, aggregator.Add);
        }

        return new MapOutput<TKey, TCombined>([.. blocks.Select(block => block.ToArray())]);
    }

    private static MapOutput<TKey, TValue> Cut(Reader<(TKey Key, TValue Value)> reader, Placer<TKey, TValue> placer)
    {
        var blocks = new RecordList<(TKey Key, TValue Value)>[placer.Partitions];
        for (var at = 0; at < blocks.Length; at++) blocks[at] = new();
        while (reader.Read(out var batch))
        {
            var places = placer.Place(batch);
            for (var at = 0; at < batch.Length; at++) blocks[places[at]].Add(batch[at]);
        }

        return new MapOutput<TKey, TValue>([.. blocks.Select(block => block.TakeArray())]);
    }
}

/// <summary>
/// The output that a map task leaves on its machine: one block per partition after the shuffle.
/// </summary>
internal abstract class MapOutput(long[] bytes)
{
    /// <summary>The size of a partition's block, in bytes.</summary>
    public long Bytes(int partition) => bytes[partition];

    /// <summary>The size of all blocks, in bytes.</summary>
    public long TotalBytes => bytes.Sum();

    /// <summary>The number of records in a partition's block.</summary>
    public abstract int Records(int partition);
}

/// <inheritdoc/>
internal sealed class MapOutput<TKey, TCombined>((TKey Key, TCombined Value)[][] blocks)
    : MapOutput([.. blocks.Select(block => RecordSize.Of<(TKey, TCombined)>(block))])
{
    public (TKey Key, TCombined Value)[] Block(int partition) => blocks[partition];

    public override int Records(int partition) => blocks[partition].Length;
}
