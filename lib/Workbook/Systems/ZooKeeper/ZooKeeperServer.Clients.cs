using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// The clients that are connected to this server: reads, watches, and writes on their way to the
/// leader (§4.4).
/// </summary>
public sealed partial class ZooKeeperServer
{
    private readonly Dictionary<NodeId, Channel> _channelByPeer = [];
    private readonly Dictionary<ConnectionId, Connection> _connections = [];
    private readonly Dictionary<long, Connection> _connectionBySession = [];
    private readonly WatchTable _watches = new();

    /// <summary>The sessions that it has heard from since its last report to the leader.</summary>
    private readonly SortedSet<long> _activeSessions = [];
    private readonly List<(Connection Connection, Notification Event)> _lateNotifications = [];
    private ConnectionNumbers _connectionNumbers = null!;
    private (NodeId Leader, long Term)? _followedLeader;
    private Channel? _leaderChannel;
    private Instant _leaderKnownAt;

    /// <summary>The number of clients that this server serves.</summary>
    public int ClientCount => _connectionBySession.Count;

    /// <summary>The number of notifications that this server has sent since it booted.</summary>
    public int NotificationCount { get; private set; }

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
                RunWhenApplied(synced.Zxid, () => AnswerSync(connection, synced.Xid));
                break;
            case Refused refused:
                HangUp(refused.Connection);
                break;
        }
    }

    /// <summary>A client's next request; the first is <see cref="Connect"/>.</summary>
    internal void OnRequest(Connection connection, Request request)
    {
        if (request is Connect greeting)
        {
            var isFollowing = TryFollowLeader();
            connection.ConnectRequest = greeting;
            _connections[connection.Id] = connection;
            if (isFollowing) ForwardToLeader(connection, greeting);
            else HangUp(connection.Id);
            return;
        }

        // A client that sends a request before its session is accepted violates the protocol.
        if (connection.Session == 0)
        {
            HangUp(connection.Id);
            return;
        }

        _activeSessions.Add(connection.Session);
        if (!Rules.ReadsWaitForOwnWrites && AnswerLocally(connection, request) is { } earlyReply)
        {
            connection.Send(earlyReply);
            return;
        }

        connection.EnqueueRequest(request);
        ProcessRequests(connection);
    }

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

    /// <summary>Applies only without <see cref="ZooKeeperRules.NotifyFirst"/>.</summary>
    private static TimeSpan NotificationDelay => 100.Milliseconds();

    private Connection? FindConnection(ConnectionId id) => _connections.GetValueOrDefault(id);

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

    private void OnRevalidated(Connection connection, bool isAlive)
    {
        if (isAlive && connection.ConnectRequest is { } greeting)
        {
            var clientZxid = Rules.CatchUpBeforeServing ? greeting.LastZxidSeen : 0;
            var requiredZxid = Math.Max(_consistentFromZxid, clientZxid);
            RunWhenApplied(requiredZxid, () => AcceptSession(connection, greeting.Session, greeting.Password));
        }
        else
        {
            connection.Send(new Expired());
            HangUp(connection.Id);
        }
    }

    private void AnswerSync(Connection connection, long xid) =>
        AnswerClient(connection, new ZooKeeperReply(xid, LastApplied, ErrorCode.Ok));

    private void AcceptSession(Connection connection, long session, long password)
    {
        if (connection.IsClosed || connection.Session != 0) return;

        // A session's number is the zxid at which it began. If this server has applied that zxid
        // and lacks the session, then the session has ended.
        if (Rules.RefuseClosedSessions && LastApplied >= session && !Tree.Sessions.ContainsKey(session))
        {
            connection.Send(new Expired());
            HangUp(connection.Id);
            return;
        }

        if (_connectionBySession.GetValueOrDefault(session) is { } oldConnection) HangUp(oldConnection.Id);
        _connectionBySession[session] = connection;
        connection.Session = session;
        _activeSessions.Add(session);
        connection.Send(new Connected(session, password, connection.ConnectRequest!.Timeout));
    }

    /// <summary>
    /// Answers from this server's own tree; null if the request needs the leader.
    /// </summary>
    private ZooKeeperReply? AnswerLocally(Connection connection, Request request)
    {
        // No client sees the tree of a fuzzy snapshot before the replay has repaired it (§4.3).
        if (ChecksAssertions) Assert(IsConsistent);
        var reply = new ZooKeeperReply(request.Xid, LastApplied, ErrorCode.Ok);
        switch (request)
        {
            case Ping:
                return reply;
            case SetWatches set:
                RestoreWatches(connection, set);
                return reply;
            case Exists exists:
                if (exists.Watch) _watches.Add(WatchKind.Data, exists.Path, connection);
                return ReplyWithStat(exists.Path);
            case GetData get:
                if (get.Watch && Tree[get.Path] is not null) _watches.Add(WatchKind.Data, get.Path, connection);
                return ReplyWithStat(get.Path) with { Data = Tree[get.Path]?.Data };
            case GetChildren list:
                if (Tree[list.Path] is null) return ReplyWithStat(list.Path);
                if (list.Watch) _watches.Add(WatchKind.Children, list.Path, connection);
                return ReplyWithStat(list.Path) with { Children = [.. Tree.ChildrenOf(list.Path)] };
            case WriteRequest or Sync:
                return null;
            default:
                return reply with { Error = ErrorCode.Unimplemented };
        }

        ZooKeeperReply ReplyWithStat(string path) =>
            Tree.StatOf(path) is { } stat ? reply with { Stat = stat } : reply with { Error = ErrorCode.NoNode };
    }

    /// <summary>
    /// Answers the client of a transaction, if that client is connected to this server.
    /// </summary>
    private void AnswerClient(long zxid, Transaction transaction, ZooKeeperReply reply)
    {
        if (transaction is CreateSessionTxn newSession && FindConnection(newSession.Connection) is { } newConnection)
            RunWhenApplied(_consistentFromZxid, () => AcceptSession(newConnection, zxid, newSession.Password));
        if (!_connectionBySession.TryGetValue(transaction.Session, out var connection)) return;
        AnswerClient(connection, reply);
        if (transaction is CloseSessionTxn && Rules.RefuseClosedSessions) HangUp(connection.Id);
    }

    private void AnswerClient(Connection connection, ZooKeeperReply reply)
    {
        connection.StoreReply(reply);
        ProcessRequests(connection);
    }

    private void ProcessRequests(Connection connection)
    {
        connection.SendReadyReplies(read => AnswerLocally(connection, read));
        while (connection.TakeRequestForLeader() is { } request) ForwardToLeader(connection, request);
    }

    private void ForwardToLeader(Connection connection, Request request) =>
        _leaderChannel?.Send(new Forward(connection.Id, connection.Session, request));

    private void OnTick()
    {
        if (TryFollowLeader())
        {
            _leaderChannel!.Send(new ActiveSessions([.. _activeSessions]));
            _activeSessions.Clear();
        }
        else if (Now - _leaderKnownAt > options.Raft.ElectionTimeoutMax)
        {
            HangUpAll();
        }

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

    private void HangUpAll()
    {
        foreach (var id in _connections.Keys.ToArray()) HangUp(id);
    }

    /// <summary>
    /// Takes over a client's watches from another server. A watch that has missed a change fires at
    /// once, before the client can read the new data.
    /// </summary>
    private void RestoreWatches(Connection connection, SetWatches set)
    {
        RestoreWatchesOfKind(WatchKind.Data, set.Data);
        RestoreWatchesOfKind(WatchKind.Missing, set.Missing);
        RestoreWatchesOfKind(WatchKind.Children, set.Children);

        void RestoreWatchesOfKind(WatchKind kind, IReadOnlyList<string> paths)
        {
            foreach (var path in paths)
            {
                if (FindMissedEvent(kind, Tree[path], set.LastZxidSeen) is { } missedEvent)
                    SendNotifications([(connection, new Notification(path, missedEvent))]);
                else
                    _watches.Add(kind, path, connection);
            }
        }
    }

    /// <summary>The event that a watch has missed since that zxid; null if there is none.</summary>
    private static EventKind? FindMissedEvent(WatchKind kind, Znode? znode, long sinceZxid) => kind switch
    {
        WatchKind.Missing => znode is null ? null : EventKind.Created,
        _ when znode is null => EventKind.Deleted,
        WatchKind.Data => znode.Mzxid > sinceZxid ? EventKind.DataChanged : null,
        _ => znode.Pzxid > sinceZxid ? EventKind.ChildrenChanged : null,
    };

    private void SendNotifications(Transaction transaction) => SendNotifications(_watches.FireWatches(transaction));

    /// <summary>
    /// An event goes out before anything that this server reads from now on (§2.3).
    /// </summary>
    private void SendNotifications(IReadOnlyList<(Connection Connection, Notification Event)> events)
    {
        NotificationCount += events.Count;
        if (!Rules.NotifyFirst)
        {
            _lateNotifications.AddRange(events);
        }
        else
        {
            foreach (var (connection, notification) in events) connection.Send(notification);
        }
    }

    private void SendLateNotifications()
    {
        foreach (var (connection, notification) in _lateNotifications) connection.Send(notification);
        _lateNotifications.Clear();
        After(NotificationDelay, SendLateNotifications);
    }
}
