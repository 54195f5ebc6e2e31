using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// Runs that show what each rule is for. In each one, clients read and write on a chain of
/// three for half a second, with one kind of fault drawn from the seed. At the end, all faults are
/// repaired, and every client gets its answers and reads all keys.
/// </summary>
public static class ChainScenarios
{
    /// <summary>Nothing fails, but links between servers are slow for a while.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun SlowLinks(Schedule schedule, ChainRules? rules = null) =>
        Play(schedule, rules, ChainFaults.DrawSlowLinks(schedule.Seed));

    /// <summary>
    /// Servers crash and restart empty while links are slow, so other servers become heads and
    /// tails. One client is not notified of the changes.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Crashes(Schedule schedule, ChainRules? rules = null)
    {
        var crashes = ChainFaults.DrawCrashes(schedule.Seed);
        var slowLinks = ChainFaults.DrawSlowLinks(schedule.Seed);
        return Play(schedule, rules, [.. crashes, .. slowLinks], chain => chain.CutOneWay(ChainCluster.Master, "c1"));
    }

    /// <summary>
    /// Servers, clients and the master are cut off from each other, one way or both.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Partitions(Schedule schedule, ChainRules? rules = null) =>
        Play(schedule, rules, ChainFaults.DrawPartitions(schedule.Seed));

    /// <summary>
    /// Servers and clients repeatedly lose their link to the master. All other links work.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun WithoutMaster(Schedule schedule, ChainRules? rules = null) =>
        Play(schedule, rules, ChainFaults.DrawCutsFromMaster(schedule.Seed));

    /// <summary>All faults at once, and a server that joins.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Chaos(Schedule schedule, ChainRules? rules = null)
    {
        var seed = schedule.Seed;
        PlannedFault[] faults =
        [
            .. ChainFaults.DrawCrashes(seed),
            .. ChainFaults.DrawPartitions(seed, withMaster: false),
            .. ChainFaults.DrawSlowLinks(seed),
            .. ChainFaults.DrawCuts(seed),
        ];
        return Play(schedule, rules, faults, chain => chain.Run.At(100.Milliseconds(), () => chain.Add("s4")));
    }

    /// <summary>The <see cref="HardScenario"/>, on two to five servers.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Hard(Schedule schedule, ChainRules? rules = null)
    {
        var (servers, clients, options) = ChainFaults.DrawClusterSettings(schedule.Seed);
        var chain = new ChainCluster(servers, clients, schedule, rules, options);
        return ChainFaults.PlayHard(chain);
    }

    /// <summary>
    /// Counts the updates that the head would resend after a thousand updates, if it kept the
    /// acknowledged ones.
    /// </summary>
    internal static string DescribeCostOfKeepingAll()
    {
        var keptWithRule = CountKeptUpdates(ChainRules.All);
        var keptWithoutRule = CountKeptUpdates(ChainRules.All with { ForgetAcknowledged = false });
        return string.Create(CultureInfo.InvariantCulture,
            $"After 1,000 updates the head keeps {keptWithoutRule:N0} of them instead of {keptWithRule}, "
            + $"and sends them all when its successor fails.");

        static int CountKeptUpdates(ChainRules rules)
        {
            var schedule = Schedule.FromSeed(1) with { Trace = TraceLimit.Off };
            var chain = new ChainCluster(servers: 3, clients: 1, schedule, rules);
            for (var update = 0; update < 1000; update++) chain.Put("x", $"{update}");
            chain.RunFor(10.Milliseconds());
            return chain["s1"].Sent.Count;
        }
    }

    private static ScenarioRun Play(
        Schedule schedule, ChainRules? rules, IEnumerable<PlannedFault> faults, Action<ChainCluster>? setUp = null)
    {
        var network = new NetworkOptions
        {
            // KeepOrder also stands for FIFO links. Without it, a tenth of the messages are late.
            Reordering = rules?.KeepOrder == false ? 0.1 : 0,
            ReorderDelay = Delay.Uniform(0.Milliseconds(), 10.Milliseconds()),
        };
        var chain = new ChainCluster(servers: 3, clients: 3, schedule, rules, network: network);
        setUp?.Invoke(chain);
        return chain.Play(ChainFaults.Workload, faults);
    }
}
