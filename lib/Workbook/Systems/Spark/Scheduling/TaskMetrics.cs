namespace Workbook.Spark.Scheduling;

/// <summary>The amounts that a task has read, written and computed.</summary>
public sealed record TaskMetrics
{
    /// <summary>
    /// Bytes read from the files or collections that the computation begins with.
    /// </summary>
    public long SourceBytes { get; internal set; }

    /// <summary>The bytes fetched from shuffles.</summary>
    public long ShuffleBytesRead { get; internal set; }

    /// <summary>The records fetched from shuffles.</summary>
    public long ShuffleRecordsRead { get; internal set; }

    /// <summary>The bytes written to a shuffle.</summary>
    public long ShuffleBytesWritten { get; internal set; }

    /// <summary>The records written to a shuffle.</summary>
    public long ShuffleRecordsWritten { get; internal set; }

    /// <summary>The bytes read from cached partitions and from checkpoints.</summary>
    public long CachedBytesRead { get; internal set; }

    /// <summary>Bytes of checkpoints written.</summary>
    public long CheckpointBytes { get; internal set; }

    /// <summary>The number of partitions found in the cache.</summary>
    public int CacheHits { get; internal set; }

    /// <summary>
    /// The partitions that were computed, each with its dataset's <see cref="Rdd.Id"/>.
    /// </summary>
    public IReadOnlyList<(int Rdd, int Partition)> Computed => ComputedPartitions;

    /// <summary>The records that went through functions, counted once per function.</summary>
    public long Records { get; internal set; }

    internal List<(int Rdd, int Partition)> ComputedPartitions { get; } = [];
}
