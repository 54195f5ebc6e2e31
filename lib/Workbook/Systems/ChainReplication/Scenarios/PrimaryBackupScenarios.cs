using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>The scenarios of <see cref="ChainScenarios"/> for a primary with backups.</summary>
public static class PrimaryBackupScenarios
{
    /// <summary>
    /// Links between servers fail, so that the backups differ. Servers also crash.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Crashes(Schedule schedule, PrimaryBackupRules? rules = null)
    {
        var crashes = ChainFaults.DrawCrashes(schedule.Seed);
        var cuts = ChainFaults.DrawCuts(schedule.Seed);
        return Play(schedule, rules, [.. crashes, .. cuts]);
    }

    /// <summary>
    /// The primary dies when only one backup has its last updates. Then the next primary dies.
    /// </summary>
    /// <inheritdoc cref="Crashes"/>
    public static ScenarioRun TwoFailovers(Schedule schedule, PrimaryBackupRules? rules = null) =>
        Play(schedule, rules, ChainFaults.DrawTwoFailovers(schedule.Seed));

    /// <summary>
    /// Servers, clients and the master are cut off from each other, one way or both.
    /// </summary>
    /// <inheritdoc cref="Crashes"/>
    public static ScenarioRun Partitions(Schedule schedule, PrimaryBackupRules? rules = null) =>
        Play(schedule, rules, ChainFaults.DrawPartitions(schedule.Seed));

    /// <summary>
    /// Servers and clients repeatedly lose their link to the master. All other links work.
    /// </summary>
    /// <inheritdoc cref="Crashes"/>
    public static ScenarioRun WithoutMaster(Schedule schedule, PrimaryBackupRules? rules = null) =>
        Play(schedule, rules, ChainFaults.DrawCutsFromMaster(schedule.Seed));

    /// <summary>The <see cref="HardScenario"/>, on two to five servers.</summary>
    /// <inheritdoc cref="Crashes"/>
    public static ScenarioRun Hard(Schedule schedule, PrimaryBackupRules? rules = null)
    {
        var (servers, clients, options) = ChainFaults.DrawClusterSettings(schedule.Seed);
        var group = new PrimaryBackupCluster(servers, clients, schedule, rules, options);
        return ChainFaults.PlayHard(group);
    }

    private static ScenarioRun Play(Schedule schedule, PrimaryBackupRules? rules, IEnumerable<PlannedFault> faults) =>
        new PrimaryBackupCluster(servers: 3, clients: 3, schedule, rules).Play(ChainFaults.Workload, faults);
}
