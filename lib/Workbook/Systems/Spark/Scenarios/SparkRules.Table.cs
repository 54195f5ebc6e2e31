using Workbook.Check;
using Workbook.Spark.Apps;

namespace Workbook.Spark;

public sealed partial record SparkRules
{
    // Two rules for programs are not flags of any record, so nameof can't name them.
    internal const string DeterministicFunctions = "deterministic functions";
    internal const string PeriodicCheckpoints = "a checkpoint every third round";

    /// <summary>
    /// The rules of Spark and of its programs. A row has a rule's name, its section of the paper
    /// (empty if there is none), the harm that it prevents, and the scenario that shows the harm.
    /// </summary>
    public static RuleTable<SparkRules> Table { get; } = new("Spark", SparkScenarios.Ranks)
    {
        { DeterministicFunctions, "§2.1",
            "a lost partition comes back with different records",
            SparkScenarios.NondeterministicMap },
        {
            nameof(PageRankRules.PersistLinks), "§2.2", "every round reads and groups the links again",
            (schedule, isOn) => SparkScenarios.Loop(schedule, PageRankRules.Default with { PersistLinks = isOn })
        },
        {
            nameof(PageRankRules.CoPartition), "§3.2.2", "every round moves all links through a shuffle",
            (schedule, isOn) => SparkScenarios.Loop(schedule, PageRankRules.Default with { CoPartition = isOn })
        },
        {
            nameof(SkipNeedlessShuffles), "§5.1", "a join shuffles records that are already in the right partitions",
            (schedule, rules) => SparkScenarios.Loop(schedule, PageRankRules.Default, rules)
        },
        { PeriodicCheckpoints, "§5.4",
            "one lost worker makes all earlier rounds run again",
            SparkScenarios.LongLoop },
        { nameof(CountUpdatesOnce), "", "a task that runs twice adds to a counter twice", SparkScenarios.Counter },
        { nameof(EvictOtherDatasets), "§5.3",
            "a dataset larger than memory evicts each partition just before it is needed",
            SparkScenarios.TooLarge },
        { nameof(PageRankRules.KeepAllMass), "", "rank leaks at pages without links", SparkScenarios.Mass },
        new RuleExplanation(PeriodicCheckpoints, "recovery goes back only to the last checkpoint"),
        new RuleExplanation(nameof(PageRankRules.CoPartition), "the links keep their partitioner, and stay in place"),
        new RuleExplanation(nameof(CountUpdatesOnce), "the driver ignores this partition's second update"),
        new RuleExplanation(DeterministicFunctions, "the second run gives the same records"),
        new RuleExplanation(nameof(PageRankRules.KeepAllMass), "the rank of such a page is shared among all pages"),
        new RuleExplanation(nameof(PageRankRules.PersistLinks), "the next round finds the links in memory"),
        new RuleExplanation(nameof(SkipNeedlessShuffles), "the join uses the partitions as they are"),
        new RuleExplanation(nameof(EvictOtherDatasets), "the first partitions stay cached for the second pass"),
    };
}
