using Workbook.Check;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>The runs in which a missing rule shows.</summary>
public static class LimitsScenarios
{
    internal static readonly NodeId Watcher = "s1";
    internal static readonly NodeId Server = "s2";

    private static readonly Property Accuracy = new(
        "Eventual accuracy",
        "From some time on, no live server is suspected.",
        "A live server is suspected again and again",
        PropertyKind.Liveness);

    private static readonly Property ElectionLiveness = new(
        "Liveness", "A majority that can talk soon elects a leader.", "Nobody leads", PropertyKind.Liveness);

    /// <summary>
    /// A server's answers take 30 ms, and its watcher begins with a timeout of 20 ms.
    /// </summary>
    public static ScenarioRun SlowServer(Schedule schedule, LimitsRules? rules = null)
    {
        const int pingCount = 3;
        var interval = 50.Milliseconds();
        var delay = Delay.Constant(15.Milliseconds());
        var run = BootDetector(schedule, delay, interval, timeout: 20.Milliseconds(), rules);
        var detector = run.Process<FailureDetector>(Watcher);
        run.View = run.View with { Explains = record => ExplainMistake(record, interval) };
        return ScenarioRun.Play(run, _ =>
        {
            run.RunFor(pingCount * interval - 1.Milliseconds());
            var sentence = $"{Server} has answered all {pingCount} pings, and was suspected each time.";
            if (detector.MistakeCount == pingCount) run.Judge(new Violation(Accuracy, sentence) { IsLiveness = true });
        });
    }

    /// <summary>
    /// The leader of a Raft store is cut off with c2. Then c1 writes at the new leader, and c2
    /// reads.
    /// </summary>
    public static ScenarioRun ReadBehindTheCut(Schedule schedule, KeyValueRules? rules = null)
    {
        var store = new KeyValueCluster(servers: 3, clients: 2, schedule, KeyValueOptions.Paper, rules);
        return store.Play(_ =>
        {
            store.Raft.StartElection("s1").RunUntilLeader();
            store.Put("x", "old").Get("x", "c2");
            store.DrawFromNow().Partition("s1", "c2").Put("x", "new");
            store.Do("c2", client => client.Get("x")).RunFor(100.Milliseconds());
        });
    }

    /// <summary>Three Raft servers start together, and every message takes the same time.</summary>
    public static ScenarioRun EvenStart(Schedule schedule, RaftRules? rules = null)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) };
        var raft = new RaftCluster(servers: 3, schedule, rules, network: network);
        return raft.Play(_ => raft.Run.Eventually(ElectionLiveness, DescribeMissingLeader, 1.Seconds()));

        string? DescribeMissingLeader() => raft.Leader is null ? "Every term has ended in a split vote" : null;
    }

    /// <summary>Boots a server and its failure detector.</summary>
    /// <param name="schedule">Decides the delays.</param>
    /// <param name="delay">The delay of a message, one way.</param>
    /// <param name="interval">The time between two pings.</param>
    /// <param name="timeout">The detector's first timeout.</param>
    /// <param name="rules">The rules; all when null.</param>
    internal static Simulation BootDetector(
        Schedule schedule, Delay delay, TimeSpan interval, TimeSpan timeout, LimitsRules? rules)
    {
        var run = new Simulation(schedule, new NetworkOptions { Delay = delay })
        {
            View = new TraceView
            {
                Title = "A failure detector",
                Label = message => message is Ping ? "ping" : "alive",
                CanShowViolation = record => record.Event is Suspected,
            },
        };
        run.Add(Server, () => new WatchedServer());
        run.Add(Watcher, () => new FailureDetector(Server, interval, timeout, rules ?? LimitsRules.All));
        return run;
    }

    private static string? ExplainMistake(TraceRecord record, TimeSpan interval) => record.Event switch
    {
        Suspected when record.Time.SinceStart < interval =>
            $"No answer has come in time, so {Watcher} suspects {Server}.",
        Suspected => $"The next answer is just as slow, and {Watcher} suspects {Server} again.",
        SuspicionDropped dropped =>
            $"The answer shows that {Server} is alive. The next ping gets {Words.Time(dropped.Timeout)}.",
        _ => null,
    };
}
