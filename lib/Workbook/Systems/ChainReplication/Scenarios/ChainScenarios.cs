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
        Play(schedule, rules, ChainTroubles.SlowLinks(schedule.Seed));

    /// <summary>
    /// Servers crash and restart empty while links are slow, so other servers become heads and
    /// tails. One client is not notified of the changes.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Crashes(Schedule schedule, ChainRules? rules = null) =>
        Play(schedule, rules, [.. ChainTroubles.Crashes(schedule.Seed), .. ChainTroubles.SlowLinks(schedule.Seed)],
            chain => chain.CutOneWay(ChainCluster.Master, "c1"));

    /// <summary>
    /// Servers, clients and the master are cut off from each other, one way or both.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Partitions(Schedule schedule, ChainRules? rules = null) =>
        Play(schedule, rules, ChainTroubles.Partitions(schedule.Seed));

    /// <summary>
    /// Servers and clients repeatedly lose their link to the master. All other links work.
    /// </summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun WithoutMaster(Schedule schedule, ChainRules? rules = null) =>
        Play(schedule, rules, ChainTroubles.WithoutMaster(schedule.Seed));

    /// <summary>All faults at once, and a server that joins.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Chaos(Schedule schedule, ChainRules? rules = null)
    {
        var seed = schedule.Seed;
        return Play(schedule, rules,
            [
                .. ChainTroubles.Crashes(seed), .. ChainTroubles.Partitions(seed, withMaster: false),
                .. ChainTroubles.SlowLinks(seed), .. ChainTroubles.Cuts(seed),
            ],
            chain => chain.Run.At(100.Milliseconds(), () => chain.Add("s4")));
    }

    /// <summary>The <see cref="HardScenario"/>, on two to five servers.</summary>
    /// <inheritdoc cref="SlowLinks"/>
    public static ScenarioRun Hard(Schedule schedule, ChainRules? rules = null)
    {
        var (servers, clients, options) = ChainTroubles.AnyCluster(schedule.Seed);
        var chain = new ChainCluster(servers, clients, schedule, rules, options);
        return ChainTroubles.PlayHard(chain);
    }

    /// <summary>
    /// Counts the updates that the head would resend after a thousand updates, if it kept the
    /// acknowledged ones.
    /// </summary>
    internal static string CostOfKeepingAll()
    {
        var (with, without) = (Kept(ChainRules.All), Kept(ChainRules.All with { ForgetAcknowledged = false }));
        return FormattableString.Invariant(
            $"After 1,000 updates the head keeps {without:N0} of them instead of {with}, and sends them all when its successor fails.");

        static int Kept(ChainRules rules)
        {
            var chain = new ChainCluster(3, 1, Schedule.FromSeed(1) with { Trace = TraceLimit.Off }, rules);
            for (var update = 0; update < 1000; update++) chain.Put("x", $"{update}");
            return chain.RunFor(10.Milliseconds())["s1"].Sent.Count;
        }
    }

    private static ScenarioRun Play(
        Schedule schedule, ChainRules? rules, IEnumerable<PlannedFault> faults, Action<ChainCluster>? begin = null)
    {
        var network = new NetworkOptions
        {
            Reordering = rules?.KeepOrder == false ? 0.1 : 0,
            ReorderDelay = Delay.Uniform(0.Milliseconds(), 10.Milliseconds()),
        };
        var chain = new ChainCluster(3, 3, schedule, rules, network: network);
        begin?.Invoke(chain);
        return chain.Play(ChainTroubles.Load, faults);
    }
}

/// <summary>
/// The workload and the faults for the scenarios of chains and of primary/backup, drawn from the
/// seed.
/// </summary>
internal static class ChainTroubles
{
    private static readonly TimeSpan Until = 400.Milliseconds();
    private static readonly NodeId[] Servers = ["s1", "s2", "s3"];
    private static readonly NodeId[] Clients = ["c1", "c2", "c3"];

    /// <summary>
    /// The third server never crashes and always reaches the master, because the service stops
    /// forever if all servers fail.
    /// </summary>
    private static readonly NodeId[] Failing = ["s1", "s2"];

    public static StoreWorkload Load { get; } =
        new() { Keys = ["x", "y"], Every = 15.Milliseconds(), Gets = 0.5, Appends = 0.3, Until = Until };

    public static (int Servers, int Clients, ChainOptions Options) AnyCluster(ulong seed)
    {
        var random = new Rng(seed).Fork("cluster");
        return (random.Next(2, 6), random.Next(2, 5), new() { CopyTime = random.Pick([0.5, 5, 60]).Milliseconds() });
    }

    /// <summary>The master allows for clocks that differ by a tenth.</summary>
    public static ScenarioRun PlayHard<TCluster>(TCluster cluster, params ClientOperation[] others)
        where TCluster : StoreCluster<TCluster>
    {
        // Races are most likely when all clients use one key.
        string[] keys = new Rng(cluster.Run.Seed).Fork("keys").Chance(0.5) ? ["x"] : ["x", "y"];
        cluster.Run.Operations = [.. keys.SelectMany(cluster.RequestsOn), .. others];
        return HardScenario.Play(cluster, new Swarm(4.Milliseconds(), 60.Milliseconds()) { ClockDrift = 0.045 });
    }

    public static IReadOnlyList<PlannedFault> SlowLinks(ulong seed) => new FaultProfile
    {
        Until = Until,
        SlowLinkEvery = 40.Milliseconds(),
        SlowLinkFor = 50.Milliseconds(),
        SlowLinkBy = 15.Milliseconds(),
    }.Draw(seed, Servers);

    public static IReadOnlyList<PlannedFault> Crashes(ulong seed) =>
        new FaultProfile { Until = Until, CrashEvery = 200.Milliseconds(), RestartAfter = 30.Milliseconds() }
            .Draw(seed, Failing);

    public static IReadOnlyList<PlannedFault> Cuts(ulong seed) =>
        new FaultProfile { Until = Until, CutEvery = 60.Milliseconds(), CutFor = 60.Milliseconds() }
            .Draw(seed, Servers);

    /// <summary>
    /// The head loses its link to the next server, and dies soon after. Then the next server dies.
    /// </summary>
    public static IReadOnlyList<PlannedFault> Heirs(ulong seed)
    {
        var random = new Rng(seed).Fork("heirs");
        var cut = random.Next(30.Milliseconds(), 150.Milliseconds());
        var first = cut + random.Next(5.Milliseconds(), 30.Milliseconds());
        var second = first + random.Next(70.Milliseconds(), 120.Milliseconds());
        return
        [
            new OneWayCutFault(cut, first - cut, Servers[0], Servers[1]), new CrashFault(first, Servers[0]),
            new CrashFault(second, Servers[1]), new RestartFault(second + 50.Milliseconds(), Servers[1]),
        ];
    }

    public static IReadOnlyList<PlannedFault> Partitions(ulong seed, bool withMaster = true) => new FaultProfile
    {
        Until = Until,
        PartitionEvery = 150.Milliseconds(),
        PartitionFor = 100.Milliseconds(),
        CutEvery = 80.Milliseconds(),
        CutFor = 80.Milliseconds(),
    }.Draw(seed, withMaster ? [.. Failing, .. Clients, ChainCluster.Master] : [.. Failing, .. Clients]);

    public static IReadOnlyList<PlannedFault> WithoutMaster(ulong seed)
    {
        var cuts = new FaultProfile { Until = Until, CutEvery = 100.Milliseconds(), CutFor = 100.Milliseconds() };
        return [.. Failing.Concat(Clients)
            .SelectMany((node, place) => cuts.Draw(seed * 8 + (ulong)place, [node, ChainCluster.Master]))];
    }
}
