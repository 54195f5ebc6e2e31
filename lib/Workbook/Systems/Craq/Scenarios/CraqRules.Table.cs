using Workbook.ChainReplication;
using Workbook.Check;

namespace Workbook.Craq;

public sealed partial record CraqRules
{
    /// <summary>
    /// Each rule, with its section in the paper ("ours" if it has none), the harm that it prevents,
    /// and a scenario that goes wrong without it. A number at the end is the minimum number of
    /// seeds to explore.
    /// </summary>
    public static RuleTable<CraqRules> Table { get; } = new("CRAQ", scripted: CraqStories.Of)
    {
        { nameof(HideDirtyVersions), "§2.3", "a client reads a value, and later an older one",
            CraqScenarios.SlowLinks },
        { nameof(AskTailWhenDirty), "§2.3",
            "a server returns the old value after the tail has shown the new one",
            CraqScenarios.SlowLinks },
        { nameof(KeepOldVersions), "§2.3",
            "a dirty version overwrites the committed one, which a reader still needs",
            CraqScenarios.SlowLinks },
        { nameof(TakeNewerIfGone), "ours",
            "a query fails because its version was deleted before the tail's answer arrived",
            CraqScenarios.SlowLinks, 300 },
        { nameof(LeaseForEveryServer), "§3.4",
            "a server that was cut off answers with stale values",
            CraqScenarios.Partitions, 300 },
        { nameof(CommitOnTakeover), "§2.5",
            "a value that was read at the old tail is taken back",
            CraqScenarios.Crashes, 300 },
        { nameof(CatchUpBeforeServing), "§5.3",
            "a server that came back shows its old copy",
            CraqScenarios.Partitions, 300 },
        { nameof(TestAndSetOnlyWhenClean), "§4.1.1",
            "two clients replace the same version, and both are told that they did",
            CraqScenarios.SlowLinks },
        { nameof(ReadAnywhere), "§2.3",
            "the tail answers alone, and the others stand idle",
            CraqCosts.DescribeTailOnlyCost },
        new RuleExplanation(nameof(CommitOnTakeover), "s2 marks “new” clean as it becomes the tail")
        {
            When = record => record.Event is ServersTakenOut,
        },
    };
}
