using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Verification;

/// <summary>
/// Runs of the lock. Each short one goes wrong without one rule, and <see cref="Hard"/> mixes all
/// kinds of faults. In the short ones, a message takes 1 ms, and a host keeps the lock for 5 ms.
/// </summary>
public static class RingLockScenarios
{
    private static readonly NetworkOptions Steady = new() { Delay = Delay.Constant(1.Milliseconds()) };

    /// <summary>The lock goes around the ring, and nothing fails.</summary>
    public static ScenarioRun OneRound(Schedule schedule, RingLockRules? rules = null) =>
        new RingLockCluster(3, schedule, rules, network: Steady).Play(ring =>
        {
            ring.Run.View = ring.Run.View with { Explains = ExplainFirstTransfer };
            ring.RunFor(20.Milliseconds());
        });

    /// <summary>a's first transfer is so slow that it arrives when c has the lock.</summary>
    public static ScenarioRun LateTransfer(Schedule schedule, RingLockRules? rules = null) =>
        new RingLockCluster(3, schedule, rules, network: Steady).Play(ring =>
        {
            var network = ring.Run.Network;
            network.Hold(sent => network.Held.Count == 0);
            ring.RunFor(33.Milliseconds());
            network.ReleaseAll();
            ring.RunFor(3.Milliseconds());
        });

    /// <summary>The network loses a's first transfer, and then works.</summary>
    public static ScenarioRun LostTransfer(Schedule schedule, RingLockRules? rules = null) =>
        new RingLockCluster(3, schedule, rules, network: Steady).Play(ring =>
        {
            ring.Cut("a", "b").RunFor(8.Milliseconds()).Heal();
            ring.Run.Eventually(RingLockObserver.Fairness, DescribeWait, 100.Milliseconds());

            string? DescribeWait() => ring.Host("b").State.Epoch > 0 ? null : "b never gets the lock.";
        });

    /// <summary>The counter has two bits, so c holds the lock in the last epoch, 3.</summary>
    public static ScenarioRun FullCounter(Schedule schedule, RingLockRules? rules = null) =>
        new RingLockCluster(3, schedule, rules, new() { EpochBits = 2 }, Steady)
            .Play(ring => ring.RunFor(20.Milliseconds()));

    /// <summary>a restarts while b has the lock.</summary>
    public static ScenarioRun RestartedHost(Schedule schedule, RingLockRules? rules = null) =>
        new RingLockCluster(3, schedule, rules, network: Steady).Play(ring =>
            ring.RunFor(8.Milliseconds()).Crash("a").RestartAfter("a", 1.Milliseconds()).RunFor(5.Milliseconds()));

    /// <summary>
    /// Two to five hosts pass the lock around under all kinds of faults. Afterwards, each of them
    /// must get it again.
    /// </summary>
    public static ScenarioRun Hard(Schedule schedule, RingLockRules? rules = null)
    {
        var random = new Rng(schedule.Seed).Fork("cluster");
        var network = new NetworkOptions
        {
            Loss = random.Pick([0, 0.2]),
            Duplication = random.Pick([0, 0.3]),
            Reordering = random.Pick([0, 0.3]),
            ReorderDelay = Delay.Uniform(TimeSpan.Zero, 60.Milliseconds()),
        };
        var options = new RingLockOptions
        {
            HoldTime = random.Pick([3, 10]).Milliseconds(),
            Timeout = random.Pick([5, 20]).Milliseconds(),
            EpochBits = random.Chance(0.1) ? 4 : 30,
        };
        var ring = new RingLockCluster(random.Next(2, 6), schedule, rules, options, network);
        var twoRounds = 2 * ring.Hosts.Count;
        ring.Run.SometimesInTheEnd("the lock goes around twice", () => ring.Observer.HighestEpoch > twoRounds);
        return HardScenario.Play(ring, new Swarm(Request: 10.Milliseconds(), Timeout: 20.Milliseconds()));
    }

    private static string? ExplainFirstTransfer(TraceRecord record) => record switch
    {
        { Kind: TraceKind.Note, Node.Name: "a" or "b" } => $"{record.Node} {record.Text}.",
        { Kind: TraceKind.Delivered, Node.Name: "b", Message: Transfer transfer } =>
            $"b receives a transfer for epoch {transfer.Epoch}.",
        _ => null,
    };
}
