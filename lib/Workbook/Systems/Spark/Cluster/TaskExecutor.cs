using Workbook.Sim;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;
using Workbook.Spark.Storage;

namespace Workbook.Spark.Cluster;

/// <summary>
/// One task's view of its worker: cached partitions, fetched inputs and stable storage. It counts
/// the bytes from each, and computes the task's duration from them. The task's checkpoints stay
/// pending until that duration has passed, so that a crash before then loses them.
/// </summary>
internal sealed class TaskExecutor(string worker, BlockStore cache, StableStorage storage, ClusterOptions options)
    : IExecutor
{
    private readonly Dictionary<WideDependency, (MapOutput[] Outputs, IReadOnlyList<string> Holders)> _shuffles =
        new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<(Rdd Rdd, int Partition), FetchedBlock> _fetchedBlocks = [];
    private readonly Dictionary<(Rdd Rdd, int Partition), Block> _pendingCheckpoints = [];
    private long _diskBytes;
    private long _networkBytes;

    /// <summary>Adds the fetched map outputs of a shuffle.</summary>
    public void AddShuffle(WideDependency shuffle, MapOutput[] outputs, IReadOnlyList<string> holders) =>
        _shuffles[shuffle] = (outputs, holders);

    public bool HasShuffle(WideDependency shuffle) => _shuffles.ContainsKey(shuffle);

    /// <summary>
    /// Adds a cached partition from this or another worker. The task keeps it even if that worker
    /// evicts it now.
    /// </summary>
    public void AddPartition(Rdd rdd, int partition, Block block, bool isOnDisk, bool isRemote) =>
        _fetchedBlocks[(rdd, partition)] = new(block, isOnDisk, isRemote);

    public IReadOnlyList<MapOutput> FetchMapOutputs(WideDependency shuffle, int partition)
    {
        if (!_shuffles.TryGetValue(shuffle, out var input)) throw new FetchFailedException(shuffle, map: 0);
        for (var map = 0; map < input.Outputs.Length; map++)
        {
            if (input.Holders[map] != worker) _networkBytes += input.Outputs[map].BytesOf(partition);
        }

        return input.Outputs;
    }

    public Block? FindCachedBlock(Rdd rdd, int partition)
    {
        if (cache.Find(rdd, partition) is { } localCopy)
        {
            if (localCopy.IsOnDisk) _diskBytes += localCopy.Block.Bytes;
            return localCopy.Block;
        }

        if (!_fetchedBlocks.TryGetValue((rdd, partition), out var input)) return null;
        if (input.IsOnDisk) _diskBytes += input.Block.Bytes;
        if (input.IsRemote) _networkBytes += input.Block.Bytes;
        return input.Block;
    }

    public void CacheBlock(Rdd rdd, int partition, Block block) => cache.Store(rdd, partition, block);

    public Block ReadCheckpoint(Rdd rdd, int partition)
    {
        var block = storage.ReadCheckpoint(rdd, partition);
        _diskBytes += block.Bytes;
        if (!storage.IsLocal(worker, partition)) _networkBytes += block.Bytes;
        return block;
    }

    public bool HasCheckpoint(Rdd rdd, int partition) =>
        _pendingCheckpoints.ContainsKey((rdd, partition)) || storage.HasCheckpoint(rdd, partition);

    public void WriteCheckpoint(Rdd rdd, int partition, Block block) => _pendingCheckpoints[(rdd, partition)] = block;

    /// <summary>Publishes the checkpoints of the finished task.</summary>
    public void CommitCheckpoints()
    {
        foreach (var ((rdd, partition), block) in _pendingCheckpoints) storage.WriteCheckpoint(rdd, partition, block);
    }

    /// <summary>The task's duration, from its start to its result.</summary>
    /// <param name="task">The task, with its metrics.</param>
    /// <param name="sources">The partitions of sources that it read.</param>
    /// <param name="resultBytes">The size of its result for the program. It is not scaled.</param>
    public TimeSpan ComputeDuration(TaskContext task, IReadOnlyList<StoredInput> sources, long resultBytes)
    {
        var metrics = task.Metrics;
        var remoteSources = sources.Where(source => !storage.IsLocal(worker, source.Partition));
        var networkBytes = _networkBytes + remoteSources.Sum(source => source.Rdd.SourceBytesOf(source.Partition));
        var diskBytes = metrics.SourceBytes + _diskBytes + metrics.CheckpointBytes;
        var shuffleBytes = metrics.ShuffleBytesRead + metrics.ShuffleBytesWritten;

        var workSeconds = (metrics.SourceBytes / options.ParsedBytesPerSecond)
            + (diskBytes / options.DiskBytesPerSecond)
            + (shuffleBytes / options.ShuffledBytesPerSecond)
            + (networkBytes / options.NetworkBytesPerSecond)
            + (metrics.Records / options.RecordsPerSecond)
            + task.SumDeclaredCosts().TotalSeconds;
        var resultSeconds = resultBytes / options.NetworkBytesPerSecond;
        return options.TaskStartup + ((workSeconds * options.Scale) + resultSeconds).Seconds();
    }

    private readonly record struct FetchedBlock(Block Block, bool IsOnDisk, bool IsRemote);
}
