using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// Runs that show what each rule is for. For half a second, clients read and write on two
/// databases while an auditor moves and counts money. The seed draws faults of one kind.
/// </summary>
public static class AuroraScenarios
{
    private static readonly TimeSpan Duration = 400.Milliseconds();

    private static readonly StoreWorkload Workload = new()
    {
        Keys = ["a", "b", "c", "d", "e", "f", "g", "h"],
        Every = 12.Milliseconds(),
        Gets = 0.5,
        Appends = 0.3,
        Until = Duration,
    };

    /// <summary>Nobody crashes, but messages are lost and late.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Losses(Schedule schedule, AuroraRules? rules = null) =>
        PlayWorkload(schedule, rules, DrawNetworkFaults(schedule.Seed));

    /// <summary>
    /// Databases crash, so that another one writes, while storage nodes are cut off now and then.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun Failover(Schedule schedule, AuroraRules? rules = null)
    {
        var seed = schedule.Seed;
        var crashes = DrawCrashes(seed, every: 120.Milliseconds(), ["db1", "db2"]);
        return PlayWorkload(schedule, rules, [.. DrawNetworkFaults(seed), .. crashes, .. DrawPartitions(seed)]);
    }

    /// <summary>
    /// A write reaches no storage node, and a later write to the other protection group reaches all
    /// of them. Then the database crashes. In this scenario and the next five, the seed draws only
    /// the timing.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun Gap(Schedule schedule, AuroraRules? rules = null) =>
        PlayScript(schedule, rules, (db, drawDelay) =>
        {
            db.Put("a", "1").Put("e", "1").Partition([.. AuroraCluster.Storage]);
            db.Do("c1", client => client.Put("a", "2")).RunFor(3.Milliseconds());
            db.Heal().Do("c2", client => client.Put("e", "2")).RunFor(drawDelay(4, 12));
            db.Crash("db1").Quiesce(["a", "e"]);
        });

    /// <summary>
    /// A write reaches three copies. The database crashes, and the next writer recovers from the
    /// other three.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun ThreeCopies(Schedule schedule, AuroraRules? rules = null) =>
        PlayScript(schedule, rules, (db, drawDelay) =>
        {
            db.Put("a", "1");
            foreach (var node in AuroraCluster.Storage.Skip(3)) db.CutOneWay("db1", node);
            db.Do("c1", client => client.Put("a", "2")).RunFor(drawDelay(8, 20)).Crash("db1");
            foreach (var node in AuroraCluster.Storage.Take(3)) db.CutOneWay("db2", node);
            db.RunFor(100.Milliseconds()).Quiesce(["a"]);
        });

    /// <summary>
    /// A write reaches one copy. The database crashes; the next one finds the write, shows it, and
    /// crashes together with that copy.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun CrashAfterCrash(Schedule schedule, AuroraRules? rules = null) =>
        PlayScript(schedule, rules, (db, drawDelay) =>
        {
            db.Put("a", "1");
            foreach (var node in AuroraCluster.Storage.Skip(1)) db.CutOneWay("db1", node);
            db.Do("c1", client => client.Put("a", "2")).RunFor(drawDelay(3, 6)).Crash("db1").Crash("c1").Heal();
            foreach (var node in AuroraCluster.Storage.Skip(3)) db.SlowOneWay(node, "db2", 5.Milliseconds());
            db.Get("a", "c2");
            db.Crash("db2").Crash("A1").Restart("db1").RunFor(drawDelay(80, 100));
            db.Get("a", "c2");
        });

    /// <summary>
    /// A transfer changes two protection groups, but its record reaches only one. Then the database
    /// crashes.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun HalfATransfer(Schedule schedule, AuroraRules? rules = null) =>
        PlayScript(schedule, rules, (db, drawDelay) =>
        {
            db.AddAuditor(["a"]).Put("a", "1").RunFor(drawDelay(10, 60));
            db.Run.Network.Hold(held => held.Message is WriteRecords { Group: 1 });
            db.RunFor(drawDelay(5, 30)).Crash("db1");
            db.Run.Network.Hold(condition: null);
            db.RunFor(200.Milliseconds()).Restart("db1").RunFor(100.Milliseconds());
        });

    /// <summary>
    /// A write reaches a single storage node, which is then cut off. The database crashes, another
    /// one writes, and the node comes back.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun LateRecord(Schedule schedule, AuroraRules? rules = null) =>
        PlayScript(schedule, rules, (db, drawDelay) =>
        {
            db.Put("a", "1");
            foreach (var node in AuroraCluster.Storage.Where(node => node != "C2")) db.CutOneWay("db1", node);
            db.Do("c1", client => client.Put("a", "2"))
                .RunFor(drawDelay(3, 6))
                .Partition("C2")
                .Crash("db1")
                .Crash("c1")
                .RunFor(100.Milliseconds());
            db.Put("a", "3", "c2")
                .RunFor(drawDelay(1, 50))
                .Heal()
                .Restart("c1")
                .RunFor(200.Milliseconds())
                .Quiesce(["a"]);
        });

    /// <summary>
    /// The first database loses the control plane, and c1 loses that database. So c1 writes to the
    /// second one, which has taken over, while c2 reads from the first, or writes to it.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun OldWriter(Schedule schedule, AuroraRules? rules = null) =>
        PlayScript(schedule, rules, (db, drawDelay) =>
        {
            db.Put("a", "1").CutOneWay("db1", AuroraCluster.ControlPlaneId);
            db.CutOneWay("c1", "db1");
            db.Put("a", "2").RunFor(drawDelay(1, 50));
            db.Do("c2", client => schedule.Seed % 2 == 0 ? client.Get("a") : client.Put("a", "3"))
                .RunFor(20.Milliseconds());
            db.Do("c1", client => client.Get("a")).RunFor(20.Milliseconds()).Quiesce(["a"]);
        });

    /// <summary>
    /// All faults at once. Storage nodes crash, too, and databases lose the control plane.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun Chaos(Schedule schedule, AuroraRules? rules = null)
    {
        var seed = schedule.Seed;
        var cuts = new FaultProfile { Until = Duration, CutEvery = 150.Milliseconds(), CutFor = 150.Milliseconds() };
        return PlayWorkload(schedule, rules,
            [
                .. DrawNetworkFaults(seed),
                .. DrawCrashes(seed, every: 150.Milliseconds(), ["db1", "db2"]),
                .. DrawPartitions(seed),
                .. DrawCrashes(seed + 1, every: 100.Milliseconds(), AuroraCluster.Storage),
                .. cuts.Draw(seed, ["db1", "c1", AuroraCluster.ControlPlaneId]),
            ]);
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to three databases. Clients use enough keys to split
    /// leaves, and an auditor moves and counts money.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun Hard(Schedule schedule, AuroraRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var options = new AuroraOptions
        {
            CachedPages = random.Pick([0, 2, 9]),
            LsnAllocationLimit = random.Pick([4, 9, 1000]),
        };
        string[] keys = random.Pick<string[]>([["a", "e"], ["a", "b", "bb", "c", "cc", "d", "dd", "e"]]);
        var databaseCount = random.Pick([1, 2, 2, 3]);
        var clientCount = random.Next(2, 4);
        var db = new AuroraCluster(databaseCount, clientCount, schedule, rules, options);
        db.AddAuditor(keys, isOnDemand: true);

        // The auditor's operations are listed three times, so that they are drawn more often.
        var audits = Enumerable.Repeat(AuroraAuditor.Operations, 3).SelectMany(operations => operations);
        db.Run.Operations = [.. db.Clients.SelectMany(ListOperations), .. audits];
        if (random.Chance(0.5)) db.Run.Plan(DrawCompetingRecoveries(db.Databases, random));
        db.Run.SometimesInTheEnd("a fourth writer", () => db.Run["db1"].Process is AuroraDatabase { Epoch: >= 4 });

        // Even with this clock drift, a lease of 30 ms ends before the control plane has waited its
        // 50 ms and appoints another writer.
        var swarm = new Swarm(Request: 4.Milliseconds(), Timeout: 80.Milliseconds()) { ClockDrift = 0.2 };
        return HardScenario.Play(db, swarm);

        static string DrawValue(StoreClient client) => client.ScriptRandom.Chance(0.1) ? "" : client.NewValue();

        IEnumerable<ClientOperation> ListOperations(NodeId name) =>
        [
            UseRandomKey(name, "put", (client, key) => client.Put(key, DrawValue(client))),
            UseRandomKey(name, "append", (client, key) => client.Append(key, client.NewValue())),
            UseRandomKey(name, "cas", (client, key) =>
                client.CompareAndSet(key, client.Seen.GetValueOrDefault(key, ""), DrawValue(client))),
            UseRandomKey(name, "get", (client, key) => client.Get(key)),
            new(name, "get all", GetAll) { IsRead = true },
        ];

        ClientOperation UseRandomKey(NodeId node, string name, Func<StoreClient, string, Task<KeyValueReply>> send) =>
            new(node, name, async process =>
            {
                var client = (StoreClient)process;
                var key = client.ScriptRandom.Pick(keys);
                return StoreWords.Of(await send(client, key));
            });

        async Task<string> GetAll(Process process)
        {
            foreach (var key in keys) await ((StoreClient)process).Get(key);
            return "done";
        }
    }

    /// <summary>
    /// Databases lose the control plane again and again, and reach some storage nodes only slowly.
    /// So one recovery often overtakes another.
    /// </summary>
    private static IEnumerable<PlannedFault> DrawCompetingRecoveries(IReadOnlyList<NodeId> databases, Rng random)
    {
        var time = 50.Milliseconds();
        while (time < 1.Seconds())
        {
            yield return new OneWayCutFault(
                time, 70.Milliseconds(), random.Pick(databases), AuroraCluster.ControlPlaneId);
            var database = random.Pick(databases);
            var delay = random.Next(TimeSpan.Zero, 100.Milliseconds());
            foreach (var node in AuroraCluster.Storage.Where(_ => random.Chance(0.6)))
                yield return new SlowLinkFault(time, 100.Milliseconds(), database, node, delay);

            time += random.Next(30.Milliseconds(), 120.Milliseconds());
        }
    }

    private static IReadOnlyList<PlannedFault> DrawNetworkFaults(ulong seed) => new FaultProfile
    {
        Until = Duration,
        LossEvery = 60.Milliseconds(),
        LossFor = 20.Milliseconds(),
        LossShare = 0.5,
        SlowLinkEvery = 40.Milliseconds(),
        SlowLinkFor = 50.Milliseconds(),
        SlowLinkBy = 15.Milliseconds(),
    }.Draw(seed, [.. AuroraCluster.Storage, "db1", "db2"]);

    private static IReadOnlyList<PlannedFault> DrawCrashes(ulong seed, TimeSpan every, IReadOnlyList<NodeId> nodes) =>
        new FaultProfile { Until = Duration, CrashEvery = every, RestartAfter = 40.Milliseconds() }
            .Draw(seed, nodes);

    private static IReadOnlyList<PlannedFault> DrawPartitions(ulong seed) =>
        new FaultProfile { Until = Duration, PartitionEvery = 100.Milliseconds(), PartitionFor = 80.Milliseconds() }
            .Draw(seed, [.. AuroraCluster.Storage]);

    private static ScenarioRun PlayWorkload(Schedule schedule, AuroraRules? rules, IEnumerable<PlannedFault> faults) =>
        new AuroraCluster(databases: 2, clients: 3, schedule, rules).AddAuditor(Workload.Keys).Play(Workload, faults);

    /// <summary>Plays a script, which draws its delays between two bounds, in ms.</summary>
    private static ScenarioRun PlayScript(
        Schedule schedule, AuroraRules? rules, Action<AuroraCluster, Func<int, int, TimeSpan>> script)
    {
        var random = new Rng(schedule.Seed);
        return new AuroraCluster(databases: 2, clients: 2, schedule, rules).Play(db => script(db, DrawDelay));

        TimeSpan DrawDelay(int min, int max) => random.Next(min.Milliseconds(), max.Milliseconds());
    }
}
