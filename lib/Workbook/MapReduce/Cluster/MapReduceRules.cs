using System.Globalization;
using Workbook.Check;
using Workbook.MapReduce.Model;

namespace Workbook.MapReduce.Cluster;

/// <summary>
/// MapReduce's precautions, all on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed record MapReduceRules
{
    /// <summary>All precautions.</summary>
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

    /// <summary>
    /// Each rule with a scene that shows its purpose. The last two rules only save time, so the
    /// table measures their cost.
    /// </summary>
    public static RuleTable<MapReduceRules> Table { get; } = new("MapReduce", MapReduceScenes.WordCount)
    {
        { nameof(AtomicRename), "§3.3",
            "two workers write the same output file at once, and garble it",
            MapReduceScenes.WordCount },
        { nameof(FirstCompletionOnly), "§3.3",
            "a map task finishes twice, and its words are counted twice",
            MapReduceScenes.WordCount },
        { nameof(RerunCompletedMaps), "§3.3",
            "a reduce task waits forever for map output that was on a dead worker's disk",
            MapReduceScenes.WordCount },
        { nameof(ReduceWaitsForAllMaps), "§3.1",
            "a reduce task starts too early, and misses the words of the last map tasks",
            MapReduceScenes.WordCount },
        { nameof(SamePartitionEverywhere), "§4.1",
            "workers send the same word to different reduce tasks, so it gets two counts",
            MapReduceScenes.WordCount },
        { "a deterministic map", "§3.3",
            "a map task runs again with a different result, and the output mixes both runs",
            MapReduceScenes.Lots },
        { "an associative combiner", "§4.3",
            "the job computes a mean of means, which is not the mean",
            MapReduceScenes.MeanLength },
        { nameof(BackupTasks), "§3.6", "one slow machine holds up the whole job", CostOfStragglers },
        { nameof(Locality), "§3.4", "the input crosses the network", CostOfDistance },
        new Cure("a deterministic map", "the second run draws the same number", "again"),
        new Cure("an associative combiner", "map tasks send sums and counts, which add up correctly", "averages"),
        new Cure(nameof(ReduceWaitsForAllMaps), "the reduce task waits for the output of every map task"),
        new Cure(nameof(RerunCompletedMaps), "the coordinator has that map task run again", "notices"),
        new Cure(nameof(SamePartitionEverywhere),
            "every worker picks the same reduce task for a word", "instead"),
    };

    /// <summary>
    /// Runs a tenth of Figure 3's sort. Only one task in twenty may get a backup, so the share of
    /// slow machines must be smaller than that.
    /// </summary>
    private static string CostOfStragglers()
    {
        var cluster = Clusters.Osdi2004 with { Machines = 175, StragglerShare = 0.02 };
        var sort = Workloads.Sort with { InputBytes = 1e11, Maps = 1500, Reducers = 400 };
        var (with, without) = (cluster.Run(sort).Elapsed, cluster.Run(sort, All with { BackupTasks = false }).Elapsed);
        return "A sort of 100 GB on 175 machines, one in fifty of them slow, "
            + Said($"takes {without.TotalSeconds:N0} s instead of {with.TotalSeconds:N0} s.");
    }

    private static string CostOfDistance()
    {
        var cluster = new ClusterModel { Machines = 200, RootRate = 10e9 / 8, StartUpSeconds = 5 };
        var grep = Workloads.Grep with { InputBytes = 1e11, Maps = 1600 };
        var (with, without) = (cluster.Run(grep), cluster.Run(grep, All with { Locality = false }));
        return Said(
            $"A grep of 100 GB moves {without.Bytes.Network / 1e9:N1} GB over the network instead of {with.Bytes.Network / 1e9:N1} GB.");
    }

    private static string Said(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
