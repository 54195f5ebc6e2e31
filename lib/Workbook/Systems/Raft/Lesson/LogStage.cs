using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Lecture 7's first stage: a leader copies and commits entries (§5.3, §5.4).</summary>
public sealed class LogStage : ThreeServerStage
{
    /// <summary>The entries that have been in two logs at once.</summary>
    private readonly HashSet<LogEntry> _copied = [];
    private bool _isStuck;

    protected internal override string Invitation =>
        "Press “add entry” on the leader. Crash servers or cut cables until the logs differ. Which entries survive?";

    protected internal override string Introduction =>
        "Three servers keep one log of commands. Each entry is a letter, in the colour of its term.";

    protected internal override string Opening => """
        seed 1 until 0.55s
        1ms s1 add entry
        200ms crash s3 — All three logs agree. Let one server miss something.
        210ms s1 add entry — Can two servers commit without the third?
        320ms restart s3 — s3 has missed B. How does the leader find out?
        """;

    protected internal override IEnumerable<(string Name, string Prevents)> Switches => Only(
        nameof(RaftRules.ElectionRestriction),
        nameof(RaftRules.CommitOnlyOwnTerm),
        nameof(RaftRules.ConsistencyCheck),
        nameof(RaftRules.PersistLog));

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("give a leader an entry that it can't commit", () => _isStuck)
        {
            Hint = "An entry needs two copies. The scissors cut a server off.",
            Lesson = "The entry stays dashed: nobody executes it, and no client hears “done”. "
                + "An entry in the leader's log is only a proposal until a majority has stored it.",
            Solution = """
                seed 1 until 0.2s
                1ms isolate s1 — s1 will not notice that it is cut off.
                10ms s1 add entry — So it still accepts entries.
                """,
        },
        new("make a server erase an entry from its log", () => HasErased)
        {
            Hint = "Cut the leader off and give it an entry. Give the next leader an entry, too. Then reconnect.",
            Lesson = "Two leaders put different entries in the same place, and the later leader's log won. "
                + "Raft erases only entries that were never committed, so no client has been promised anything.",
            Solution = """
                seed 1 until 0.3s
                1ms isolate s1 — Cut the leader off.
                10ms s1 add entry — Only s1 will have this entry.
                20ms s2 time out — The other two need a new leader.
                70ms s2 add entry — This entry takes the same place in the log.
                120ms reconnect s1 — Now the logs differ. Which one wins?
                """,
        },
        new("elect a leader that lacks a committed entry", () => IsEntryLost)
        {
            Hint = "Cut the cable between s1 and s3, and add an entry. When it is committed, let s3 time out.",
            Lesson = "Real Raft has the election restriction: nobody votes for a log that is less up to date than its "
                + "own. A committed entry is on a majority, so every winner needs the vote of a server that has it.",
            Solution = """
                seed 1 until 0.2s; without ElectionRestriction
                1ms cut s1 s3 — Keep the next entry away from s3.
                10ms s1 add entry — s1 and s2 are enough to commit it.
                60ms s3 time out — Will s2 vote for a server with an empty log?
                """,
            Stopped = record => BetterVoter(record) is { } voter && Cluster.Safety.Committed > 0
                ? $"{voter.Self} compares the logs before it votes. {record.Peer}'s is behind, so the answer is no."
                : null,
        },
        new(
            "lose a committed entry although voters compare logs",
            () => IsEntryLost && Without != nameof(RaftRules.ElectionRestriction))
        {
            Hint = "s1 has A from term 1, and the crashed s3 has B from term 2. "
                + "Let s1 lead again and copy A to s2. Then crash s1, restart s3, and wait.",
            Lesson = "This is the paper's Figure 8. Voters prefer the log that ends in the later term, so a majority "
                + "of copies does not protect an old entry. A real leader counts only entries of its own term.",
            Solution = """
                seed 1 until 0.45s; without CommitOnlyOwnTerm
                1ms isolate s1; 2ms s1 add entry; 3ms s3 time out; 50ms cut s2 s3; 51ms s3 add entry
                60ms crash s3; 61ms mend s2 s3; 62ms reconnect s1
                160ms s1 time out — s1 has A from term 1, and the crashed s3 has B from term 2. Let s1 lead again.
                250ms crash s1 — A is on two of three servers. Is it safe?
                260ms restart s3 — s3's log ends in a later term than s2's.
                270ms s3 time out — s3 tries term 3, but s2 has already voted in that term.
                310ms s3 time out — In term 4, s2 is free to vote.
                """,
            Stopped = record => record.Kind == TraceKind.State && Broken is null
                && ServerOf(record) is { Role: Role.Leader } leader
                && _copied.Except(leader.Log.Entries).FirstOrDefault() is { } entry
                    ? $"{leader.Self} leads without {entry.Command}, which a majority had. But no property is broken: "
                        + "the entry was from an earlier term, so its copies did not count as a commit."
                    : null,
        },
    ];

    private bool IsEntryLost => Broken?.Property == RaftProperties.LeaderCompleteness;

    protected internal override string? Explain(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Delivered, Message: AppendEntries request })
            _copied.UnionWith(request.Entries.Intersect(Cluster[record.Node].Log.Entries));
        if (record is { Kind: TraceKind.Sent, Message: AppendEntries { Entries: [] } })
            _isStuck |= IsStuck(Cluster[record.Node]);
        return base.Explain(record);
    }

    private bool IsStuck(RaftServer server) => server.Log.LastIndex > server.CommitIndex && IsAlone(server);
}
