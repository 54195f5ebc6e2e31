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
    private static readonly TimeSpan WorkDuration = 500.Microseconds();
    private static readonly string[] Servers = ["P1", "B1", "P2", "B2"];

    internal static readonly Property WritesTakeEffect = new(
        "Effects",
        "A transaction reads its own writes, and they last if it commits.",
        "A transaction's write is lost");

    /// <summary>No machine fails, but processors are sometimes busy with other work.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun Quiet(Schedule schedule, FarmRules? rules = null) =>
        PlayWorkload(schedule, rules, planFaults: (_, _) => { });

    /// <summary>
    /// A machine with a region fails for good. In most runs C1 crashes, too, shortly after it has
    /// lost its link to one server.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Loss(Schedule schedule, FarmRules? rules = null) =>
        PlayWorkload(schedule, rules, (farm, random) =>
        {
            NodeId lostServer = random.Pick(Servers);
            var crashTime = random.Next(50.Microseconds(), WorkDuration);
            farm.Run.At(crashTime, () => farm.Crash(lostServer));
            if (!random.Chance(0.7)) return;

            var cutTime = crashTime - random.Next(TimeSpan.Zero, 15.Microseconds());
            farm.Run.At(cutTime, () => farm.CutOneWay("C1", random.Pick(Servers)));
            var clientCrashTime = crashTime + random.Next(TimeSpan.Zero, 3.Microseconds());
            farm.Run.At(clientCrashTime, () => farm.Crash("C1"));
        });

    /// <summary>
    /// A region's processors are busy for a long time, and a client that has just written to the
    /// region crashes.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Busy(Schedule schedule, FarmRules? rules = null) =>
        PlayWorkload(schedule, rules, (farm, random) =>
        {
            var busyFrom = random.Next(50.Microseconds(), WorkDuration);
            foreach (var machine in (NodeId[])["P1", "B1"])
                farm.Run.At(busyFrom, () => farm[machine].OccupyCpu(50.Milliseconds()));
            farm.Run.At(busyFrom + random.Next(TimeSpan.Zero, 20.Microseconds()), () => farm.Crash("C1"));
        });

    /// <summary>
    /// A transaction writes to two regions and commits. While its records are truncated, its client
    /// and one primary crash.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun CrashDuringTruncation(Schedule schedule, FarmRules? rules = null) =>
        new FarmCluster(regions: 2, clients: 2, schedule, rules).Play(farm =>
        {
            farm.TryTransact("C1", async transaction =>
            {
                await transaction.Write("x", 1);
                await transaction.Write("y", 1);
            });
            farm.RunFor(new Rng(schedule.Seed).Next(TimeSpan.Zero, 100.Microseconds()))
                .Crash("C1")
                .Crash("P2")
                .RunFor(40.Milliseconds());
            farm.TryTransact("C2", async transaction =>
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
        PlayInterruptedCommit(schedule, rules, unreachableServer: "B1", lostServer: "P1");

    /// <summary>
    /// C1 writes x, loses its link to the primary meanwhile, and crashes together with the backup.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun WithoutPrimary(Schedule schedule, FarmRules? rules = null) =>
        PlayInterruptedCommit(schedule, rules, unreachableServer: "P1", lostServer: "B1");

    private static ScenarioRun PlayInterruptedCommit(
        Schedule schedule, FarmRules? rules, NodeId unreachableServer, NodeId lostServer)
    {
        var random = new Rng(schedule.Seed);
        return new FarmCluster(regions: 1, clients: 2, schedule, rules).Play(farm =>
        {
            farm.Do("C1", client => client.Run(FarmStories.Increment))
                .RunFor(random.Next(8.Microseconds(), 20.Microseconds()))
                .CutOneWay("C1", unreachableServer);
            farm.RunFor(10.Microseconds())
                .Do("C2", client => client.Run(transaction => transaction.Read("x")))
                .RunFor(random.Next(5.Microseconds(), 15.Microseconds()));
            farm.Crash("C1").Crash(lostServer).RunFor(40.Milliseconds());
            if (!farm["C2"].IsWorking) farm.TryTransact("C2", transaction => transaction.Read("x"));
        });
    }

    /// <summary>
    /// A primary and a client lose their links to the manager. All other links work.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Expelled(Schedule schedule, FarmRules? rules = null) =>
        PlayWorkload(schedule, rules, (farm, random) =>
        {
            foreach (var machine in (NodeId[])["P1", "C1"])
            {
                var cutTime = random.Next(TimeSpan.Zero, WorkDuration);
                farm.Run.At(cutTime, () => farm.CutOneWay(machine, FarmCluster.Manager));
            }
        }, until: 30.Milliseconds(), maxPause: 1.Milliseconds());

    /// <summary>
    /// C1 keeps adding 1 to x and y, until it crashes together with a primary. The manager may
    /// crash in the middle of the recovery. C2 must then commit an addition without the two
    /// machines, while C3 reads. At last, one restart must bring each machine back. The hard
    /// scenario can't find a recovery that is stuck, because each of its many restarts begins a new
    /// recovery.
    /// </summary>
    /// <inheritdoc cref="Quiet"/>
    public static ScenarioRun Recovery(Schedule schedule, FarmRules? rules = null) =>
        new FarmCluster(regions: 2, clients: 3, schedule, rules).Play(farm =>
        {
            var random = new Rng(schedule.Seed);
            var run = farm.Run;
            var (lostServer, key) = random.Pick([("P1", "x"), ("P2", "y")]);
            var commitCount = 0;
            var hasC2Committed = false;
            farm.Do("C1", async client =>
            {
                while (await client.Run(IncrementBoth)) commitCount++;
            });
            farm.RunFor(random.Next(50.Microseconds(), 200.Microseconds())).Crash("C1").Crash(lostServer);

            farm.Do("C3", client => client.Run(transaction => transaction.Read(key)));
            farm.Do("C2", async client =>
            {
                while (!hasC2Committed) hasC2Committed = await client.Run(IncrementBoth);
            });
            farm.RunFor(random.Next(10.Milliseconds(), 20.Milliseconds()));
            if (random.Chance(0.5)) farm.Crash(FarmCluster.Manager).Restart(FarmCluster.Manager);
            run.Eventually(FarmCluster.Progress, () => hasC2Committed ? null : "C2 cannot commit", 100.Milliseconds())
                .RunToDeadlines();

            var x = 0L;
            var y = 0L;
            farm.TryTransact("C2", async transaction =>
            {
                x = await transaction.Read("x");
                y = await transaction.Read("y");
            });

            // x counts C1's commits and C2's one. Recovery may have committed C1's last attempt,
            // too.
            var hasAllAdditions = x == y && x > commitCount;
            run.Judge(
                WritesTakeEffect, hasAllAdditions ? null : $"x is {x} and y is {y} after {commitCount + 1} additions.");

            // The old primary still has its memory, but must not trust it.
            farm.Restart("C1").Restart(lostServer);
            farm.Do(lostServer, machine => machine.Run(transaction => transaction.Read(key)));
            run.Eventually(FarmCluster.Progress, farm.DescribeMissingMember, 100.Milliseconds()).RunToDeadlines();
            farm.Quiesce();

            static async Task IncrementBoth(FarmTransaction transaction)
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
        var regions = random.Next(1, 4);
        var clients = random.Next(2, 4);
        var backups = random.Pick([0, 1, 1, 2]);
        var farm = new FarmCluster(regions, clients, schedule, rules, backups);

        var run = farm.Run;
        var machines = run.Nodes.Select(node => node.Id).Except([FarmCluster.Manager]);
        run.Operations =
            [.. run.Operations, .. machines.SelectMany(machine => FarmOperations.ForHardScenario(machine, run))];
        run.SometimesInTheEnd(
            "a backup has become a primary",
            () => run[FarmCluster.Manager].Process is FarmMaster master && master.Configuration.Regions[0][0] != "P1");
        farm.KeepRestartingExpelledMachines();
        var swarm = new Swarm(Request: 20.Microseconds(), Timeout: 15.Milliseconds()) { ClockDrift = 0.1 };
        return HardScenario.Play(farm, swarm);
    }

    private static ScenarioRun PlayWorkload(
        Schedule schedule,
        FarmRules? rules,
        Action<FarmCluster, Rng> planFaults,
        TimeSpan? until = null,
        TimeSpan? maxPause = null)
    {
        var farm = new FarmCluster(regions: 2, clients: 3, schedule, rules);
        var random = new Rng(schedule.Seed);
        return farm.Play(_ =>
        {
            var end = until ?? WorkDuration;
            foreach (var machine in Servers)
            {
                farm.Run.At(
                    random.Next(TimeSpan.Zero, WorkDuration),
                    () => (farm.Run[machine].Process as FarmMachine)?.OccupyCpu(100.Microseconds()));
            }

            planFaults(farm, random);
            foreach (var client in farm.Clients)
                farm.Do(client, machine => RunRandomTransactions(machine, farm, end, maxPause ?? 20.Microseconds()));
            farm.RunFor(end + 60.Milliseconds());

            // A surviving client reads all objects.
            farm.Do("C3", machine => machine.Run(async transaction =>
            {
                foreach (var key in FarmCluster.DefaultKeys) await transaction.Read(key);
            })).RunFor(5.Milliseconds());
        });
    }

    private static async Task RunRandomTransactions(
        FarmMachine machine, FarmCluster farm, TimeSpan until, TimeSpan maxPause)
    {
        while (farm.Run.Now.SinceStart < until)
        {
            await machine.Sleep(machine.ScriptRandom.Next(TimeSpan.Zero, maxPause));
            var key = machine.ScriptRandom.Pick(FarmCluster.DefaultKeys);
            var otherKey = machine.ScriptRandom.Pick(FarmCluster.DefaultKeys);
            Func<FarmTransaction, Task> code = machine.ScriptRandom.Next(4) switch
            {
                0 => transaction => transaction.Read(key),
                1 => transaction => WritePlusOne(transaction, source: key, target: key),
                2 => transaction => WritePlusOne(transaction, source: otherKey, target: key),
                _ => MoveOneFromYToX,
            };
            await machine.Run(code);
        }

        static async Task WritePlusOne(FarmTransaction transaction, string source, string target) =>
            await transaction.Write(target, await transaction.Read(source) + 1);

        static async Task MoveOneFromYToX(FarmTransaction transaction)
        {
            await transaction.Write("x", await transaction.Read("x") + 1);
            await transaction.Write("y", await transaction.Read("y") - 1);
        }
    }
}
