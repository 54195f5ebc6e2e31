using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Leadership transfer (Ongaro's dissertation, §3.10).</summary>
public sealed partial class RaftServer
{
    /// <summary>
    /// The server that is to take over. It is set only on a leader, which accepts no commands
    /// meanwhile.
    /// </summary>
    private NodeId? _transferTarget;

    /// <summary>
    /// Whether this leader has sent TimeoutNow. Only its next election resets this.
    /// </summary>
    private bool _hasHandedOver;

    private bool IsTransferring => _transferTarget is not null;

    /// <summary>
    /// Transfers the leadership to another server, which first gets all entries and then starts an
    /// election at once. Meanwhile this server accepts no commands. If the transfer takes longer
    /// than an election timeout, this server continues to lead.
    /// </summary>
    /// <returns>False when this server does not lead, or the other is not in the group.</returns>
    public bool TransferLeadership(NodeId target)
    {
        if (Role != Role.Leader
            || target == Self
            || FollowerOf(target) is not { } follower
            || !Configuration.Contains(target))
        {
            return false;
        }

        _transferTarget = target;
        var term = CurrentTerm;
        After(_options.ElectionTimeoutMax, () =>
        {
            if (CurrentTerm == term && _transferTarget == target) _transferTarget = null;
        });
        ContinueTransfer(follower);
        return true;
    }

    private void ContinueTransfer(Follower follower)
    {
        if (_transferTarget != follower.Id) return;
        if (follower.MatchIndex < Log.LastIndex)
        {
            SendAppendEntries(follower);
            return;
        }

        _hasHandedOver = true;
        Send(follower.Id, new TimeoutNow(CurrentTerm));
    }

    private void Receive(TimeoutNow request)
    {
        if (request.Term == CurrentTerm && Role == Role.Follower && Configuration.Contains(Self))
            BecomeCandidate(isTransfer: true);
    }
}
