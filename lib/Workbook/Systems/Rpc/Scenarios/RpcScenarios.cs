using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// The ways in which a call can fail: the lecture's examples as scripts, and random mixes of them.
/// </summary>
public static class RpcScenarios
{
    private static readonly TimeSpan ChaosDuration = 800.Milliseconds();

    private static readonly NetworkOptions SteadyNetwork = new() { Delay = Delay.Constant(10.Milliseconds()) };

    private static readonly StoreWorkload ChaosWorkload = new()
    {
        Keys = ["x", "y"],
        Every = 40.Milliseconds(),
        Gets = 0.4,
        Appends = 0.4,
        Puts = 0.2,
        Until = ChaosDuration,
    };

    /// <summary>
    /// Messages are lost, duplicated and delayed, handlers take a random time, and the server
    /// crashes and reboots.
    /// </summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    public static ScenarioRun Chaos(Schedule schedule, RpcRules? rules = null)
    {
        var delay = Delay.Uniform(0.Milliseconds(), 300.Milliseconds());
        var network = new NetworkOptions
        {
            Delay = new NetworkOptions().Delay,
            Loss = 0.05,
            Duplication = 0.05,
            Reordering = 0.1,
            ReorderDelay = delay,
        };
        var handling = Delay.Uniform(0.Milliseconds(), 10.Milliseconds());
        var store = new RpcCluster(clients: 2, schedule, rules, network, handling);
        var crashes = new FaultProfile
        {
            Until = ChaosDuration,
            CrashEvery = 200.Milliseconds(),
            RestartAfter = 20.Milliseconds(),
        };
        return store.Play(ChaosWorkload, crashes.Draw(schedule.Seed, store.Servers));
    }

    /// <summary>
    /// The lecture's example. c1 puts 10, but the request is slow, so c1 sends it again. Then c1
    /// puts 20. Finally the slow copy arrives, and c1 reads the key.
    /// </summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun LatePut(Schedule schedule, RpcRules? rules = null)
    {
        var store = new RpcCluster(clients: 1, schedule, rules);
        return PlayScript(store, rules, "An old put overwrites a newer one", expected: "20", () =>
        {
            store.SlowRequests("c1", by: 240.Milliseconds(), during: 50.Milliseconds());
            store.Put("k", "10").Put("k", "20").RunFor(150.Milliseconds());
        });
    }

    /// <summary>
    /// c1 appends to a key, and the reply is lost. The server reboots before c1 asks again.
    /// </summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun ServerRestarts(Schedule schedule, RpcRules? rules = null)
    {
        var store = new RpcCluster(clients: 1, schedule, rules);
        return PlayScript(store, rules, "The server appends again after a crash", expected: "a", () =>
        {
            LoseReplies(store.Run, from: TimeSpan.Zero);
            store.Run.At(60.Milliseconds(), () => store.Crash(RpcCluster.Server));
            store.Run.At(80.Milliseconds(), () => store.Restart(RpcCluster.Server));
            store.Append("k", "a");
        });
    }

    /// <summary>c1 appends to a key. The reply is lost, so c1 sends the call again.</summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun ForgottenTooEarly(Schedule schedule, RpcRules? rules = null)
    {
        var store = new RpcCluster(clients: 1, schedule, rules).SetTitle("An append whose first reply is lost");
        return PlayScript(store, rules, "A lost reply makes the server append twice", expected: "a", () =>
        {
            LoseReplies(store.Run, from: TimeSpan.Zero);
            store.Append("k", "a");
        });
    }

    /// <summary>c1 appends to a key, and asks again while the handler is still running.</summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun SlowHandler(Schedule schedule, RpcRules? rules = null)
    {
        var store = new RpcCluster(clients: 1, schedule, rules, handling: Delay.Constant(150.Milliseconds()));
        return PlayScript(store, rules, "A slow append runs twice", expected: "a",
            () => store.Append("k", "a").RunFor(100.Milliseconds()));
    }

    /// <summary>c1 puts 1, and c2 puts 2, each in its first call. Then c1 reads the key.</summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun TwoClientsOneId(Schedule schedule, RpcRules? rules = null)
    {
        var store = new RpcCluster(clients: 2, schedule, rules);
        return PlayScript(store, rules, "c2's put is lost", expected: "2",
            () => store.Put("k", "1").Put("k", "2", client: "c2"));
    }

    /// <summary>
    /// Two clients want a lock, which is a key with versions. One message in ten is lost.
    /// </summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun Lock(Schedule schedule, RpcRules? rules = null)
    {
        var run = new Simulation(schedule, SteadyNetwork with { Loss = 0.1 });
        return PlayLockTurns(new LockCluster(run, clients: 2, rules));
    }

    /// <summary>c1 takes a lock with a versioned put, and the reply is lost.</summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun LockWithLostReply(Schedule schedule, RpcRules? rules = null)
    {
        var run = new Simulation(schedule, SteadyNetwork);

        // By then c1 has the reply to its get, so only the reply to its put is lost.
        LoseReplies(run, from: 25.Milliseconds());
        return PlayLockTurns(new LockCluster(run, clients: 1, rules));
    }

    /// <summary>The <see cref="HardScenario"/>, for at-most-once calls.</summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun Hard(Schedule schedule, RpcRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var handling = Delay.Uniform(TimeSpan.Zero, random.Pick([1, 10, 250]).Milliseconds());
        var clients = random.Next(1, 5);
        var store = new RpcCluster(clients, schedule, rules, handling: handling).ExpectFaultCoverage();
        store.Run.Operations = [.. store.ListOperationsOn("x"), .. store.ListOperationsOn("y")];
        return HardScenario.Play(store, new Swarm(Request: 25.Milliseconds(), Timeout: 200.Milliseconds()));
    }

    /// <summary>
    /// The <see cref="HardScenario"/>, for a lock with versions. Nobody crashes, as in lab 2 of
    /// 2025: its server has no disk, and its lock has no lease.
    /// </summary>
    /// <inheritdoc cref="Chaos" path="/param"/>
    public static ScenarioRun HardLock(Schedule schedule, RpcRules? rules = null)
    {
        var clients = new Rng(schedule.Seed).Fork("cluster").Next(1, 5);
        var locks = new LockCluster(new Simulation(schedule, SteadyNetwork), clients, rules);
        var otherRequests = locks.CreateOtherRequests(new Rng(schedule.Seed).Fork("keys"));
        locks.Run.Operations = [.. locks.Run.Operations, .. otherRequests];

        var swarm = new Swarm(Request: 70.Milliseconds(), Timeout: 300.Milliseconds());
        return HardScenario.Play(locks, swarm with { Kinds = FaultKinds.All & ~FaultKinds.Crashes });
    }

    private static ScenarioRun PlayLockTurns(LockCluster locks) =>
        locks.Play(_ => locks.Run.Eventually(Property.Answered, locks.DescribeWaitingClient, 10.Seconds()));

    /// <summary>
    /// Loses the replies to c1 until 50 ms into the run, which is before c1 retries.
    /// </summary>
    private static void LoseReplies(Simulation run, TimeSpan from)
    {
        run.At(from, () => run.CutOneWay(RpcCluster.Server, "c1"));
        run.At(50.Milliseconds(), () => run.Heal());
    }

    /// <summary>
    /// Plays the writes, lets c1 read k, and puts the checker's verdict in words.
    /// </summary>
    private static ScenarioRun PlayScript(
        RpcCluster store, RpcRules? rules, string headline, string expected, Action sendWrites)
    {
        string? actual = null;
        store.DrawCallsFromNow();
        var result = store.Play(_ =>
        {
            sendWrites();
            actual = store.Get("k");
        });
        if (result.Violation is not { } violation) return result;
        var sentence = $"c1 reads “{actual}” instead of “{expected}”{DescribeCause(rules)}.";
        return result.WithViolation(new(violation.Property, sentence) { Headline = headline });
    }

    private static string DescribeCause(RpcRules? rules) => rules switch
    {
        { FilterDuplicates: false } => ", because the server executes every copy of a call",
        { KeepUntilSeen: false } => ", because the server discarded its reply before c1 had it",
        { PersistTableWithData: false } => ", because the data was on disk, but the saved reply was not",
        { IgnoreForgotten: false } => ", because the server had discarded its reply, and didn't check the call's age",
        { MarkPending: false } => ", because the second copy arrived before the first had a saved reply",
        { OwnClientId: false } => ", because both clients use one ID, so c2's call looked like a duplicate",
        _ => "",
    };
}
