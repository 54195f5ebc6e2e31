using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Rpc;

/// <summary>
/// The sentences of <see cref="RpcStage"/>. It follows each call through its attempts and
/// executions, so it also stops the stage when a call runs twice.
/// </summary>
internal sealed class RpcCaptions(RpcStage stage)
{
    private const int MaxLetters = 12;
    private const int TailLetters = MaxLetters / 2;

    private static readonly Property AtMostOnce = new(
        "At most once", "The server never executes a call twice, however often it arrives.", "A call runs twice");

    private readonly Dictionary<NodeId, LatestCall> _latestCallByClient = [];

    /// <summary>The process that first executed each call. A reboot makes a new process.</summary>
    private readonly Dictionary<KeyValueRequest, RpcServer> _executorByCall = [];
    private readonly HashSet<KeyValueRequest> _explainedDuplicates = [];

    /// <summary>
    /// The last execution that got a caption: the server process, and its count of executions then.
    /// </summary>
    private (RpcServer? Server, int Number) _lastExecution;

    /// <summary>Whether a client has asked a third time for a call that was executed.</summary>
    public bool HasAskedThreeTimes { get; private set; }

    /// <summary>Whether a call has arrived after its client's next one was executed.</summary>
    public bool HasLateCallArrived { get; private set; }

    /// <summary>The stage shows these under the clients that wait.</summary>
    public IReadOnlyDictionary<NodeId, LatestCall> LatestCalls => _latestCallByClient;

    public RpcServer Server => stage.Run.Process<RpcServer>(RpcCluster.Server);

    /// <summary>The value of x, in words.</summary>
    private string Value => Quote(Server.Data.GetValueOrDefault(RpcStage.Key));

    public string? Explain(TraceRecord record) => record switch
    {
        { Kind: TraceKind.Sent, Message: RpcRequest request } => ExplainSend(record.Node, request.Body),
        // Any other send is a reply, which may follow a new execution.
        { Kind: TraceKind.Sent } when FindUnexplainedExecution() is { } call => ExplainExecution(call),
        { Kind: TraceKind.Delivered, Message: RpcRequest request } =>
            ExplainDuplicate(request.Body) ?? ExplainLateCall(request.Body),
        _ => null,
    };

    public static string Quote(string? text) => text switch
    {
        null or "" => "empty",
        { Length: > MaxLetters } => $"“…{text[^TailLetters..]}” ({text.Length} letters)",
        _ => $"“{text}”",
    };

    public static string NameOf(KeyValueRequest call) => $"{call.ClientId}'s call #{call.Sequence}";

    public bool IsFromEarlierBoot(KeyValueRequest call) => _executorByCall[call] != Server;

    /// <summary>The call that the server has just answered from its table, if any.</summary>
    public KeyValueRequest? FindDuplicateCall(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: RpcRequest request }) return null;
        return IsSaved(request.Body) ? request.Body : null;
    }

    private KeyValueRequest? FindUnexplainedExecution()
    {
        var isExplained = _lastExecution == (Server, Server.ExecutionCount);
        return isExplained ? null : Server.LastExecutedCall;
    }

    private string? ExplainDuplicate(KeyValueRequest call)
    {
        if (!IsSaved(call)) return null;
        var isFirstDuplicate = _explainedDuplicates.Add(call);
        if (!isFirstDuplicate) return null;
        return $"The server has already executed {NameOf(call)}, so it only sends the saved reply again. "
            + "This is at-most-once RPC.";
    }

    private string? ExplainSend(NodeId client, KeyValueRequest call)
    {
        var previous = _latestCallByClient.GetValueOrDefault(client);
        var attempts = previous?.Call == call ? previous.Attempts + 1 : 1;
        _latestCallByClient[client] = new(call, attempts, stage.Run.Now);

        var isExecuted = _executorByCall.ContainsKey(call);
        if (isExecuted && attempts >= 3) HasAskedThreeTimes = true;

        // Only the first retry gets a caption.
        if (attempts != 2) return null;
        var verb = isExecuted ? "has executed" : "has not executed";
        return $"{client} has no reply. The server {verb} the call, "
            + $"but {client} can't know that, and sends the call again, with the same number.";
    }

    private string ExplainExecution(KeyValueRequest call)
    {
        _lastExecution = (Server, Server.ExecutionCount);
        var isFirstExecution = _executorByCall.TryAdd(call, Server);
        if (isFirstExecution)
        {
            var savingClause = IsSaved(call) ? " and saves the reply" : "";
            return $"The server executes {NameOf(call)}{savingClause}. x is {Value}.";
        }

        if (call is Get) return $"The server executes {NameOf(call)} again. That is harmless: a read changes nothing.";
        stage.Violation ??= new(AtMostOnce, $"The server has executed {NameOf(call)} twice, and x is now {Value}.");
        return $"The server has no saved reply to {NameOf(call)}, so it treats the call as new.";
    }

    private string? ExplainLateCall(KeyValueRequest call)
    {
        var hasLaterCall = _executorByCall.Keys.Any(
            other => other.ClientId == call.ClientId && other.Sequence > call.Sequence);
        if (!hasLaterCall) return null;

        HasLateCallArrived = true;
        var sentence = $"An old copy of {NameOf(call)} arrives after a later call.";
        var isRuleOff = stage.DisabledRule != "";
        if (isRuleOff) return sentence;
        return sentence + " The server sees from its number that the client has moved on, and ignores it.";
    }

    private bool IsSaved(KeyValueRequest call) => Server.SavedCalls.Contains((call.ClientId, call.Sequence));

    /// <summary>A client's latest call, with its attempts so far.</summary>
    internal sealed record LatestCall(KeyValueRequest Call, int Attempts, Instant LastSentAt);
}
