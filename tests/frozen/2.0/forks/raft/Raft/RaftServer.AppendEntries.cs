using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>AppendEntries RPC, and the rules for leaders (§5.3, §5.4.2).</summary>
/// <remarks>
/// Each request names the entry just before its new ones. A follower that lacks that entry refuses,
/// and the leader tries an earlier one. Otherwise the follower deletes any conflicting entries and
/// stores the new ones. Once a majority has stored an entry of the leader's term, that entry and
/// all entries before it are committed.
/// </remarks>
public sealed partial class RaftServer
{
    /// <summary>A cached delegate, so that counting copies allocates nothing.</summary>
    private Func<NodeId, long>? _matchIndexOf;

    /// <summary>
    /// On election: sets nextIndex to just after the last entry, appends an entry of the new term,
    /// and starts the heartbeats (Figure 2, §8).
    /// </summary>
    private void BecomeLeader()
    {
        if (HasAllRules) Assert(Role == Role.Candidate && VotedFor == Self);
        Role = Role.Leader;
        LeaderId = Self;
        RecordEvent(RoleEvent);

        BeginLeadership();
        _followers.Clear();
        UpdateFollowers();
        if (Rules.NoOpAtTermStart) AppendAsLeader(new LogEntry(CurrentTerm, "", EntryKind.NoOp));
        else BroadcastAppendEntries();
        ScheduleHeartbeat(CurrentTerm);
    }

    /// <summary>Repeats during idle periods, to prevent election timeouts (§5.2).</summary>
    private void ScheduleHeartbeat(long term) => After(_options.HeartbeatInterval, () =>
    {
        if (Role != Role.Leader || CurrentTerm != term) return;
        if (Rules.CheckQuorum && !Configuration.HasMajority(HasAnsweredLately))
        {
            // This leader can commit nothing, so it makes way for another (dissertation §6.2).
            Note(new QuorumLost());
            LeaderId = null;
            BecomeFollower(term);
            RestartElectionTimer();
            return;
        }

        BroadcastAppendEntries();
        ScheduleHeartbeat(term);
    });

    private bool HasAnsweredLately(NodeId server) =>
        server == Self || Now - _followers[server].HeardAt < _options.ElectionTimeoutMax;

    private void AppendAsLeader(LogEntry entry)
    {
        if (HasAllRules) Assert(Role == Role.Leader && entry.Term == CurrentTerm);

        // The group changes one step at a time: the last step is committed before the next (§6).
        if (HasAllRules && entry.Kind == EntryKind.Configuration)
            Assert(ConfigurationAt(CommitIndex) == Configuration.ToString());

        StoreEntry(entry);
        if (Rules.PersistLog) _disk.Flush();
        BeginRound();
        ReplicateToMatchingFollowers();
        AdvanceCommitIndex();
    }

    /// <summary>
    /// Sends new entries to the followers whose logs match. The others get them once the leader has
    /// found the matching index.
    /// </summary>
    private void ReplicateToMatchingFollowers()
    {
        foreach (var follower in _followers.Values)
        {
            if (!follower.IsProbing) ReplicateTo(follower);
        }
    }

    private void StoreEntry(LogEntry entry)
    {
        Log.Append(entry);
        _disk.AppendEntry(entry);
        if (entry.Kind == EntryKind.Configuration) AdoptConfiguration(RaftConfiguration.Parse(entry.Command));
    }

    private void BroadcastAppendEntries()
    {
        BeginRound();
        foreach (var follower in _followers.Values) ReplicateTo(follower);
        AdvanceCommitIndex();
    }

    /// <summary>
    /// Sends a follower its missing entries, or a heartbeat. Sends the snapshot if the log no
    /// longer has those entries (§7).
    /// </summary>
    private void ReplicateTo(Follower follower)
    {
        if (HasAllRules) Assert(follower.MatchIndex < follower.NextIndex && follower.NextIndex <= Log.LastIndex + 1);
        if (follower.NextIndex < Log.FirstIndex)
        {
            SendSnapshot(follower);
            return;
        }

        var prevLogIndex = follower.NextIndex - 1;
        var entries = Log.GetEntries(follower.NextIndex, _options.MaxEntries);
        var prevLogTerm = Log.TermAt(prevLogIndex) ?? 0;
        var request = new AppendEntries(CurrentTerm, Self, prevLogIndex, prevLogTerm, entries, CommitIndex, _round);
        Send(follower.Id, request);
        if (!follower.IsProbing) follower.NextIndex += entries.Count;
    }

    private void Receive(AppendEntries request, Sender from)
    {
        if (request.Term < CurrentTerm)
        {
            // The sender may have won our term since. Round 0 keeps this from confirming its reads.
            from.Reply(CreateRefusal(request) with { Round = 0 });
            return;
        }

        FollowLeader(request.Term, request.LeaderId);
        if (!HasPreviousEntry(request))
        {
            from.Reply(CreateRefusal(request));
            return;
        }

        StoreNewEntries(request);
        var lastNewIndex = request.PrevLogIndex + request.Entries.Count;
        var newCommitIndex = Math.Min(request.LeaderCommit, lastNewIndex);
        if (newCommitIndex > CommitIndex)
        {
            CommitIndex = Math.Min(newCommitIndex, Log.LastIndex);
            ApplyCommitted();
        }

        from.Reply(new AppendEntriesReply(
            CurrentTerm, Success: true, request.PrevLogIndex, MatchIndex: lastNewIndex, Round: request.Round));
    }

    /// <summary>
    /// Follows the sender of an AppendEntries or a snapshot, because only the term's leader sends
    /// them.
    /// </summary>
    private void FollowLeader(long term, NodeId leader)
    {
        AdoptTermIfLater(term);
        if (Role != Role.Follower) BecomeFollower(term);
        LeaderId = leader;
        _leaderHeardAt = Now;
        _isPreVote = false;
        RestartElectionTimer();
    }

    /// <summary>
    /// The consistency check (§5.3). An entry that the snapshot covers is committed, so it matches.
    /// </summary>
    private bool HasPreviousEntry(AppendEntries request) =>
        request.PrevLogIndex < Log.FirstIndex
        || Log.TermAt(request.PrevLogIndex) == request.PrevLogTerm
        || (!Rules.ConsistencyCheck && request.PrevLogIndex <= Log.LastIndex);

    /// <summary>
    /// Deletes from the first conflict on, and appends what is not there yet (Figure 2, steps 3 and
    /// 4).
    /// </summary>
    private void StoreNewEntries(AppendEntries request)
    {
        if (HasAllRules) Assert(Role == Role.Follower);
        var hasChanged = false;
        var lastNewIndex = request.PrevLogIndex + request.Entries.Count;
        if (!Rules.TruncateOnlyOnConflict && Log.LastIndex > lastNewIndex && lastNewIndex >= Log.SnapshotIndex)
        {
            TruncateLog(lastNewIndex + 1);
            hasChanged = true;
        }

        for (var offset = 0; offset < request.Entries.Count; offset++)
        {
            var index = request.PrevLogIndex + 1 + offset;
            var entry = request.Entries[offset];
            if (index < Log.FirstIndex) continue;
            if (Log.TermAt(index) == entry.Term) continue;
            if (index <= Log.LastIndex) TruncateLog(index);
            StoreEntry(entry);
            hasChanged = true;
        }

        if (hasChanged && Rules.PersistLog) _disk.Flush();
    }

    private void TruncateLog(long index)
    {
        // The leader has every committed entry (§5.4), so none of them can be in conflict.
        if (HasAllRules) Assert(index > CommitIndex);
        var hadConfiguration = Log.GetEntries(index, int.MaxValue).Any(entry => entry.Kind == EntryKind.Configuration);
        Log.TruncateFrom(index);
        _disk.TruncateFrom(index);
        if (hadConfiguration) AdoptConfiguration(FindLatestConfiguration());
    }

    /// <summary>
    /// A refusal with lecture 7's XTerm, XIndex and XLen. A leader without fast backup ignores
    /// them.
    /// </summary>
    private AppendEntriesReply CreateRefusal(AppendEntries request)
    {
        var reply = new AppendEntriesReply(
            CurrentTerm, Success: false, request.PrevLogIndex, MatchIndex: 0,
            XLen: Log.LastIndex, Round: request.Round);
        return Log.Has(request.PrevLogIndex)
            ? reply with { XTerm = Log[request.PrevLogIndex].Term, XIndex = Log.FirstOfSameTerm(request.PrevLogIndex) }
            : reply;
    }

    private void Receive(AppendEntriesReply reply, NodeId from)
    {
        AdoptTermIfLater(reply.Term);
        if (Role != Role.Leader || FollowerOf(from) is not { } follower) return;
        if (Rules.IgnoreOldReplies && reply.Term != CurrentTerm) return;

        RecordReply(follower, reply.Round);
        if (reply.Success)
        {
            // Count the entries in the request, not those sent since (Students' Guide).
            AdvanceMatchIndex(follower, Rules.IgnoreOldReplies ? reply.MatchIndex : follower.NextIndex - 1);
        }
        else if (reply.PrevLogIndex < follower.NextIndex && reply.PrevLogIndex > follower.MatchIndex)
        {
            // A refusal outside this range is stale: the leader has already moved past it.
            BackUpNextIndex(follower, reply);
        }
    }

    private void AdvanceMatchIndex(Follower follower, long index)
    {
        follower.IsProbing = false;
        follower.NextIndex = Math.Max(follower.NextIndex, index + 1);
        if (index > follower.MatchIndex)
        {
            follower.MatchIndex = index;
            AdvanceCommitIndex();
        }

        // The commit may have removed this leader from the group.
        if (Role != Role.Leader) return;
        if (follower.NextIndex <= Log.LastIndex) ReplicateTo(follower);
        ContinueTransfer(follower);
        PromoteNewServers();
    }

    /// <summary>Retries from an earlier entry, but not from one that is known to match.</summary>
    private void BackUpNextIndex(Follower follower, AppendEntriesReply reply)
    {
        var nextIndex = Math.Min(GuessNextIndex(reply), reply.PrevLogIndex);
        follower.NextIndex = Math.Max(nextIndex, follower.MatchIndex + 1);
        follower.IsProbing = true;
        ReplicateTo(follower);
    }

    /// <summary>
    /// The three cases of lecture 7's fast backup. Without it, the leader goes back by one entry
    /// (§5.3).
    /// </summary>
    private long GuessNextIndex(AppendEntriesReply reply)
    {
        if (!Rules.ConflictTermBackup) return reply.PrevLogIndex;

        // The follower's log is too short.
        if (reply.XTerm == 0) return reply.XLen + 1;

        // The leader also has entries of the conflicting term.
        if (Log.LastOfTerm(reply.XTerm) is { } lastOfTerm) return Math.Min(lastOfTerm, reply.PrevLogIndex);

        // The leader has none, so it skips that whole term.
        return reply.XIndex;
    }

    /// <summary>
    /// Sets commitIndex to the largest N that a majority has stored and that is from the current
    /// term (Figure 2, rules for leaders).
    /// </summary>
    private void AdvanceCommitIndex()
    {
        _matchIndexOf ??= MatchIndexOf;
        var majorityIndex = Configuration.ReachedByMajority(_matchIndexOf);
        while (majorityIndex > CommitIndex && Rules.CommitOnlyOwnTerm && Log.TermAt(majorityIndex) != CurrentTerm)
            majorityIndex--;
        if (majorityIndex <= CommitIndex) return;
        CommitIndex = Math.Min(majorityIndex, Log.LastIndex);
        if (HasAllRules) Assert(Log.TermAt(CommitIndex) == CurrentTerm);
        if (_options.TellCommitsAtOnce) ReplicateToMatchingFollowers();
        ApplyCommitted();
        ContinueMembershipChange();
    }

    private long MatchIndexOf(NodeId server) => server == Self ? Log.LastIndex : FollowerOf(server)?.MatchIndex ?? 0;

    private Follower? FollowerOf(NodeId server) => _followers.TryGetValue(server, out var follower) ? follower : null;
}
