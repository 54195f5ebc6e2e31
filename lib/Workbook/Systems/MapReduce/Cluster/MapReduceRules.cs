namespace Workbook.MapReduce.Cluster;

/// <summary>
/// MapReduce's rules, all on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed partial record MapReduceRules
{
    /// <summary>All rules.</summary>
    public static readonly MapReduceRules All = new();

    /// <summary>
    /// A reduce task writes its own temporary file, and renames it when it is complete (§3.3).
    /// Otherwise two executions of one task write into the same file.
    /// </summary>
    public bool AtomicRename { get; init; } = true;

    /// <summary>
    /// Only the first completion of a map task counts (§3.3). Otherwise the task's pairs are
    /// counted twice.
    /// </summary>
    public bool FirstCompletionOnly { get; init; } = true;

    /// <summary>
    /// Finished map tasks of a dead worker run again, because their output was on its disk (§3.3).
    /// Otherwise reducers wait forever.
    /// </summary>
    public bool RerunCompletedMaps { get; init; } = true;

    /// <summary>
    /// A reduce task starts reducing only when it has the output of every map task. Otherwise words
    /// are missing.
    /// </summary>
    public bool ReduceWaitsForAllMaps { get; init; } = true;

    /// <summary>
    /// All workers send a given key to the same reducer (§4.1). Otherwise each process hashes
    /// differently, as <c>string.GetHashCode</c> does, and a key appears in two output files.
    /// </summary>
    public bool SamePartitionEverywhere { get; init; } = true;

    /// <summary>
    /// Near the end of the job, idle workers run backup copies of the tasks still in progress
    /// (§3.6). Otherwise one slow machine holds up the job.
    /// </summary>
    public bool BackupTasks { get; init; } = true;

    /// <summary>
    /// A map task goes to a worker that has the split on its disk, if such a worker is free (§3.4).
    /// Otherwise the input crosses the network.
    /// </summary>
    public bool Locality { get; init; } = true;
}
