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
    private static readonly TimeSpan Until = 400.Milliseconds();

    private static readonly StoreWorkload Load = new()
    {
        Keys = ["a", "b", "c", "d", "e", "f", "g", "h"],
        Every = 12.Milliseconds(),
        Gets = 0.5,
        Appends = 0.3,
        Until = Until,
    };

    /// <summary>Nobody crashes, but messages are lost and late.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Losses(Schedule schedule, AuroraRules? rules = null) =>
        Play(schedule, rules, Slow(schedule.Seed));

    /// <summary>
    /// Databases crash, so that another one writes, while storage nodes are cut off now and then.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun Failover(Schedule schedule, AuroraRules? rules = null) => Play(schedule, rules,
        [.. Slow(schedule.Seed), .. Crashes(schedule.Seed, 120, ["db1", "db2"]), .. Partitions(schedule.Seed)]);

    /// <summary>
    /// A write reaches no storage node, and a later write to the other protection group reaches all
    /// of them. Then the database crashes. In this scenario and the next five, the seed draws only
    /// the timing.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun Gap(Schedule schedule, AuroraRules? rules = null) => Tell(schedule, rules, (db, wait) =>
    {
        db.Put("a", "1")
            .Put("e", "1")
            .Partition([.. AuroraCluster.Storage])
            .Do("c1", client => client.Put("a", "2"))
            .RunFor(3.Milliseconds());
        db.Heal().Do("c2", client => client.Put("e", "2")).RunFor(wait(4, 12)).Crash("db1").Quiesce(["a", "e"]);
    });

    /// <summary>
    /// A write reaches three copies. The database crashes, and the next writer recovers from the
    /// other three.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun ThreeCopies(Schedule schedule, AuroraRules? rules = null) =>
        Tell(schedule, rules, (db, wait) =>
        {
            db.Put("a", "1");
            foreach (var node in AuroraCluster.Storage.Skip(3)) db.CutOneWay("db1", node);
            db.Do("c1", client => client.Put("a", "2")).RunFor(wait(8, 20)).Crash("db1");
            foreach (var node in AuroraCluster.Storage.Take(3)) db.CutOneWay("db2", node);
            db.RunFor(100.Milliseconds()).Quiesce(["a"]);
        });

    /// <summary>
    /// A write reaches one copy. The database crashes; the next one finds the write, shows it, and
    /// crashes together with that copy.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun CrashAfterCrash(Schedule schedule, AuroraRules? rules = null) =>
        Tell(schedule, rules, (db, wait) =>
        {
            db.Put("a", "1");
            foreach (var node in AuroraCluster.Storage.Skip(1)) db.CutOneWay("db1", node);
            db.Do("c1", client => client.Put("a", "2")).RunFor(wait(3, 6)).Crash("db1").Crash("c1").Heal();
            foreach (var node in AuroraCluster.Storage.Skip(3)) db.SlowOneWay(node, "db2", 5.Milliseconds());
            db.Get("a", "c2");
            db.Crash("db2").Crash("A1").Restart("db1").RunFor(wait(80, 100));
            db.Get("a", "c2");
        });

    /// <summary>
    /// A transfer changes two protection groups, but its record reaches only one. Then the database
    /// crashes.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun HalfATransfer(Schedule schedule, AuroraRules? rules = null) =>
        Tell(schedule, rules, (db, wait) =>
        {
            db.Audit(["a"])
                .Put("a", "1")
                .RunFor(wait(10, 60)).Run.Network
                .Hold(held => held.Message is WriteRecords { Group: 1 });
            db.RunFor(wait(5, 30)).Crash("db1").Run.Network.Hold(null);
            db.RunFor(200.Milliseconds()).Restart("db1").RunFor(100.Milliseconds());
        });

    /// <summary>
    /// A write reaches a single storage node, which is then cut off. The database crashes, another
    /// one writes, and the node comes back.
    /// </summary>
    /// <inheritdoc cref="Losses"/>
    public static ScenarioRun LateRecord(Schedule schedule, AuroraRules? rules = null) =>
        Tell(schedule, rules, (db, wait) =>
        {
            db.Put("a", "1");
            foreach (var node in AuroraCluster.Storage.Where(node => node != "C2")) db.CutOneWay("db1", node);
            db.Do("c1", client => client.Put("a", "2"))
                .RunFor(wait(3, 6))
                .Partition("C2")
                .Crash("db1")
                .Crash("c1")
                .RunFor(100.Milliseconds());
            db.Put("a", "3", "c2")
                .RunFor(wait(1, 50))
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
        Tell(schedule, rules, (db, wait) =>
        {
            db.Put("a", "1").CutOneWay("db1", AuroraCluster.Control);
            db.CutOneWay("c1", "db1");
            db.Put("a", "2").RunFor(wait(1, 50));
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
        var cuts = new FaultProfile { Until = Until, CutEvery = 150.Milliseconds(), CutFor = 150.Milliseconds() };
        return Play(schedule, rules,
            [
                .. Slow(seed), .. Crashes(seed, 150, ["db1", "db2"]), .. Partitions(seed),
                .. Crashes(seed + 1, 100, AuroraCluster.Storage),
                .. cuts.Draw(seed, ["db1", "c1", AuroraCluster.Control]),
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
            Allocation = random.Pick([4, 9, 1000]),
        };
        string[] keys = random.Pick<string[]>([["a", "e"], ["a", "b", "bb", "c", "cc", "d", "dd", "e"]]);
        var db = new AuroraCluster(random.Pick([1, 2, 2, 3]), random.Next(2, 4), schedule, rules, options);
        db.Audit(keys, waitsForOrders: true).Run.Operations =
        [
            .. db.Clients.SelectMany(name => (ClientOperation[])
            [
                OnAnyKey(name, "put", (client, key) => client.Put(key, DrawValue(client))),
                OnAnyKey(name, "append", (client, key) => client.Append(key, client.NewValue())),
                OnAnyKey(name, "cas", (client, key) =>
                    client.CompareAndSet(key, client.Seen.GetValueOrDefault(key, ""), DrawValue(client))),
                OnAnyKey(name, "get", (client, key) => client.Get(key)),
                new(name, "get all", GetAll) { IsRead = true },
            ]),
            .. Enumerable.Repeat(AuroraAuditor.Operations, 3).SelectMany(operations => operations),
        ];
        if (random.Chance(0.5)) db.Run.Plan(Rivalry(db.Databases, random));
        db.Run.SometimesInTheEnd("a fourth writer", () => db.Run["db1"].Process is AuroraDatabase { Epoch: >= 4 });

        // A lease of 30 ms must end within the control plane's 50 ms of silence.
        var swarm = new Swarm(Request: 4.Milliseconds(), Timeout: 80.Milliseconds()) { ClockDrift = 0.2 };
        return HardScenario.Play(db, swarm);

        static string DrawValue(StoreClient client) => client.ScriptRandom.Chance(0.1) ? "" : client.NewValue();

        ClientOperation OnAnyKey(NodeId client, string name, Func<StoreClient, string, Task<KeyValueReply>> request) =>
            new(client, name, async process =>
                StoreWords.Of(await request((StoreClient)process, ((StoreClient)process).ScriptRandom.Pick(keys))));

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
    private static IEnumerable<PlannedFault> Rivalry(IReadOnlyList<NodeId> databases, Rng random)
    {
        for (var at = 50.Milliseconds(); at < 1.Seconds(); at += random.Next(30.Milliseconds(), 120.Milliseconds()))
        {
            yield return new OneWayCutFault(at, 70.Milliseconds(), random.Pick(databases), AuroraCluster.Control);
            var (database, by) = (random.Pick(databases), random.Next(TimeSpan.Zero, 100.Milliseconds()));
            foreach (var node in AuroraCluster.Storage.Where(_ => random.Chance(0.6)))
                yield return new SlowLinkFault(at, 100.Milliseconds(), database, node, by);
        }
    }

    private static IReadOnlyList<PlannedFault> Slow(ulong seed) => new FaultProfile
    {
        Until = Until,
        LossEvery = 60.Milliseconds(),
        LossFor = 20.Milliseconds(),
        LossShare = 0.5,
        SlowLinkEvery = 40.Milliseconds(),
        SlowLinkFor = 50.Milliseconds(),
        SlowLinkBy = 15.Milliseconds(),
    }.Draw(seed, [.. AuroraCluster.Storage, "db1", "db2"]);

    private static IReadOnlyList<PlannedFault> Crashes(ulong seed, int every, IReadOnlyList<NodeId> nodes) =>
        new FaultProfile { Until = Until, CrashEvery = every.Milliseconds(), RestartAfter = 40.Milliseconds() }
            .Draw(seed, nodes);

    private static IReadOnlyList<PlannedFault> Partitions(ulong seed) =>
        new FaultProfile { Until = Until, PartitionEvery = 100.Milliseconds(), PartitionFor = 80.Milliseconds() }
            .Draw(seed, [.. AuroraCluster.Storage]);

    private static ScenarioRun Play(Schedule schedule, AuroraRules? rules, IEnumerable<PlannedFault> faults) =>
        new AuroraCluster(2, 3, schedule, rules).Audit(Load.Keys).Play(Load, faults);

    private static ScenarioRun Tell(
        Schedule schedule, AuroraRules? rules, Action<AuroraCluster, Func<int, int, TimeSpan>> story)
    {
        var random = new Rng(schedule.Seed);
        return new AuroraCluster(2, 2, schedule, rules)
            .Play(db => story(db, (least, most) => random.Next(least.Milliseconds(), most.Milliseconds())));
    }
}
