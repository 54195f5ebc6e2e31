using Workbook.Check;

namespace Workbook.ChainReplication;

public sealed partial record PrimaryBackupRules
{
    /// <summary>
    /// Each rule, with its source (L10 is lecture 10) and a scenario that goes wrong without it. A
    /// number after the scenario is the minimum number of seeds to explore.
    /// </summary>
    public static RuleTable<PrimaryBackupRules> Table { get; } = new(
        "Primary/backup", scripted: ChainStories.FindPrimaryBackupStory)
    {
        { nameof(WaitForAllBackups), "L10",
            "an acknowledged write dies with the primary",
            PrimaryBackupScenarios.Crashes },
        { nameof(HideUncommitted), "L10",
            "a client reads a value that then dies with the primary",
            PrimaryBackupScenarios.Crashes, 300 },
        { nameof(BringBackupsLevel), "L10",
            "a value that was read vanishes with the next crash",
            PrimaryBackupScenarios.Crashes },
        { nameof(MostUpToDateLeads), "L10",
            "a backup mistakes a new update for one that it already has, and drops it",
            PrimaryBackupScenarios.TwoFailovers },
        { nameof(IgnoreOldPrimary), "L10",
            "a deposed primary confirms a write that the others have dropped",
            PrimaryBackupScenarios.WithoutMaster },
        { nameof(PrimaryLease), "L10",
            "a primary that was cut off answers with stale values",
            PrimaryBackupScenarios.Partitions, 400 },
        new RuleExplanation(nameof(WaitForAllBackups), "the primary answers only when every backup has the update"),
    };
}
