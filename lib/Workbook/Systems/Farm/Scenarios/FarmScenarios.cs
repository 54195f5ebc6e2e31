using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// Runs that show what each rule is for. For half a millisecond, three machines run
/// transactions that read and update the same objects.
/// </summary>
public static class FarmScenarios
{
    private static readonly TimeSpan Until = 500.Microseconds();

    internal static readonly Property Effects = new(
        "Effects",
        "A transaction reads its own writes, and they last if it commits.",
        "A transaction's write is lost");

    /// <summary>No machine fails, but processors are sometimes busy with other work.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Quiet(Schedule schedule, FarmRules? rules = null) => Play(schedule, rules, (_, _) => { });

    /// <summary>
    /// A machine with a region fails for good. A client may fail, too, shortly after one of its
    /// links.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Loss(Schedule schedule, FarmRules? rules = null) =>
        Play(schedule, rules, (farm, random) =>
        {
            NodeId lost = random.Pick((string[])["P1", "B1", "P2", "B2"]);
            var at = random.Next(50.Microseconds(), Until);
            farm.Run.At(at, () => farm.Crash(lost));
            if (!random.Chance(0.7)) return;
            farm.Run.At(
                at - random.Next(TimeSpan.Zero, 15.Microseconds()),
                () => farm.CutOneWay("C1", random.Pick((string[])["P1", "B1", "P2", "B2"])));
            farm.Run.At(at + random.Next(TimeSpan.Zero, 3.Microseconds()), () => farm.Crash("C1"));
        });

    /// <summary>
    /// A region's processors are busy for a long time, and a client that has just written to the
    /// region crashes.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Busy(Schedule schedule, FarmRules? rules = null) =>
        Play(schedule, rules, (farm, random) =>
        {
            var at = random.Next(50.Microseconds(), Until);
            foreach (var machine in (NodeId[])["P1", "B1"])
                farm.Run.At(at, () => farm[machine].OccupyCpu(50.Milliseconds()));
            farm.Run.At(at + random.Next(TimeSpan.Zero, 20.Microseconds()), () => farm.Crash("C1"));
        });

    /// <summary>
    /// A transaction writes to two regions and commits. While its records are truncated, its client
    /// and one primary crash.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun CrashDuringTruncation(Schedule schedule, FarmRules? rules = null) =>
        new FarmCluster(2, 2, schedule, rules).Play(farm =>
        {
            farm.Transact("C1", async transaction =>
            {
                await transaction.Write("x", 1);
                await transaction.Write("y", 1);
            });
            farm.RunFor(new Rng(schedule.Seed).Next(TimeSpan.Zero, 100.Microseconds()))
                .Crash("C1")
                .Crash("P2")
                .RunFor(40.Milliseconds());
            farm.Transact("C2", async transaction =>
            {
                await transaction.Read("x");
                await transaction.Read("y");
            });
        });

    /// <summary>
    /// C1 writes x, loses its link to the backup meanwhile, and crashes together with the primary.
    /// C2 reads x before and after that.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun WithoutBackup(Schedule schedule, FarmRules? rules = null) =>
        Tell(schedule, rules, "B1", "P1");

    /// <summary>
    /// C1 writes x, loses its link to the primary meanwhile, and crashes together with the backup.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun WithoutPrimary(Schedule schedule, FarmRules? rules = null) =>
        Tell(schedule, rules, "P1", "B1");

    private static ScenarioRun Tell(Schedule schedule, FarmRules? rules, NodeId cut, NodeId lost)
    {
        var random = new Rng(schedule.Seed);
        return new FarmCluster(1, 2, schedule, rules).Play(farm =>
        {
            farm.Do("C1", client => client.Run(FarmStories.Increment))
                .RunFor(random.Next(8.Microseconds(), 20.Microseconds()))
                .CutOneWay("C1", cut);
            farm.RunFor(10.Microseconds())
                .Do("C2", client => client.Run(transaction => transaction.Read("x")))
                .RunFor(random.Next(5.Microseconds(), 15.Microseconds()));
            farm.Crash("C1").Crash(lost).RunFor(40.Milliseconds());
            if (!farm["C2"].IsWorking) farm.Transact("C2", transaction => transaction.Read("x"));
        });
    }

    /// <summary>
    /// A primary and a client lose their links to the manager. All other links work.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Expelled(Schedule schedule, FarmRules? rules = null) =>
        Play(schedule, rules, (farm, random) =>
        {
            foreach (var machine in (NodeId[])["P1", "C1"])
                farm.Run.At(
                    random.Next(TimeSpan.Zero, Until), () => farm.CutOneWay(machine, FarmCluster.Manager));
        }, until: 30.Milliseconds(), pause: 1.Milliseconds());

    /// <summary>
    /// C1 counts in x and y, until it crashes together with a primary. The manager may crash in the
    /// middle of the recovery. C2 must count on without the two machines, while C3 reads. Then one
    /// restart must bring each machine back. The hard scenario's restarts would hide a recovery
    /// that never ends, because each of them starts a new one.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Recovery(Schedule schedule, FarmRules? rules = null) =>
        new FarmCluster(2, 3, schedule, rules).Play(farm =>
        {
            var (random, run) = (new Rng(schedule.Seed), farm.Run);
            var (lost, key) = random.Pick([("P1", "x"), ("P2", "y")]);
            var (count, isOver) = (0, false);
            farm.Do("C1", async client =>
            {
                while (await client.Run(Count)) count++;
            });
            farm.RunFor(random.Next(50.Microseconds(), 200.Microseconds())).Crash("C1").Crash(lost);
            farm.Do("C3", client => client.Run(transaction => transaction.Read(key))).Do("C2", async client =>
            {
                while (!isOver) isOver = await client.Run(Count);
            });
            farm.RunFor(random.Next(10.Milliseconds(), 20.Milliseconds()));
            if (random.Chance(0.5)) farm.Crash(FarmCluster.Manager).Restart(FarmCluster.Manager);
            run.Eventually(FarmCluster.Progress, () => isOver ? null : "C2 cannot commit", 100.Milliseconds())
                .RunToDeadlines();

            var (x, y) = (0L, 0L);
            farm.Transact("C2", async both => (x, y) = (await both.Read("x"), await both.Read("y")));
            run.Judge(Effects, x == y && x > count ? null : $"x is {x} and y is {y} after {count + 1} additions.");

            // The old primary still has its memory, but must not trust it.
            farm.Restart("C1").Restart(lost).Do(lost, machine => machine.Run(transaction => transaction.Read(key)));
            run.Eventually(FarmCluster.Progress, farm.Outsider, 100.Milliseconds()).RunToDeadlines();
            farm.Quiesce();

            static async Task Count(FarmTransaction transaction)
            {
                await transaction.Write("x", await transaction.Read("x") + 1);
                await transaction.Write("y", await transaction.Read("x"));
            }
        });

    /// <summary>
    /// The <see cref="HardScenario"/>, on one to three regions with up to two backups each.
    /// Machines with a region run transactions, too. Messages keep their order, as RDMA's do.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Hard(Schedule schedule, FarmRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var farm = new FarmCluster(random.Next(1, 4), random.Next(2, 4), schedule, rules, random.Pick([0, 1, 1, 2]));
        var run = farm.Run;
        var machines = run.Nodes.Select(node => node.Id).Except([FarmCluster.Manager]);
        run.Operations =
            [.. run.Operations, .. machines.SelectMany(machine => FarmOperations.More(machine, run))];
        run.SometimesInTheEnd(
            "a backup has become a primary",
            () => run[FarmCluster.Manager].Process is FarmMaster master && master.Configuration.Regions[0][0] != "P1");
        farm.RestartExpelled();
        return HardScenario.Play(farm, new Swarm(20.Microseconds(), 15.Milliseconds()) { ClockDrift = 0.1 });
    }

    private static ScenarioRun Play(
        Schedule schedule,
        FarmRules? rules,
        Action<FarmCluster, Rng> faults,
        TimeSpan? until = null,
        TimeSpan? pause = null)
    {
        var (farm, random) = (new FarmCluster(2, 3, schedule, rules), new Rng(schedule.Seed));
        return farm.Play(_ =>
        {
            var end = until ?? Until;
            foreach (var machine in (string[])["P1", "B1", "P2", "B2"])
            {
                farm.Run.At(
                    random.Next(TimeSpan.Zero, Until),
                    () => (farm.Run[machine].Process as FarmMachine)?.OccupyCpu(100.Microseconds()));
            }

            faults(farm, random);
            foreach (var client in farm.Clients)
                farm.Do(client, machine => Work(machine, farm, end, pause ?? 20.Microseconds()));
            farm.RunFor(end + 60.Milliseconds());

            // A surviving client reads all objects.
            farm.Do("C3", machine => machine.Run(async transaction =>
            {
                foreach (var key in FarmCluster.Keys) await transaction.Read(key);
            })).RunFor(5.Milliseconds());
        });
    }

    private static async Task Work(FarmMachine machine, FarmCluster farm, TimeSpan until, TimeSpan pause)
    {
        while (farm.Run.Now.SinceStart < until)
        {
            await machine.Sleep(machine.ScriptRandom.Next(TimeSpan.Zero, pause));
            var (key, other) =
                (machine.ScriptRandom.Pick(FarmCluster.Keys), machine.ScriptRandom.Pick(FarmCluster.Keys));
            await (machine.ScriptRandom.Next(4) switch
            {
                0 => machine.Run(transaction => transaction.Read(key)),
                1 => machine.Run(async transaction => await transaction.Write(key, await transaction.Read(key) + 1)),
                2 => machine.Run(async transaction => await transaction.Write(key, await transaction.Read(other) + 1)),
                _ => machine.Run(async transaction =>
                {
                    await transaction.Write("x", await transaction.Read("x") + 1);
                    await transaction.Write("y", await transaction.Read("y") - 1);
                }),
            });
        }
    }
}
