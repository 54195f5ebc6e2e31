using Workbook.Sim;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Storage;

namespace Workbook.Spark;

/// <summary>
/// A resilient distributed dataset of records of one type (§2). Transformations return new datasets
/// and compute nothing. Actions compute. A transformation's function must be deterministic, because
/// a lost partition is computed again, perhaps on another machine.
/// </summary>
/// <remarks>A function may change its records, because each action gets its own copies.</remarks>
public abstract partial class Rdd<T> : Rdd
{
    private protected Rdd(
        SparkContext context, string operation, int partitions, params IReadOnlyList<Dependency> dependencies)
        : base(context, operation, partitions, dependencies)
    {
    }

    /// <summary>Gives the dataset a name for pictures, reports and errors.</summary>
    public Rdd<T> Named(string name)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(name);
        SetName(name);
        return this;
    }

    /// <summary>
    /// Keeps the dataset's partitions in memory once they are computed, like
    /// <c>Persist(StorageLevel.MemoryOnly)</c>.
    /// </summary>
    public Rdd<T> Cache() => Persist(StorageLevel.MemoryOnly);

    /// <summary>
    /// Keeps the partitions when they are first computed. Memory is limited
    /// (<see cref="SparkOptions.Memory"/>), and the level decides what happens to a partition that
    /// does not fit.
    /// </summary>
    /// <exception cref="SparkException">
    /// The dataset already has another level, or the level uses the disk and the records are not
    /// plain data.
    /// </exception>
    public Rdd<T> Persist(StorageLevel level)
    {
        if (StorageLevel != StorageLevel.None && StorageLevel != level)
            throw new SparkException($"{Label} is kept at level {StorageLevel}: call Unpersist first.");
        if (level is StorageLevel.MemoryAndDisk or StorageLevel.DiskOnly) RecordFile.CheckType<T>();
        StorageLevel = level;
        return this;
    }

    /// <summary>Drops the kept partitions, and keeps no more.</summary>
    public Rdd<T> Unpersist()
    {
        StorageLevel = StorageLevel.None;
        Context.Forget(this);
        return this;
    }

    /// <summary>
    /// Marks the dataset to be written to stable storage by the next job that needs it. After that,
    /// its lineage is dropped and its ancestors are never computed again (§5.4). Cache it too, or a
    /// job that uses only part of it computes that part twice.
    /// </summary>
    public Rdd<T> Checkpoint()
    {
        RecordFile.CheckType<T>();
        IsMarkedForCheckpoint = true;
        return this;
    }

    /// <summary>
    /// Declares the extra time that this dataset's function takes per record on the simulated
    /// cluster. It changes nothing on this machine.
    /// </summary>
    /// <exception cref="SparkException">The time is negative.</exception>
    public Rdd<T> WithCostPerRecord(TimeSpan perRecord)
    {
        if (perRecord < TimeSpan.Zero) throw new SparkException("The cost per record cannot be negative.");
        TimePerRecord = perRecord;
        return this;
    }

    /// <summary>The records of a partition: kept, from the checkpoint, or computed now.</summary>
    internal IEnumerable<T> Read(int partition, TaskContext task)
    {
        // A later action may read a stored partition again, so a function must not change it.
        var isStored = StorageLevel != StorageLevel.None || IsMarkedForCheckpoint;
        var records = ReadWithoutCopying(partition, task);
        return isStored ? Copies.Of(records) : records;
    }

    /// <summary>The same for a function of ours that neither changes nor keeps them.</summary>
    internal IEnumerable<T> ReadWithoutCopying(int partition, TaskContext task)
    {
        if (StorageLevel != StorageLevel.None && task.Executor.FindCachedBlock(this, partition) is { } cachedBlock)
        {
            task.Metrics.CacheHits++;
            if (IsMarkedForCheckpoint) WriteCheckpoint(partition, cachedBlock, task);
            return ReadBlock(cachedBlock, task);
        }

        if (IsCheckpointed) return ReadCheckpoint(partition, task);
        if (StorageLevel == StorageLevel.None && !IsMarkedForCheckpoint)
        {
            task.Metrics.ComputedPartitions.Add((Id, partition));
            return Compute(partition, task);
        }

        return ComputeBlock(partition, task).Records;
    }

    /// <summary>Computes a partition from its parents, ignoring its own cache.</summary>
    internal abstract IEnumerable<T> Compute(int partition, TaskContext task);

    /// <summary>
    /// Reading a partition writes its checkpoint, so a job that counts is enough.
    /// </summary>
    internal sealed override void RunCheckpointJob(IReadOnlyList<int> partitions) =>
        Context.RunJob(SparkContext.CheckpointAction, this, partitions, (records, _) => records.LongCount());

    private Block<T> ComputeBlock(int partition, TaskContext task)
    {
        task.Metrics.ComputedPartitions.Add((Id, partition));
        var block = new Block<T>(Compute(partition, task).ToArray());
        if (StorageLevel != StorageLevel.None) task.Executor.CacheBlock(this, partition, block);
        if (IsMarkedForCheckpoint) WriteCheckpoint(partition, block, task);
        return block;
    }

    private T[] ReadCheckpoint(int partition, TaskContext task)
    {
        var block = task.Executor.ReadCheckpoint(this, partition);
        if (StorageLevel == StorageLevel.None) return ReadBlock(block, task);
        var blockInMemory = new Block<T>(((Block<T>)block).Records);
        task.Executor.CacheBlock(this, partition, blockInMemory);
        return ReadBlock(blockInMemory, task);
    }

    private void WriteCheckpoint(int partition, Block block, TaskContext task)
    {
        if (task.Executor.HasCheckpoint(this, partition)) return;
        task.Executor.WriteCheckpoint(this, partition, block);
        task.Metrics.CheckpointBytes += block.Bytes;
    }

    private static T[] ReadBlock(Block block, TaskContext task)
    {
        task.Metrics.CachedBytesRead += block.Bytes;
        return ((Block<T>)block).Records;
    }
}
