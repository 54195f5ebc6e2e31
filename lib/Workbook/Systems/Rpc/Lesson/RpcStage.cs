using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Rpc;

/// <summary>Lecture 2's stage: clients repeat calls, and a server executes each once.</summary>
public sealed class RpcStage() : SystemStage<RpcCluster, RpcRules>(RpcRules.Table)
{
    internal const string Key = "x";

    private const string LostReplyScript = "1ms c1 append a; 17ms lose message 1 from server to c1";

    private RpcCaptions CallCaptions => field ??= new(this);

    private RpcStagePicture CallPicture =>
        field ??= new(Run, savesReplies: DisabledRule != nameof(RpcRules.FilterDuplicates));

    protected internal override string Title => "Was the call carried out?";

    protected internal override string FreePlayPrompt =>
        "Make a call, then click its request or its reply to lose it. Can the client tell which one was lost?";

    protected internal override string Introduction =>
        "The server stores a text, x. Clients change it by sending a request and waiting for the reply: "
        + "a remote procedure call, or RPC.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new(
            "A reply is lost",
            new GuidedStep(
                "A call crosses a network.",
                "The server stores only a text, x. To change it, Alice sends a request and waits for the reply. "
                + "This is a **remote procedure call**, or RPC. But a network can lose any message.")
            {
                Script = $"seed 1; without {nameof(RpcRules.FilterDuplicates)}",
            },
            new GuidedStep(
                "It is done, but Alice hears nothing.",
                "The server has appended the letter. Alice can't know that: a lost request, a lost reply and a dead "
                + "server all look the same. The simple fix is to wait a little, and ask again.")
            {
                ButtonLabel = "Append “a”, and lose the reply",
                EquivalentPictureMove = "c1 append a",
                Script = LostReplyScript,
                Until = 30.Milliseconds(),
            },
            new GuidedStep(
                "One call runs twice.",
                "The server treats the second attempt as a new call. Alice asked for one “a”, and x now has two. "
                + "If this were a payment, Alice would have paid twice.")
            {
                ButtonLabel = "Let Alice ask again",
                Guess = new(
                    "Alice sends the same request again, and this time nothing is lost. What is x afterwards?",
                    ["“a”", "“aa”", "Empty"],
                    "“aa”"),
                Until = 115.Milliseconds(),
            },
            new GuidedStep(
                "The server remembers call #1.",
                "Each call has a number, and all its attempts carry that number. Now the server saves each reply in a "
                + "table, under the client's name and the number. The reply is lost, as before.")
            {
                ButtonLabel = "Save replies",
                Script = $"seed 1; {LostReplyScript}",
                Until = 30.Milliseconds(),
            },
            new GuidedStep(
                "Two attempts, and the call runs once.",
                "The server finds #1 in its table. So it leaves x alone, and only sends the saved reply again. "
                + "This is **at-most-once** RPC.")
            {
                ButtonLabel = "Let Alice ask again",
                Until = 125.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score => new(
        "A change runs at most once.",
        Violation is null,
        ($"{CallPicture.ScoreboardCall?.Attempts ?? 0}×", "sent"),
        ($"{CallPicture.ScoreboardCall?.Executions.Count ?? 0}×", "run"));

    protected internal override StageView Picture => CallPicture.View;

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "c1 server c2";

    protected internal override string LinkedGroups => "c1 server, c2 server";

    protected internal override TimeSpan VirtualTimePerSecond => 20.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(RpcRules.FilterDuplicates), nameof(RpcRules.PersistTableWithData), nameof(RpcRules.IgnoreForgotten));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateButton("c1", "append a", client => client.Append(Key, "a")),
        CreateButton("c1", "erase", client => client.Put(Key, "")),
        CreateButton("c2", "append b", client => client.Append(Key, "b")),
        CreateButton("c2", "read", client => client.Get(Key)) with { IsRead = true },
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
        [ThirdAttemptChallenge, LateCallChallenge, ForgottenCallChallenge];

    private Challenge ThirdAttemptChallenge =>
        new("make a client ask a third time for work that is already done", () => CallCaptions.HasAskedThreeTimes)
        {
            Hint = "The server must hear the client once, and the client must never hear the server.",
            Lesson = "A lost request, a lost reply and a dead server all look the same to the client: silence. "
                + "If it gave up now, it could not say whether its call had been executed.",
            SolutionScript = """
                seed 1 until 0.22s
                1ms c1 append a — Make a call.
                17ms lose message 1 from server to c1 — The server has executed it. Keep that from c1.
                40ms cut c1 server — Don't let c1 find out by asking again.
                """,
            WhyTooLate = () =>
                AreAllCallsOver ? "No client waits for a reply any more, so nobody will ask again." : null,
        };

    private Challenge LateCallChallenge =>
        new("make an old call undo a newer one", () => Violation is not null && CallCaptions.HasLateCallArrived)
        {
            Hint = "The server drops a saved reply when its client's next call arrives. Is every attempt gone by then?",
            Lesson = "A request that seems lost may only be late, and its saved reply may be gone by then. So the "
                + "server also remembers how far each client has got, and ignores all calls with lower numbers.",
            SolutionScript = """
                seed 1; without IgnoreForgotten
                1ms c1 erase — Make a call that would do harm later.
                6ms hold message 1 from c1 to server — Delay it, so that c1 sends it again.
                130ms c1 append a — The second attempt has worked, so c1 moves on.
                160ms release message 1 from c1 to server — Will the old request erase the a?
                """,
            WhyTooLate = ExplainNoAttemptLeft,
            HowRulePrevents = record => record.Event is OldCallIgnored
                ? "The server has dropped this call's reply, but it still knows that the call's number is old."
                : null,
        };

    private Challenge ForgottenCallChallenge =>
        new("make the server forget a call in a crash, and execute it again",
            () => Violation is not null && CallCaptions.IsFromEarlierBoot(CallCaptions.Server.LastExecutedCall!))
        {
            Hint = "x is on disk. Suppose that the saved replies are only in memory. When are they needed?",
            Lesson = "The data survived the crash, but no saved reply did, so the duplicate looked new. "
                + "A server must write a call's effect and its reply to disk together.",
            SolutionScript = """
                seed 1; without PersistTableWithData
                1ms c1 append a — Append one letter.
                17ms lose message 1 from server to c1 — Without a reply, c1 will ask again.
                30ms crash server — The server has saved the reply, but only in memory.
                50ms restart server — What does it still know?
                """,
            WhyTooLate = ExplainNoAttemptLeft,
            HowRulePrevents = ExplainDurableReply,
        };

    private bool AreAllCallsOver => Run.Requests.Count > 0 && Run.Requests.All(request => !request.IsOpen);

    protected override RpcCluster Boot(Schedule schedule, RpcRules rules) => new(clients: 2, schedule, rules);

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(RpcRules.FilterDuplicates) => "Answer a repeat from the table",
        nameof(RpcRules.PersistTableWithData) => "Write saved replies to disk",
        _ => "Ignore calls with old numbers",
    };

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        RpcServer => new(""),
        RpcClient { IsWaiting: true } when CallCaptions.LatestCalls.TryGetValue(process.Self, out var call) =>
            new("waits", Emphasis.Active, Hue: process.Self == "c1" ? 0 : 1)
            {
                // The ring runs out when the client retries.
                Countdown = (call.LastSentAt, 100.Milliseconds()),
            },
        _ => new("client"),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        RpcRequest request => DescribeCall(request.Body),
        KeyValueReply reply => DescribeReply(reply),
        _ => null,
    };

    protected internal override string? Explain(TraceRecord record)
    {
        CallPicture.ApplyRecord(record);
        return CallCaptions.Explain(record);
    }

    /// <summary>
    /// The usual check of the clients' history is off. <see cref="RpcCaptions"/> ends the run as
    /// soon as a call is executed twice, before any client could notice.
    /// </summary>
    protected internal override Violation? Judge() => null;

    /// <summary>A call with its number: <c>#1: append a</c>.</summary>
    internal static string DescribeCall(KeyValueRequest call)
    {
        var operation = call switch
        {
            Append append => $"append {append.Value}",
            Put => "erase",
            _ => "read",
        };
        return $"#{call.Sequence}: {operation}";
    }

    private string? ExplainDurableReply(TraceRecord record)
    {
        var call = CallCaptions.FindDuplicateCall(record);
        if (call is null || !CallCaptions.IsFromEarlierBoot(call)) return null;
        return $"The server still knows {RpcCaptions.NameOf(call)}, "
            + "because it wrote the reply to disk together with x.";
    }

    private string? ExplainNoAttemptLeft()
    {
        if (!AreAllCallsOver) return null;

        // A late attempt that has arrived is no longer in the network, but the server may be about
        // to execute it. So the reader has not missed the chance.
        if (CallCaptions.HasLateCallArrived) return null;
        if (Run.Network.ListUndelivered().Any(delivery => delivery.Message is RpcRequest)) return null;
        return "The call is over, and none of its attempts is left in the network.";
    }

    private static string DescribeReply(KeyValueReply reply) =>
        reply is { Err: Err.Ok, Value: null } ? "done" : RpcCaptions.Quote(reply.Value);

    private static ClientOperation CreateButton(
        NodeId client, string name, Func<RpcClient, Task<KeyValueReply>> call) =>
        new(client, name, async process =>
        {
            var reply = await call((RpcClient)process);
            return DescribeReply(reply);
        });
}
