using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The connections to clients and to the leader, for which the paper has TCP.</summary>
public sealed partial class ZooKeeperServer
{
    private readonly Dictionary<NodeId, Channel> _channelByPeer = [];
    private readonly Dictionary<ConnectionId, Connection> _connections = [];
    private readonly Dictionary<long, Connection> _connectionBySession = [];
    private ConnectionNumbers _connectionNumbers = null!;
    private (NodeId Leader, long Term)? _followedLeader;
    private Channel? _leaderChannel;
    private Instant _leaderKnownAt;

    /// <summary>The number of clients that this server serves.</summary>
    public int ClientCount => _connectionBySession.Count;

    /// <inheritdoc/>
    protected override void Start()
    {
        _connectionNumbers = new ConnectionNumbers(Incarnation);
        _leaderKnownAt = Now;
        After(options.Tick, OnTick);
        if (!Rules.NotifyFirst) After(NotificationDelay, SendLateNotifications);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Packet packet:
                Receive(packet, from.Node);
                break;
            case Reset reset when _leaderChannel?.Id == reset.Connection && _followedLeader?.Leader == from.Node:
                LoseLeader();
                break;
            case Reset reset:
                HangUp(new ConnectionId(from.Node, reset.Connection));
                break;
            case Revalidated verdict when FindConnection(verdict.Connection) is { } connection:
                OnRevalidated(connection, verdict.IsAlive);
                break;
            case Synced synced when FindConnection(synced.Connection) is { } connection:
                OnSynced(connection, synced);
                break;
            case Refused refused:
                HangUp(refused.Connection);
                break;
        }
    }

    private void Receive(Packet packet, NodeId from)
    {
        if (!_channelByPeer.TryGetValue(from, out var channel) || packet.Connection > channel.Id)
        {
            if (channel is not null) HangUp(new ConnectionId(from, channel.Id));
            channel = new Channel(
                packet.Connection, message => Send(from, message), Rules.KeepClientOrder, Incarnation);
            _channelByPeer[from] = channel;
        }

        // Repeat the Reset for each packet on a closed channel. If the first one was lost, a
        // follower would otherwise keep using this channel for the whole term.
        if (!channel.IsOpen) Send(from, new Reset(packet.Connection));

        var id = new ConnectionId(from, channel.Id);
        var content = channel.AcceptPacket(packet);
        if (content is Forward or ActiveSessions) HandleAsLeader(content, from, channel);
        if (content is Connect greeting) OnRequest(new Connection(id, channel.Send, channel.Close), greeting);
        else if (content is Request request && FindConnection(id) is { } connection) OnRequest(connection, request);
        if (!channel.IsOpen) HangUp(id);
    }

    private Connection? FindConnection(ConnectionId id) => _connections.GetValueOrDefault(id);

    /// <summary>
    /// Ends a connection; the session goes on, and the client may come back with it.
    /// </summary>
    internal void HangUp(ConnectionId id)
    {
        if (!_connections.Remove(id, out var connection)) return;
        if (_connectionBySession.GetValueOrDefault(connection.Session) == connection)
            _connectionBySession.Remove(connection.Session);
        _watches.RemoveConnection(connection);
        connection.Close();
    }

    private void HangUpAll()
    {
        foreach (var id in _connections.Keys.ToArray()) HangUp(id);
    }

    private void OnTick()
    {
        if (TryFollowLeader()) ReportActiveSessions();
        else if (Now - _leaderKnownAt > options.Raft.ElectionTimeoutMax) HangUpAll();
        ExpireSessions();
        After(options.Tick, OnTick);
    }

    /// <summary>
    /// Connects to the current leader; false if none is known. After a change of leader, all
    /// clients must reconnect. So the new leader learns where they are, and no old request is still
    /// on its way.
    /// </summary>
    private bool TryFollowLeader()
    {
        if (LocalRaft.LeaderId is not { } leader) return false;
        _leaderKnownAt = Now;
        if (_followedLeader == (leader, LocalRaft.CurrentTerm)) return true;
        HangUpAll();
        _followedLeader = (leader, LocalRaft.CurrentTerm);
        _leaderChannel = new Channel(_connectionNumbers.Next(), message => Send(leader, message));
        return true;
    }

    private void LoseLeader()
    {
        _followedLeader = null;
        _leaderChannel = null;
        HangUpAll();
    }

    private void ForwardToLeader(Connection connection, Request request) =>
        _leaderChannel?.Send(new Forward(connection.Id, connection.Session, request));
}
