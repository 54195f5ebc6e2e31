using Workbook.Data;
using Workbook.Sim;
using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Lineage;

/// <summary>Records that a function makes from the partition's number.</summary>
internal sealed class GeneratedRdd<T>(
    SparkContext context, string operation, int partitions, Func<int, IEnumerable<T>> generate, Func<int, long> bytesOf)
    : Rdd<T>(context, operation, partitions)
{
    internal override IEnumerable<T> Compute(int partition, TaskContext task)
    {
        task.Metrics.SourceBytes += SourceBytesOf(partition);
        return Copies.OfStream(task.CreateScope(this, partition).Produce(() => generate(partition)));
    }

    internal override long SourceBytesOf(int partition) => bytesOf(partition);
}

/// <summary>Records from a collection in the program: <c>parallelize</c>.</summary>
internal sealed class CollectionRdd<T>(SparkContext context, T[] records, int partitions)
    : Rdd<T>(context, "parallelize", partitions)
{
    /// <summary>The sizes are measured on first use. 0 means "not measured yet".</summary>
    private readonly long[] _bytesByPartition = new long[partitions];

    internal override IEnumerable<T> Compute(int partition, TaskContext task)
    {
        task.Metrics.SourceBytes += SourceBytesOf(partition);
        return Copies.Of(SliceOf(partition));
    }

    internal override long SourceBytesOf(int partition)
    {
        if (_bytesByPartition[partition] == 0)
            _bytesByPartition[partition] = RecordSize.Of<T>(SliceOf(partition).AsSpan());
        return _bytesByPartition[partition];
    }

    private ArraySegment<T> SliceOf(int partition)
    {
        var start = (int)((long)records.Length * partition / Partitions);
        var end = (int)((long)records.Length * (partition + 1) / Partitions);
        return new(records, start, end - start);
    }
}
