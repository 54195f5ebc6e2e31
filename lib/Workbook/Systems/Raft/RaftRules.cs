namespace Workbook.Raft;

/// <summary>
/// Raft's rules, all on. Switch one off and look for a run that goes wrong.
/// </summary>
public sealed partial record RaftRules
{
    /// <summary>All rules.</summary>
    public static readonly RaftRules All = new();

    /// <summary>
    /// The paper's rules, which lack <see cref="CheckQuorum"/>. A leader that is cut off believes
    /// that it leads until it hears of a later term, so you have time to ask a deposed leader.
    /// </summary>
    public static readonly RaftRules Paper = new() { CheckQuorum = false };

    /// <summary>
    /// A leader counts replicas only for entries from its own term; older entries are committed
    /// along with them (§5.4.2). Otherwise an entry that a majority holds is overwritten after it
    /// was committed, as in Figure 8.
    /// </summary>
    public bool CommitOnlyOwnTerm { get; init; } = true;

    /// <summary>
    /// A server votes only for a candidate whose log is at least as up to date as its own (§5.4.1).
    /// Otherwise a leader lacks committed entries.
    /// </summary>
    public bool ElectionRestriction { get; init; } = true;

    /// <summary>
    /// A server votes for at most one candidate in a term (§5.2). Without it: two candidates both
    /// get a majority, and the term has two leaders.
    /// </summary>
    public bool OneVotePerTerm { get; init; } = true;

    /// <summary>
    /// A server writes its term and vote to disk before sending them (Figure 2). Otherwise it votes
    /// twice in one term, and there are two leaders.
    /// </summary>
    public bool PersistVote { get; init; } = true;

    /// <summary>
    /// A server writes entries to disk before acknowledging them (Figure 2). Otherwise a committed
    /// entry is lost in a power failure.
    /// </summary>
    public bool PersistLog { get; init; } = true;

    /// <summary>
    /// A follower accepts entries only if it has the preceding entry (§5.3). Otherwise logs agree
    /// at one index but differ at an earlier one.
    /// </summary>
    public bool ConsistencyCheck { get; init; } = true;

    /// <summary>
    /// A follower deletes entries only from a conflict on (§5.3, Students' Guide). Otherwise a
    /// late, shorter AppendEntries erases entries that the follower has acknowledged since.
    /// </summary>
    public bool TruncateOnlyOnConflict { get; init; } = true;

    /// <summary>
    /// A reply counts only in the term of its request, and only for the entries in that request
    /// (Students' Guide). Otherwise a leader counts copies that a follower does not have, and
    /// commits too early.
    /// </summary>
    public bool IgnoreOldReplies { get; init; } = true;

    /// <summary>
    /// Election timeouts are chosen at random each time (§5.2). Otherwise servers keep starting
    /// elections at the same moment, and split the vote.
    /// </summary>
    public bool RandomizedTimeouts { get; init; } = true;

    /// <summary>
    /// A server restarts its election timer only when it grants a vote, hears from the current
    /// leader, or starts an election. Otherwise candidates that cannot win keep the possible
    /// winners from timing out.
    /// </summary>
    public bool ResetTimerSparingly { get; init; } = true;

    /// <summary>
    /// A leader confirms that it still leads before it answers a read from its own state (§8).
    /// Otherwise a deposed leader returns stale data.
    /// </summary>
    public bool ConfirmBeforeRead { get; init; } = true;

    /// <summary>
    /// A new leader first commits an empty entry, and reads wait for it (§8). Otherwise a leader
    /// that does not know the commit index yet answers from a state that lacks committed entries.
    /// </summary>
    public bool NoOpAtTermStart { get; init; } = true;

    /// <summary>
    /// A snapshot older than what a server has applied is ignored (§7). Without it: the state goes
    /// back in time.
    /// </summary>
    public bool IgnoreOldSnapshots { get; init; } = true;

    /// <summary>
    /// A server replaces snapshot and log on its disk in one step (§7, lab 2D). Otherwise a crash
    /// in between loses the entries that the log has discarded.
    /// </summary>
    public bool PersistSnapshotWithLog { get; init; } = true;

    /// <summary>
    /// The group moves from one set of servers to another through a phase in which both sets must
    /// agree (§6). Otherwise two disjoint majorities elect two leaders.
    /// </summary>
    public bool JointConsensus { get; init; } = true;

    /// <summary>
    /// A leader changes the group only after it has committed an entry of its own term (Ongaro,
    /// raft-dev, 2015). Otherwise an earlier leader's unfinished single-server change can come
    /// back, and its majority need not overlap with that of a change that was committed meanwhile.
    /// </summary>
    public bool CommitBeforeChange { get; init; } = true;

    /// <summary>
    /// After hearing from a leader, a server refuses to vote until the shortest election timeout
    /// has passed (§6). Otherwise a removed server deposes one leader after another. Lease-based
    /// reads also depend on this rule.
    /// </summary>
    public bool DenyVotesWhileLeaderIsHeard { get; init; } = true;

    /// <summary>
    /// A leader steps down when no majority has answered it for the longest election timeout
    /// (dissertation §6.2). Otherwise it commits nothing, and its heartbeats keep the servers that
    /// still hear it from electing another leader.
    /// </summary>
    public bool CheckQuorum { get; init; } = true;

    /// <summary>
    /// A refusal says where the follower's log diverges, so that the leader goes back a whole term
    /// at once (§5.3). Otherwise the repair takes one RPC per entry.
    /// </summary>
    public bool ConflictTermBackup { get; init; } = true;

    /// <summary>Whether no rule of the paper is off. The assertions hold only then.</summary>
    internal bool IsPaperOrAll() => this == All || this == Paper;

    /// <summary>These rules without the additions to Figure 2's elections.</summary>
    internal RaftRules AsInFigure2() =>
        this with { DenyVotesWhileLeaderIsHeard = false, NoOpAtTermStart = false, CheckQuorum = false };
}
