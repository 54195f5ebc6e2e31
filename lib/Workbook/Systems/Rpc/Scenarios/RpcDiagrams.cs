using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>The words, colors and captions of pictures of calls.</summary>
internal static class RpcDiagrams
{
    public static TraceView View { get; } = new()
    {
        Title = "Calls to a server",
        Label = LabelOf,
        ColorBy = message => (message as RpcRequest)?.Body.Sequence,
        Mark = MarkOf,
        Describes = Describe,
    };

    /// <summary>Captions the writes of a scripted scenario, and their duplicates.</summary>
    public static string? ExplainCall(Simulation run, TraceRecord record) => record switch
    {
        { Kind: TraceKind.Sent, Message: RpcRequest { Body: not Get } request } => IsRepeated(run, record)
            ? $"{record.Node} has no reply yet, so it sends call #{request.Body.Sequence} again."
            : $"{Describe(record)}.",
        { Kind: TraceKind.Dropped, Message: KeyValueReply } => "The server executes the call, but its reply is lost.",
        { Event: NodeCrashed } => "The server crashes, and loses everything that is only in memory.",
        { Event: ReplyRepeated } => "The server has a saved reply for this client ID and number, and just sends that.",
        { Event: OldCallIgnored } => "The late copy arrives. Its number is old, so the server ignores it.",
        { Event: WriteExecuted } when IsDuplicateExecution(run.Trace.LookBackFrom(record)) =>
            $"The other copy of call #{FindLatestCallNumber(run, record)} looks new, so the server executes it, too. "
            + $"Now {record.Text}.",
        _ => null,
    };

    /// <summary>
    /// Captions a put that asks for the lock. The lock's value is its holder's name, or empty while
    /// it is free.
    /// </summary>
    public static string? ExplainLock(Simulation run, TraceRecord record) => record switch
    {
        { Kind: TraceKind.Sent, Message: PutVersion { Value.Length: > 0 } put } => IsRepeated(run, record)
            ? $"{record.Node} has no reply, so it sends the same put again."
            : $"{record.Node} finds the lock free at version {put.Version}, and tries to write its name there.",
        { Kind: TraceKind.Dropped, Message: VersionReply reply } when reply.Value == record.Node.Name =>
            $"{record.Node} now holds the lock, at version {reply.Version}. But the reply is lost.",
        { Kind: TraceKind.Delivered, Message: VersionReply { Result: VersionResult.WrongVersion } reply }
            when reply.Value == record.Node.Name =>
            "The server refuses the second copy, because the first copy has changed the version.",
        _ => null,
    };

    private static string? MarkOf(TraceRecord record) => record.Event switch
    {
        LinkSlowed { IsRepair: true } => "fast again",
        LinkSlowed => "slow link",
        _ => record.Text,
    };

    private static string LabelOf(Message message) => message switch
    {
        RpcRequest { Body: var call } => $"#{call.Sequence}: {StoreWords.Of(call)}",
        GetVersion get => $"read “{get.Key}”",
        PutVersion put => $"put “{put.Value}” if version {put.Version}",
        VersionReply { Result: VersionResult.WrongVersion } => "wrong version",
        VersionReply { Value: "" } reply => $"free, version {reply.Version}",
        VersionReply reply => $"“{reply.Value}”, version {reply.Version}",
        _ => StoreWords.Of(message),
    };

    private static string? Describe(TraceRecord record) => record switch
    {
        { Message: RpcRequest } => $"{record.Node} sends call {LabelOf(record.Message)}",
        { Message: GetVersion } => $"{record.Node} asks who holds the lock",
        { Message: KeyValueReply { Value: null } } => $"the server tells {record.Peer} that the call is done",
        { Message: KeyValueReply } => $"the server answers {record.Peer}'s get",
        { Event: ReplyRepeated } => "the server only repeats its saved reply",
        { Event: WriteExecuted } => $"the server executes the call, so {record.Text}",
        { Kind: TraceKind.Note } => $"the server {record.Text}",
        _ => null,
    };

    /// <summary>Judges an execution by the records before it, newest first.</summary>
    private static bool IsDuplicateExecution(IEnumerable<TraceRecord> records)
    {
        var executionCount = 1 + records.Count(record => record.Event is WriteExecuted);
        var distinctWrites = records
            .Where(record => record is { Kind: TraceKind.Sent, Message: RpcRequest { Body: not Get } })
            .DistinctBy(record => record.Message);
        var arrivals = records
            .Where(record => record is { Kind: TraceKind.Delivered, Message: RpcRequest })
            .Select(record => record.Message)
            .ToList();
        var isLatestACopy = arrivals.Count(request => request == arrivals[0]) > 1;
        return isLatestACopy && executionCount > distinctWrites.Count();
    }

    private static long? FindLatestCallNumber(Simulation run, TraceRecord record)
    {
        var deliveredRequests = run.Trace.LookBackFrom(record)
            .Where(earlier => earlier.Kind == TraceKind.Delivered)
            .Select(earlier => earlier.Message)
            .OfType<RpcRequest>();
        return deliveredRequests.FirstOrDefault()?.Body.Sequence;
    }

    private static bool IsRepeated(Simulation run, TraceRecord sent) =>
        run.Trace.LookBackFrom(sent).Any(record => record.Kind == TraceKind.Sent && record.Message == sent.Message);
}
