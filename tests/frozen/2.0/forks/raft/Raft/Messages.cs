using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// A message between the Raft servers of one group. Any other message that a replica receives is
/// for the service above Raft.
/// </summary>
public abstract record RaftMessage : Message
{
    /// <summary>The sender's term. Every request and every reply carries one (§5.1).</summary>
    public abstract long Term { get; init; }
}

/// <summary>The purpose of a log entry.</summary>
public enum EntryKind
{
    /// <summary>A command of the service above.</summary>
    Command,

    /// <summary>
    /// A new leader's empty first entry. Committing it commits all entries before it (§8).
    /// </summary>
    NoOp,

    /// <summary>The servers that make up the group from this entry on (§6).</summary>
    Configuration,
}

/// <summary>One entry of the log.</summary>
/// <param name="Term">The term of the leader that created the entry.</param>
/// <param name="Command">
/// The command, which Raft does not interpret; or the text of a configuration.
/// </param>
/// <param name="Kind">The purpose of the entry.</param>
public sealed record LogEntry(long Term, string Command, EntryKind Kind = EntryKind.Command)
{
    /// <summary><c>x=1 (term 3)</c></summary>
    public override string ToString() => Kind == EntryKind.NoOp ? $"no-op (term {Term})" : $"{Command} (term {Term})";
}

/// <summary>A candidate asks for a vote (§5.2).</summary>
/// <param name="Term">
/// The candidate's term; in a pre-vote, the term that it would campaign in.
/// </param>
/// <param name="LastLogIndex">The index of the last entry of its log.</param>
/// <param name="LastLogTerm">The term of that entry.</param>
/// <param name="IsPreVote">
/// Whether the candidate only asks if it would get the vote (dissertation §9.6).
/// </param>
/// <param name="IsTransfer">
/// Whether the leader asked the candidate to take over (dissertation §3.10).
/// </param>
public sealed record RequestVote(
    long Term, NodeId CandidateId, long LastLogIndex, long LastLogTerm, bool IsPreVote = false, bool IsTransfer = false)
    : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes() => 48;
}

/// <summary>The reply to a vote request.</summary>
/// <param name="Term">
/// The voter's term, so that the candidate can catch up. A granted pre-vote repeats the term of the
/// request.
/// </param>
/// <param name="VoteGranted">Whether the candidate has the vote.</param>
/// <param name="IsPreVote">Whether it answers a pre-vote.</param>
public sealed record RequestVoteReply(long Term, bool VoteGranted, bool IsPreVote = false) : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes() => 16;
}

/// <summary>
/// The leader replicates entries; a message with no entries is a heartbeat (§5.3).
/// </summary>
/// <param name="Term">The leader's term.</param>
/// <param name="LeaderId">The leader, so that followers can redirect clients.</param>
/// <param name="PrevLogIndex">The index of the entry right before the new ones.</param>
/// <param name="PrevLogTerm">The term of that entry.</param>
/// <param name="Entries">The entries to store.</param>
/// <param name="LeaderCommit">The leader's commit index.</param>
/// <param name="Round">Numbers the leader's broadcasts, so that a reply tells which of them it
/// confirms (§8).</param>
public sealed record AppendEntries(
    long Term,
    NodeId LeaderId,
    long PrevLogIndex,
    long PrevLogTerm,
    IReadOnlyList<LogEntry> Entries,
    long LeaderCommit,
    long Round = 0) : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes()
    {
        // As for all messages here, this is an estimate: fixed fields, plus 16 bytes and the
        // command for each entry.
        var bytes = 56L;
        for (var index = 0; index < Entries.Count; index++) bytes += 16 + Entries[index].Command.Length;
        return bytes;
    }
}

/// <summary>A follower's reply to AppendEntries.</summary>
/// <param name="Term">The follower's term, for the leader to catch up.</param>
/// <param name="Success">Whether the follower had the entry at <c>PrevLogIndex</c> with the right
/// term.</param>
/// <param name="PrevLogIndex">Copied from the request.</param>
/// <param name="MatchIndex">
/// On success: the last index that is now known to match the leader's log, which is
/// <c>PrevLogIndex</c> plus the number of entries sent.
/// </param>
/// <param name="XTerm">On refusal: the term of the entry in conflict; 0 when there is none (lecture
/// 7).</param>
/// <param name="XIndex">On refusal: the first index of that term.</param>
/// <param name="XLen">On refusal: the index of the follower's last entry.</param>
/// <param name="Round">Copied from the request; 0 if the request's term was stale.</param>
public sealed record AppendEntriesReply(
    long Term,
    bool Success,
    long PrevLogIndex,
    long MatchIndex,
    long XTerm = 0,
    long XIndex = 0,
    long XLen = 0,
    long Round = 0) : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes() => 56;
}

/// <summary>
/// The leader sends its snapshot to a follower that needs entries the leader no longer has (§7).
/// </summary>
/// <param name="Term">The leader's term.</param>
/// <param name="LeaderId">The leader, so that followers can redirect clients.</param>
/// <param name="LastIncludedIndex">The snapshot replaces all entries up to this index.</param>
/// <param name="LastIncludedTerm">The term of that entry.</param>
/// <param name="Configuration">The group's configuration as of that entry.</param>
/// <param name="Data">The state of the service, in one piece.</param>
/// <param name="Round">As in <see cref="AppendEntries"/>.</param>
public sealed record InstallSnapshot(
    long Term,
    NodeId LeaderId,
    long LastIncludedIndex,
    long LastIncludedTerm,
    string Configuration,
    string Data,
    long Round = 0) : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes() => 64 + Configuration.Length + Data.Length;
}

/// <summary>A follower's reply to InstallSnapshot.</summary>
/// <param name="Term">The follower's term, for the leader to catch up.</param>
/// <param name="LastIncludedIndex">
/// Copied from the request: the follower now has everything up to this index. 0 if the request's
/// term was stale.
/// </param>
/// <param name="Round">Copied from the request; 0 if the request's term was stale.</param>
public sealed record InstallSnapshotReply(long Term, long LastIncludedIndex, long Round = 0) : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes() => 32;
}

/// <summary>
/// The leader asks a follower that has all its entries to take over at once (dissertation §3.10).
/// </summary>
/// <param name="Term">The leader's term.</param>
public sealed record TimeoutNow(long Term) : RaftMessage
{
    /// <inheritdoc/>
    public override long WireBytes() => 16;
}
