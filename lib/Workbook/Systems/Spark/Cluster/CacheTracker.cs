namespace Workbook.Spark.Cluster;

/// <summary>
/// The driver's record of which workers keep which partitions. It may be stale: a worker may have
/// evicted a partition, or crashed.
/// </summary>
internal sealed class CacheTracker
{
    /// <summary>Each dataset has one list of workers per partition.</summary>
    private readonly Dictionary<Rdd, List<string>[]> _holdersByDataset = [];

    /// <summary>The number of those lists that are not empty.</summary>
    private readonly Dictionary<Rdd, int> _countByDataset = [];

    /// <summary>The number of a dataset's partitions that some worker keeps.</summary>
    public int CountPartitions(Rdd rdd) => _countByDataset.GetValueOrDefault(rdd);

    public IReadOnlyList<string> HoldersOf(Rdd rdd, int partition) =>
        _holdersByDataset.TryGetValue(rdd, out var holders) ? holders[partition] : [];

    public void Add(Rdd rdd, int partition, string holder)
    {
        if (!_holdersByDataset.ContainsKey(rdd))
            _holdersByDataset[rdd] = [.. Enumerable.Range(0, rdd.Partitions).Select(_ => new List<string>())];

        var holders = _holdersByDataset[rdd][partition];
        if (holders.Contains(holder)) return;
        if (holders.Count == 0) _countByDataset[rdd] = CountPartitions(rdd) + 1;
        holders.Add(holder);
    }

    public void Remove(Rdd rdd, int partition, string holder)
    {
        if (_holdersByDataset.TryGetValue(rdd, out var holdersByPartition))
            Remove(rdd, holdersByPartition[partition], holder);
    }

    /// <summary>Forgets all partitions of a lost worker.</summary>
    public void ForgetWorker(string holder)
    {
        foreach (var (rdd, holdersByPartition) in _holdersByDataset)
        {
            foreach (var holders in holdersByPartition) Remove(rdd, holders, holder);
        }
    }

    public void Forget(Rdd rdd)
    {
        _holdersByDataset.Remove(rdd);
        _countByDataset.Remove(rdd);
    }

    private void Remove(Rdd rdd, List<string> holders, string holder)
    {
        var wasHolder = holders.Remove(holder);
        if (wasHolder && holders.Count == 0) _countByDataset[rdd]--;
    }
}
