using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>Membership changes (§6).</summary>
/// <remarks>
/// A configuration is a log entry, and a server uses it as soon as it stores it. The leader makes
/// one change at a time, so that every majority of one configuration overlaps every majority of the
/// next. So the old and the new group can never decide independently.
/// </remarks>
public sealed partial class RaftServer
{
    /// <summary>The group, as long as neither the log nor the snapshot names one.</summary>
    private readonly RaftConfiguration _initialConfiguration;

    /// <summary>
    /// The whole requested group, until its configuration entry is appended. It is set only on a
    /// leader.
    /// </summary>
    private NodeId[]? _requestedGroup;

    /// <summary>
    /// The group, as the latest configuration in its log says, committed or not (§6).
    /// </summary>
    public RaftConfiguration Configuration { get; private set; } = RaftConfiguration.Of([]);

    /// <summary>Whether this leader has accepted a change of the group, and not finished it.</summary>
    internal bool IsChangingServers => _requestedGroup is not null || Configuration.IsJoint;

    /// <summary>Whether this leader is handing over, or has logged its own removal.</summary>
    internal bool IsResigning => IsTransferring || !Configuration.Target.Contains(Self);

    /// <summary>
    /// Starts a change to another set of servers, and returns at once. Newcomers first copy the
    /// log, without a vote. Then a single server joins or leaves in one step (dissertation §4.1);
    /// several servers need a joint configuration (§6). A leader that is no longer in the group
    /// steps down at the end, in <see cref="BecomeFollower"/>.
    /// </summary>
    /// <remarks>
    /// While newcomers are still copying the log, a second call replaces the first, because a
    /// newcomer may never answer. A machine that has lost its disk needs a new name. Under its old
    /// name, it could give a majority to a server that still believes in the old group.
    /// </remarks>
    /// <returns>False when this server does not lead, or the group is changing already.</returns>
    public bool ChangeServers(IEnumerable<NodeId> servers)
    {
        NodeId[] target = [.. RaftConfiguration.Of(servers).Servers];
        if (target.Length == 0) throw new ArgumentException("A group needs at least one server.");
        if (Role != Role.Leader || Configuration.IsJoint || !IsConfigurationCommitted()) return false;
        _requestedGroup = target;
        UpdateFollowers();
        BroadcastAppendEntries();
        PromoteNewServers();
        return true;
    }

    /// <summary>
    /// Newcomers may vote once they have caught up. Until then they only copy the log (§6). When
    /// all are ready, and the leader has committed an entry of its own term, it logs the requested
    /// change. That includes a change that only removes servers.
    /// </summary>
    private void PromoteNewServers()
    {
        if (_requestedGroup is not { } target || !target.All(IsReadyToVote)) return;
        if (Rules.CommitBeforeChange && CommitIndex < _firstIndexOfTerm) return;

        _requestedGroup = null;
        if (Rules.JointConsensus && !IsSingleStep(target)) AppendConfiguration(Configuration.JointWith(target));
        else AppendConfiguration(RaftConfiguration.Of(target));
    }

    /// <summary>
    /// In a busy group, a distant newcomer never reaches the commit index, which keeps moving. So a
    /// fixed index is enough, like one round in the dissertation (§4.2.1).
    /// </summary>
    private bool IsReadyToVote(NodeId server)
    {
        if (server == Self || Configuration.Contains(server)) return true;
        var newcomer = _followers[server];
        return newcomer.MatchIndex >= CommitIndex || newcomer.MatchIndex >= newcomer.CatchUpIndex;
    }

    private bool IsSingleStep(NodeId[] target)
    {
        var addedCount = target.Except(Configuration.Servers).Count();
        var removedCount = Configuration.Servers.Except(target).Count();
        return addedCount + removedCount <= 1;
    }

    /// <summary>
    /// Once C-old,new is committed, the leader appends C-new. Once C-new is committed, a leader
    /// that is not in it becomes a follower (§6).
    /// </summary>
    private void ContinueMembershipChange()
    {
        if (Role != Role.Leader) return;
        if (Configuration.IsJoint && IsConfigurationCommitted())
        {
            AppendConfiguration(Configuration.Target);
        }
        else if (!Configuration.Contains(Self) && IsConfigurationCommitted())
        {
            BroadcastAppendEntries();
            BecomeFollower(CurrentTerm);
        }
        else
        {
            PromoteNewServers();
        }
    }

    private void AppendConfiguration(RaftConfiguration next)
    {
        // The group changes one step at a time: the last step is committed before the next.
        var committed = ConfigurationAt(Math.Min(CommitIndex, Log.LastIndex));
        AssertInvariant(committed.ToString() == Configuration.ToString());
        AppendAsLeader(new LogEntry(CurrentTerm, next.ToString(), EntryKind.Configuration));
    }

    /// <summary>
    /// Whether this server may start an election. A server whose own log removes it from the group
    /// may still be needed as leader, until that change is committed (dissertation §4.2.2).
    /// A newcomer that knows no group yet has an empty configuration, and must wait.
    /// </summary>
    internal bool CanStartElection() =>
        Configuration.Contains(Self) || (Configuration.Servers.Count > 0 && !IsConfigurationCommitted());

    private bool IsConfigurationCommitted()
    {
        for (var index = Log.LastIndex; index > CommitIndex; index--)
        {
            if (Log[index].Kind == EntryKind.Configuration) return false;
        }

        return true;
    }

    /// <summary>The group as of that index: from the log, or else from the snapshot.</summary>
    private RaftConfiguration ConfigurationAt(long index)
    {
        for (; index >= Log.FirstIndex; index--)
        {
            if (Log[index].Kind == EntryKind.Configuration) return RaftConfiguration.Parse(Log[index].Command);
        }

        return _snapshotConfiguration == "" ? _initialConfiguration : RaftConfiguration.Parse(_snapshotConfiguration);
    }

    private void AdoptConfiguration(RaftConfiguration configuration)
    {
        Configuration = configuration;
        if (Role == Role.Leader) UpdateFollowers();
    }

    /// <summary>Keeps one <see cref="Follower"/> per other member and per newcomer.</summary>
    private void UpdateFollowers()
    {
        NodeId[] others = [.. Configuration.Servers.Union(_requestedGroup ?? []).Where(server => server != Self)];
        foreach (var server in _followers.Keys.Except(others).ToList()) _followers.Remove(server);
        foreach (var server in others)
        {
            if (FollowerOf(server) is not null) continue;
            _followers[server] = new(server) { NextIndex = Log.LastIndex + 1, HeardAt = Now };
        }
    }
}
