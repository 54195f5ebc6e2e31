using Workbook.Check;
using Workbook.Draw;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The harness of the lock lab's parts A and B: one server, and clerks. It judges every answer.
/// </summary>
internal sealed class VersionHarness(
    HarnessOptions options, Func<Process> createServer, Func<VersionClerk> createClerk,
    Func<VersionHarness, Task> script)
    : PacketHarness(options, LockLabView.View)
{
    public static readonly NodeId Server = "server";

    /// <summary>
    /// A call must return within this time. The tests' longest outage lasts 10 s.
    /// </summary>
    private static readonly TimeSpan CallTimeout = 15.Seconds();

    private static readonly Property Honesty = new(
        "Honest answers",
        "A put happens at most once, and only with the key's version. Every answer says what has happened.",
        "A client gets a wrong answer");

    private static readonly Property NoClientState = new(
        "No state per client", "The server's memory depends only on its keys.", "The server grows with each client",
        PropertyKind.Cost);

    private readonly List<VersionCall> _calls = [];
    private readonly Dictionary<NodeId, VersionCall> _lastCallByClient = [];

    public override IReadOnlyList<NodeId> Servers { get; } = [Server];

    /// <summary>The bytes in the server's own fields.</summary>
    public long ServerBytes => MessageShape.EstimateStateBytes(Run[Server].Process!);

    /// <summary>Boots one more clerk: c1, c2…</summary>
    public NodeId NewClerk() => Run.Add($"c{Run.Nodes.Count}", () => RequireInstance(createClerk(), "clerk")).Id;

    public Task<VersionReply> Get(NodeId client, string key) =>
        RunCall(new VersionCall(client, key, put: null, NextMoment()));

    public async Task<VersionResult> Put(NodeId client, string key, string value, long version)
    {
        var put = new PutVersion(key, value, version);
        var reply = await RunCall(new VersionCall(client, key, put, NextMoment()));
        return reply.Result;
    }

    /// <summary>Reads a key, and puts a value that no other put has for that version.</summary>
    public async Task Update(NodeId client, string key)
    {
        var read = await Get(client, key);
        var version = read.Result == VersionResult.Done ? read.Version : 0;
        var result = await Put(client, key, $"{client}.{version + 1}", version);
        MarkReached($"a put returns {result}");
    }

    /// <summary>Fails the test because the last clients have made the server grow.</summary>
    public void ReportGrowth(long bytes, int clients) => ReportViolation(
        "Server grows",
        new(NoClientState, $"{clients} more clients have overwritten one key, and the server's fields have grown by "
            + $"{bytes} bytes. It must remember nothing about clients or their requests."),
        _calls.TakeLast(2).Select(call => call.Caption),
        _calls.TakeLast(2).SelectMany(call => call.Packets));

    protected override void BootNodes() => Run.Add(Server, () => RequireInstance(createServer(), "server"));

    protected override async Task RunScript()
    {
        await script(this);
        var verdict = VersionJudge.CheckLinearizability(_calls);
        if (verdict.Verdict == Verdict.No) ReportWrongAnswer(VersionJudge.ExplainViolation(verdict, _calls));
        if (verdict.GaveUp) ReportUndecidedHistory();
    }

    protected override void OnSend(Packet packet)
    {
        var client = packet.From == Server ? packet.To : packet.From;
        if (!_lastCallByClient.TryGetValue(client, out var call) || call.ReturnedAt is not null) return;

        // A late reply belongs to an earlier call.
        if (call.InvokedAt.IsBefore(packet.RequestOrSelf.SentAt)) call.Packets.Add(packet);
    }

    protected override IEnumerable<(string Field, ReplayView View)> FieldsOf(Process process) =>
        LockLabView.FieldsOf(process);

    private async Task<VersionReply> RunCall(VersionCall call)
    {
        _lastCallByClient[call.Client] = call;
        _calls.Add(call);

        var pendingCall = RunOnNode(call.Client, async () =>
        {
            var clientClerk = Run.Process<VersionClerk>(call.Client);
            call.Answer = call.PutRequest is { } put
                ? new(await clientClerk.Put(put.Key, put.Value, put.Version))
                : await clientClerk.Get(call.Key);

            var method = call.PutRequest is null ? "Get" : "Put";
            call.ReturnedAt = AddRemark(call.Client, $"{method} returns {call.Outcome}");
            if (VersionJudge.Judge(call, _calls) is { } wrongAnswer) ReportWrongAnswer(wrongAnswer);
            return call.Answer;
        });
        if (!await WaitFor(pendingCall, CallTimeout)) ReportUnansweredCall(call);
        return await pendingCall;
    }

    private void ReportUnansweredCall(VersionCall call)
    {
        var reply = call.Packets.Find(packet => packet.To == call.Client && packet.ArrivedAt is not null);
        var request = call.Packets.Find(packet => packet.To == Server && packet.ArrivedAt is not null);
        var kind = reply is null ? LabFailures.NoAnswer : "Never returns";
        var sentence = $"{call} has not returned for {Words.Time(CallTimeout)}.";
        var violation = new Violation(Property.Answered, sentence) { IsLiveness = true };
        ReportViolation(kind, violation, DescribeCause(), call.Packets.Take(4));

        IEnumerable<Caption> DescribeCause()
        {
            if (reply is not null)
            {
                var answer = LockLabView.LabelOf(reply.Message);
                return [reply.ToCaption($"{call.Client} gets “{answer}”, but does not return.")];
            }

            var isServerSilent = call.Packets.TrueForAll(packet => packet.To == Server);
            if (request is not null && isServerSilent)
                return [request.ToCaption("The server gets the request, but does not reply.")];
            return LockLabView.DescribeLoss(call.Packets);
        }
    }

    private void ReportWrongAnswer(WrongAnswer wrongAnswer)
    {
        var calls = wrongAnswer.Calls.OfType<VersionCall>().ToList();
        List<Caption?> captions = [];
        foreach (var call in calls)
        {
            // The lost messages of a get matter only if it is the whole proof.
            if (call.PutRequest is not null || calls.Count == 1)
                captions.AddRange(LockLabView.DescribeLoss(call.Packets));
            captions.Add(call.Caption);
        }

        var violation = new Violation(Honesty, wrongAnswer.Sentence) { Headline = wrongAnswer.Headline };
        ReportViolation(wrongAnswer.Kind, violation, captions, calls.SelectMany(call => call.Packets));
    }
}
