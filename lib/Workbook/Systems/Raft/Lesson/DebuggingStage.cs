using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Lecture 6's stage: the reader hunts bugs that most runs never show.</summary>
public sealed class DebuggingStage : ReplicationStage
{
    /// <summary>Each machine's latest process, and the one that its last crash ended.</summary>
    private readonly Dictionary<NodeId, RaftServer> _running = [];
    private readonly Dictionary<NodeId, RaftServer> _crashed = [];

    protected internal override string Title => "Can you make the bug show?";

    protected internal override string Invitation =>
        "A Raft with a bug works almost every time. Crash servers and cut cables: can you make it fail?";

    protected internal override string Introduction => Without switch
    {
        "" => "Three Raft servers have just started. A checker tests Raft's properties after every event.",
        nameof(RaftRules.PersistVote) => "These three Raft servers have a bug: they don't force their votes to disk.",
        _ => $"These three Raft servers have a bug: they ignore the rule {Without}.",
    };

    protected internal override string Opening => """
        seed 1 until 0.4s; without PersistVote
        1ms s1 time out
        70ms crash s2 — The election went well in spite of the bug. Does a crash expose it?
        90ms restart s2 — s2 voted for s1. Will it remember?
        220ms s1 add entry — The vote is forgotten, but nobody asks for it again. Would a test notice anything?
        """;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(RaftRules.PersistVote), nameof(RaftRules.PersistLog), nameof(RaftRules.ConsistencyCheck));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a server execute an entry twice", () => Cluster.Up.Any(HasReplayed))
        {
            Hint = "A server has executed its solid entries. Does it remember that after a crash and a restart?",
            Lesson = "This looks like a bug, but it isn't. The crash also wiped out the entry's effect, so the server "
                + "rebuilds its state from the log. Before you hunt a bug, write down exactly what must hold.",
            Solution = """
                seed 1 until 0.4s; 1ms s1 time out; 50ms s1 add entry
                200ms crash s2 — s2 has executed A.
                220ms restart s2 — Its log is on disk, but its memory is gone.
                """,
        },
        new(
            "make a copy of a committed entry vanish",
            () => Broken is not null && Without == nameof(RaftRules.PersistLog))
        {
            Hint = "Add an entry. When it is committed, crash a follower and restart it.",
            Lesson = "A real follower writes to disk before it answers. Note that no client has seen anything wrong "
                + "yet. A check after every event stops the run at the cause, long before the symptom.",
            Solution = """
                seed 1 until 0.2s; without PersistLog; 1ms s1 time out
                50ms s1 add entry — Without a crash, this bug never shows.
                90ms crash s2 — s2 has said “stored”.
                110ms restart s2 — Was that true?
                """,
            Stopped = record => Rebooted(record) is { Log.LastIndex: > 0 } server
                && _crashed[server.Self].Log.Entries.SequenceEqual(server.Log.Entries)
                    ? $"{server.Self} still has {Commands(server.Log.Entries)}: it wrote to disk before it told anybody."
                    : null,
        },
        new("use a reboot to get two leaders into one term", () => Broken?.Property == RaftProperties.ElectionSafety)
        {
            Hint = "s1 has won term 1 with s2's vote, and s3 has missed it all. "
                + "Crash and restart s2. Then restart s3, and let it time out.",
            Lesson = "This bug needs two candidates in one term, and a reboot between their requests. Chance rarely "
                + "arranges that. So we try thousands of seeds, and a seed that fails once will fail every time.",
            Solution = """
                seed 1 until 0.2s; without PersistVote; 1ms crash s3; 2ms cut s1 s3; 3ms s1 time out
                60ms crash s2 — s1 has won term 1 with s2's vote.
                70ms restart s2 — That vote was only in memory.
                80ms restart s3 — s3 has never heard of term 1.
                90ms s3 time out — So it will ask for votes in the same term.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: RequestVote request }
                && Rebooted(record) is { VotedFor: { } vote } voter
                && _crashed[voter.Self].CurrentTerm == request.Term && voter.CurrentTerm == request.Term
                && vote != record.Peer
                    ? $"{voter.Self} says no to {record.Peer}. Its disk says that it voted for {vote} in this term."
                    : null,
        },
        new(
            "make two logs differ unnoticed",
            () => Broken is not null && Without == nameof(RaftRules.ConsistencyCheck))
        {
            Hint = "Cut the leader off and give it an entry. Give the next leader an entry, too. Then reconnect.",
            Lesson = "A real follower checks that it has the entry after which a message continues. Without that, "
                + "all goes well until two logs differ. Below, a search finds such a run and shrinks it for you.",
            Solution = """
                seed 1 until 0.35s; without ConsistencyCheck; 1ms s1 time out
                50ms isolate s1 — This bug shows only when logs differ.
                60ms s1 add entry — Only s1 will have this entry.
                70ms s2 time out — The other two need a new leader.
                120ms s2 add entry — This entry takes the same place in the log.
                160ms reconnect s1 — s2's next heartbeat says that entry 1 is committed.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: AppendEntries request }
                && ServerOf(record) is { } server && server.CurrentTerm == request.Term
                && server.Log.TermAt(request.PrevLogIndex) is { } term && term != request.PrevLogTerm
                    ? $"{server.Self} refuses, because its entry {request.PrevLogIndex} is from term {term}, "
                        + $"and the leader's is from term {request.PrevLogTerm}."
                    : null,
        },
    ];

    private protected override bool StartsWithLeader => false;

    protected internal override MachineLook Look(Process process)
    {
        var server = Cluster[process.Self];
        Chip[] votes = server.VotedFor is { } vote ? [new(vote.Name, (int)server.CurrentTerm)] : [];
        return base.Look(process).With("voted for", votes);
    }

    protected internal override string? Explain(TraceRecord record)
    {
        if (ServerOf(record) is not { } server) return null;
        if (_running.TryGetValue(server.Self, out var earlier) && earlier != server) _crashed[server.Self] = earlier;
        _running[server.Self] = server;
        if (base.Explain(record) is { } sentence) return sentence;
        if (HasReplayed(server)) return Once($"{server.Self} executes its log again, from the first entry.");
        var isHidden = Without != "" && Broken is null && Cluster.Up.Count(other => other.LastApplied > 0) == 3;
        return isHidden
            ? Once("All three have executed an entry. A test would pass now, yet the bug is still there.")
            : null;
    }

    private RaftServer? Rebooted(TraceRecord record) =>
        ServerOf(record) is { } server && _crashed.ContainsKey(server.Self) ? server : null;

    private bool HasReplayed(RaftServer server) =>
        server.LastApplied > 0 && _crashed.GetValueOrDefault(server.Self)?.LastApplied > 0;
}
