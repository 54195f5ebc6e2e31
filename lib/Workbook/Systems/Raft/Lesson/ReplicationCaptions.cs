using Workbook.Sim;
using static Workbook.Raft.ReplicationStage;

namespace Workbook.Raft;

/// <summary>
/// The sentences of a <see cref="ReplicationStage"/>. Most of them come from comparing a server
/// with what it was before its latest event.
/// </summary>
/// <param name="stage">The stage, which knows the commands and the rule that is off.</param>
/// <param name="cluster">Its servers, as they are when the stage begins.</param>
/// <param name="sayOnce">Returns a sentence the first time in a run, and null after that.</param>
internal sealed class ReplicationCaptions(
    ReplicationStage stage, RaftCluster cluster, Func<string?, string?> sayOnce)
{
    private readonly Dictionary<NodeId, ServerState> _lastStateByServer =
        cluster.Up.ToDictionary(server => server.Self, CaptureState);

    /// <summary>A server as it was before its latest event.</summary>
    private sealed record ServerState(
        RaftServer Server, Role Role, long Term, NodeId? Vote, LogEntry[] Log, long CommitIndex);

    /// <summary>The entry that a server has lost last at an index.</summary>
    public Dictionary<(NodeId Server, long Index), LogEntry> ErasedEntries { get; } = [];

    private string MajorityText => $"{stage.Majority} of {cluster.Servers.Count}";

    /// <summary>The process that last ran on a machine, even if it has crashed since.</summary>
    public RaftServer LastProcessOf(NodeId server) => _lastStateByServer[server].Server;

    public string? Explain(RaftServer server, TraceRecord record)
    {
        var before = _lastStateByServer[server.Self];
        _lastStateByServer[server.Self] = CaptureState(server);
        foreach (var (place, entry) in before.Log.Index())
        {
            if (server.Log.Entries.ElementAtOrDefault(place) != entry) ErasedEntries[(server.Self, place + 1)] = entry;
        }

        if (before.Server != server) return ExplainReboot(server, before);
        return ExplainLogChange(server, before)
            ?? ExplainNewRole(server, before)
            ?? sayOnce(ExplainDelivery(server, record))
            ?? ExplainCommit(server, before, record);
    }

    private static ServerState CaptureState(RaftServer server) =>
        new(server, server.Role, server.CurrentTerm, server.VotedFor, [.. server.Log.Entries], server.CommitIndex);

    private static string ExplainReboot(RaftServer server, ServerState before)
    {
        var lostEntries = before.Log.Except(server.Log.Entries).ToList();
        if (lostEntries.Count > 0)
            return $"{server.Self} boots without {NameCommands(lostEntries)}, which never reached its disk.";
        if (before.Vote is { } vote && (server.CurrentTerm != before.Term || server.VotedFor != vote))
            return $"{server.Self} boots, and has forgotten that it voted for {vote} in term {before.Term}.";

        var remark = before.CommitIndex > 0 ? " It no longer knows which entries are committed." : "";
        return $"{server.Self} boots and reads its term, vote and log from its disk.{remark}";
    }

    private string? ExplainLogChange(RaftServer server, ServerState before)
    {
        var name = server.Self;
        var added = server.Log.Entries.Except(before.Log).ToList();
        var erased = before.Log.Except(server.Log.Entries).ToList();
        if (erased.Count > 0)
        {
            return added is []
                ? $"{name} cuts its log off where the message ends, and so erases {NameCommands(erased)}."
                : $"{name} erases {NameCommands(erased)} and stores {NameCommands(added)} instead: "
                    + "the leader's log wins.";
        }

        if (added is []) return null;
        if (server.Role == Role.Leader)
        {
            return stage.LacksMajority(server)
                ? $"{name} adds {NameCommands(added)} to its log, but can't reach a majority, so it can't commit."
                : null;
        }

        // A follower is catching up if an entry that is new to it is already committed.
        return server.CommitIndex > before.Log.Length
            ? $"{name} catches up: it now has {NameCommands(added)}."
            : sayOnce(
                "The leader sends out copies of each new entry. An entry is dashed until it is known to be safe.");
    }

    private string? ExplainNewRole(RaftServer server, ServerState before)
    {
        var name = server.Self;
        var term = server.CurrentTerm;
        if (server.Role == Role.Leader && before.Role != Role.Leader)
            return $"{name} has {MajorityText} votes, so it leads term {term}.";
        if (server.Role == Role.Follower && before.Role == Role.Leader)
            return $"{name} hears of the later term {term}, and steps down.";

        var isNewCandidate = server.Role == Role.Candidate && term != before.Term;
        if (!isNewCandidate || cluster.Safety.LeaderByTerm.Count == 0) return null;
        return stage.LacksMajority(server)
            ? sayOnce($"{name} times out and asks for votes, but it can't reach a majority.")
            : $"{name} times out and asks for votes in term {term}.";
    }

    private string? ExplainCommit(RaftServer server, ServerState before, TraceRecord record)
    {
        if (server.CommitIndex <= before.CommitIndex) return null;
        if (server.Role == Role.Leader)
        {
            // Only the copies of the last entry count. The earlier entries are committed with it.
            var entries = server.Log.Entries.Take((int)before.CommitIndex..(int)server.CommitIndex).ToList();
            var earlier = entries.Count > 1 ? " it with the entries before it" : "";
            return $"{server.Self} counts {MajorityText} copies of {NameCommands(entries.TakeLast(1))}, a majority, "
                + $"and commits{earlier}."
                + sayOnce(" A committed entry is executed, and must never be lost.");
        }

        return record.Message is AppendEntries { Entries: [] }
            ? sayOnce("The leader's heartbeat says what is committed, so a follower can execute it, too.")
            : null;
    }

    private string? ExplainDelivery(RaftServer server, TraceRecord record)
    {
        if (record.Kind != TraceKind.Delivered) return null;
        return record.Message switch
        {
            RequestVote when stage.FindRefusingVoter(record) is not null =>
                $"{server.Self} refuses to vote for {record.Peer}, because its own log is more up to date.",
            AppendEntries request => ExplainMismatch(server, request),
            AppendEntriesReply { Success: true } reply => ExplainUncommittedMajority(server, reply),
            _ => null,
        };
    }

    private string? ExplainMismatch(RaftServer server, AppendEntries request)
    {
        if (request.Term != server.CurrentTerm) return null;
        if (server.Log.TermAt(request.PrevLogIndex) == request.PrevLogTerm) return null;
        if (stage.DisabledRule == nameof(RaftRules.ConsistencyCheck) && server.Log.Has(request.PrevLogIndex))
            return $"{server.Self} does not notice that its log differs from the leader's.";
        return $"Each message names the entry that it follows, here {stage.CommandBefore(request)}. "
            + $"{server.Self} lacks that entry and refuses, so the leader must go back and send what is missing.";
    }

    private string? ExplainUncommittedMajority(RaftServer server, AppendEntriesReply reply)
    {
        var index = reply.MatchIndex;
        if (server.Role != Role.Leader || server.CurrentTerm != reply.Term) return null;
        if (index <= cluster.Safety.HighestCommitIndex || !server.Log.Has(index)) return null;

        // The leader's own copy counts, too.
        var copyCount = 1 + server.Followers.Count(follower => follower.MatchIndex >= index);
        if (copyCount < stage.Majority) return null;
        return $"A majority has {server.Log[index].Command}, but that entry is from an earlier term. "
            + $"{server.Self} commits it only together with an entry of its own term.";
    }
}
