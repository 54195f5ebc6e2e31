using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The sentences of <see cref="KeyValueStage"/>. They follow a request from its client into the
/// log, and back. A request gets each sentence once, however often it is sent.
/// </summary>
/// <param name="cluster">The store.</param>
/// <param name="ruleOff">The name of the rule that is off; empty when all are on.</param>
internal sealed class KeyValueCaptions(KeyValueCluster cluster, string ruleOff)
{
    private readonly Dictionary<NodeId, KeyValueRequest> _openRequestByClient = [];
    private readonly HashSet<(Message Request, string Topic)> _explainedTopics = [];
    private Message? _lastDelivery;

    public string? Explain(TraceRecord record)
    {
        if (cluster.Run[record.Node].Process is not { } process) return null;
        if (process is StoreClient) return ExplainRetry(record);
        var name = record.Node;
        if (record.Kind == TraceKind.Delivered) _lastDelivery = record.Message;
        return record switch
        {
            { Kind: TraceKind.State } when IsLeader(name) => $"{name} is now the leader. Nobody tells the clients.",
            { Kind: TraceKind.Delivered, Message: KeyValueRequest request } =>
                ExplainOnce(request, ExplainArrival(record, request)),
            // An answer right after a follower's reply means that this reply has caused the commit.
            { Kind: TraceKind.Sent, Message: KeyValueReply { Err: Err.Ok } } when _lastDelivery is AppendEntriesReply =>
                $"A majority has stored {record.Peer}'s request, so {name} may answer. Now x is “{GetX(name)}”.",
            _ => null,
        };
    }

    /// <summary>The value of x on a server.</summary>
    public string? GetX(NodeId server) => cluster[server].Data.GetValueOrDefault(AppendedLetters.Key);

    /// <summary>Whether a message arrives at a leader that reaches no other server.</summary>
    public bool IsAtLoneLeader(TraceRecord record)
    {
        if (record.Kind != TraceKind.Delivered || !IsLeader(record.Node)) return false;
        var otherServers = cluster.Raft.Up.Where(server => server.Self != record.Node);
        return !otherServers.Any(server => cluster.Run.Network.Connects(record.Node, server.Self));
    }

    private string? ExplainOnce(KeyValueRequest request, string? sentence)
    {
        if (sentence is null) return null;
        var isNew = _explainedTopics.Add((request, sentence));
        return isNew ? sentence : null;
    }

    private string? ExplainRetry(TraceRecord record)
    {
        if (record.Kind == TraceKind.Delivered) _openRequestByClient.Remove(record.Node);
        if (record is not { Kind: TraceKind.Sent, Message: KeyValueRequest request }) return null;

        // The client sends again without having had a reply. A reboot would have changed its ID.
        var isRepeated = _openRequestByClient.GetValueOrDefault(record.Node)?.ClientId == request.ClientId;
        _openRequestByClient[record.Node] = request;
        if (!isRepeated) return null;

        var isFirstRetry = _explainedTopics.Add((request, Topic: "retry"));
        return isFirstRetry
            ? $"{record.Node} has no answer, can't know whether the request was executed, and tries {record.Peer}."
            : null;
    }

    private string? ExplainArrival(TraceRecord record, KeyValueRequest request)
    {
        var name = record.Node;
        if (GetLastSequence(name, request) == request.Sequence)
            return $"{name} has already executed {record.Peer}'s request #{request.Sequence}, and repeats the answer.";
        if (!IsLeader(name) || GetLastSequence(name, request) > request.Sequence) return null;
        return (request, ruleOff) switch
        {
            (Get, nameof(KeyValueRules.ConfirmGets)) => $"{name} answers from its own copy, without asking anybody.",
            (Append, nameof(KeyValueRules.ReplyAfterCommit)) => $"{name} says “done” before anybody else has a copy.",
            _ when IsAtLoneLeader(record) => $"{name} logs the request, but can't reach a majority to commit it.",
            (Get, _) => $"{name} puts even a get into its log: only a majority can confirm that {name} still leads.",
            _ => $"{name} does not change x yet. First it puts the request into its log, and sends out copies.",
        };
    }

    private bool IsLeader(NodeId server) => cluster.Raft[server].Role == Role.Leader;

    private long? GetLastSequence(NodeId server, KeyValueRequest request) =>
        cluster[server].Sessions.GetValueOrDefault(request.ClientId)?.Sequence;
}
