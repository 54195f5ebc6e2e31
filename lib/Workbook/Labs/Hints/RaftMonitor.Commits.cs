using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

// What a leader may commit, and what a server may apply (§5.3, §5.4.2).
internal sealed partial class RaftMonitor
{
    /// <summary>A server that repeats itself this often is stuck, and not just unlucky.</summary>
    private const int StuckThreshold = 15;

    /// <summary>The entries that some server has applied, from index 1.</summary>
    private readonly List<LogEntry> _appliedEntries = [];

    /// <summary>The last index that a leader has had the right to commit.</summary>
    private long _commitIndex;

    private bool IsNetworkReliable => Run.Network.Options == Harness.ReliableNetwork;

    public void OnApply(NodeId id, long index, string command) => MarkActive(id).NewlyApplied.Add((index, command));

    public void OnRestore(NodeId id, long index)
    {
        var server = MarkActive(id);
        if (index < server.LastApplied)
            ReportBreach(
                $"{server} installs a snapshot up to index {index}, but it has applied index {server.LastApplied}",
                LabRule.IgnoreOldSnapshots);

        server.RestoredIndex = index;
        server.LastApplied = index;
    }

    /// <summary>A server has not caught up, and the test is about to give a command.</summary>
    public void OnStandstill(NodeId leader, NodeId laggard, long index) => AddSuspicion(
        [QuietCatchUp.NeedsCommand],
        $"{leader} has long had entry {index}, but {laggard} still has not applied it",
        LabRule.CatchUpWithoutCommands);

    /// <summary>
    /// A follower's reply reaches a leader. This updates the right matchIndex, and also the wrong
    /// ones that common mistakes would give.
    /// </summary>
    private void CountCopies(Server server, NodeId follower, RaftMessage request, RaftMessage reply)
    {
        if (!_tracksLogs || server.Leadership is not { } leadership || reply.Term > leadership.Term) return;

        // Copies from its own term prove a commit even to a leader that has stepped down since.
        var isSuccessInOwnTerm = request.Term == leadership.Term && reply is AppendEntriesReply { Success: true };
        if (!server.IsLeader && !isSuccessInOwnTerm) return;

        var endIndex = request is AppendEntries entries
            ? entries.PrevLogIndex + entries.Entries.Count
            : ((InstallSnapshot)request).LastIncludedIndex;
        if (reply is AppendEntriesReply { Success: false })
        {
            if (request.Term == leadership.Term)
                CountRefusal(server, leadership, follower, ((AppendEntries)request).PrevLogIndex);
            return;
        }

        if (request.Term < leadership.Term)
        {
            if (reply.Term == request.Term) RaiseMatchIndex(leadership.MatchIfOldRepliesCount, endIndex);
            return;
        }

        // A follower may confirm more than the request, if it has those entries of this leader.
        if (reply is AppendEntriesReply success
            && _servers[follower].EntryAt(success.MatchIndex)?.Term == leadership.Term)
            endIndex = Math.Max(endIndex, success.MatchIndex);
        RaiseMatchIndex(leadership.MatchIndex, endIndex);
        if (request is AppendEntries) RaiseMatchIndex(leadership.MatchIfWholeLogCounts, server.LastIndex);
        else RaiseMatchIndex(leadership.MatchIfSnapshotCoversLog, server.LastIndex);
        leadership.RefusalsByFollower.Remove(follower);

        var majorityIndex = FindMajorityIndex(server, leadership.MatchIndex);
        if (server.EntryAt(majorityIndex)?.Term == leadership.Term)
        {
            _commitIndex = Math.Max(_commitIndex, majorityIndex);
            if (server.IsLeader) CountCommitNotice(server, majorityIndex);
        }

        void RaiseMatchIndex(Dictionary<NodeId, long> match, long index) =>
            match[follower] = Math.Max(match.GetValueOrDefault(follower), index);
    }

    private void CountRefusal(Server server, Leadership leadership, NodeId follower, long prevIndex)
    {
        var streak = leadership.RefusalsByFollower.GetValueOrDefault(follower);
        if (streak is null || streak.PrevLogIndex != prevIndex) streak = new RefusalStreak(prevIndex, Run.Now);
        streak.Count++;
        leadership.RefusalsByFollower[follower] = streak;

        if (streak.Count >= StuckThreshold && Run.Now - streak.Since > 1.Seconds() && IsNetworkReliable)
        {
            if (FindOverstatement(leadership, prevIndex) is { } reply) AddSuspicion(LivenessFailures, reply);
            AddSuspicion(LivenessFailures,
                $"{follower} has refused {server}'s entries after index {prevIndex} {streak.Count} times in a row",
                LabRule.BackUpAfterRefusal);
            leadership.RefusalsByFollower.Remove(follower);
        }
    }

    /// <summary>A message has told the server that this index is committed.</summary>
    private void CountCommitNotice(Server server, long commit)
    {
        if (commit <= server.LastApplied) return;

        server.IgnoredCommitNotices++;
        if (server.IgnoredCommitNotices != StuckThreshold || !IsNetworkReliable) return;
        AddSuspicion(LivenessFailures,
            $"{server} has learned {StuckThreshold} times that index {commit} is committed, "
                + $"but its service is still at index {server.LastApplied}",
            LabRule.ApplyCommitted);
    }

    private void CheckLeaderCommit(Server server, Leadership leadership, long commit)
    {
        CheckCommit(server, commit);
        var isHidingCommit = commit < server.LastApplied && server.LastApplied > server.RestoredIndex;
        if (!isHidingCommit) return;

        leadership.StaleCommitCount++;
        if (leadership.StaleCommitCount != StuckThreshold) return;
        AddSuspicion(LivenessFailures,
            $"{server} has applied index {server.LastApplied}, but sends {commit} as leaderCommit",
            LabRule.SendCommitIndex);
    }

    /// <summary>The leader treats this index as committed.</summary>
    private void CheckCommit(Server server, long index)
    {
        if (server.Leadership is not { } leadership) return;
        var copies = 1 + leadership.MatchIndex.Values.Count(match => match >= index);

        // A leader may send entries before it stores them. It promises them by counting its copy.
        if (copies == Majority) server.PromisedIndex = Math.Max(server.PromisedIndex, index);
        if (index <= _commitIndex) return;

        if (copies == _servers.Count)
        {
            // An entry that all servers have is safe, whatever its term (§5.4.2).
            _commitIndex = index;
        }
        else if (copies >= Majority && server.EntryAt(index) is { } entry)
        {
            ReportBreach(
                $"{server} leads term {leadership.Term}, "
                    + $"and commits entry {index} of term {entry.Term} by counting its copies",
                LabRule.CommitOnlyOwnTerm);
        }
        else if (2 * copies == _servers.Count && server.EntryAt(index)?.Term == leadership.Term)
        {
            // Half is no majority. But it is safe, because every election's majority meets it.
            AddWarning(CreateBreach(DescribeCopies(), LabRule.CommitByMajority));
            _commitIndex = index;
        }
        else
        {
            ReportBreach(FindOverstatement(leadership, index));
            ReportBreach(
                DescribeCopies(),
                RuleIf(HasMajorityWith(leadership.MatchIfOldRepliesCount), LabRule.IgnoreEarlierTerms),
                RuleIf(HasMajorityWith(leadership.MatchIfNotReset), LabRule.ResetLeaderState),
                RuleIf(HasMajorityWith(leadership.MatchIfSnapshotCoversLog), LabRule.MatchSentSnapshot),
                RuleIf(HasMajorityWith(leadership.MatchIfWholeLogCounts), LabRule.IgnoreOldReplies),
                LabRule.CommitByMajority);
        }

        string DescribeCopies() => $"{server} commits index {index} in term {leadership.Term}, "
            + $"but replies of that term prove only {copies} of {_servers.Count} copies, counting its own";

        // Would the leader have a majority if it counted these, too?
        bool HasMajorityWith(Dictionary<NodeId, long>? wrongMatchIndex)
        {
            if (wrongMatchIndex is null) return false;
            var followers = leadership.MatchIndex.Concat(wrongMatchIndex)
                .Where(match => match.Value >= index)
                .Select(match => match.Key)
                .Distinct();
            return 1 + followers.Count() >= Majority;
        }
    }

    private void CheckAppliedEntries(Server server)
    {
        if (_tracksLogs && server.NewlyApplied.Count > 0 && server.IsLeader)
            CheckCommit(server, server.NewlyApplied[^1].Index);

        foreach (var (index, command) in server.NewlyApplied)
        {
            var expectedIndex = server.LastApplied + 1;
            var isSkippingNoOp = _firstNoOp == expectedIndex && index > expectedIndex;

            // The comparisons with _firstNoOp are false as long as no leader has added a no-op.
            if (_firstNoOp <= index && !harness.WasSubmitted(command))
                ReportBreach(
                    $"{server} applies an entry at index {index} that did not come from Start", LabRule.LeaveOutNoOp);
            else if (isSkippingNoOp && harness.LastAgreedIndex < _firstNoOp)
                ReportBreach(
                    $"{server} skips the no-op at index {_firstNoOp}, and applies index {index}", LabRule.LeaveOutNoOp);
            else if (index != expectedIndex)
                ReportBreach($"{server} applies index {index} when its service is at index {server.LastApplied}",
                    ChooseOrderRule(server, index));
            else if (_tracksLogs)
                CheckAppliedEntry(server, index, command);

            server.LastApplied = index;
            server.IgnoredCommitNotices = 0;
        }

        server.NewlyApplied.Clear();
    }

    /// <summary>
    /// The rule that a server probably lacks if it applies this index out of turn.
    /// </summary>
    private static LabRule ChooseOrderRule(Server server, long index)
    {
        if (server.LastApplied < server.SnapshotIndex && server.SnapshotIndex < index)
            return LabRule.KeepSnapshotWithState;
        if (server.RestoredIndex > 0 && server.LastApplied == server.RestoredIndex) return LabRule.CountFromSnapshot;
        return LabRule.ApplyInOrder;
    }

    private void CheckAppliedEntry(Server server, long index, string command)
    {
        var entry = server.EntryAt(index);
        if (entry is null || entry.Command != command)
        {
            ReportBreach($"{server} applies a command at index {index} that its log does not have there",
                server.SnapshotIndex > 0 ? LabRule.CountFromSnapshot : LabRule.CountFromOne);
        }
        else if (index > _commitIndex)
        {
            ReportBreach(
                $"{server} applies index {index}, although no leader has committed it",
                LabRule.CommitOnlyCheckedEntries);
        }
        else if (index > _appliedEntries.Count)
        {
            _appliedEntries.Add(entry);
        }
        else
        {
            var committedTerm = _appliedEntries[(int)index - 1].Term;
            if (committedTerm == entry.Term) return;
            ReportBreach(
                $"{server} applies its entry {index} of term {entry.Term}, which no request has checked. "
                    + $"The committed entry has term {committedTerm}",
                LabRule.CommitOnlyCheckedEntries);
        }
    }

    /// <summary>The last index that a majority has, the leader included.</summary>
    private long FindMajorityIndex(Server leader, Dictionary<NodeId, long> matchIndex)
    {
        var followerIndices = matchIndex.Where(match => match.Key != leader.Id).Select(match => match.Value);
        return followerIndices.Append(leader.LastIndex).OrderDescending().ElementAtOrDefault(Majority - 1);
    }

    private sealed partial class Server
    {
        /// <summary>Its latest term as the leader, since it booted.</summary>
        public Leadership? Leadership { get; set; }

        /// <summary>The commands that it has applied in the present event.</summary>
        public List<(long Index, string Command)> NewlyApplied { get; } = [];

        public long LastApplied { get; set; }

        /// <summary>The index of the last snapshot that its service got since the boot.</summary>
        public long RestoredIndex { get; set; }

        /// <summary>How often it has heard of a committed entry, and has not applied it.</summary>
        public int IgnoredCommitNotices { get; set; }
    }

    /// <summary>
    /// One term of a leader: the right <c>matchIndex</c>, and what common mistakes make of it.
    /// </summary>
    private sealed class Leadership(long term, Leadership? earlier)
    {
        public long Term => term;

        public Dictionary<NodeId, long> MatchIndex { get; } = [];

        /// <summary>The result if <c>matchIndex</c> is not reset; null in a first term.</summary>
        public Dictionary<NodeId, long>? MatchIfNotReset { get; } = earlier?.MergeWithEarlierTerms();

        /// <summary>The result if replies to requests of earlier terms count.</summary>
        public Dictionary<NodeId, long> MatchIfOldRepliesCount { get; } = [];

        /// <summary>The result if a reply counts for the leader's whole log.</summary>
        public Dictionary<NodeId, long> MatchIfWholeLogCounts { get; } = [];

        /// <summary>The same for replies to InstallSnapshot.</summary>
        public Dictionary<NodeId, long> MatchIfSnapshotCoversLog { get; } = [];

        /// <summary>The replies that have confirmed more than their request had checked.</summary>
        public List<(long MatchIndex, Breach Breach)> Overstatements { get; } = [];

        /// <summary>The number of requests that hid a committed entry from a follower.</summary>
        public int StaleCommitCount { get; set; }

        public Dictionary<NodeId, Instant> LastSendByFollower { get; } = [];

        public Dictionary<NodeId, RefusalStreak> RefusalsByFollower { get; } = [];

        /// <summary>Each follower's highest <c>matchIndex</c> in this term or before.</summary>
        private Dictionary<NodeId, long> MergeWithEarlierTerms() => MatchIndex.Concat(MatchIfNotReset ?? [])
            .GroupBy(match => match.Key, match => match.Value)
            .ToDictionary(indices => indices.Key, indices => indices.Max());
    }

    /// <summary>A follower's refusals in a row, of requests that begin at the same index.</summary>
    private sealed record RefusalStreak(long PrevLogIndex, Instant Since)
    {
        public int Count { get; set; }
    }
}
