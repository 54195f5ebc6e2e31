namespace Workbook.Spark.Storage;

/// <summary>The place where a partition was stored.</summary>
internal enum Placement
{
    /// <summary>It is in memory.</summary>
    InMemory,

    /// <summary>It is on the local disk.</summary>
    OnDisk,

    /// <summary>It did not fit, and its storage level does not allow the disk.</summary>
    Nowhere,
}

/// <summary>
/// The kept partitions of one machine, within a memory limit. Eviction follows §5.3: it takes a
/// partition of the least recently used dataset, but never of the dataset that needs the room.
/// Otherwise that dataset's partitions would evict each other in turn. Nothing is evicted if the
/// new partition still would not fit.
/// </summary>
/// <param name="memoryLimit">The limit, in bytes.</param>
/// <param name="evictsOnlyOtherDatasets">
/// Whether §5.3's rule is on. If not, the least recently used partition of any dataset is evicted.
/// </param>
/// <param name="writeToDisk">Puts a partition on the local disk.</param>
internal sealed class BlockStore(long memoryLimit, bool evictsOnlyOtherDatasets, Func<Block, Block> writeToDisk)
{
    private readonly Dictionary<Rdd, DatasetCache> _datasets = [];

    /// <summary>A logical clock that ticks whenever a partition is used.</summary>
    private long _clock;

    /// <summary>The bytes in memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>The number of partitions evicted from memory.</summary>
    public int Evictions { get; private set; }

    /// <summary>A kept partition and whether it is on disk; null when it is not there.</summary>
    public (Block Block, bool IsOnDisk)? Find(Rdd rdd, int partition)
    {
        if (!_datasets.TryGetValue(rdd, out var dataset)) return null;
        if (!dataset.Blocks.TryGetValue(partition, out var entry)) return null;

        _clock++;
        dataset.LastUse = _clock;
        entry.LastUse = _clock;
        return (entry.Block, entry.IsOnDisk);
    }

    /// <summary>Keeps a partition as its dataset's storage level says.</summary>
    public Placement Store(Rdd rdd, int partition, Block block)
    {
        if (rdd.StorageLevel == StorageLevel.None) return Placement.Nowhere;

        if (!_datasets.ContainsKey(rdd)) _datasets[rdd] = new DatasetCache(rdd);
        var dataset = _datasets[rdd];
        Remove(dataset, partition);
        _clock++;
        dataset.LastUse = _clock;

        if (rdd.StorageLevel != StorageLevel.DiskOnly && TryMakeRoom(dataset, block.Bytes))
        {
            Put(dataset, partition, new CacheEntry(block) { LastUse = _clock });
            return Placement.InMemory;
        }

        if (rdd.StorageLevel == StorageLevel.MemoryOnly) return Placement.Nowhere;
        Put(dataset, partition, new CacheEntry(writeToDisk(block)) { IsOnDisk = true, LastUse = _clock });
        return Placement.OnDisk;
    }

    public int CountPartitions(Rdd rdd) => _datasets.TryGetValue(rdd, out var dataset) ? dataset.Blocks.Count : 0;

    /// <summary>The datasets of which something is, or was, kept.</summary>
    public IEnumerable<Rdd> Datasets => _datasets.Keys;

    public IEnumerable<int> PartitionsOf(Rdd rdd) =>
        _datasets.TryGetValue(rdd, out var dataset) ? dataset.Blocks.Keys : [];

    /// <summary>Looks at a partition that is kept here. That does not count as using it.</summary>
    public Block Peek(Rdd rdd, int partition) => _datasets[rdd].Blocks[partition].Block;

    public void Forget(Rdd rdd)
    {
        if (_datasets.Remove(rdd, out var dataset)) Bytes -= dataset.Bytes;
    }

    private void Put(DatasetCache dataset, int partition, CacheEntry entry)
    {
        dataset.Blocks[partition] = entry;
        if (!entry.IsOnDisk) AddBytes(dataset, entry.Block.Bytes);
    }

    private void Remove(DatasetCache dataset, int partition)
    {
        if (!dataset.Blocks.Remove(partition, out var entry)) return;
        if (!entry.IsOnDisk) AddBytes(dataset, -entry.Block.Bytes);
    }

    private void AddBytes(DatasetCache dataset, long bytes)
    {
        dataset.Bytes += bytes;
        Bytes += bytes;
    }

    private bool TryMakeRoom(DatasetCache requester, long bytes)
    {
        var protectedBytes = evictsOnlyOtherDatasets ? requester.Bytes : 0;
        if (bytes > memoryLimit - protectedBytes) return false;

        while (Bytes + bytes > memoryLimit)
        {
            var (dataset, partition) =
                evictsOnlyOtherDatasets ? PickVictimOfOtherDataset(requester) : PickVictimOfAnyDataset();
            Evict(dataset, partition);
        }

        return true;
    }

    /// <summary>
    /// The least recently used partition of the least recently used other dataset.
    /// </summary>
    private (DatasetCache Dataset, int Partition) PickVictimOfOtherDataset(DatasetCache requester)
    {
        var candidates = _datasets.Values.Where(dataset => dataset != requester && dataset.Bytes > 0);
        var victim = candidates.MinBy(dataset => dataset.LastUse)!;
        return (victim, victim.BlocksInMemory.MinBy(block => block.Value.LastUse).Key);
    }

    /// <summary>The least recently used partition of all.</summary>
    private (DatasetCache Dataset, int Partition) PickVictimOfAnyDataset()
    {
        var candidates = from dataset in _datasets.Values
                         from block in dataset.BlocksInMemory
                         select (Dataset: dataset, Partition: block.Key, Time: block.Value.LastUse);
        var victim = candidates.MinBy(candidate => candidate.Time);
        return (victim.Dataset, victim.Partition);
    }

    private void Evict(DatasetCache dataset, int partition)
    {
        var entry = dataset.Blocks[partition];
        var diskBlock = dataset.Rdd.StorageLevel == StorageLevel.MemoryAndDisk ? writeToDisk(entry.Block) : null;
        Remove(dataset, partition);
        if (diskBlock is not null)
            Put(dataset, partition, new CacheEntry(diskBlock) { IsOnDisk = true, LastUse = entry.LastUse });
        Evictions++;
    }

    /// <summary>The kept partitions of one dataset.</summary>
    private sealed class DatasetCache(Rdd rdd)
    {
        public Rdd Rdd => rdd;

        public Dictionary<int, CacheEntry> Blocks { get; } = [];

        /// <summary>
        /// The partitions that take memory. Evicting an empty one would free nothing.
        /// </summary>
        public IEnumerable<KeyValuePair<int, CacheEntry>> BlocksInMemory =>
            Blocks.Where(pair => !pair.Value.IsOnDisk && pair.Value.Block.Bytes > 0);

        /// <summary>The dataset's bytes in memory.</summary>
        public long Bytes { get; set; }

        public long LastUse { get; set; }
    }

    private sealed class CacheEntry(Block block)
    {
        public Block Block => block;

        public bool IsOnDisk { get; init; }

        public long LastUse { get; set; }
    }
}
