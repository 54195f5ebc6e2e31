using Workbook.Data;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Lineage;

/// <summary>Records that a function makes from the partition's number.</summary>
internal sealed class GeneratedRdd<T>(
    SparkContext context, string operation, int partitions, Func<int, IEnumerable<T>> generate, Func<int, long> bytes)
    : Rdd<T>(context, operation, partitions)
{
    internal override IEnumerable<T> Compute(int partition, TaskContext task)
    {
        task.Metrics.SourceBytes += SourceBytes(partition);
        return task.At(this, partition).Produce(() => generate(partition));
    }

    internal override long SourceBytes(int partition) => bytes(partition);
}

/// <summary>Records from a collection in the program: <c>parallelize</c>.</summary>
internal sealed class CollectionRdd<T>(SparkContext context, T[] records, int partitions)
    : Rdd<T>(context, "parallelize", partitions)
{
    private readonly long[] _bytes = new long[partitions];

    internal override IEnumerable<T> Compute(int partition, TaskContext task)
    {
        task.Metrics.SourceBytes += SourceBytes(partition);
        return Part(partition);
    }

    internal override long SourceBytes(int partition)
    {
        if (_bytes[partition] == 0) _bytes[partition] = RecordSize.Of<T>(Part(partition).AsSpan());
        return _bytes[partition];
    }

    private ArraySegment<T> Part(int partition)
    {
        var from = (int)((long)records.Length * partition / Partitions);
        return new(records, from, (int)((long)records.Length * (partition + 1) / Partitions) - from);
    }
}
