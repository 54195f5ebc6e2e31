using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>RequestVote RPC, and the rules for candidates (§5.2, §5.4.1).</summary>
/// <remarks>
/// A server that hears from no leader starts the next term, votes for itself, and asks the others
/// for their votes. It leads once a majority agrees. A server votes once per term, so a term has at
/// most one leader. It votes only for a log that is at least as up to date as its own, so the
/// winner has every committed entry.
/// </remarks>
public sealed partial class RaftServer
{
    /// <summary>
    /// The votes of the latest election or pre-vote, including this server's own. Votes for
    /// different terms are never mixed.
    /// </summary>
    private readonly HashSet<NodeId> _votes = [];

    /// <summary>
    /// Whether the votes being collected are pre-votes, which cannot make a leader.
    /// </summary>
    private bool _isPreVote;

    /// <summary>The servers that have voted for this one in its latest election.</summary>
    public IReadOnlyCollection<NodeId> Votes => _votes;

    /// <summary>
    /// Starts an election now, as if the election timeout had elapsed. A leader ignores the call.
    /// </summary>
    public void StartElection()
    {
        if (Role == Role.Leader) return;
        if (_options.PreVote) AskForPreVotes();
        else BecomeCandidate();
    }

    /// <summary>
    /// Asks, without disturbing anybody, whether an election could be won (dissertation §9.6).
    /// </summary>
    private void AskForPreVotes()
    {
        RestartElectionTimer();
        _isPreVote = true;
        LeaderId = null;
        AskForVotes(new RequestVote(CurrentTerm + 1, Self, Log.LastIndex, Log.LastTerm, IsPreVote: true));
    }

    /// <summary>
    /// On conversion to candidate: increment currentTerm, vote for self, reset election timer, send
    /// RequestVote to all others.
    /// </summary>
    private void BecomeCandidate(bool isTransfer = false)
    {
        RestartElectionTimer();
        _isPreVote = false;
        CurrentTerm++;
        VotedFor = Self;
        LeaderId = null;
        Role = Role.Candidate;
        PersistVote();
        RecordEvent(RoleEvent);
        AskForVotes(new RequestVote(CurrentTerm, Self, Log.LastIndex, Log.LastTerm, IsTransfer: isTransfer));
    }

    private void AskForVotes(RequestVote request)
    {
        _votes.Clear();
        foreach (var server in Configuration.Servers)
        {
            if (server != Self) Send(server, request);
        }

        CountVote(Self);
    }

    private void Receive(RequestVote request, Sender from)
    {
        if (IsBlockedByLiveLeader(request))
        {
            from.Reply(new RequestVoteReply(CurrentTerm, VoteGranted: false, request.IsPreVote));
            return;
        }

        if (request.IsPreVote)
        {
            var wouldGrant = request.Term > CurrentTerm && IsUpToDate(request);
            from.Reply(new RequestVoteReply(wouldGrant ? request.Term : CurrentTerm, wouldGrant, IsPreVote: true));
            return;
        }

        AdoptTermIfLater(request.Term);
        if (!Rules.ResetTimerSparingly) RestartElectionTimer();
        var grant = request.Term == CurrentTerm
            && (VotedFor is null || VotedFor == request.CandidateId || Role == Role.Follower)
            && IsUpToDate(request);
        if (grant)
        {
            VotedFor = request.CandidateId;
            PersistVote();
            RestartElectionTimer();
        }

        from.Reply(new RequestVoteReply(CurrentTerm, grant));
    }

    /// <summary>
    /// A server that has heard from a leader within the shortest election timeout refuses all
    /// candidates, except one that the leader asked to take over (§6). A leader refuses as long as
    /// a majority answers it.
    /// </summary>
    private bool IsBlockedByLiveLeader(RequestVote request)
    {
        if (!Rules.DenyVotesWhileLeaderIsHeard || request.IsTransfer) return false;
        if (Role == Role.Leader) return IsFollowedByMajority();
        return _leaderHeardAt is { } heardAt && Now - heardAt < _options.ElectionTimeoutMin;
    }

    /// <summary>The later last term wins; with equal terms the longer log (§5.4.1).</summary>
    private bool IsUpToDate(RequestVote request) =>
        !Rules.ElectionRestriction
        || request.LastLogTerm > Log.LastTerm
        || (request.LastLogTerm == Log.LastTerm && request.LastLogIndex >= Log.LastIndex);

    private void Receive(RequestVoteReply reply, NodeId from)
    {
        if (reply.IsPreVote)
        {
            if (!reply.VoteGranted) AdoptTermIfLater(reply.Term);
            else if (_isPreVote && Role != Role.Leader && reply.Term == CurrentTerm + 1) CountVote(from);
            return;
        }

        AdoptTermIfLater(reply.Term);
        if (reply.VoteGranted && Role == Role.Candidate && reply.Term == CurrentTerm && !_isPreVote) CountVote(from);
    }

    private void CountVote(NodeId voter)
    {
        _votes.Add(voter);
        if (!Configuration.HasMajority(_votes.Contains)) return;
        if (_isPreVote) BecomeCandidate();
        else if (Role == Role.Candidate) BecomeLeader();
    }
}
