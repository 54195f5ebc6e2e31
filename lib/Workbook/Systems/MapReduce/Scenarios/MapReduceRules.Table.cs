using System.Globalization;
using Workbook.Check;
using Workbook.MapReduce.Model;

namespace Workbook.MapReduce.Cluster;

public sealed partial record MapReduceRules
{
    /// <summary>
    /// Each rule with a scenario that shows its purpose. The last two rules only save time, so the
    /// table measures their cost.
    /// </summary>
    public static RuleTable<MapReduceRules> Table { get; } = new("MapReduce", MapReduceScenarios.WordCount)
    {
        { nameof(AtomicRename), "§3.3",
            "two workers write the same output file at once, and garble it",
            MapReduceScenarios.WordCount },
        { nameof(FirstCompletionOnly), "§3.3",
            "a map task finishes twice, and its words are counted twice",
            MapReduceScenarios.WordCount },
        { nameof(RerunCompletedMaps), "§3.3",
            "a reduce task waits forever for map output that was on a dead worker's disk",
            MapReduceScenarios.WordCount },
        { nameof(ReduceWaitsForAllMaps), "§3.1",
            "a reduce task starts too early, and misses the words of the last map tasks",
            MapReduceScenarios.WordCount },
        { nameof(SamePartitionEverywhere), "§4.1",
            "workers send the same word to different reduce tasks, so it gets two counts",
            MapReduceScenarios.WordCount },
        { "a deterministic map", "§3.3",
            "a map task runs again with a different result, and the output mixes both runs",
            MapReduceScenarios.NondeterministicMap },
        { "an associative combiner", "§4.3",
            "the job computes a mean of means, which is not the mean",
            MapReduceScenarios.MeanLength },
        { nameof(BackupTasks), "§3.6", "one slow machine holds up the whole job", MeasureStragglerCost },
        { nameof(Locality), "§3.4", "the input crosses the network", MeasureRemoteInputCost },
        new RuleExplanation("a deterministic map", "the second run draws the same number"),
        new RuleExplanation("an associative combiner", "map tasks send sums and counts, which add up correctly"),
        new RuleExplanation(nameof(ReduceWaitsForAllMaps), "the reduce task waits for the output of every map task"),
        new RuleExplanation(nameof(RerunCompletedMaps), "the coordinator has that map task run again")
        {
            When = record => record.Event is WorkerPresumedDead,
        },
        new RuleExplanation(nameof(SamePartitionEverywhere), "every worker picks the same reduce task for a word"),
    };

    /// <summary>
    /// Runs a tenth of Figure 3's sort. Only one task in twenty may get a backup, so the share of
    /// slow machines must be smaller than that.
    /// </summary>
    private static string MeasureStragglerCost()
    {
        var cluster = ClusterModels.Osdi2004 with { Machines = 175, StragglerShare = 0.02 };
        var sort = Workloads.Sort with { InputBytes = 1e11, Maps = 1500, Reducers = 400 };
        var withRule = cluster.Run(sort).Elapsed;
        var withoutRule = cluster.Run(sort, All with { BackupTasks = false }).Elapsed;
        return "A sort of 100 GB on 175 machines, one in fifty of them slow, "
            + FormatInvariant($"takes {withoutRule.TotalSeconds:N0} s instead of {withRule.TotalSeconds:N0} s.");
    }

    private static string MeasureRemoteInputCost()
    {
        // The root switch carries 10 Gbit/s, and the input has 100 GB.
        var cluster = new ClusterModel { Machines = 200, RootRate = 10e9 / 8, StartUpSeconds = 5 };
        var grep = Workloads.Grep with { InputBytes = 1e11, Maps = 1600 };
        const double bytesPerGigabyte = 1e9;
        var withRule = cluster.Run(grep).Bytes.Network / bytesPerGigabyte;
        var withoutRule = cluster.Run(grep, All with { Locality = false }).Bytes.Network / bytesPerGigabyte;
        return FormatInvariant(
            $"A grep of 100 GB moves {withoutRule:N1} GB over the network instead of {withRule:N1} GB.");
    }

    private static string FormatInvariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
