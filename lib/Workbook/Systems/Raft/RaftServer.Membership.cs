using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Membership changes (§6), and leadership transfer (dissertation §3.10).</summary>
public sealed partial class RaftServer
{
    private NodeId? _transferTo;
    private NodeId[]? _newcomers;
    private bool _hasHandedOver;

    /// <summary>
    /// Starts a change to another set of servers, and returns at once. Newcomers first copy the
    /// log, without a vote. Then a single server joins or leaves in one step (dissertation §4.1);
    /// several servers need a joint configuration (§6). A leader that is no longer in the group
    /// steps down at the end, in <see cref="BecomeFollower"/>.
    /// </summary>
    /// <remarks>
    /// While newcomers are still copying the log, a second call replaces the first, because a
    /// newcomer may never answer.
    /// </remarks>
    /// <returns>False when this server does not lead, or the group is changing already.</returns>
    public bool ChangeServers(IEnumerable<NodeId> servers)
    {
        NodeId[] target = [.. RaftConfiguration.Of(servers).Servers];
        if (target.Length == 0) throw new ArgumentException("A group needs at least one server.");
        if (Role != Role.Leader || Configuration.IsJoint || !IsConfigurationCommitted()) return false;
        _newcomers = target;
        FollowConfiguration(firstRound: _round + 1);
        Broadcast();
        GoOnWithNewcomers();
        return true;
    }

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

        _transferTo = target;
        var term = CurrentTerm;
        After(_options.ElectionTimeoutMax, () =>
        {
            if (CurrentTerm == term && _transferTo == target) _transferTo = null;
        });
        GoOnWithTransfer(follower);
        return true;
    }

    private void GoOnWithTransfer(Follower follower)
    {
        if (_transferTo != follower.Id) return;
        if (follower.MatchIndex < Log.LastIndex)
        {
            Replicate(follower);
            return;
        }

        _hasHandedOver = true;
        Send(follower.Id, new TimeoutNow(CurrentTerm));
    }

    private void Receive(TimeoutNow request)
    {
        if (request.Term == CurrentTerm && Role == Role.Follower && Configuration.Contains(Self))
            Campaign(isTransfer: true);
    }

    /// <summary>
    /// Newcomers may vote once they have all committed entries. Until then they only copy the log
    /// (§6).
    /// </summary>
    private void GoOnWithNewcomers()
    {
        if (_newcomers is not { } target || !target.All(
            server => server == Self || Configuration.Contains(server) || MatchOf(server) >= CommitIndex))
        {
            return;
        }

        if (Rules.CommitBeforeChange && CommitIndex < _firstIndexOfTerm) return;
        _newcomers = null;
        var next = IsSingleStep(target) || !Rules.JointConsensus
            ? RaftConfiguration.Of(target)
            : Configuration.JointWith(target);
        AppendAsLeader(new LogEntry(CurrentTerm, next.ToString(), EntryKind.Configuration));
    }

    private bool IsSingleStep(NodeId[] target) =>
        target.Except(Configuration.Servers).Count() + Configuration.Servers.Except(target).Count() <= 1;

    /// <summary>
    /// Once C-old,new is committed, the leader appends C-new. Once C-new is committed, a leader
    /// that is not in it becomes a follower (§6).
    /// </summary>
    private void GoOnWithConfiguration()
    {
        if (Role != Role.Leader) return;
        if (Configuration.IsJoint && IsConfigurationCommitted())
        {
            AppendAsLeader(new LogEntry(CurrentTerm, Configuration.Target.ToString(), EntryKind.Configuration));
        }
        else if (!Configuration.Contains(Self) && IsConfigurationCommitted())
        {
            Broadcast();
            BecomeFollower(CurrentTerm);
        }
        else
        {
            GoOnWithNewcomers();
        }
    }

    /// <summary>
    /// Whether this server may start an election. A server whose own log removes it from the group
    /// may still be needed as leader, until that change is committed (dissertation §4.2.2).
    /// </summary>
    private bool MayBeNeeded() =>
        Configuration.Contains(Self) || (Configuration.Servers.Count > 0 && !IsConfigurationCommitted());

    private bool IsConfigurationCommitted()
    {
        for (var index = Log.LastIndex; index > CommitIndex; index--)
        {
            if (Log[index].Kind == EntryKind.Configuration) return false;
        }

        return true;
    }

    private void AdoptConfiguration(RaftConfiguration configuration)
    {
        Configuration = configuration;
        if (Role == Role.Leader) FollowConfiguration();
    }

    /// <summary>Keeps one <see cref="Follower"/> per other member and per newcomer.</summary>
    private void FollowConfiguration(long firstRound = 0)
    {
        NodeId[] others = [.. Configuration.Servers.Union(_newcomers ?? []).Where(server => server != Self)];
        foreach (var server in _followers.Keys.Except(others).ToList()) _followers.Remove(server);
        foreach (var server in others)
        {
            if (FollowerOf(server) is not null) continue;
            _followers[server] = new(server) { NextIndex = Log.LastIndex + 1, HeardAt = Now, FirstRound = firstRound };
        }
    }
}
