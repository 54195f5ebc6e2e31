using Workbook.Spark.Storage;

namespace Workbook.Spark.Cluster;

/// <summary>
/// Sources and checkpoints, which survive any crash. As in a distributed file system, each
/// partition is on the disks of several workers. We assume that a copy is always available. A
/// remote copy costs a network transfer.
/// </summary>
/// <param name="workers">The workers, w1 first.</param>
/// <param name="replicas">The number of copies of each partition.</param>
internal sealed class StableStorage(IReadOnlyList<string> workers, int replicas)
{
    /// <summary>
    /// The simulation keeps checkpoints as objects. Records never change, so it needs no copies.
    /// </summary>
    private readonly Dictionary<(Rdd Rdd, int Partition), Block> _checkpoints = [];

    /// <summary>The workers that have a partition on disk. Copies are placed round-robin.</summary>
    public IReadOnlyList<string> HoldersOf(int partition)
    {
        var count = Math.Min(replicas, workers.Count);
        var firstWorker = partition % workers.Count;
        return [.. Enumerable.Range(firstWorker, count).Select(index => workers[index % workers.Count])];
    }

    public bool HasCheckpoint(Rdd rdd, int partition) => _checkpoints.ContainsKey((rdd, partition));

    public Block ReadCheckpoint(Rdd rdd, int partition) => _checkpoints[(rdd, partition)];

    /// <summary>
    /// Adds a partition. A second attempt at a task writes the same records again.
    /// </summary>
    public void WriteCheckpoint(Rdd rdd, int partition, Block block) => _checkpoints[(rdd, partition)] = block;

    /// <summary>
    /// Whether a worker reads a partition from its own disk: then the network is not needed.
    /// </summary>
    public bool IsLocal(string worker, int partition) => HoldersOf(partition).Contains(worker);
}
