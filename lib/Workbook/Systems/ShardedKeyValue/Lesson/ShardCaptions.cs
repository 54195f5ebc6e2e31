using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// The sentences of <see cref="ShardStage"/> about a group's server: the steps of a move, and the
/// answers that a client gets meanwhile.
/// </summary>
/// <param name="stage">The stage, which knows the rule that is off.</param>
/// <param name="cluster">Its store, as it is when the stage begins.</param>
internal sealed class ShardCaptions(ShardStage stage, ShardedKeyValueCluster cluster)
{
    private readonly HashSet<(Message Request, string Sentence)> _shownCaptions = [];
    private readonly Dictionary<Append, NodeId> _executorByAppend = [];

    /// <summary>Each server as it was before its latest event.</summary>
    private readonly Dictionary<NodeId, ServerSnapshot> _snapshotByServer =
        cluster.Groups.Select(group => cluster[group.Servers[0]]).ToDictionary(server => server.Self, TakeSnapshot);

    /// <summary>Whether a server has answered for y while it waited for x.</summary>
    public bool HasServedYDuringMove { get; private set; }

    /// <summary>The server that first executed an append.</summary>
    public NodeId ExecutorOf(Append append) => _executorByAppend[append];

    public string? Explain(ShardServer server, TraceRecord record) =>
        ExplainMoveStep(server) ?? ExplainAnswer(server, record);

    private static ShardState StateOfX(ShardServer server) => server.Shards[ShardStage.ShardOfX].State;

    private static ServerSnapshot TakeSnapshot(ShardServer server) =>
        new(server, StateOfX(server), server.OutgoingShards.Count);

    /// <summary>Explains the step of a move that this server has just taken, if any.</summary>
    private string? ExplainMoveStep(ShardServer server)
    {
        var name = server.Self;
        var before = _snapshotByServer[server.Self];
        _snapshotByServer[name] = TakeSnapshot(server);
        var hasRebooted = before.Server != server;
        if (hasRebooted) return null;

        var hasNewCopy = server.OutgoingShards.Count > before.FrozenCopies;
        var hasDeletedCopy = server.OutgoingShards.Count < before.FrozenCopies;
        var isDeletedEarly = stage.DisabledRule == nameof(ShardedKeyValueRules.KeepUntilInstalled);
        return (before.StateOfX, StateOfX(server)) switch
        {
            (ShardState.Served, ShardState.Elsewhere) when hasNewCopy =>
                $"{name} learns that x must go. It stops serving x, and keeps a frozen copy.",
            (ShardState.Served, ShardState.Elsewhere) =>
                $"{name} learns that x must go. It stops serving x, sends it off, and keeps no copy.",
            (ShardState.Elsewhere, ShardState.Awaited) =>
                $"{name} learns that it owns x, and asks the old owner for the data.",
            (ShardState.Awaited, ShardState.Served) => $"x has arrived. {name} stores it, and serves it from now on.",
            _ when !hasDeletedCopy => null,
            _ when isDeletedEarly => $"{name} sends x off, and deletes its copy at once.",
            _ => $"{name} hears that x has arrived. Only now does it delete its frozen copy.",
        };
    }

    private string? ExplainAnswer(ShardServer server, TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: KeyValueRequest request }) return null;
        var name = server.Self;
        var shard = server.Shards[Configuration.ShardOf(request.Key)];
        var isDone = shard.FindCachedReply(request) is not null;
        var isWaitingForX = StateOfX(server) == ShardState.Awaited;
        if (isDone && request.Key == ShardStage.Y && isWaitingForX) HasServedYDuringMove = true;

        var isRepeated = false;
        if (isDone && request is Append append)
        {
            isRepeated = _executorByAppend.ContainsKey(append);
            if (!isRepeated) _executorByAppend[append] = name;
        }

        var sentence = (shard.State, isDone) switch
        {
            (ShardState.Elsewhere, _) => $"{name} does not serve x now, so c1 must ask the controller who does.",
            (ShardState.Awaited, true) => $"{name} answers although x has not arrived yet.",
            (_, false) => $"{name} is still waiting for x, so it sends c1 away.",
            _ when isRepeated && stage.Violation is null =>
                $"{name} sees that #{request.Sequence} is done, and skips it.",

            // The normal case is explained only for the student's first request.
            _ when cluster.Run.Requests.Count == 1 =>
                $"{name} serves {request.Key} by itself. The other group is free to do other work at the same time.",
            _ => null,
        };
        if (sentence is null) return null;

        var isFirstTime = _shownCaptions.Add((request, sentence));
        return isFirstTime ? sentence : null;
    }

    private sealed record ServerSnapshot(ShardServer Server, ShardState StateOfX, int FrozenCopies);
}
