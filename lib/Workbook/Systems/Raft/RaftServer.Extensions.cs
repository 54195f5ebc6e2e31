using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// Where the extensions join Figure 2, and three of them. Stickiness and pre-vote keep a working
/// leader in office, and check quorum removes a leader that has lost its majority.
/// </summary>
public sealed partial class RaftServer
{
    /// <summary>
    /// When a leader was last heard; null means never. A server that reboots in a term above 0
    /// assumes that it has just heard one.
    /// </summary>
    private Instant? _leaderHeardAt;

    /// <summary>Whether <c>_votes</c> holds pre-votes, which cannot make a leader.</summary>
    private bool _isPreVote;

    /// <summary>Returns false for a message that the paper's own handlers should get.</summary>
    private bool TryHandleExtension(Message message, Sender from)
    {
        switch (message)
        {
            case RequestVote request when IsBlockedByLiveLeader(request):
                from.Reply(new RequestVoteReply(CurrentTerm, VoteGranted: false, request.IsPreVote));
                return true;
            case RequestVote { IsPreVote: true } request:
                AnswerPreVote(request, from);
                return true;
            case RequestVoteReply reply when reply.IsPreVote || _isPreVote:
                ReceivePreVote(reply, from.Node);
                return true;
            case TimeoutNow request:
                Receive(request);
                return true;
            default:
                return false;
        }
    }

    private void ContinueExtensions(Follower follower)
    {
        ContinueTransfer(follower);
        PromoteNewServers();
    }

    private void ResetLeaderExtensions()
    {
        _firstIndexOfTerm = Log.LastIndex + 1;
        _leaseStart = null;
        _hasHandedOver = false;
        _unconfirmedRounds.Clear();
    }

    private void CancelLeaderExtensions()
    {
        _transferTarget = null;
        _requestedGroup = null;
        if (_pendingReads.Count == 0) return;
        PendingRead[] failedReads = [.. _pendingReads];
        _pendingReads.Clear();
        foreach (var read in failedReads) read.Answer(false);
    }

    // Leader stickiness (the end of §6)

    private void StickToLeader()
    {
        _leaderHeardAt = Now;
        _isPreVote = false;
    }

    /// <summary>
    /// A server that has heard from a leader within the shortest election timeout refuses all
    /// candidates, except one that the leader asked to take over. A leader refuses as long as
    /// a majority answers it.
    /// </summary>
    private bool IsBlockedByLiveLeader(RequestVote request)
    {
        if (!Rules.DenyVotesWhileLeaderIsHeard || request.IsTransfer) return false;
        if (Role == Role.Leader) return IsFollowedByMajority();
        return _leaderHeardAt is { } heardAt && Now - heardAt < _options.ElectionTimeoutMin;
    }

    private bool IsFollowedByMajority()
    {
        var isOnlyMember = Configuration.HasMajority(server => server == Self);
        return isOnlyMember || (_leaseStart is { } leaseStart && Now - leaseStart < _options.ElectionTimeoutMin);
    }

    // Pre-vote (Ongaro's dissertation, §9.6)

    /// <summary>Asks, without disturbing anybody, whether an election could be won.</summary>
    private void AskForPreVotes()
    {
        RestartElectionTimer();
        _isPreVote = true;
        LeaderId = null;
        AskForVotes(new RequestVote(CurrentTerm + 1, Self, Log.LastIndex, Log.LastTerm, IsPreVote: true));
        CountPreVote(Self);
    }

    private void AnswerPreVote(RequestVote request, Sender from)
    {
        var wouldGrant = request.Term > CurrentTerm && IsUpToDate(request);
        from.Reply(new RequestVoteReply(wouldGrant ? request.Term : CurrentTerm, wouldGrant, IsPreVote: true));
    }

    /// <summary>A late vote from the last election no longer counts, except for its term.</summary>
    private void ReceivePreVote(RequestVoteReply reply, NodeId from)
    {
        if (!reply.IsPreVote || !reply.VoteGranted) AdoptTermIfLater(reply.Term);
        else if (_isPreVote && Role != Role.Leader && reply.Term == CurrentTerm + 1) CountPreVote(from);
    }

    private void CountPreVote(NodeId voter)
    {
        _votes.Add(voter);
        if (Configuration.HasMajority(_votes.Contains)) BecomeCandidate();
    }

    // Check quorum (Ongaro's dissertation, §6.2)

    /// <summary>A leader that no majority answers can commit nothing, so it makes way.</summary>
    private bool TryStepDownWithoutQuorum()
    {
        if (!Rules.CheckQuorum || Configuration.HasMajority(HasAnsweredLately)) return false;
        Note(new QuorumLost());
        LeaderId = null;
        BecomeFollower(CurrentTerm);
        RestartElectionTimer();
        return true;
    }

    private bool HasAnsweredLately(NodeId server) =>
        server == Self || Now - _followers[server].HeardAt < _options.ElectionTimeoutMax;
}
