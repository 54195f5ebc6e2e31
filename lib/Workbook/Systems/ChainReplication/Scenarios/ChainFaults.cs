using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// The workload and the faults for the scenarios of chains and of primary/backup, drawn from the
/// seed.
/// </summary>
internal static class ChainFaults
{
    private static readonly TimeSpan Duration = 400.Milliseconds();
    private static readonly NodeId[] Servers = ["s1", "s2", "s3"];
    private static readonly NodeId[] Clients = ["c1", "c2", "c3"];

    /// <summary>
    /// The third server never crashes and always reaches the master, because the service stops
    /// forever if all servers fail.
    /// </summary>
    private static readonly NodeId[] FaultyServers = ["s1", "s2"];

    public static StoreWorkload Workload { get; } =
        new() { Keys = ["x", "y"], Every = 15.Milliseconds(), Gets = 0.5, Appends = 0.3, Until = Duration };

    public static (int Servers, int Clients, ChainOptions Options) DrawClusterSettings(ulong seed)
    {
        var random = new Rng(seed).Fork("cluster");
        var servers = random.Next(2, 6);
        var clients = random.Next(2, 5);
        var copyTime = random.Pick([0.5, 5, 60]).Milliseconds();
        return (servers, clients, new ChainOptions { CopyTime = copyTime });
    }

    public static ScenarioRun PlayHard<TCluster>(TCluster cluster, params ClientOperation[] extraOperations)
        where TCluster : StoreCluster<TCluster>
    {
        // Races are most likely when all clients use one key.
        var random = new Rng(cluster.Run.Seed).Fork("keys");
        string[] keys = random.Chance(0.5) ? ["x"] : ["x", "y"];
        cluster.Run.Operations = [.. keys.SelectMany(cluster.ListOperationsOn), .. extraOperations];

        // The master tolerates clock rates that differ by 10 %. One clock may be fast and another
        // slow, so each may drift by a little under half of that.
        var swarm = new Swarm(Request: 4.Milliseconds(), Timeout: 60.Milliseconds()) { ClockDrift = 0.045 };
        return HardScenario.Play(cluster, swarm);
    }

    public static IReadOnlyList<PlannedFault> DrawSlowLinks(ulong seed) => new FaultProfile
    {
        Until = Duration,
        SlowLinkEvery = 40.Milliseconds(),
        SlowLinkFor = 50.Milliseconds(),
        SlowLinkBy = 15.Milliseconds(),
    }.Draw(seed, Servers);

    public static IReadOnlyList<PlannedFault> DrawCrashes(ulong seed) =>
        new FaultProfile { Until = Duration, CrashEvery = 200.Milliseconds(), RestartAfter = 30.Milliseconds() }
            .Draw(seed, FaultyServers);

    public static IReadOnlyList<PlannedFault> DrawCuts(ulong seed) =>
        new FaultProfile { Until = Duration, CutEvery = 60.Milliseconds(), CutFor = 60.Milliseconds() }
            .Draw(seed, Servers);

    /// <summary>
    /// The head loses its link to the next server, and dies soon after. Then the next server dies.
    /// </summary>
    public static IReadOnlyList<PlannedFault> DrawTwoFailovers(ulong seed)
    {
        // “heirs” only names this stream of random numbers. The heirs are the next primaries.
        var random = new Rng(seed).Fork("heirs");
        var cutAt = random.Next(30.Milliseconds(), 150.Milliseconds());
        var firstCrashAt = cutAt + random.Next(5.Milliseconds(), 30.Milliseconds());
        var secondCrashAt = firstCrashAt + random.Next(70.Milliseconds(), 120.Milliseconds());
        return
        [
            new OneWayCutFault(cutAt, firstCrashAt - cutAt, Servers[0], Servers[1]),
            new CrashFault(firstCrashAt, Servers[0]),
            new CrashFault(secondCrashAt, Servers[1]),
            new RestartFault(secondCrashAt + 50.Milliseconds(), Servers[1]),
        ];
    }

    public static IReadOnlyList<PlannedFault> DrawPartitions(ulong seed, bool withMaster = true)
    {
        var profile = new FaultProfile
        {
            Until = Duration,
            PartitionEvery = 150.Milliseconds(),
            PartitionFor = 100.Milliseconds(),
            CutEvery = 80.Milliseconds(),
            CutFor = 80.Milliseconds(),
        };
        List<NodeId> nodes = [.. FaultyServers, .. Clients];
        if (withMaster) nodes.Add(ChainCluster.Master);
        return profile.Draw(seed, nodes);
    }

    public static IReadOnlyList<PlannedFault> DrawCutsFromMaster(ulong seed)
    {
        var cuts = new FaultProfile { Until = Duration, CutEvery = 100.Milliseconds(), CutFor = 100.Milliseconds() };
        var faults = new List<PlannedFault>();
        foreach (var (index, node) in FaultyServers.Concat(Clients).Index())
        {
            // Each link gets a seed of its own. There are fewer than 8 links.
            var linkSeed = seed * 8 + (ulong)index;
            faults.AddRange(cuts.Draw(linkSeed, [node, ChainCluster.Master]));
        }

        return faults;
    }
}
