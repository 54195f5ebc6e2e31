using Workbook.Spark.Scheduling;

namespace Workbook.Spark.Cluster;

/// <summary>A partition that some workers keep.</summary>
internal sealed record KeptInput(Rdd Rdd, int Partition, IReadOnlyList<string> Holders);

/// <summary>
/// The blocks for one partition after a shuffle, with the holder of each map task's block.
/// </summary>
internal sealed record ShuffleInput(WideDependency Shuffle, int Partition, IReadOnlyList<string> Holders);

/// <summary>A partition to read from a source, or from the checkpoint.</summary>
internal readonly record struct StoredInput(Rdd Rdd, int Partition);

/// <summary>
/// A task's inputs and their locations. They are found by walking the lineage back to cached
/// partitions, checkpoints, shuffles and sources.
/// </summary>
internal sealed class TaskInputs
{
    public List<KeptInput> CachedPartitions { get; } = [];

    public List<ShuffleInput> Shuffles { get; } = [];

    public List<StoredInput> Sources { get; } = [];

    public List<StoredInput> Checkpoints { get; } = [];

    /// <summary>Walks a task's lineage.</summary>
    /// <returns>Null if a shuffle block is missing and must be computed first.</returns>
    public static TaskInputs? Of(StageTask task, CacheTracker cacheTracker, MapOutputTracker outputs)
    {
        var inputs = new TaskInputs();
        var visited = new HashSet<(Rdd, int)>();
        var toVisit = new Stack<(Rdd Rdd, int Partition)>([(task.Stage.Rdd, task.Partition)]);
        while (toVisit.TryPop(out var next))
        {
            var (rdd, partition) = next;
            var isFirstVisit = visited.Add(next);
            if (!isFirstVisit || inputs.TryAddPartition(rdd, partition, cacheTracker)) continue;

            if (rdd.Dependencies.Count == 0) inputs.Sources.Add(new(rdd, partition));
            foreach (var dependency in rdd.Dependencies)
            {
                if (dependency is NarrowDependency narrow)
                {
                    foreach (var parent in narrow.ParentsOf(partition)) toVisit.Push((narrow.Parent, parent));
                }
                else if (!inputs.TryAddShuffle((WideDependency)dependency, partition, outputs))
                {
                    return null;
                }
            }
        }

        return inputs;
    }

    /// <summary>The workers that the task needs but cannot reach.</summary>
    /// <param name="canReach">
    /// Whether the task's worker can reach a holder. One holder per cached partition is enough.
    /// </param>
    public IEnumerable<string> FindUnreachableHolders(Func<string, bool> canReach)
    {
        var cacheHolders =
            CachedPartitions.Where(input => !input.Holders.Any(canReach)).SelectMany(input => input.Holders);
        var shuffleHolders = Shuffles.SelectMany(input => input.Holders).Where(holder => !canReach(holder));
        return cacheHolders.Concat(shuffleHolders).Distinct();
    }

    /// <summary>Adds a partition as an input if it is checkpointed or cached.</summary>
    private bool TryAddPartition(Rdd rdd, int partition, CacheTracker cacheTracker)
    {
        if (rdd.IsCheckpointed)
        {
            Checkpoints.Add(new(rdd, partition));
            return true;
        }

        if (rdd.StorageLevel == StorageLevel.None) return false;
        var holders = cacheTracker.HoldersOf(rdd, partition);
        if (holders.Count == 0) return false;

        CachedPartitions.Add(new(rdd, partition, [.. holders]));
        return true;
    }

    private bool TryAddShuffle(WideDependency shuffle, int partition, MapOutputTracker outputs)
    {
        var holders = new string[shuffle.Parent.Partitions];
        for (var map = 0; map < holders.Length; map++)
        {
            if (outputs.HolderOf(shuffle, map) is not { } holder) return false;
            holders[map] = holder;
        }

        Shuffles.Add(new(shuffle, partition, holders));
        return true;
    }
}
