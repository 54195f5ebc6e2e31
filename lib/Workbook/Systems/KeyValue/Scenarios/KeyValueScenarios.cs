using Workbook.Check;
using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// Runs that show what each rule of the store is for: whole clusters with clients, under
/// faults drawn from the seed. <see cref="KeyValueStories"/> has the lecture's own examples.
/// </summary>
public static class KeyValueScenarios
{
    private static readonly TimeSpan FaultsUntil = 7.Seconds();
    private static readonly NodeId[] Servers = ["s1", "s2", "s3", "s4", "s5"];
    private static readonly NodeId[] Clients = ["c1", "c2", "c3", "c4", "c5"];
    private static readonly StoreWorkload AppendsToOneKey = new()
    {
        Keys = ["x"],
        Gets = 0.45,
        Appends = 0.55,
        Puts = 0,
    };
    private static readonly NetworkOptions LossyNetwork = new() { Loss = 0.1, Duplication = 0.1, Reordering = 0.1 };

    /// <summary>
    /// Five clients send gets, puts, appends and compare-and-sets to five servers for ten seconds,
    /// under faults. Servers crash, restart, and are cut off from each other and from clients;
    /// messages are lost, duplicated and reordered. Nothing fails in the last three seconds. The
    /// run fails if the clients' history is not linearizable, a property of Figure 3 is violated,
    /// or a client is still waiting for an answer at the end.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="rules">The store's rules.</param>
    /// <param name="options">Timing, reads, snapshots.</param>
    public static ScenarioRun Workload(
        Schedule schedule, KeyValueRules? rules = null, RaftRules? raftRules = null, KeyValueOptions? options = null) =>
        PlayWorkload(
            schedule, rules, raftRules, options ?? DrawOptions(schedule.Seed), new StoreWorkload(),
            DrawNetwork(schedule.Seed));

    /// <summary>
    /// Like <see cref="Workload"/>, but the network loses and duplicates a tenth of the messages,
    /// and the clients get and append to one key. Each append must take effect exactly once.
    /// </summary>
    public static ScenarioRun Appends(
        Schedule schedule, KeyValueRules? rules = null, KeyValueOptions? options = null) =>
        PlayWorkload(
            schedule, rules, raftRules: null, options ?? DrawOptions(schedule.Seed), AppendsToOneKey, LossyNetwork);

    /// <summary>
    /// The same as <see cref="Appends"/> with a snapshot after every few commands, so that servers
    /// start from one again and again.
    /// </summary>
    public static ScenarioRun Snapshots(Schedule schedule, KeyValueRules? rules = null, RaftRules? raftRules = null)
    {
        var workload = new StoreWorkload { Keys = ["x", "y"], Gets = 0.4, Appends = 0.5, Puts = 0.05 };
        var network = new NetworkOptions { Loss = 0.1, Duplication = 0.05, Reordering = 0.1 };
        return PlayWorkload(
            schedule, rules, raftRules, DrawOptions(schedule.Seed) with { MaxRaftState = 300 }, workload, network);
    }

    /// <summary>
    /// Like <see cref="Workload"/>, but mostly with gets, which may bypass the log.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="reads">The way in which the leader confirms that it still leads.</param>
    /// <param name="rules">The store's rules.</param>
    public static ScenarioRun Reads(
        Schedule schedule, ReadMode reads, KeyValueRules? rules = null, RaftRules? raftRules = null)
    {
        var workload =
            new StoreWorkload { Keys = ["x"], Every = 120.Milliseconds(), Gets = 0.7, Appends = 0.3, Puts = 0 };
        var options = DrawOptions(schedule.Seed) with
        {
            Reads = reads,
            RetryAfter = 60.Milliseconds(),
            Backoff = 10.Milliseconds(),
        };
        return PlayWorkload(
            schedule, rules, RaftScenarios.WithoutCheckQuorum(raftRules), options, workload, network: new());
    }

    /// <summary>
    /// Like <see cref="Workload"/>, but the disks fail, fill up and flip bits. A server halts
    /// rather than acknowledge a write that it cannot persist. A server with a damaged journal
    /// never comes back, so bits flip on only two of the five servers.
    /// </summary>
    /// <param name="schedule">Decides the run; you can pass a seed.</param>
    /// <param name="rules">The store's rules.</param>
    public static ScenarioRun BadDisks(Schedule schedule, KeyValueRules? rules = null)
    {
        var failures = new FaultProfile
        {
            Until = FaultsUntil,
            DiskEvery = 4.Seconds(),
            DiskFor = 0.3.Seconds(),
            RestartAfter = 0.2.Seconds(),
        };
        var bitFlips = new FaultProfile { Until = FaultsUntil, BitFlipEvery = 3.Seconds() };
        IEnumerable<PlannedFault> faults =
            [.. failures.Draw(schedule.Seed, Servers), .. bitFlips.Draw(schedule.Seed, Servers[..2])];
        return PlayWorkload(
            schedule, rules, raftRules: null, DrawOptions(schedule.Seed), new StoreWorkload(),
            DrawNetwork(schedule.Seed), faults, ExpectDiskHalts);
    }

    /// <summary>
    /// The leader and c1 are cut off while x is “old”, and c2 sets x to “new”. Then c1 sends one
    /// request, which would change nothing in the old leader's stale data. The run fails if that
    /// server answers from its own data.
    /// </summary>
    /// <inheritdoc cref="BadDisks"/>
    public static ScenarioRun StaleLeader(Schedule schedule, KeyValueRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("request");
        var request = random.Pick<Func<StoreClient, Task>>(
        [
            client => client.Get("x"),
            client => client.Put("x", "old"),
            client => client.CompareAndSet("x", "new", "newer"),
        ]);
        var options = KeyValueOptions.Paper with { Reads = random.Pick(Enum.GetValues<ReadMode>()) };
        return new KeyValueCluster(servers: 3, clients: 2, schedule, options, rules).Play(store =>
        {
            store.Put("x", "old").Partition(store.Leader!.Self, "c1").Put("x", "new", "c2");
            store.Do("c1", request).RunFor(100.Milliseconds()).Quiesce(["x"]);
        });
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to five servers, with any way to read. Meanwhile
    /// leaders hand over, and servers leave the group and come back.
    /// </summary>
    /// <inheritdoc cref="BadDisks"/>
    public static ScenarioRun Hard(Schedule schedule, KeyValueRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = DrawOptions(schedule.Seed) with
        {
            Raft = RaftScenarios.DrawOptions(random),
            Reads = random.Pick(Enum.GetValues<ReadMode>()),
            MaxRaftState = random.Pick<long?>([null, 300, 2000]),
            RequestTimeout = random.Pick<TimeSpan?>([null, null, 1.5.Seconds()]),

            // A server that rarely checks whether it still leads keeps its clients waiting. So they
            // are still there when the next leader overwrites their entries.
            PollInterval = random.Pick([100.Milliseconds(), 5.Seconds(), 5.Seconds()]),
        };
        var servers = random.Pick([1, 2, 3, 3, 3, 4, 5, 5]);
        var store = new KeyValueCluster(servers, clients: random.Next(2, 6), schedule, options, rules);
        store.Run.Operations =
        [
            .. store.ListOperationsOn("x"), .. store.ListOperationsOn("y"),
            .. RaftScenarios.CreateHandOvers(store.Raft, random),
            .. RaftScenarios.CreateGroupChanges(store.Raft, random),
        ];
        return HardScenario.Play(ExpectCoverage(store), RaftScenarios.HardSwarm);
    }

    private static ScenarioRun PlayWorkload(
        Schedule schedule,
        KeyValueRules? rules,
        RaftRules? raftRules,
        KeyValueOptions options,
        StoreWorkload workload,
        NetworkOptions network,
        IEnumerable<PlannedFault>? extraFaults = null,
        Action<Simulation>? expectExtraCoverage = null)
    {
        if (rules is not null) options = options with { Rules = rules };
        if (raftRules is not null) options = options with { Raft = options.Raft with { Rules = raftRules } };
        var store = new KeyValueCluster(servers: 5, clients: 5, schedule, options, network: network);
        expectExtraCoverage?.Invoke(store.Run);
        return ExpectCoverage(store).Play(workload, DrawFaults(schedule.Seed).Concat(extraFaults ?? []));
    }

    private static KeyValueCluster ExpectCoverage(KeyValueCluster store)
    {
        store.ExpectFaultCoverage();
        ExpectOnSomeServer("a command that was in the log twice", server => server.DuplicatesSkipped > 0);
        ExpectOnSomeServer(
            "a client had to retry, because another entry took its request's index",
            server => server.DisplacedClients > 0);
        ExpectOnSomeServer("a server that started from a snapshot", server => server.Restores > 0);
        store.Run.SometimesInTheEnd("a second leader", () => store.Raft.Safety.LeaderByTerm.Count > 1);
        return store;

        void ExpectOnSomeServer(string name, Func<KeyValueServer, bool> isReached) =>
            store.Run.SometimesInTheEnd(name, () => store.RunningServers.Any(isReached));
    }

    private static void ExpectDiskHalts(Simulation run)
    {
        run.Sometimes("a server that halted because its disk refused a write", HasAnyHalted<DiskRefusedWrite>);
        run.Sometimes("a server that halted because its journal was damaged", HasAnyHalted<JournalDamaged>);

        bool HasAnyHalted<TReason>() => Array.Exists(Servers, server => run[server].HaltEvent is TReason);
    }

    /// <summary>
    /// The run of <see cref="Appends"/> without snapshots, so that the whole log can be read.
    /// </summary>
    internal static KeyValueCluster PlayAppendsWithoutSnapshots(ulong seed)
    {
        var schedule = Schedule.FromSeed(seed) with { Trace = TraceLimit.Off };
        var store = new KeyValueCluster(servers: 5, clients: 5, schedule, network: LossyNetwork);
        store.Play(AppendsToOneKey, DrawFaults(seed));
        return store;
    }

    private static KeyValueOptions DrawOptions(ulong seed)
    {
        var random = new Rng(seed).Fork("options");

        // The paper's rules lack CheckQuorum, so more clients wait at a deposed leader. The Hard
        // scenario replaces these Raft options, and so tests that rule, too.
        return KeyValueOptions.Paper with
        {
            MaxRaftState = random.Chance(0.5) ? 1000 : null,
            RetryAfter = random.Pick([60.Milliseconds(), 250.Milliseconds(), 600.Milliseconds()]),
            RequestTimeout = random.Chance(0.5) ? 1.5.Seconds() : 4.Seconds(),
        };
    }

    private static NetworkOptions DrawNetwork(ulong seed)
    {
        var random = new Rng(seed).Fork("network options");
        return new NetworkOptions
        {
            Loss = random.Chance(0.5) ? 0.05 : 0,
            Duplication = random.Chance(0.5) ? 0.05 : 0,
            Reordering = random.Chance(0.5) ? 0.1 : 0,
        };
    }

    /// <summary>
    /// Clients are on one side of a partition or the other, like servers: some of them stay with a
    /// leader that is cut off.
    /// </summary>
    private static IReadOnlyList<PlannedFault> DrawFaults(ulong seed)
    {
        var random = new Rng(seed).Fork("profile");
        var crashes = new FaultProfile
        {
            Until = FaultsUntil,
            CrashEvery = 6.Seconds(),
            RestartAfter = random.Chance(0.5) ? 0.1.Seconds() : 1.Seconds(),
        };
        var partitions =
            new FaultProfile { Until = FaultsUntil, PartitionEvery = 1.5.Seconds(), PartitionFor = 0.7.Seconds() };
        return [.. crashes.Draw(seed, Servers), .. partitions.Draw(seed, [.. Servers, .. Clients])];
    }
}
