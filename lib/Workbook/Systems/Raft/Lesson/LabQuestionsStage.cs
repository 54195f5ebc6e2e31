using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Lecture 8's stage: late messages and timers, which students often get wrong.</summary>
public sealed class LabQuestionsStage : ReplicationStage
{
    /// <summary>When each election timer last started for a reason that Figure 2 allows.</summary>
    private readonly Dictionary<RaftServer, Instant> _waitsSince = [];
    private readonly Dictionary<RaftServer, Instant> _refusedAt = [];
    private bool _isOldLeaderRefused;

    protected internal override string Title => "Can a late message be believed?";

    protected internal override string Invitation =>
        "Add entries, click a message to hold it, and release it much later. Would your own Raft survive that?";

    protected internal override string Introduction =>
        "Three Raft servers run on a network like lab 2's: a message can be lost, late, or overtaken by a newer one.";

    protected internal override string Opening => """
        seed 1 until 0.35s
        1ms s1 add entry
        6ms hold message 3 from s1 to s2 — Let one copy get stuck in the network.
        50ms s1 add entry — The next message to s2 will overtake it.
        180ms release message 3 from s1 to s2 — The old message knows nothing of B. What will s2 do with it?
        """;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(RaftRules.TruncateOnlyOnConflict),
        nameof(RaftRules.IgnoreOldReplies),
        nameof(RaftRules.ResetTimerSparingly),
        nameof(RaftRules.ElectionRestriction));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("deliver an entry from a term that is over", () => _isOldLeaderRefused)
        {
            Hint = "Add an entry and hold one copy. Let a follower time out, and then release the copy.",
            Lesson = "Any message can outlive its term. So each handler in your Raft must compare terms first, "
                + "for requests and for replies.",
            Solution = """
                seed 1 until 0.2s
                1ms s1 add entry — s1 sends this entry in term 1.
                6ms hold message 3 from s1 to s2 — Keep one copy for later.
                40ms s3 time out — Start term 2.
                120ms release message 3 from s1 to s2 — This message is still from term 1.
                """,
        },
        new(
            "make a late message erase a committed entry",
            () => Broken is not null && Without == nameof(RaftRules.TruncateOnlyOnConflict))
        {
            Hint = "Add an entry and hold one copy. Add a second entry. Release the copy when all logs have both.",
            Lesson = "Many students cut the log off after prevLogIndex and append whatever the message holds. "
                + "Figure 2 erases entries only on a conflict: the same index, but another term.",
            Solution = """
                seed 1 until 0.3s; without TruncateOnlyOnConflict
                1ms s1 add entry — This message holds only A.
                6ms hold message 3 from s1 to s2 — Keep it for later.
                50ms s1 add entry — s2 will get A and B from newer messages.
                180ms release message 3 from s1 to s2 — Now the short, old message arrives.
                """,
            Stopped = record => Kept(record) is [_, ..] kept
                ? $"{record.Node} keeps {Commands(kept)}. It erases entries only when a message contradicts them."
                : null,
        },
        new(
            "make the leader count a copy that has not arrived",
            () => Broken is not null && Without == nameof(RaftRules.IgnoreOldReplies))
        {
            Hint = "Add an entry. Pause while the answers “stored” are on their way back, and add another.",
            Lesson = "The leader mistook the answer to an earlier message for the answer to its latest. Set matchIndex "
                + "from the request that is being answered, never from nextIndex or the log's present length.",
            Solution = """
                seed 1 until 0.1s; without IgnoreOldReplies
                1ms s1 add entry — Send A.
                16ms s1 add entry — These answers mean only A. Send B before they arrive.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: AppendEntriesReply { Success: true } }
                && ServerOf(record) is { Role: Role.Leader } leader
                && IfUp(record.Peer)?.Log.LastIndex < leader.Log.LastIndex
                    ? $"{leader.Self} checks which message {record.Peer} is answering, "
                        + $"so it does not count a copy of {leader.Log.Entries[^1].Command} there."
                    : null,
        },
        new("keep the only server that could win from timing out", () => Cluster.Up.Any(IsStalled))
        {
            Hint = "Only s2 can win. Restart s3, and press its “time out” whenever s2's ring is half empty.",
            Lesson = "This is a livelock: everybody is busy, and nobody leads. Restart the timer only when you "
                + "hear from the current leader, grant a vote, or start an election.",
            Solution = """
                seed 1 until 0.9s; without ResetTimerSparingly; 1ms crash s3; 2ms s1 add entry; 40ms crash s1
                50ms restart s3 — s3 has missed A, so s2 will never vote for it.
                200ms s3 time out — Let s3 ask anyway, and watch s2's ring.
                400ms s3 time out — Ask again before the ring runs out.
                590ms s3 time out — And again.
                """,
            Stopped = record => BetterVoter(record) is { } voter
                ? $"{voter.Self} says no, and its ring keeps running out. A refused request does not restart the timer."
                : null,
        },
    ];

    protected internal override string? Explain(TraceRecord record)
    {
        if (ServerOf(record) is not { } server) return null;
        var isRefusal = BetterVoter(record) is not null;
        if (isRefusal) _refusedAt[server] = Run.Now;
        if (!IsPutOff(server)) _waitsSince[server] = server.ElectionTimer.Since;
        var (usual, late) = (base.Explain(record), LateMessage(server, record));
        return isRefusal && IsPutOff(server)
            ? $"{server.Self} refuses to vote for {record.Peer}, but restarts its own timer all the same."
            : usual ?? late;
    }

    private string? LateMessage(RaftServer server, TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: AppendEntries { Entries: [_, ..] } request })
            return null;
        if (Kept(record) is [_, ..] kept)
        {
            return $"{server.Self} already has {Commands(request.Entries)}. Nothing in this late message contradicts "
                + $"its log, so it keeps {Commands(kept)}. Many students' Rafts cut the log off here.";
        }

        if (request.Term == server.CurrentTerm) return null;
        _isOldLeaderRefused = true;
        return $"{server.Self} is in term {server.CurrentTerm}, so it refuses this message from term {request.Term}.";
    }

    /// <summary>The follower's entries beyond the end of a late message.</summary>
    private List<LogEntry> Kept(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: AppendEntries { Entries: [_, ..] } request }
        && ServerOf(record) is { } server && server.CurrentTerm == request.Term && server.Log.LastTerm == request.Term
            ? [.. server.Log.Entries.Skip((int)request.PrevLogIndex + request.Entries.Count)]
            : [];

    private bool IsPutOff(RaftServer server) =>
        _refusedAt.TryGetValue(server, out var refused) && refused == server.ElectionTimer.Since;

    private bool IsStalled(RaftServer server) => IsPutOff(server) && Cluster.Leader is null
        && Run.Now - _waitsSince.GetValueOrDefault(server) > Timing.ElectionTimeoutMax;
}
