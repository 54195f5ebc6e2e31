using System.Collections.Concurrent;
using Workbook.Spark.Scheduling;
using Workbook.Spark.Shuffle;
using Workbook.Spark.Storage;

namespace Workbook.Spark.Real;

/// <summary>
/// The cached partitions, map outputs and checkpoints that this machine's threads share.
/// </summary>
internal sealed class LocalExecutor(SparkOptions options) : IExecutor
{
    private readonly Lock _lock = new();
    private readonly BlockStore _cache = new(options.Memory, options.Rules.EvictOtherDatasets, TemporaryFiles.Write);
    private readonly ConcurrentDictionary<WideDependency, MapOutput?[]> _outputsByShuffle =
        new(ReferenceEqualityComparer.Instance);
    private readonly ConcurrentDictionary<(Rdd Rdd, int Partition), Block> _checkpoints = new();

    public IReadOnlyList<MapOutput> FetchMapOutputs(WideDependency shuffle, int partition)
    {
        if (!_outputsByShuffle.TryGetValue(shuffle, out var outputs)) throw new FetchFailedException(shuffle, map: 0);
        for (var map = 0; map < outputs.Length; map++)
        {
            if (outputs[map] is null) throw new FetchFailedException(shuffle, map);
        }

        return outputs!;
    }

    public void StoreMapOutput(WideDependency shuffle, int map, MapOutput output)
    {
        var outputs = _outputsByShuffle.GetOrAdd(shuffle, _ => new MapOutput?[shuffle.Parent.Partitions]);
        outputs[map] = output;
    }

    public void Remove(WideDependency shuffle) => _outputsByShuffle.TryRemove(shuffle, out _);

    public Block? FindCachedBlock(Rdd rdd, int partition)
    {
        lock (_lock) return _cache.Find(rdd, partition)?.Block;
    }

    public void CacheBlock(Rdd rdd, int partition, Block block)
    {
        lock (_lock) _cache.Store(rdd, partition, block);
    }

    public int CountCachedPartitions(Rdd rdd)
    {
        lock (_lock) return _cache.CountPartitions(rdd);
    }

    public void Forget(Rdd rdd)
    {
        lock (_lock) _cache.Forget(rdd);
    }

    public Block ReadCheckpoint(Rdd rdd, int partition) => _checkpoints[(rdd, partition)];

    public bool HasCheckpoint(Rdd rdd, int partition) => _checkpoints.ContainsKey((rdd, partition));

    public void WriteCheckpoint(Rdd rdd, int partition, Block block) =>
        _checkpoints[(rdd, partition)] = TemporaryFiles.Write(block);
}
