using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>Lecture 2's stage: clients repeat calls, and a server executes each once.</summary>
public sealed class RpcStage() : SystemStage<RpcCluster, RpcRules>(RpcRules.Table)
{
    internal const string Key = "x";

    private RpcStageExplanation Explanation => field ??= new(this);

    protected internal override string Title => "Was the call carried out?";

    protected internal override string Invitation =>
        "Make a call, then click its request or its reply to lose it. Can the client tell which one was lost?";

    protected internal override string Introduction =>
        "The server stores a text, x. Clients change it by sending a request and waiting for the reply: "
        + "a remote procedure call, or RPC.";

    protected internal override string Opening => """
        seed 1 until 0.28s
        0ms c1 append a
        16ms lose message 1 from server to c1 — The work is done. What if the reply never arrives?
        140ms c2 append b
        145ms lose message 1 from c2 to server — Now c2 calls. This time, lose the request.
        """;

    protected internal override string Layout => "c1 . c2 / server";

    protected internal override string Cables => "c1 server, c2 server";

    protected internal override TimeSpan Pace => 20.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(RpcRules.FilterDuplicates), nameof(RpcRules.PersistTableWithData), nameof(RpcRules.IgnoreForgotten));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        Button("c1", "append a", client => client.Append(Key, "a")),
        Button("c1", "erase", client => client.Put(Key, "")),
        Button("c2", "append b", client => client.Append(Key, "b")),
        Button("c2", "read", client => client.Get(Key)) with { IsRead = true },
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a client ask a third time for work that is already done", () => Explanation.IsKeptWaiting)
        {
            Hint = "Make a call. When x has changed, catch the reply and lose it. Then cut the client's cable.",
            Lesson = "A lost request, a lost reply and a dead server all look the same to the client: silence. "
                + "If it gave up now, it could not say whether its call had been executed.",
            Solution = """
                seed 1 until 0.22s
                1ms c1 append a — Make a call.
                17ms lose message 1 from server to c1 — The server has executed it. Keep that from c1.
                40ms cut c1 server — Don't let c1 find out by asking again.
                """,
        },
        new("make a client's old call arrive after its next one", () => Explanation.IsOvertaken)
        {
            Hint = "Press “erase” and hold the request. Wait until c1's second try is answered. "
                + "Then append, and release the old request.",
            Lesson = "A request that seems lost may only be late, and executing it now could undo newer work. "
                + "That is why calls have numbers: they let the server recognise an old one and ignore it.",
            Solution = """
                seed 1
                1ms c1 erase — Make a call that would do harm later.
                6ms hold message 1 from c1 to server — Delay it, so that c1 sends it again.
                130ms c1 append a — The second try has worked, so c1 moves on.
                160ms release message 1 from c1 to server — Will the old request erase the a?
                """,
        },
        new("make the server execute one call twice", () => Broken is not null)
        {
            Hint = "Append a letter. Then catch the reply and lose it.",
            Lesson = "Simply asking again is called best effort. It is fine for a read, but not for a payment. "
                + "An at-most-once server saves each reply under the call's number, and answers a duplicate with it.",
            Solution = """
                seed 1; without FilterDuplicates
                1ms c1 append a — Append one letter.
                17ms lose message 1 from server to c1 — Without a reply, c1 will ask again.
                """,
            Stopped = record => Explanation.Recognised(record) is { } call
                ? $"The server finds {RpcStageExplanation.Name(call)} among its saved replies, "
                    + "so it does not execute the call again."
                : null,
        },
        new("make the server forget a call in a crash, and execute it again",
            () => Broken is not null && Explanation.IsFromEarlierBoot(Explanation.Server.LastDone!))
        {
            Hint = "Append, and lose the reply. Before the client asks again, crash the server and restart it.",
            Lesson = "The data survived the crash, but no saved reply did, so the duplicate looked new. "
                + "A server must write a call's effect and its reply to disk together.",
            Solution = """
                seed 1; without PersistTableWithData
                1ms c1 append a — Append one letter.
                17ms lose message 1 from server to c1 — Without a reply, c1 will ask again.
                30ms crash server — The server has saved the reply, but only in memory.
                50ms restart server — What does it still know?
                """,
            Stopped = record => Explanation.Recognised(record) is { } call && Explanation.IsFromEarlierBoot(call)
                ? $"The server still knows {RpcStageExplanation.Name(call)}, "
                    + "because it wrote the reply to disk together with x."
                : null,
        },
    ];

    protected override RpcCluster Boot(Schedule schedule, RpcRules rules) => new(clients: 2, schedule, rules);

    protected internal override MachineLook Look(Process process) => process switch
    {
        RpcServer server => new MachineLook($"x is {Explanation.Value}").With(
            "saved replies", server.Remembered.Select(call => new Chip($"{call.Client} #{call.Xid}", (int)call.Xid))),
        RpcClient { IsWaiting: true } when Explanation.LatestCalls.TryGetValue(process.Self, out var last) =>
            new($"call #{last.Call.Sequence}, try {last.Tries}", Emphasis.Active, (int)last.Call.Sequence)
            {
                Countdown = (last.Sent, 100.Milliseconds()),
            },
        _ => new("client"),
    };

    protected internal override string? Label(Message message) => message switch
    {
        RpcRequest { Body: Append append } => $"#{append.Sequence}: append {append.Value}",
        RpcRequest { Body: var call } => $"#{call.Sequence}: {(call is Put ? "erase" : "read")}",
        KeyValueReply reply => Answer(reply),
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record) => Explanation.Explain(record);

    /// <summary>The property is judged at each execution, before any client could notice.</summary>
    protected internal override Violation? Judge() => null;

    private static ClientOperation Button(NodeId client, string name, Func<RpcClient, Task<KeyValueReply>> call) =>
        new(client, name, async process => Answer(await call((RpcClient)process)));

    private static string Answer(KeyValueReply reply) =>
        reply is { Err: Err.Ok, Value: null } ? "done" : RpcStageExplanation.Quoted(reply.Value);
}
