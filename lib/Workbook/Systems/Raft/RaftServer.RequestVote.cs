using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>RequestVote RPC, and the rules for candidates (§5.2, §5.4.1).</summary>
/// <remarks>
/// A server that hears from no leader starts the next term, votes for itself, and asks the others
/// for their votes. It leads once a majority agrees. A server votes once per term, so a term has at
/// most one leader. It votes only for a log that is at least as up to date as its own, so the
/// winner has every committed entry.
/// </remarks>
public sealed partial class RaftServer
{
    /// <summary>The votes of the latest election, including this server's own.</summary>
    private readonly HashSet<NodeId> _votes = [];

    /// <summary>The servers that have voted for this one in its latest election.</summary>
    public IReadOnlyCollection<NodeId> Votes => _votes;

    // Receiver implementation

    private void Receive(RequestVote request, Sender from)
    {
        AdoptTermIfLater(request.Term);
        if (!Rules.ResetTimerSparingly) RestartElectionTimer();

        // 1. Refuse a candidate of an earlier term (§5.1).
        if (request.Term < CurrentTerm)
        {
            from.Reply(new RequestVoteReply(CurrentTerm, VoteGranted: false));
            return;
        }

        // 2. Grant the vote if it is free, and the candidate's log is up to date (§5.2, §5.4).
        var voteGranted = IsVoteFree(request) && IsUpToDate(request);
        if (voteGranted)
        {
            VotedFor = request.CandidateId;
            PersistVote();
            RestartElectionTimer();
        }

        from.Reply(new RequestVoteReply(CurrentTerm, voteGranted));
    }

    private bool IsVoteFree(RequestVote request)
    {
        if (!Rules.OneVotePerTerm) return true;
        return VotedFor is null || VotedFor == request.CandidateId;
    }

    /// <summary>The later last term wins; with equal terms the longer log (§5.4.1).</summary>
    private bool IsUpToDate(RequestVote request)
    {
        if (!Rules.ElectionRestriction) return true;
        return request.LastLogTerm > Log.LastTerm
            || (request.LastLogTerm == Log.LastTerm && request.LastLogIndex >= Log.LastIndex);
    }

    // Rules for candidates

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
    /// Increments currentTerm, votes for itself, resets the election timer, and sends RequestVote
    /// to all other servers (§5.2).
    /// </summary>
    private void BecomeCandidate(bool isTransfer = false)
    {
        Role = Role.Candidate;
        LeaderId = null;
        CurrentTerm++;
        VotedFor = Self;
        RestartElectionTimer();
        PersistVote();
        RecordEvent(RoleEvent);
        _isPreVote = false;
        AskForVotes(new RequestVote(CurrentTerm, Self, Log.LastIndex, Log.LastTerm, IsTransfer: isTransfer));
        CountVote(Self);
    }

    private void AskForVotes(RequestVote request)
    {
        _votes.Clear();
        foreach (var server in Configuration.Servers)
        {
            if (server != Self) Send(server, request);
        }
    }

    private void Receive(RequestVoteReply reply, NodeId from)
    {
        AdoptTermIfLater(reply.Term);
        if (reply.VoteGranted && Role == Role.Candidate && reply.Term == CurrentTerm) CountVote(from);
    }

    /// <summary>With the votes of a majority, the candidate becomes the leader.</summary>
    private void CountVote(NodeId voter)
    {
        _votes.Add(voter);
        if (Configuration.HasMajority(_votes.Contains)) BecomeLeader();
    }
}
