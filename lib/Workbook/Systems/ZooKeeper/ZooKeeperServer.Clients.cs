using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// Client-server interactions (§4.4). A server answers reads from its own tree, and keeps their
/// watches. It forwards writes and syncs to the leader, and replies in the order of the requests.
/// </summary>
public sealed partial class ZooKeeperServer
{
    private readonly WatchTable _watches = new();

    /// <summary>The sessions that it has heard from since its last report to the leader.</summary>
    private readonly SortedSet<long> _activeSessions = [];

    // Requests, in FIFO client order

    /// <summary>A client's next request; the first is <see cref="Connect"/>.</summary>
    internal void OnRequest(Connection connection, Request request)
    {
        if (request is Connect greeting) OnConnect(connection, greeting);
        else if (connection.Session != 0) EnqueueRequest(connection, request);
        else HangUp(connection.Id); // The client must wait until its session is accepted.
    }

    private void EnqueueRequest(Connection connection, Request request)
    {
        _activeSessions.Add(connection.Session);
        if (!Rules.ReadsWaitForOwnWrites && TryAnswerOutOfOrder(connection, request)) return;
        connection.EnqueueRequest(request);
        ProcessRequests(connection);
    }

    /// <summary>Answers the reads whose turn has come, and forwards writes and syncs.</summary>
    private void ProcessRequests(Connection connection)
    {
        connection.SendReadyReplies(read => AnswerLocally(connection, read));
        while (connection.TakeRequestForLeader() is { } request) ForwardToLeader(connection, request);
    }

    /// <summary>
    /// Answers a read from this server's own tree, and tags it with the last zxid that the server
    /// has seen. Returns null if the request needs the leader.
    /// </summary>
    private ZooKeeperReply? AnswerLocally(Connection connection, Request request)
    {
        // No client sees the tree of a fuzzy snapshot before the replay has repaired it (§4.3).
        AssertInvariant(IsConsistent);
        var reply = new ZooKeeperReply(request.Xid, LastApplied, ErrorCode.Ok);
        switch (request)
        {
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
            case Ping:
                return reply;
            case SetWatches set:
                RestoreWatches(connection, set);
                return reply;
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

    /// <summary>A sync ends once this server has applied every write that came before it.</summary>
    private void OnSynced(Connection connection, Synced synced) => RunWhenApplied(
        synced.Zxid, () => AnswerClient(connection, new ZooKeeperReply(synced.Xid, LastApplied, ErrorCode.Ok)));

    private void AnswerClient(Connection connection, ZooKeeperReply reply)
    {
        connection.StoreReply(reply);
        ProcessRequests(connection);
    }

    // Sessions, which move from server to server

    /// <summary>Asks the leader to begin the client's session, or to confirm it.</summary>
    private void OnConnect(Connection connection, Connect greeting)
    {
        var isFollowing = TryFollowLeader();
        connection.ConnectRequest = greeting;
        _connections[connection.Id] = connection;
        if (isFollowing) ForwardToLeader(connection, greeting);
        else HangUp(connection.Id);
    }

    /// <summary>Reestablishes a session once this server has seen the client's last zxid.</summary>
    private void OnRevalidated(Connection connection, bool isAlive)
    {
        if (!isAlive || connection.ConnectRequest is not { } greeting)
        {
            ReportExpiry(connection);
            return;
        }

        var requiredZxid = _consistentFromZxid;
        if (Rules.CatchUpBeforeServing) requiredZxid = Math.Max(requiredZxid, greeting.LastZxidSeen);
        RunWhenApplied(requiredZxid, () => AcceptSession(connection, greeting.Session, greeting.Password));
    }

    private void AcceptSession(Connection connection, long session, long password)
    {
        if (connection.IsClosed || connection.Session != 0) return;

        // A session's number is the zxid at which it began. If this server has applied that zxid
        // and lacks the session, then the session has ended.
        if (Rules.RefuseClosedSessions && LastApplied >= session && !Tree.Sessions.ContainsKey(session))
        {
            ReportExpiry(connection);
            return;
        }

        if (_connectionBySession.GetValueOrDefault(session) is { } oldConnection) HangUp(oldConnection.Id);
        _connectionBySession[session] = connection;
        connection.Session = session;
        _activeSessions.Add(session);
        connection.Send(new Connected(session, password, connection.ConnectRequest!.Timeout));
    }

    private void ReportExpiry(Connection connection)
    {
        connection.Send(new Expired());
        HangUp(connection.Id);
    }

    // Watches

    /// <summary>
    /// An event goes out before anything that this server reads from now on (§2.3).
    /// </summary>
    private void SendNotifications(IReadOnlyList<(Connection Connection, Notification Event)> events)
    {
        foreach (var (connection, notification) in events)
        {
            NotificationCount++;
            if (Rules.NotifyFirst) connection.Send(notification);
            else _lateNotifications.Add((connection, notification));
        }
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

    /// <summary>The number of notifications that this server has sent since it booted.</summary>
    public int NotificationCount { get; private set; }

    // The mistakes that ReadsWaitForOwnWrites and NotifyFirst prevent

    private static readonly TimeSpan NotificationDelay = 100.Milliseconds();
    private readonly List<(Connection Connection, Notification Event)> _lateNotifications = [];

    private bool TryAnswerOutOfOrder(Connection connection, Request request)
    {
        if (AnswerLocally(connection, request) is not { } reply) return false;
        connection.Send(reply);
        return true;
    }

    private void SendLateNotifications()
    {
        foreach (var (connection, notification) in _lateNotifications) connection.Send(notification);
        _lateNotifications.Clear();
        After(NotificationDelay, SendLateNotifications);
    }

    /// <summary>Tells the leader whose requests and heartbeats this server has heard.</summary>
    private void ReportActiveSessions()
    {
        _leaderChannel!.Send(new ActiveSessions([.. _activeSessions]));
        _activeSessions.Clear();
    }
}
