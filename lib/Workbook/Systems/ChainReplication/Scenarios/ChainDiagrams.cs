using System.Collections.Immutable;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>The pictures of chains and of primary/backup.</summary>
internal static class ChainDiagrams
{
    /// <summary>The labels of messages. Heartbeats are hidden.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "A chain",
        Shows = message => message is not (Heartbeat or HeartbeatReply),
        Label = LabelOf,
        Describes = DescribeRecord,
        Colors =
        [
            ("updates", message => message is StateChange),
            ("acknowledged", message => message is Ack),
            ("reconfiguration", message => message is NewPredecessor or LastReceived or NewSuccessor
                or NewConfiguration or Extend or Copy or TakeOver or CaughtUp),
        ],
    };

    /// <summary>
    /// Records a chain for stepping through. Returns null if the run keeps only part of its trace.
    /// </summary>
    public static ReplayRecorder? CreateRecorder(Simulation run)
    {
        var traceLimit = run.Schedule.Trace ?? TraceLimit.Unlimited;
        if (traceLimit != TraceLimit.Unlimited) return null;

        // A landmark is a step that a reader can jump to. Each has a name, and then the field of
        // ListFields whose change marks it.
        return new ReplayRecorder(run, ListFields)
            .Landmark("a server catches up", "copied up to")
            .Landmark("the chain changes", "chain");
    }

    /// <summary>The caption of a step in a scripted run; null for a routine record.</summary>
    /// <param name="record">The step.</param>
    /// <param name="lastServer">The only server at which an arriving update gets a caption.</param>
    public static string? DescribeStep(TraceRecord record, NodeId lastServer) => (record.Kind, record.Message) switch
    {
        (TraceKind.Sent, KeyValueReply { Value: { } value }) =>
            $"{FormatTime(record)}, {record.Peer} reads “{value}” at {record.Node}.",
        (TraceKind.Delivered, KeyValueReply { Err: Err.Ok, Value: null }) =>
            $"{FormatTime(record)}, {record.Peer} tells {record.Node} that its write is done.",
        (TraceKind.Delivered, StateChange change) when record.Node == lastServer =>
            $"{record.Node} gets update #{change.Sequence} ({FormatAssignment(change)}) from {record.Peer}.",
        (TraceKind.Dropped, StateChange change) =>
            $"Update #{change.Sequence} is lost on its way from {record.Peer} to {record.Node}.",
        (TraceKind.Delivered, NewPredecessor) => $"The master tells {record.Node} about its new predecessor.",
        (TraceKind.Delivered, NewSuccessor news) =>
            $"The master tells {record.Node} that its new successor is at #{news.Sequence}.",
        _ when record.Event is LinkSlowed { IsRepair: false } link =>
            $"The link from {record.Node} to {link.To} is slow.",
        _ when record.Event is ServersTakenOut removal =>
            $"The master no longer hears from {string.Join(" and ", removal.Servers)}.",
        _ => null,
    };

    /// <summary>A picture uses each sentence once, so two equal answers need their times.</summary>
    private static string FormatTime(TraceRecord record) =>
        FormattableString.Invariant($"At {record.Time.SinceStart.TotalMilliseconds:#,0.#} ms");

    private static IEnumerable<(string Field, ReplayView View)> ListFields(Process process)
    {
        if (process is ChainMaster master) yield return ("chain", $"{master.Configuration}");
        if (process is not ChainServer server) yield break;
        yield return ("chain", server.Configuration is { } chain ? $"{chain}" : "none");

        // The server's dictionary already has this type, so nothing is copied.
        var objects = server.Objects.ToImmutableSortedDictionary(StringComparer.Ordinal);
        yield return ("objects", ReplayView.Dictionary(objects));
        yield return ("last update", server.LastSequence);
        yield return ("sent", ReplayView.List(server.Sent.Select(change => $"{change.Sequence}")));
        yield return ("copied up to", server.CopiedUpTo);
        yield return ("answers queries", server.AnswersQueries ? "yes" : "no");
    }

    private static string LabelOf(Message message) => message switch
    {
        KeyValueRequest or KeyValueReply => StoreWords.Of(message),
        Forwarded forwarded => $"{StoreWords.Of(forwarded.Request)}, for {forwarded.Client}",
        StateChange change => $"#{change.Sequence} {FormatAssignment(change)}",
        Ack ack => $"ack #{ack.Sequence}",
        NewPredecessor => "new predecessor",
        LastReceived last => last.Sequence == 0 ? "I have nothing" : $"I have #{last.Sequence}",
        NewSuccessor => "new successor",
        NewConfiguration news => $"now {string.Join(' ', news.Configuration.Servers)}",
        Stop => "what do you have?",
        GetConfiguration => "who serves?",
        Extend extend => $"add {extend.Next.Tail}",
        Copy => "all data",
        CaughtUp => "caught up",
        TakeOver => "take over",
        _ => message.GetType().Name,
    };

    public static string FormatAssignment(StateChange change) =>
        $"{change.Key} = {StoreWords.Shorten(change.Value ?? "")}";

    private static string? DescribeRecord(TraceRecord record)
    {
        if (DescribeAction(record) is not { } action) return StoreWords.Describe(record);
        var article = record.Node == ChainCluster.Master ? "the " : "";
        return $"{article}{record.Node} {action}";
    }

    private static string? DescribeAction(TraceRecord record) => record.Message switch
    {
        StateChange change => $"passes update {change.Sequence} ({FormatAssignment(change)}) to {record.Peer}",
        Ack ack => $"acknowledges update {ack.Sequence} to {record.Peer}",
        Forwarded => $"forwards the request to {record.Peer}",
        NewPredecessor or NewSuccessor => $"gives {record.Peer} a {LabelOf(record.Message)}",
        Stop => $"asks {record.Peer} how many updates it has",
        LastReceived last => $"reports that it has {Words.Count((int)last.Sequence, "update")}",
        NewConfiguration news => $"tells {record.Peer} who serves: {string.Join(", ", news.Configuration.Servers)}",
        GetConfiguration => $"asks {record.Peer} who serves",
        Extend extend => $"tells {record.Peer} to copy its data to {extend.Next.Tail}",
        Copy copy => $"sends {record.Peer} its data as of update {copy.Sequence}",
        TakeOver takeOver => $"tells {record.Peer} to take over as tail after update {takeOver.Sequence}",
        CaughtUp => "tells the master that it has caught up",
        _ when record.Kind == TraceKind.State => $"announces {record.Text}",
        _ when record.Kind == TraceKind.Note => record.Text,
        _ => null,
    };
}
