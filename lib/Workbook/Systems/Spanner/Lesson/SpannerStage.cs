using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>Lecture 13's stage: one record in three cities whose clocks disagree (§4.1).</summary>
public sealed class SpannerStage() : SystemStage<SpannerCluster, SpannerRules>(SpannerRules.Table)
{
    internal const string Key = "x";

    /// <summary>About ten times the paper's ε, so that a reader can act within it.</summary>
    private static readonly TimeSpan Error = 50.Milliseconds();

    private SpannerStageExplanation _explanation = null!;
    private long _written = SpannerCluster.Initially;
    private long _done = SpannerCluster.Initially;
    private Violation? _staleRead;
    private bool _isStampTooEarly;
    private bool _isDoneWithoutParis;

    protected internal override string Title => "What time is it?";

    protected internal override string Invitation =>
        "Write x in Paris, and read it in London. The clocks disagree: can you make the reader miss a finished write?";

    protected internal override string Introduction =>
        "Three cities keep copies of x. Each machine knows only that its clock is at most 50 ms wrong. "
        + "“10@0” is the value 10, written at time 0.";

    protected internal override string Opening => """
        seed 1 until 0.17s
        0ms c1 write x
        110ms c2 read x — c2's clock is slow, and it asks only the copy next door. Will it see the write?
        150ms c2 read the past — Old versions are kept, too. Ask for x as it was at time 0.
        """;

    protected internal override string Layout => "c1 | Dublin: A3 | c2 / Paris: A1 | London: A2";

    protected internal override string Cables => "A1 A2 A3, c1 A1, c2 A2";

    protected internal override TimeSpan Pace => 20.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(SpannerRules.CommitWait), nameof(SpannerRules.ReadAtLatest), nameof(SpannerRules.WaitForSafeTime));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "write x", client => Write((SpannerClient)client)),
        new("c2", "read x", client => Read((SpannerClient)client, past: null)),
        new("c2", "read the past", client => Read((SpannerClient)client, TimeSpan.Zero)),
        new("A1", "break clock", _ =>
        {
            Cluster.Clock("A1").Ahead = 6;
            Run.Fault("A1", new ClockBroken());
            return Task.FromResult("");
        }),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("finish a write without the server in Paris", () => _isDoneWithoutParis)
        {
            Hint = "Crash A1, and write x. Give the other two cities time to notice.",
            Lesson = "Two of three copies are a majority: they elect a leader and go on. "
                + "Spanner survives the loss of a datacenter. In return, every write travels between cities.",
            Solution = """
                seed 1 until 0.4s
                1ms crash A1 — The datacenter in Paris loses power.
                110ms c1 write x — c1 will try the copies in turn, until it finds a leader.
                """,
        },
        new("get an old value from a copy that lags", () => _staleRead is not null && !_isStampTooEarly)
        {
            Hint = "Cut the cable between A1 and A2. Write x, wait for “done”, and read x.",
            Lesson = "A write needs only a majority, so the nearest copy may have missed it. A real copy answers only "
                + "up to its safe time: the timestamp up to which it is sure to have every write.",
            Solution = """
                seed 1 until 0.13s; without WaitForSafeTime
                1ms cut A1 A2 — Keep the news away from London.
                2ms c1 write x — Paris and Dublin are still a majority.
                112ms c2 read x — The write is done, and A2 has never heard of it.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: SnapshotRead read }
                && Cluster.ServerOn(record.Node) is { } copy && copy.SafeTime < read.At
                && copy.Newest(Key).At < _explanation.Stamps[_done]
                    ? $"A2 makes c2 wait. It is asked about time {Text(read.At)}, but it is sure to have "
                        + $"all writes only up to {Text(copy.SafeTime)}, its safe time."
                    : null,
        },
        new("make a slow clock hide a finished write", () => _isStampTooEarly && !IsBroken("A1"))
        {
            Hint = "A1's clock is fast, and c2's is slow. Write x, pause when A2 shows the new value, and read x.",
            Lesson = "The read began later, but got the earlier timestamp. So Spanner says “done” only when the "
                + "write's timestamp has surely passed. That takes twice the clocks' error, so good clocks matter.",
            Solution = """
                seed 1 until 0.06s; without CommitWait
                1ms c1 write x — A1's fast clock will give this write a timestamp in the future.
                25ms c2 read x — Read before that time has come.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: SnapshotRead { At.Ticks: > 0 } read }
                && _explanation.CommitWaits.Values.Any(wait => read.At < wait.Stamp) && !IsBroken("A1")
                    ? "c2 gets the old value, but the write had not finished: commit wait held “done” back. "
                        + "A read that begins after “done” always gets a later timestamp."
                    : null,
        },
        new("miss a finished write with all rules on", () => _isStampTooEarly && IsBroken("A1") && Without == "")
        {
            Hint = "Everybody trusts that no clock is more than 50 ms wrong. Break that, write, and read after “done”.",
            Lesson = "Commit wait is only as good as the bound on the clocks' error. So Google's time service, "
                + "TrueTime, compares GPS receivers and atomic clocks, and evicts machines whose clocks go bad.",
            Solution = """
                seed 1
                1ms A1 break clock — Make A1's clock worse than it admits.
                5ms c1 write x — A1 will wait as long as always, which is now too short.
                120ms c2 read x — The write is done, but its timestamp is still far in the future.
                """,
        },
    ];

    /// <summary>A1 is elected over an instant network, so that timestamps begin near 0.</summary>
    protected override SpannerCluster Boot(Schedule schedule, SpannerRules rules)
    {
        var options = new SpannerOptions
        {
            Clocks = TrueTimeOptions.Fixed(Error),
            RetryAfter = 120.Milliseconds(),
            Patience = 300.Milliseconds(),
        };
        var instant = new NetworkOptions { Delay = Delay.Constant(TimeSpan.Zero) };
        var world = new SpannerCluster(groups: 1, replicas: 3, clients: 2, schedule, rules, options, instant);
        world.KeepsMoney = false;
        world.Tell<Replica>("A1", replica => ((RaftServer)replica.Raft).StandForElection()).WaitForLeaders();
        world.Run.Network.Options = new() { Delay = Delay.Constant(5.Milliseconds()) };
        foreach (var (from, to) in new[] { ("c1", "A1"), ("A1", "c1"), ("c2", "A2"), ("A2", "c2") })
            world.Run.Network.SetDelay(from, to, Delay.Constant(1.Milliseconds()));
        foreach (var node in world.Run.Nodes)
            world.Clock(node.Id).Ahead = node.Id.Name switch { "A1" => 0.8, "c2" => -0.8, _ => 0 };
        _explanation = new(world, rules);
        return world;
    }

    protected internal override Violation? Judge() => _staleRead ?? base.Judge();

    protected internal override MachineLook Look(Process process)
    {
        var ahead = (Cluster.Clock(process.Self).Ahead * Error).TotalMilliseconds;
        Chip[] clock = ahead == 0 ? [] : [new($"{ahead:+0;−0} ms", IsBroken(process.Self) ? 5 : null)];
        if (Cluster.ServerOn(process.Self) is not { } server)
            return new MachineLook(process.Self == "c1" ? "in Paris" : "in London").With("clock", clock);
        var look = server.Life > 0
            ? new MachineLook("leader", Emphasis.Leader)
            : new($"safe up to {Text(server.SafeTime)}");
        if (_explanation.CommitWaits.TryGetValue(server, out var wait)
            && _explanation.Left(server, wait.Stamp) is { Ticks: >= 0 } left)
        {
            look = look with { Status = "commit wait", Countdown = (wait.Since, Run.Now + left - wait.Since) };
        }

        var versions = server.Versions(Key).TakeLast(2)
            .Select(version => new Chip($"{version.Number}@{Text(version.At)}", (int)version.Number % 5));
        return look.With(Key, versions).With("clock", clock);
    }

    protected internal override string? Label(Message message) => _explanation.Label(message);

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    private static string Text(TimeSpan stamp) => SpannerStageExplanation.Text(stamp);

    private async Task<string> Write(SpannerClient client)
    {
        var number = ++_written;
        var outcome = await client.Run(transaction =>
        {
            transaction.Put(Key, number);
            return Task.CompletedTask;
        });
        if (outcome != true) return outcome is null ? "outcome unknown" : "aborted";
        if (_explanation.Stamps[number] > _explanation.Stamps[_done]) _done = number;
        _isDoneWithoutParis |= Cluster.ServerOn("A1") is not { } paris
            || paris.Newest(Key).At < _explanation.Stamps[number];
        return "done";
    }

    private async Task<string> Read(SpannerClient client, TimeSpan? past)
    {
        var (done, clock) = (_done, Cluster.Clock(client.Self));
        var at = Without == nameof(SpannerRules.ReadAtLatest) ? clock.Reading : clock.Now().Latest;
        if (await client.Look([Key], replica: 2, past) is not [var number]) return "timed out";
        if (past is null && _explanation.Stamps[number] < _explanation.Stamps[done])
        {
            _isStampTooEarly = at < _explanation.Stamps[done];
            var sentence = $"c2 reads the old x = {number}, but x = {done} was done before it asked.";
            _staleRead =
                new(SpannerProperties.ExternalConsistency, sentence) { Headline = "c2 misses a finished write" };
        }

        return $"{number}";
    }

    private bool IsBroken(NodeId clock) => Cluster.Clock(clock).Ahead > 1;
}
