using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Says who waits for what at the end of a stuck run.</summary>
internal sealed class WaitReport(Simulation run, ScriptLog log)
{
    private const int MaxCalls = 4;
    private const int MaxOthers = 3;
    private const int FewestRepeats = 10;
    private const int LongestLabel = 60;

    private readonly List<TraceRecord> _traffic = [.. run.Trace.Records.Where(record => record.Message is not null)];
    private readonly HashSet<(NodeId Sender, Type Message)> _explained = [];

    public List<string> ListSentences() =>
    [
        .. DescribeNodes(node => !node.IsUp, "down"),
        .. DescribeNodes(node => node.IsPaused, "paused"),
        .. DescribeCalls(),
        .. DescribeRepeats().Take(MaxOthers),
        .. DescribeLosses().Take(MaxOthers),
        .. DescribeSilence(),
    ];

    private List<string> DescribeNodes(Func<Node, bool> picks, string state)
    {
        var names = run.Nodes.Where(picks).Select(node => node.Id.Name).ToList();
        return names.Count == 0 ? [] : [$"{Words.List(names)} {(names.Count == 1 ? "is" : "are")} {state}."];
    }

    /// <summary>Each caller gets one sentence per receiver and type of request.</summary>
    private List<string> DescribeCalls()
    {
        var exchanges = _traffic.ToLookup(IdentifyCall);
        var latestAttempts = log.Calls.Where(call => !call.Host.IsOver)
            .GroupBy(call => (call.Host, call.Pending.Number), (_, attempts) => attempts.Last());
        List<(bool IsOver, string Text)> found = [];
        foreach (var calls in latestAttempts.GroupBy(call => (call.Host, call.Pending.To, call.Request.GetType())))
        {
            // A later answer makes up for a timeout, but not for a call that is still open.
            var unanswered = calls.Where(call => !call.Pending.IsOver)
                .Concat(calls.Reverse().TakeWhile(call => !call.Pending.IsOver || call.Pending.Task.Result is null));
            foreach (var (host, pending, request) in unanswered)
            {
                if (pending.Attempts?.Quorum is { IsCompleted: true }) continue;
                if (DescribeFate([.. exchanges[(host.Self, pending.Number)]], pending) is not { } fate) continue;
                var verb = pending.IsOver ? "timed out waiting" : "waits";
                found.Add((pending.IsOver, $"{host.Self} {verb} for {pending.To} to answer {Quote(request)}: {fate}."));
                _explained.Add((host.Self, request.GetType()));
                break;
            }
        }

        var sentences = found.OrderBy(call => call.IsOver).Select(call => call.Text).Take(MaxCalls).ToList();
        if (found.Count > MaxCalls) sentences.Add($"{Words.Count(found.Count - MaxCalls, "more call")} got no answer.");
        return sentences;
    }

    private (NodeId Caller, long Number) IdentifyCall(TraceRecord record)
    {
        var message = log.Messages[record.MessageId];
        return (IsReply(record) ? message.To.Id : message.From.Id, message.Call);
    }

    /// <summary>The fate of a request and its reply; null if an answer may be on its way.</summary>
    private string? DescribeFate(List<TraceRecord> exchange, PendingCall call)
    {
        if (exchange is [.., { Kind: TraceKind.Sent } latest] && IsReply(latest)) return null;
        var end = exchange.FindLast(record => record.Kind != TraceKind.Sent);
        if (end.Message is null) return null;
        if (end.Kind == TraceKind.Dropped) return $"the {(IsReply(end) ? "reply" : "request")} {DescribeDrop(end)}";
        if (IsReply(end)) return call.IsOver ? "the reply came too late" : null;
        var hasCrashed = run.Trace.Since(end.Index)
            .Any(record => record.Node == end.Node && record.Event is NodeCrashed or NodeHalted);
        var outcome = exchange.Exists(IsReply) ? "did not answer again"
            : hasCrashed ? "crashed before it answered"
            : "never answered";
        return $"{end.Node} received the request, but {outcome}";
    }

    private static string DescribeDrop(TraceRecord drop) => drop.Text switch
    {
        SimulatedNetwork.CutOff => "was lost on a cut link",
        _ when drop.Text == SimulatedNetwork.Lost || TracePictures.IsTakenAway(drop) => "was lost",
        _ => $"arrived while {drop.Node} was down",
    };

    /// <summary>A node that polls has no open call, but it waits all the same.</summary>
    private IEnumerable<string> DescribeRepeats()
    {
        var sent = _traffic.Where(record => record.Kind == TraceKind.Sent).ToLookup(IsReply);
        foreach (var repeats in sent[false].GroupBy(record => (record.Node, record.Message!.GetType())))
        {
            var recent = repeats.Where(IsRecent).ToList();
            if (recent.Count == 0 || repeats.Count() < FewestRepeats || !_explained.Add(repeats.Key)) continue;
            var calls = recent.Select(IdentifyCall).ToHashSet();
            var reply = sent[true].LastOrDefault(record => calls.Contains(IdentifyCall(record)));
            var receivers = Words.List(recent.Select(record => record.Peer.Name).Distinct());
            var request = recent[^1].Message!;
            var isSame = repeats.TakeLast(FewestRepeats).All(record => Quote(record.Message!) == Quote(request));
            var label = isSame ? Quote(request) : request.GetType().Name;
            yield return $"{repeats.Key.Node} keeps sending {label} to {receivers}"
                + (reply.Message is null ? "." : $", and the last answer is {Quote(reply.Message)}.");
        }
    }

    /// <summary>The plain messages of which no copy has reached the receiver.</summary>
    private IEnumerable<string> DescribeLosses() =>
        from record in _traffic
        where record.Kind != TraceKind.Sent && log.Messages[record.MessageId].Kind == DeliveryKind.Message
        where !_explained.Contains((record.Peer, record.Message!.GetType()))
        group record by (record.Node, record.Peer, Label: $"{record.Message}") into copies
        where copies.All(copy => copy.Kind == TraceKind.Dropped)
        let drop = copies.Last()
        select $"{drop.Node} never got {Quote(drop.Message!)} from {drop.Peer}: it {DescribeDrop(drop)}.";

    private List<string> DescribeSilence()
    {
        var last = _traffic.FindLast(record => record.Kind == TraceKind.Sent);
        if (last.Message is null) return ["No process sends a message."];
        return IsRecent(last) ? [] : [$"No process sends a message after {Words.Time(last.Time.SinceStart)}."];
    }

    /// <summary>Whether an event is in the second half of the wait after the faults.</summary>
    private bool IsRecent(TraceRecord record) =>
        record.Time - run.FaultsEnd > (run.Failure?.Time ?? run.Now) - record.Time;

    private bool IsReply(TraceRecord record) => log.Messages[record.MessageId].Kind == DeliveryKind.Reply;

    private static string Quote(Message message) => Words.Cut(message.ToString(), LongestLabel);
}
