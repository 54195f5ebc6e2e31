using Workbook.ChainReplication;
using Workbook.Check;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>
/// The scenarios of a plain chain, but clients query any server and use test-and-set more often.
/// </summary>
public static class CraqScenarios
{
    private static readonly StoreWorkload Load = ChainTroubles.Load with { Appends = 0.1, Puts = 0.2 };

    /// <summary>Nothing fails, but links between servers are slow for a while.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    /// <param name="rules">The rules.</param>
    public static ScenarioRun SlowLinks(Schedule schedule, CraqRules? rules = null) =>
        Play(schedule, rules, ChainTroubles.SlowLinks(schedule.Seed));

    /// <summary>Servers crash and restart empty, while links are slow.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Crashes(Schedule schedule, CraqRules? rules = null) =>
        Play(schedule, rules, [.. ChainTroubles.Crashes(schedule.Seed), .. ChainTroubles.SlowLinks(schedule.Seed)]);

    /// <summary>
    /// Servers, clients and the master are cut off from each other, one way or both.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Partitions(Schedule schedule, CraqRules? rules = null) =>
        Play(schedule, rules, ChainTroubles.Partitions(schedule.Seed));

    /// <summary>All faults at once, and a server that joins.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Chaos(Schedule schedule, CraqRules? rules = null)
    {
        var seed = schedule.Seed;
        return Play(schedule, rules,
            [
                .. ChainTroubles.Crashes(seed), .. ChainTroubles.Partitions(seed, withMaster: false),
                .. ChainTroubles.SlowLinks(seed), .. ChainTroubles.Cuts(seed),
            ],
            craq => craq.Run.At(100.Milliseconds(), () => craq.Add("s4")));
    }

    /// <summary>The <see cref="HardScenario"/>, on two to five servers.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Hard(Schedule schedule, CraqRules? rules = null)
    {
        var (servers, clients, options) = ChainTroubles.AnyCluster(schedule.Seed);
        var craq = new CraqCluster(servers, clients, schedule, rules, options);
        return ChainTroubles.PlayHard(craq, new ClientOperation("c1", "weak get x", WeakGet));

        async Task<string> WeakGet(Process process)
        {
            var client = (CraqClient)process;
            var reply = await client.WeakGet("x", client.Dice.Pick(craq.Servers), Consistency.Eventual, options.Lease);
            return reply?.Value ?? "nothing";
        }
    }

    private static ScenarioRun Play(
        Schedule schedule, CraqRules? rules, IEnumerable<PlannedFault> faults, Action<CraqCluster>? begin = null)
    {
        var craq = new CraqCluster(3, 3, schedule, rules);
        begin?.Invoke(craq);
        return craq.Play(Load, faults);
    }
}
