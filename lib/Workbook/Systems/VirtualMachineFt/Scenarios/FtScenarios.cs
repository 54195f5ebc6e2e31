using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// Runs that show what each rule is for. Messages take half a millisecond, and a computer
/// that is silent for 100 ms is presumed dead. The seed decides when a failure happens. At the end,
/// the network is repaired, and every client must get an answer.
/// </summary>
public static class FtScenarios
{
    private static readonly FtOptions QuickOptions = new()
    {
        FailureTimeout = 100.Milliseconds(),
        HeartbeatInterval = 20.Milliseconds(),
        RetryAfter = 60.Milliseconds(),
    };

    /// <summary>
    /// A variant of <see cref="Programs.Ledger"/> that keeps its reply to client n in the last word
    /// of disk block n, instead of in memory.
    /// </summary>
    private static readonly GuestProgram LedgerWithRepliesOnDisk = Programs.ParseCounter(Programs.Ledger.Text
        .Replace("store g reply+e", "store h block\nstore g block+7\nwrite e\nwait", StringComparison.Ordinal)
        .Replace("load g reply+e", "read e\nwait\nload g block+7", StringComparison.Ordinal));

    /// <summary>
    /// The logging channel is cut, a client sends a request, the primary dies, and then another
    /// client sends a request.
    /// </summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    public static ScenarioRun ElevenTwice(Schedule schedule, FtRules? rules = null) =>
        PlayPlan(Programs.Counter, schedule, rules,
            new OneWayCutFault(4.9.Milliseconds(), 20.Milliseconds(), "s1", "s2"),
            new PlannedPacket(5.Milliseconds(), "c1"),
            new CrashFault(PickTime(schedule, minMs: 5.2, maxMs: 8), "s1"),
            new PlannedPacket(200.Milliseconds(), "c2"));

    /// <summary>
    /// A student submits homework before midnight, the primary dies, and the student asks again.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun ShortcutToMidnight(Schedule schedule, FtRules? rules = null)
    {
        var pair = CreatePair(Programs.Homework, schedule, rules, QuickOptions,
        [
            new PlannedPacket(45.Milliseconds(), "c1"),
            new CrashFault(PickTime(schedule, minMs: 45.5, maxMs: 47.5), "s1"),
            new PlannedPacket(300.Milliseconds(), "c1"),
        ]);
        return pair.Play(cluster =>
        {
            cluster.RunFor(44.Milliseconds());
            cluster.DrawFromNow("c1", "s1", "s2", SharedDisk.Id);
            cluster.FinishWithoutRestarts();
        });
    }

    /// <summary>Homework is handed in right before midnight. Nothing fails.</summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun Midnight(Schedule schedule, FtRules? rules = null) =>
        PlayPlan(Programs.Homework, schedule, rules,
            new PlannedPacket(PickTime(schedule, minMs: 49, maxMs: 49.5), "c1"));

    /// <summary>A client asks what time it is. Nothing fails.</summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun Stamp(Schedule schedule, FtRules? rules = null) =>
        PlayPlan(Programs.Stamp, schedule, rules, new PlannedPacket(PickTime(schedule, minMs: 1, maxMs: 9), "c1"));

    /// <summary>
    /// A packet arrives while the program is reading the packet buffer. Nothing fails.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun HalfAPacket(Schedule schedule, FtRules? rules = null)
    {
        var packet = new PlannedPacket(PickTime(schedule, minMs: 1, maxMs: 3), "c1", Data: [42]);
        var pair = CreatePair(Programs.Peek, schedule, rules, QuickOptions, [packet]);
        return pair.Play(cluster => cluster.RunFor(6.Milliseconds()));
    }

    /// <summary>A program that never waits is interrupted by ticks. Nothing fails.</summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun AheadOfTheLog(Schedule schedule, FtRules? rules = null) =>
        CreatePair(Programs.Spin, schedule, rules, QuickOptions, plan: [])
            .Play(cluster => cluster.RunFor(35.Milliseconds()));

    /// <summary>
    /// The backup runs at half the primary's speed. The primary dies after it has answered a
    /// request that the backup has not yet replayed.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun FarBehind(Schedule schedule, FtRules? rules = null) => PlayPlan(
        Programs.BusyCounter,
        schedule,
        rules,
        new FtOptions
        {
            BackupSpeed = 0.5,
            FailureTimeout = 4.Milliseconds(),
            HeartbeatInterval = 1.Milliseconds(),
            RetryAfter = 10.Milliseconds(),
        },
        new PlannedPacket(10.Milliseconds(), "c1"),
        new CrashFault(PickTime(schedule, minMs: 10.6, maxMs: 13), "s1"),
        new PlannedPacket(40.Milliseconds(), "c2"));

    /// <summary>The primary dies during a disk operation.</summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun LostCompletion(Schedule schedule, FtRules? rules = null) =>
        PlayPlan(Programs.Ledger, schedule, rules,
            new PlannedPacket(5.Milliseconds(), "c1"),
            new CrashFault(PickTime(schedule, minMs: 5, maxMs: 11), "s1"),
            new PlannedPacket(250.Milliseconds(), "c2"));

    /// <summary>
    /// The two computers are cut off from each other, each with a client on its side. Both can
    /// still reach the disk.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun Partition(Schedule schedule, FtRules? rules = null)
    {
        var cutTime = PickTime(schedule, minMs: 1, maxMs: 30);
        (NodeId From, NodeId To)[] cuts = [("s1", "s2"), ("s2", "s1"), ("c1", "s2"), ("c2", "s1")];
        return PlayPlan(Programs.Counter, schedule, rules,
        [
            .. cuts.Select(cut => new OneWayCutFault(cutTime, 400.Milliseconds(), cut.From, cut.To)),
            new PlannedPacket(200.Milliseconds(), "c1"),
            new PlannedPacket(210.Milliseconds(), "c2"),
        ]);
    }

    /// <summary>
    /// The primary dies, and one of its writes is still on the way to the disk when the backup
    /// takes over.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun OldWrite(Schedule schedule, FtRules? rules = null) => PlayPlan(
        Programs.Ledger,
        schedule,
        rules,
        new PlannedPacket(5.Milliseconds(), "c1"),
        new SlowLinkFault(7.Milliseconds(), 3.Milliseconds(), "s1", SharedDisk.Id, 400.Milliseconds()),
        new CrashFault(PickTime(schedule, minMs: 7.6, maxMs: 9), "s1"),
        new PlannedPacket(250.Milliseconds(), "c2"),
        new PlannedPacket(500.Milliseconds(), "c1"));

    /// <summary>
    /// The primary dies at some moment of a request; another client asks afterwards.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun Failover(Schedule schedule, FtRules? rules = null) =>
        PlayPlan(Programs.Counter, schedule, rules,
            new PlannedPacket(5.Milliseconds(), "c1"),
            new CrashFault(PickTime(schedule, minMs: 5, maxMs: 8), "s1"),
            new PlannedPacket(200.Milliseconds(), "c2"));

    /// <summary>
    /// Three computers suffer one fault after another: crashes, cuts, and lost, duplicated or late
    /// messages. A crashed computer returns as a spare before the next fault.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun Chaos(Schedule schedule, FtRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("chaos");
        var program = random.Pick<GuestProgram>([Programs.Counter, Programs.Ledger]);
        var network = new NetworkOptions { Loss = 0.02, Duplication = 0.05, Reordering = 0.05 };
        var pair = new FtCluster(program, schedule, rules, QuickOptions, servers: 3, clients: 3, network);
        pair.Run.Plan(PlanFaults(random).OrderBy(fault => fault.At));
        pair.Run.SometimesInTheEnd(
            "an answer given twice", () => ClientsOf(pair).Any(client => client.DuplicateAnswers > 0));
        pair.Run.SometimesInTheEnd("a third pair", () => pair.Recordings.Any(recording => recording.PairNumber >= 3));
        pair.Run.Sometimes("a loser that halts", () => pair.Servers.Any(server => pair.Run[server].Halted is not null));
        return pair.Play(cluster => cluster.FinishWithoutRestarts());
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, on two to four computers. The counter is in memory or on the
    /// disk, and may also have a timer that reads the clock. An operator restarts computers that
    /// have shut themselves down.
    /// </summary>
    /// <inheritdoc cref="ElevenTwice"/>
    public static ScenarioRun Hard(Schedule schedule, FtRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var program = random.Pick<GuestProgram>([Programs.Counter, Programs.Ledger]);

        // One run in eight uses the variant.
        var keepsRepliesOnDisk = schedule.Seed % 8 == 2;
        if (keepsRepliesOnDisk) program = LedgerWithRepliesOnDisk;

        var options = QuickOptions with
        {
            Tick = 30.Milliseconds(),
            LogBuffer = random.Pick([1, 4, 1000]),
            BackupSpeed = random.Pick([1, 0.01]),
            MaxLag = random.Pick([20.Microseconds(), 1.Seconds()]),
        };
        var ignoresTicks = random.Chance(0.5);
        if (!ignoresTicks) program = WithTimer(program);
        var servers = random.Next(2, 5);
        var clients = random.Next(1, 5);
        var network = new NetworkOptions { InOrder = random.Chance(0.3) };

        var pair = new FtCluster(program, schedule, rules, options, servers, clients, network);
        pair.Run.SometimesInTheEnd("a third pair", () => pair.Recordings.Any(recording => recording.PairNumber >= 3));
        pair.Run.Operations = [.. pair.Run.Operations.Select(WithRandomData)];
        ScheduleRestarts();
        return HardScenario.Play(pair, new Swarm(Request: 4.Milliseconds(), Timeout: options.FailureTimeout));

        ClientOperation WithRandomData(ClientOperation operation) =>
            operation.IsRead ? operation : operation with { Do = RequestWithRandomData };

        // The counter ignores these words, but they must reach the backup's memory, too.
        async Task<string> RequestWithRandomData(Process client)
        {
            var data = random.Pick<int[]>([[], [0], [-1, 2, 3, 4, 5, 6]]);
            var count = await ((FtClient)client).Request(data);
            return $"{count}";
        }

        void ScheduleRestarts() => pair.Run.At(pair.Run.Now.SinceStart + options.FailureTimeout, () =>
        {
            foreach (var server in pair.Servers.Where(server => pair.Run[server].Halted is not null))
                pair.Restart(server);
            ScheduleRestarts();
        });
    }

    private static GuestProgram WithTimer(GuestProgram program) => GuestProgram.Parse($"""
        now:    word 0
        {program.Text}
        timer:  clock h
                store h now
                return
        """) with { CheckProperty = program.CheckProperty };

    private static IEnumerable<FtClient> ClientsOf(FtCluster pair) =>
        pair.Run.Nodes.Select(node => node.Process).OfType<FtClient>();

    private static IEnumerable<PlannedFault> PlanFaults(Rng random)
    {
        const int roundMilliseconds = 600;
        NodeId[] servers = ["s1", "s2", "s3"];
        for (var round = 0; round < 4; round++)
        {
            var roundStart = (roundMilliseconds * round).Milliseconds();
            var faultTime = (roundMilliseconds * round + random.Next(5, 100)).Milliseconds();
            var victim = random.Pick(servers);
            var other = random.Pick(servers);
            if (random.Chance(0.5))
                yield return new CrashFault(faultTime, victim);
            else if (random.Chance(0.5) && victim != other)
                yield return new OneWayCutFault(faultTime, 250.Milliseconds(), victim, other);
            else
                yield return new PartitionFault(faultTime, 250.Milliseconds(), [victim]);

            foreach (var server in servers) yield return new RestartFault(roundStart + 450.Milliseconds(), server);
            for (var request = 0; request < 12; request++)
            {
                var requestTime = roundStart + random.Next(0, roundMilliseconds).Milliseconds();
                var clientNumber = random.Next(1, 4);
                yield return new PlannedPacket(requestTime, $"c{clientNumber}");
            }
        }
    }

    /// <summary>A random time between two bounds, which are given in milliseconds.</summary>
    private static TimeSpan PickTime(Schedule schedule, double minMs, double maxMs) =>
        new Rng(schedule.Seed).Fork("moment").Next(minMs.Milliseconds(), maxMs.Milliseconds());

    private static ScenarioRun PlayPlan(
        GuestProgram program, Schedule schedule, FtRules? rules, params PlannedFault[] plan) =>
        PlayPlan(program, schedule, rules, QuickOptions, plan);

    private static ScenarioRun PlayPlan(
        GuestProgram program, Schedule schedule, FtRules? rules, FtOptions options, params PlannedFault[] plan) =>
        CreatePair(program, schedule, rules, options, plan).Play(cluster => cluster.FinishWithoutRestarts());

    private static FtCluster CreatePair(
        GuestProgram program, Schedule schedule, FtRules? rules, FtOptions options, IEnumerable<PlannedFault> plan)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(0.5.Milliseconds()) };
        var pair = new FtCluster(program, schedule, rules, options, network: network);
        pair.Run.Plan(plan.OrderBy(fault => fault.At));
        return pair;
    }
}
