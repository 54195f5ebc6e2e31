using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>Lecture 10's stage: updates pass down a chain, and the tail answers (§3).</summary>
public sealed class ChainStage() : SystemStage<ChainCluster, ChainRules>(ChainRules.Table)
{
    private readonly ChainExplanation _explanation = new();
    private readonly RisingValue _x = new();
    private readonly HashSet<(NodeId Server, string? Value)> _applied = [];
    private bool _isDoneAlone;

    protected internal override string Title => "Which copy may answer?";

    protected internal override string Invitation =>
        "Put x, and follow it down the chain. Click a server to crash it, or a message to hold it. "
        + "Can you make c2 read an old value?";

    protected internal override string Introduction =>
        "Three servers form a chain, and each has a copy of x. Puts enter at the first one, the head.";

    protected internal override string Opening => """
        seed 1 until 0.11s
        0ms c1 put x
        8ms c2 get x — All three servers have the new value. Which one answers a get?
        14ms c1 put x
        15.5ms crash s2 — The next update is on its way to s2. What if s2 dies now?
        """;

    protected internal override string Layout => "c1 master c2 / s1 s2 s3";

    protected internal override string Cables => "master s1 s2, master s2 s3, master c1 s1, master c2 s3";

    protected internal override TimeSpan Pace => ChainExplanation.Pace;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(ChainRules.ReplyFromTail),
        nameof(ChainRules.QueryAtTail),
        nameof(ChainRules.ResendSent),
        nameof(ChainRules.TailLease));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        [new("c1", "put x", _x.Put), new("c2", "get x", _x.Get) { IsRead = true }];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("finish a put with only one server left", () => _isDoneAlone)
        {
            Hint = "Crash any two servers, press “put x”, and give the master time to notice.",
            Lesson = "Every server has every finished put, so any one of them can go on. Raft would need two of three. "
                + "The price: after each crash, puts wait until the master has noticed.",
            Solution = """
                seed 1
                1ms crash s1 — Take away the head.
                2ms crash s3 — Take away the tail, too.
                3ms c1 put x — Is one server of three enough?
                """,
        },
        new("make the master throw out a healthy server", () => Cluster.Up.Any(_explanation.IsDeposed))
        {
            Hint = "The small dots are heartbeats, and the master has nothing else to go by. Click a cable to cut it.",
            Lesson = "The master can't tell a dead server from a broken cable. Its mistake is safe, because it alone "
                + "decides. If each server decided for itself, there could be two chains: split brain.",
            Solution = "seed 1; 1ms cut master s1 — s1 keeps running, but the master won't hear it.",
        },
        new("make c2 read the old x after c1's put is done", () => BreaksWithout(nameof(ChainRules.ReplyFromTail)))
        {
            Hint = "Press “put x”. Catch the update between s2 and s3, and hold it. Then press “get x”.",
            Lesson = "This is the lecture's question. s2 said “done” before the tail had the update, so one slow "
                + "message broke linearizability. In a real chain, the tail answers both puts and gets.",
            Solution = """
                seed 1; without ReplyFromTail
                1ms c1 put x — Start a put.
                3.5ms hold message 2 from s2 to s3 — Two servers have the new value. Keep it from the third.
                8ms c2 get x — What does the tail say?
                """,
            Stopped = record => Asked(record) is { AnswersQueries: true } tail && !_explanation.IsDeposed(tail)
                && Cluster.Up.Count(server => server.LastSequence > tail.LastSequence) == 2
                && RisingValue.Number(tail.Objects["x"]) >= _x.Written
                    ? "c2 gets the old value, but that is fine, because c1's put is not done yet. "
                        + "Only the tail may say “done”, and the tail does not have the update."
                    : null,
        },
        new("get an old value from a tail that was replaced", () => BreaksWithout(nameof(ChainRules.TailLease)))
        {
            Hint = "Cut the master's cables to c2 and s3. When s2 is the tail, put x. When that is done, get x.",
            Lesson = "Two servers acted as the tail. A real tail answers only while it has a lease from the master, "
                + "and the master waits for that lease to run out before it names a new tail.",
            Solution = """
                seed 1; without TailLease
                1ms cut master c2 — Keep the master's news from c2.
                2ms cut master s3 — Make the master believe that the tail is dead.
                100ms c1 put x — The new chain goes on without s3.
                110ms c2 get x — c2 still believes that s3 is the tail. So does s3.
                """,
            Stopped = record => Asked(record) is { IsTail: true, AnswersQueries: false } tail
                && RisingValue.Number(tail.Objects["x"]) < _x.Written
                    ? $"{tail.Self} has an old value, but stays silent. Its lease ran out before it was replaced."
                    : null,
        },
    ];

    protected override ChainCluster Boot(Schedule schedule, ChainRules rules)
    {
        var chain = new ChainCluster(3, 2, schedule, rules, ChainExplanation.Options, ChainExplanation.Network);

        // An early “done” reaches c1 before a reader can catch the update that leaves s2 with it.
        chain.Run.Network.SetDelay("s2", "c1", Delay.Constant(0.1.Milliseconds()));
        return chain.Do("c1", client => client.Put("x", "0")).RunFor(10.Milliseconds());
    }

    protected internal override MachineLook Look(Process process)
    {
        if (process is not ChainServer { Objects.Count: > 0 } server) return ChainExplanation.Look(process);
        return (server.IsTail ? ChainExplanation.LookWithLease(server) : ChainExplanation.Look(server))
            .With("x =", RisingValue.ChipOf(server.Objects["x"]))
            .With("no ack for", server.Sent.Select(change => RisingValue.ChipOf(change.Value, isTentative: true)));
    }

    protected internal override string? Label(Message message) => ChainExplanation.Label(message);

    protected internal override Violation? Judge() => _x.Reword(base.Judge());

    protected internal override string? Explain(TraceRecord record)
    {
        if (record.Node.Name is null) return null;
        _isDoneAlone |= record is { Kind: TraceKind.Delivered, Message: KeyValueReply, Node.Name: "c1" }
            && Run[record.Peer].Process is ChainServer { Configuration.Servers.Count: 1 };
        return (record.Kind, record.Message, Run[record.Node].Process) switch
        {
            (TraceKind.Delivered, Get, ChainServer server) when _explanation.IsNew(record) => Query(server),
            (TraceKind.Delivered, Put put, ChainServer server) => Update(server, put.Value),
            (TraceKind.Delivered, StateChange change, ChainServer server) => Update(server, change.Value),
            var (_, _, process) => _explanation.Explain(record, process),
        };
    }

    private ChainServer? Asked(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Get } ? Cluster[record.Node] : null;

    private string? Update(ChainServer server, string? value)
    {
        var name = server.Self;
        if (!server.IsMember || server.Objects["x"] != value || !_applied.Add((name, value))) return null;
        if (server.IsTail)
            return $"x = {value} has reached the tail, so the whole chain has it. {name} tells c1 “done”.";
        if (server.Configuration!.Head == name) return $"The head, {name}, stores x = {value} and passes it on.";
        return Without == nameof(ChainRules.ReplyFromTail)
            ? $"{name} already tells c1 “done”, although the tail does not have x = {value} yet."
            : null;
    }

    private static string? Query(ChainServer server) => server switch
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
