using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.ChainReplication.ChainStagePicture;

namespace Workbook.ChainReplication;

/// <summary>Lecture 10's stage: updates pass down a chain, and the tail answers (§3).</summary>
public sealed class ChainStage() : SystemStage<ChainCluster, ChainRules>(ChainRules.Table)
{
    private readonly ChainCaptions _captions = new();
    private readonly RisingValue _x = new();
    private readonly HashSet<(NodeId Server, string? Value)> _explainedUpdates = [];
    private bool _hasLoneServerFinishedPut;

    protected internal override string Title => "When is a put done?";

    protected internal override string FreePlayPrompt =>
        "Put x, and follow it down the chain. Click a server to crash it, or a message to hold it. "
        + "How many crashes does the chain survive?";

    protected internal override string Introduction =>
        "Three servers form a chain, and each has a copy of x. Puts enter at the first one, the head.";

    protected internal override IEnumerable<StageScenario> Scenarios => ChainStageScenarios.All;

    protected internal override Scoreboard Score => ChainPicture.DrawScoreboard(Violation);

    protected internal override StageView Picture =>
        ChainPicture.Draw(_captions.Chain, DrawUpdates, isBroken: Violation is not null);

    protected internal override string VisibleMachines => "c1 master c2 s1 s2 s3";

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    /// <summary>Commas separate groups. Within a group, every two machines have a link.</summary>
    protected internal override string LinkedGroups => "master s1 s2, master s2 s3, master c1 s1, master c2 s3";

    protected internal override TimeSpan VirtualTimePerSecond => ChainCaptions.Pace;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(ChainRules.ReplyFromTail),
        nameof(ChainRules.QueryAtTail),
        nameof(ChainRules.ResendSent),
        nameof(ChainRules.TailLease));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        [new("c1", "put x", ChainPicture.Put), new("c2", "get x", ChainPicture.Get) { IsRead = true }];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("finish a put with only one server left", () => _hasLoneServerFinishedPut)
        {
            Hint = "Does it matter which server is left? Somebody has to notice that the others are gone.",
            Lesson = "Every server has every finished put, so any one of them can go on. Raft would need two of three. "
                + "The price: after each crash, puts wait until the master has noticed.",
            SolutionScript = """
                seed 1
                1ms crash s1 — Take away the head.
                2ms crash s3 — Take away the tail, too.
                3ms c1 put x — Is one server of three enough?
                """,
        },
        new("make the master throw out a healthy server", () => Cluster.RunningServers.Any(_captions.IsDeposed))
        {
            Hint = "How does the master know that a server is alive? Watch the small dots.",
            Lesson = "The master can't tell a dead server from a broken link. Its mistake is safe, because it alone "
                + "decides. If each server decided for itself, there could be two chains: split brain.",
            SolutionScript = "seed 1; 1ms cut master s1 — s1 keeps running, but the master won't hear it.",
        },
        new("read a new x, and then the old x", () => BreaksWithout(nameof(ChainRules.QueryAtTail)))
        {
            Hint = "Without the rule, c2 may ask any server. When do the servers disagree?",
            Lesson = "x went back in time, because a server showed a value that the tail did not have yet. "
                + "That is why all gets go to the tail. CRAQ finds a safe way to let the others answer.",
            SolutionScript = """
                seed 4; without QueryAtTail
                1ms c1 put x — Start a put.
                2.5ms hold message 2 from s1 to s2 — Only the head has the new value. Keep it that way.
                5ms c2 get x — c2 picks a server at random.
                9ms c2 get x — Ask again.
                13ms c2 get x — Sooner or later, c2 picks another server.
                """,
            WhyTooLate = () =>
                _x.IsLatestPutDone ? "The put has reached the tail, so the whole chain agrees again." : null,
            HowRulePrevents = ExplainHiddenUpdate,
        },
        new("get an old value from a tail that was replaced", () => BreaksWithout(nameof(ChainRules.TailLease)))
        {
            Hint = "Only the master tells the tail and the clients about a new chain. Who must miss that news?",
            Lesson = "Two servers acted as the tail. A real tail answers only while it has a lease from the master, "
                + "and the master waits for that lease to run out before it names a new tail.",
            SolutionScript = """
                seed 1; without TailLease
                1ms cut master c2 — Keep the master's news from c2.
                2ms cut master s3 — Make the master believe that the tail is dead.
                100ms c1 put x — The new chain goes on without s3.
                110ms c2 get x — c2 still believes that s3 is the tail. So does s3.
                """,
            HowRulePrevents = ExplainExpiredLease,
        },
    ];

    private ChainStagePicture ChainPicture => field ??= new(Run, _x);

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(ChainRules.ReplyFromTail) => "Only the tail says “done”",
        nameof(ChainRules.QueryAtTail) => "Send gets only to the tail",
        nameof(ChainRules.ResendSent) => "Resend updates that have no ack",
        _ => "The tail answers only with a lease", // TailLease
    };

    protected override ChainCluster Boot(Schedule schedule, ChainRules rules)
    {
        var chain = new ChainCluster(
            servers: 3, clients: 2, schedule, rules, ChainCaptions.Options, ChainCaptions.Network);

        // Without ReplyFromTail, s2 sends “done” to c1 and the update to s3 at the same moment. A
        // fast link lets “done” arrive first, while a student can still hold the update back.
        chain.Run.Network.SetDelay("s2", "c1", Delay.Constant(0.1.Milliseconds()));
        return chain.Do("c1", client => client.Put("x", "0")).RunFor(10.Milliseconds());
    }

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        process is ChainServer { IsTail: true } tail
            ? ChainCaptions.AppearanceWithLeaseOf(tail)
            : ChainCaptions.AppearanceOf(process);

    protected internal override string? LabelOf(Message message) => ChainCaptions.LabelOf(message);

    protected internal override Violation? Judge() => _x.RewordStaleRead(base.Judge());

    protected internal override string? Explain(TraceRecord record)
    {
        // A record that belongs to no machine has no node name.
        if (record.Node.Name is null) return null;
        ChainPicture.Observe(record);
        if (IsPutAnsweredByLoneServer(record)) _hasLoneServerFinishedPut = true;

        var process = Run[record.Node].Process;
        return (record.Kind, record.Message, process) switch
        {
            (TraceKind.Delivered, Get, ChainServer server) when _captions.TryRecordRequest(record) =>
                ExplainQuery(server),
            (TraceKind.Delivered, Put put, ChainServer server) => ExplainUpdate(server, put.Value),
            (TraceKind.Delivered, StateChange change, ChainServer server) => ExplainUpdate(server, change.Value),
            _ => _captions.Explain(record, process),
        };
    }

    /// <summary>
    /// Draws a server's last updates. All servers begin with the same update, if they have it, so
    /// that their tiles line up.
    /// </summary>
    private IEnumerable<TileView> DrawUpdates(ChainServer server)
    {
        var lastSequence = server.LastSequence;
        var firstVisible = ChainPicture.NewestSequence - MaxTiles + 1;

        // The server has skipped an update if it has copied and applied too few for its number.
        var hasGap = Violation is not null && server.CopiedUpTo + server.Hist.Count < lastSequence;
        for (var sequence = Math.Clamp(firstVisible, 1, lastSequence); sequence < lastSequence; sequence++)
        {
            var update = server.Hist.LastOrDefault(change => change.Sequence == sequence);
            yield return update is null ? DrawPlaceholder(sequence) : DrawUpdate(sequence, update.Value);
        }

        yield return DrawUpdate(lastSequence, server.Objects["x"]) with { IsRinged = hasGap };

        TileView DrawPlaceholder(long sequence) =>
            new(sequence <= server.CopiedUpTo ? "copied" : "missing") { Hue = Hue.Gray, IsRinged = hasGap };

        TileView DrawUpdate(long sequence, string? value)
        {
            if (sequence > server.LastAcknowledged) return DrawValue(value, Finality.Tentative, "no ack yet");
            return DrawValue(value, sequence == server.LastAcknowledged ? Finality.Final : Finality.Plain);
        }
    }

    private bool IsPutAnsweredByLoneServer(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: KeyValueReply, Node.Name: "c1" }
        && Run[record.Peer].Process is ChainServer { Configuration.Servers.Count: 1 };

    private string? ExplainHiddenUpdate(TraceRecord record)
    {
        if (FindQueriedServer(record) is not { AnswersQueries: true } tail || _captions.IsDeposed(tail)) return null;

        var hasAllRules = DisabledRule == "";
        var isUpdateInFlight = Cluster.RunningServers.Any(server => server.LastSequence > tail.LastSequence);
        return hasAllRules && isUpdateInFlight
            ? "c2 asks only the tail, and so can't see a value that is still on its way down the chain."
            : null;
    }

    private string? ExplainExpiredLease(TraceRecord record)
    {
        if (FindQueriedServer(record) is not { IsTail: true, AnswersQueries: false } tail) return null;

        var hasOldValue = RisingValue.ParseValue(tail.Objects["x"]) < _x.HighestWritten;
        return hasOldValue
            ? $"{tail.Self} has an old value, but stays silent. Its lease ran out before it was replaced."
            : null;
    }

    private ChainServer? FindQueriedServer(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Get } ? Cluster[record.Node] : null;

    private string? ExplainUpdate(ChainServer server, string? value)
    {
        var name = server.Self;
        if (!server.IsMember || server.Objects["x"] != value) return null;
        var isFirstTime = _explainedUpdates.Add((name, value));
        if (!isFirstTime) return null;

        if (server.IsTail)
            return $"x = {value} has reached the tail, so the whole chain has it. {name} tells c1 “done”.";
        if (server.Configuration!.Head == name) return $"The head, {name}, stores x = {value} and passes it on.";
        return DisabledRule == nameof(ChainRules.ReplyFromTail)
            ? $"{name} already tells c1 “done”, although the tail does not have x = {value} yet."
            : null;
    }

    private static string? ExplainQuery(ChainServer server) => server switch
    {
        { IsTail: true, HasLease: true } =>
            $"The tail, {server.Self}, answers alone. It gets each update last, so its value has passed every server.",
        { IsTail: true, AnswersQueries: false } =>
            $"{server.Self} does not answer. It needs the master's permission, a lease, and it has none right now.",
        { IsTail: true } =>
            $"{server.Self} answers without a lease from the master, although it may have been replaced.",
        { AnswersQueries: true } => $"{server.Self} answers, although the tail may not have its value yet.",
        _ => null,
    };
}
