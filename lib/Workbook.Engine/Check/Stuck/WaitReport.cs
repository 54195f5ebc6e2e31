using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Says who waits for what at the end of a stuck run.</summary>
internal sealed class WaitReport(Simulation run, ScriptLog log)
{
    private const int MaxCalls = 4;
    private const int MaxSentencesPerKind = 3;
    private const int MinRepeats = 10;
    private const int MaxLabelLength = 60;

    private readonly List<TraceRecord> _traffic = [.. run.Trace.Records.Where(record => record.Message is not null)];

    /// <summary>The messages that have a sentence already. Later sentences skip them.</summary>
    private readonly HashSet<(NodeId Sender, Type Message)> _explainedMessages = [];

    /// <summary>The likely causes come first, and then the waits that follow from them.</summary>
    public List<string> ListSentences()
    {
        List<string> sentences = [.. DescribeAnswersBySend().Take(1)];
        sentences.AddRange(DescribeComplaints().Take(1));
        sentences.AddRange(DescribeNodes(node => !node.IsUp, "down"));
        sentences.AddRange(DescribeNodes(node => node.IsPaused, "paused"));
        sentences.AddRange(DescribeCalls());
        sentences.AddRange(DescribeRepeats().Take(MaxSentencesPerKind));
        sentences.AddRange(DescribeLosses().Take(MaxSentencesPerKind));
        sentences.AddRange(DescribeSilence());
        return sentences;
    }

    /// <summary>
    /// Finds a type of request that never gets a reply, and whose handler sends the caller a plain
    /// message instead.
    /// </summary>
    private IEnumerable<string> DescribeAnswersBySend()
    {
        var repliedCalls = FindRepliedCalls();
        var sends = ListTraffic(TraceKind.Sent, DeliveryKind.Message);
        var arrivals = ListTraffic(TraceKind.Delivered, DeliveryKind.Request);
        foreach (var requests in arrivals.GroupBy(record => record.Message!.GetType()))
        {
            if (repliedCalls.Overlaps(requests.Select(IdentifyCall))) continue;
            var request = requests.First();
            var answer = sends.Find(send => send.Index > request.Index && send.Time == request.Time
                && send.Node == request.Node && send.Peer == request.Peer);
            if (answer.Message is null) continue;

            yield return $"{answer.Node} sent {answer.Message.GetType().Name} with Send, "
                + $"but only from.Reply(…) answers {answer.Peer}'s call {requests.Key.Name}.";
        }
    }

    /// <summary>
    /// Finds the plain messages that a caller keeps getting from nodes that owe it a reply. They
    /// often say why those can't go on, so the sentence is about the caller.
    /// </summary>
    private IEnumerable<string> DescribeComplaints()
    {
        var repliedCalls = FindRepliedCalls();
        var owedReplies = ListTraffic(TraceKind.Delivered, DeliveryKind.Request)
            .Where(request => !repliedCalls.Contains(IdentifyCall(request)) && IsRecent(request))
            .Select(request => (request.Node, request.Peer))
            .ToHashSet();
        var complaints = ListTraffic(TraceKind.Delivered, DeliveryKind.Message)
            .Where(arrival => owedReplies.Contains((arrival.Peer, arrival.Node)));
        foreach (var repeats in complaints.GroupBy(arrival => (Caller: arrival.Node, Type: arrival.Message!.GetType())))
        {
            var senders = repeats.Where(IsRecent).Select(arrival => arrival.Peer).Distinct().ToList();
            if (senders.Count == 0 || repeats.Count() < MinRepeats) continue;

            _explainedMessages.UnionWith(senders.Select(sender => (sender, repeats.Key.Type)));
            var names = Words.List(senders.Select(sender => sender.Name).Order(StringComparer.Ordinal));
            yield return $"{repeats.Key.Caller} keeps getting {QuoteRepeats(repeats)} from {names}, "
                + "but that does not help.";
        }
    }

    private HashSet<(NodeId Caller, long Number)> FindRepliedCalls() =>
        [.. ListTraffic(TraceKind.Sent, DeliveryKind.Reply).Select(IdentifyCall)];

    private List<TraceRecord> ListTraffic(TraceKind step, DeliveryKind role) =>
        _traffic.FindAll(record => record.Kind == step && KindOf(record) == role);

    private List<string> DescribeNodes(Func<Node, bool> isInState, string state)
    {
        var names = run.Nodes.Where(isInState).Select(node => node.Id.Name).ToList();
        if (names.Count == 0) return [];
        var verb = names.Count == 1 ? "is" : "are";
        return [$"{Words.List(names)} {verb} {state}."];
    }

    /// <summary>Each caller gets one sentence per receiver and type of request.</summary>
    private List<string> DescribeCalls()
    {
        var exchanges = _traffic.ToLookup(IdentifyCall);
        var latestAttempts = log.Calls.Where(call => !call.Host.IsOver)
            .GroupBy(call => (call.Host, call.Pending.NumberOnLink))
            .Select(attempts => attempts.Last());

        List<(bool IsOver, string Text)> waits = [];
        foreach (var calls in latestAttempts.GroupBy(call => (call.Host, call.Pending.To, call.Request.GetType())))
        {
            foreach (var (host, pending, request) in ListUnansweredCalls(calls))
            {
                if (pending.Attempts?.Quorum is { IsCompleted: true }) continue;
                var exchange = exchanges[(host.Self, pending.NumberOnLink)].ToList();
                if (DescribeFate(exchange, pending) is not { } fate) continue;

                var verb = pending.IsOver ? "timed out waiting" : "waits";
                var sentence = $"{host.Self} {verb} for {pending.To} to answer {Quote(request)}: {fate}.";
                waits.Add((pending.IsOver, sentence));
                _explainedMessages.Add((host.Self, request.GetType()));
                break;
            }
        }

        var sentences = waits.OrderBy(call => call.IsOver).Select(call => call.Text).Take(MaxCalls).ToList();
        if (waits.Count > MaxCalls) sentences.Add($"{Words.Count(waits.Count - MaxCalls, "more call")} got no answer.");
        return sentences;
    }

    /// <summary>
    /// The calls that are still open, and then all calls since the last answered one. An earlier
    /// timeout does not matter, because the caller has had an answer since.
    /// </summary>
    private static IEnumerable<ScriptLog.Call> ListUnansweredCalls(IEnumerable<ScriptLog.Call> calls)
    {
        var openCalls = calls.Where(call => !call.Pending.IsOver);
        var callsSinceLastAnswer = calls.Reverse().TakeWhile(call => !IsAnswered(call.Pending));
        return openCalls.Concat(callsSinceLastAnswer);
    }

    private static bool IsAnswered(PendingCall call) => call.IsOver && call.Task.Result is not null;

    private (NodeId Caller, long Number) IdentifyCall(TraceRecord record)
    {
        var message = log.Messages[record.MessageId];
        return (IsReply(record) ? message.To.Id : message.From.Id, message.CallNumber);
    }

    /// <summary>The fate of a request and its reply; null if an answer may be on its way.</summary>
    private string? DescribeFate(List<TraceRecord> exchange, PendingCall call)
    {
        var isReplyInFlight = exchange is [.., var latest] && latest.Kind == TraceKind.Sent && IsReply(latest);
        if (isReplyInFlight) return null;

        // The last arrival or loss. If there is none, we get a default record without a message.
        var end = exchange.FindLast(record => record.Kind != TraceKind.Sent);
        if (end.Message is null) return null;
        var noun = IsReply(end) ? "reply" : "request";
        if (end.Kind == TraceKind.Dropped) return $"the {noun} {DescribeDrop(end)}";
        if (IsReply(end)) return call.IsOver ? "the reply came too late" : null;
        if (exchange.Exists(IsReply)) return $"{end.Node} received the request, but did not answer again";
        return $"{end.Node} received the request{ExplainMissingReply(end)}";
    }

    /// <summary>Says what a node did instead of replying, because it may not be to blame.</summary>
    private string ExplainMissingReply(TraceRecord arrival)
    {
        var laterRecords = run.Trace.Since(arrival.Index).Where(record => record.Node == arrival.Node).ToList();
        if (laterRecords.Exists(record => record.Event is NodeCrashed or NodeHalted))
            return ", but crashed before it answered";

        var laterSends = laterRecords.FindAll(record => record.Kind == TraceKind.Sent);
        var plainSend = laterSends.Find(send => send.Peer == arrival.Peer && KindOf(send) == DeliveryKind.Message);
        if (plainSend.Message is { } message) return $", and then sent {message.GetType().Name}, but no reply";

        var ownCalls = laterSends.Where(send => KindOf(send) == DeliveryKind.Request).Select(IdentifyCall).ToHashSet();
        var awaitedNodes = log.Calls
            .Where(call => !call.Pending.IsOver && call.Pending.Attempts?.Quorum is not { IsCompleted: true })
            .Where(call => !call.Host.IsOver && ownCalls.Contains((call.Host.Self, call.Pending.NumberOnLink)))
            .Select(call => $"{call.Pending.To}").Distinct().ToList();
        if (awaitedNodes.Count > 0) return $", and is itself waiting for {Words.List(awaitedNodes)}";

        // A node that has lost its memory may have nothing to answer.
        var hasRestarted = run.Trace.Records
            .Any(record => record.Node == arrival.Node && record.Event is NodeRestarted);
        return hasRestarted ? " after a restart, and did not answer" : ", but never answered";
    }

    private static string DescribeDrop(TraceRecord drop) => drop.Text switch
    {
        SimulatedNetwork.CutOff => "was lost on a cut link",
        _ when drop.Text == SimulatedNetwork.Lost || TracePictures.IsDroppedByShrinking(drop) => "was lost",
        _ => $"arrived while {drop.Node} was down",
    };

    /// <summary>A node that polls has no open call, but it waits all the same.</summary>
    private IEnumerable<string> DescribeRepeats()
    {
        var requests = _traffic.Where(record => record.Kind == TraceKind.Sent && !IsReply(record));
        var replies = ListTraffic(TraceKind.Sent, DeliveryKind.Reply);
        foreach (var repeats in requests.GroupBy(record => (record.Node, record.Message!.GetType())))
        {
            var recentSends = repeats.Where(IsRecent).ToList();
            if (recentSends.Count == 0 || repeats.Count() < MinRepeats) continue;
            var isNew = _explainedMessages.Add(repeats.Key);
            if (!isNew) continue;

            var receivers = Words.List(recentSends.Select(record => record.Peer.Name).Distinct());
            var calls = recentSends.Select(IdentifyCall).ToHashSet();
            var lastReply = replies.FindLast(record => calls.Contains(IdentifyCall(record))).Message;
            var ending = lastReply is null ? "." : $", and the last answer is {Quote(lastReply)}.";
            yield return $"{repeats.Key.Node} keeps sending {QuoteRepeats(repeats)} to {receivers}{ending}";
        }
    }

    /// <summary>The plain messages of which no copy has reached the receiver.</summary>
    private IEnumerable<string> DescribeLosses()
    {
        var messageEnds = _traffic
            .Where(record => record.Kind != TraceKind.Sent)
            .Where(record => KindOf(record) == DeliveryKind.Message)
            .Where(record => !_explainedMessages.Contains((record.Peer, record.Message!.GetType())));
        foreach (var copies in messageEnds.GroupBy(record => (record.Node, record.Peer, $"{record.Message}")))
        {
            if (copies.Any(copy => copy.Kind != TraceKind.Dropped)) continue;
            var drop = copies.Last();
            yield return $"{drop.Node} never got {Quote(drop.Message!)} from {drop.Peer}: it {DescribeDrop(drop)}.";
        }
    }

    private List<string> DescribeSilence()
    {
        var lastSend = _traffic.FindLast(record => record.Kind == TraceKind.Sent);
        if (lastSend.Message is null) return ["No process sends a message."];
        if (IsRecent(lastSend)) return [];
        return [$"No process sends a message after {Words.RoundTimeUp(lastSend.Time.SinceStart)}."];
    }

    /// <summary>
    /// Whether an event is closer to the end of the run than to the end of the faults.
    /// </summary>
    private bool IsRecent(TraceRecord record)
    {
        var runEnd = run.Failure?.Time ?? run.Now;
        var timeSinceFaults = record.Time - run.FaultsEnd;
        var timeUntilEnd = runEnd - record.Time;
        return timeSinceFaults > timeUntilEnd;
    }

    private DeliveryKind KindOf(TraceRecord record) => log.Messages[record.MessageId].Kind;

    private bool IsReply(TraceRecord record) => KindOf(record) == DeliveryKind.Reply;

    /// <summary>The whole message if its last copies are alike, or else its type.</summary>
    private static string QuoteRepeats(IEnumerable<TraceRecord> repeats)
    {
        var lastCopies = repeats.TakeLast(MinRepeats).Select(record => record.Message!).ToList();
        var isUnchanged = lastCopies.DistinctBy(Quote).Count() == 1;
        return isUnchanged ? Quote(lastCopies[0]) : lastCopies[0].GetType().Name;
    }

    private static string Quote(Message message) => Words.Cut(message.ToString(), MaxLabelLength);
}
