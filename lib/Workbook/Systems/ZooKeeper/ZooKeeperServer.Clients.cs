using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// The clients that are connected to this server: reads, watches, and writes on their way to the
/// leader (§4.4).
/// </summary>
public sealed partial class ZooKeeperServer
{
    private readonly Dictionary<NodeId, Channel> _channels = [];
    private readonly Dictionary<ConnectionId, Connection> _connections = [];
    private readonly Dictionary<long, Connection> _served = [];
    private readonly WatchTable _watches = new();
    private readonly SortedSet<long> _heard = [];
    private readonly List<(Connection Connection, Notification Event)> _late = [];
    private ConnectionNumbers _numbers = null!;
    private (NodeId Leader, long Term)? _following;
    private Channel? _toLeader;
    private Instant _leaderKnownAt;

    /// <summary>The number of clients that this server serves.</summary>
    public int Clients => _served.Count;

    /// <summary>The number of notifications that this server has sent since it booted.</summary>
    public int Notifications { get; private set; }

    /// <inheritdoc/>
    protected override void Start()
    {
        _numbers = new ConnectionNumbers(Incarnation);
        _leaderKnownAt = Now;
        After(options.Tick, Tick);
        if (!Rules.NotifyFirst) After(LateBy, SendLate);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case Packet packet:
                Receive(packet, from.Node);
                break;
            case Reset reset when _toLeader?.Id == reset.Connection && _following?.Leader == from.Node:
                LoseLeader();
                break;
            case Reset reset:
                HangUp(new ConnectionId(from.Node, reset.Connection));
                break;
            case Revalidated { IsAlive: true } word when Find(word.Connection) is { Greeting: { } greeting } connection:
                var enough = Math.Max(_wholeFrom, Rules.CatchUpBeforeServing ? greeting.LastZxidSeen : 0);
                WhenApplied(enough, () => Serve(connection, greeting.Session, greeting.Password));
                break;
            case Revalidated word when Find(word.Connection) is { } connection:
                connection.Send(new Expired());
                HangUp(word.Connection);
                break;
            case Synced synced when Find(synced.Connection) is { } connection:
                WhenApplied(
                    synced.Zxid, () => Answer(connection, new ZooKeeperReply(synced.Xid, LastApplied, ErrorCode.Ok)));
                break;
            case Refused refused:
                HangUp(refused.Connection);
                break;
        }
    }

    /// <summary>A client's next request; the first is <see cref="Connect"/>.</summary>
    internal void Take(Connection connection, Request request)
    {
        if (request is Connect greeting)
        {
            var isFollowing = FollowLeader();
            connection.Greeting = greeting;
            _connections[connection.Id] = connection;
            if (isFollowing) PassOn(connection, greeting);
            else HangUp(connection.Id);
            return;
        }

        // A client that sends a request before its session is accepted violates the protocol.
        if (connection.Session == 0)
        {
            HangUp(connection.Id);
            return;
        }

        _heard.Add(connection.Session);
        if (!Rules.ReadsWaitForOwnWrites && Read(connection, request) is { } early)
        {
            connection.Send(early);
            return;
        }

        connection.Add(request);
        Continue(connection);
    }

    /// <summary>
    /// Ends a connection; the session goes on, and the client may come back with it.
    /// </summary>
    internal void HangUp(ConnectionId id)
    {
        if (!_connections.Remove(id, out var connection)) return;
        if (_served.GetValueOrDefault(connection.Session) == connection) _served.Remove(connection.Session);
        _watches.Forget(connection);
        connection.Close();
    }

    private static TimeSpan LateBy => 100.Milliseconds();

    private Connection? Find(ConnectionId id) => _connections.GetValueOrDefault(id);

    private void Receive(Packet packet, NodeId from)
    {
        if (!_channels.TryGetValue(from, out var channel) || packet.Connection > channel.Id)
        {
            if (channel is not null) HangUp(new ConnectionId(from, channel.Id));
            _channels[from] = channel =
                new Channel(packet.Connection, message => Send(from, message), Rules.KeepClientOrder, Incarnation);
        }

        // The first reset may be lost, and a follower would then talk to nobody for the whole term.
        if (!channel.IsOpen) Send(from, new Reset(packet.Connection));

        var id = new ConnectionId(from, channel.Id);
        var content = channel.Take(packet);
        if (content is Forward or ActiveSessions) Lead(content, from, channel);
        if (content is Connect greeting) Take(new Connection(id, channel.Send, channel.Close), greeting);
        else if (content is Request request && Find(id) is { } connection) Take(connection, request);
        if (!channel.IsOpen) HangUp(id);
    }

    private void Serve(Connection connection, long session, long password)
    {
        if (connection.IsOver || connection.Session != 0) return;
        if (Rules.RefuseClosedSessions && LastApplied >= session && !Tree.Sessions.ContainsKey(session))
        {
            connection.Send(new Expired());
            HangUp(connection.Id);
            return;
        }

        if (_served.GetValueOrDefault(session) is { } old) HangUp(old.Id);
        _served[session] = connection;
        connection.Session = session;
        _heard.Add(session);
        connection.Send(new Connected(session, password, connection.Greeting!.Timeout));
    }

    /// <summary>
    /// Answers from this server's own tree; null if the request needs the leader.
    /// </summary>
    private ZooKeeperReply? Read(Connection connection, Request request)
    {
        // No client sees the tree of a fuzzy snapshot before the replay has repaired it (§4.3).
        if (ChecksAssertions) Assert(IsConsistent);
        var reply = new ZooKeeperReply(request.Xid, LastApplied, ErrorCode.Ok);
        switch (request)
        {
            case Ping:
                return reply;
            case SetWatches set:
                Resume(connection, set);
                return reply;
            case Exists exists:
                Watch(exists.Watch, WatchKind.Data, exists.Path);
                return Found(exists.Path);
            case GetData get:
                Watch(get.Watch && Tree[get.Path] is not null, WatchKind.Data, get.Path);
                return Found(get.Path) with { Data = Tree[get.Path]?.Data };
            case GetChildren list:
                if (Tree[list.Path] is null) return Found(list.Path);
                Watch(list.Watch, WatchKind.Children, list.Path);
                return Found(list.Path) with { Children = [.. Tree.Children(list.Path)] };
            case WriteRequest or Sync:
                return null;
            default:
                return reply with { Error = ErrorCode.Unimplemented };
        }

        void Watch(bool isWanted, WatchKind kind, string path)
        {
            if (isWanted) _watches.Add(kind, path, connection);
        }

        ZooKeeperReply Found(string path) =>
            Tree.Stat(path) is { } stat ? reply with { Stat = stat } : reply with { Error = ErrorCode.NoNode };
    }

    /// <summary>
    /// Answers the client of a transaction, if that client is connected to this server.
    /// </summary>
    private void Answer(long zxid, Transaction transaction, ZooKeeperReply reply)
    {
        if (transaction is CreateSessionTxn begin && Find(begin.Connection) is { } newcomer)
            WhenApplied(_wholeFrom, () => Serve(newcomer, zxid, begin.Password));
        if (!_served.TryGetValue(transaction.Session, out var connection)) return;
        Answer(connection, reply);
        if (transaction is CloseSessionTxn && Rules.RefuseClosedSessions) HangUp(connection.Id);
    }

    private void Answer(Connection connection, ZooKeeperReply reply)
    {
        connection.Answer(reply);
        Continue(connection);
    }

    private void Continue(Connection connection)
    {
        connection.SendAnswers(read => Read(connection, read));
        while (connection.NextForLeader() is { } request) PassOn(connection, request);
    }

    private void PassOn(Connection connection, Request request) =>
        _toLeader?.Send(new Forward(connection.Id, connection.Session, request));

    private void Tick()
    {
        if (FollowLeader())
        {
            _toLeader!.Send(new ActiveSessions([.. _heard]));
            _heard.Clear();
        }
        else if (Now - _leaderKnownAt > options.Raft.ElectionTimeoutMax)
        {
            HangUp();
        }

        LookAtSessions();
        After(options.Tick, Tick);
    }

    /// <summary>
    /// Whether this server knows the leader. After a change of leader, all clients must reconnect.
    /// So the new leader learns where they are, and no old request is still on its way.
    /// </summary>
    private bool FollowLeader()
    {
        if (Group.LeaderId is not { } leader) return false;
        _leaderKnownAt = Now;
        if (_following == (leader, Group.CurrentTerm)) return true;
        HangUp();
        _following = (leader, Group.CurrentTerm);
        _toLeader = new Channel(_numbers.Next(), message => Send(leader, message));
        return true;
    }

    private void LoseLeader()
    {
        _following = null;
        _toLeader = null;
        HangUp();
    }

    private void HangUp()
    {
        foreach (var id in _connections.Keys.ToArray()) HangUp(id);
    }

    /// <summary>
    /// Takes over a client's watches from another server. A watch that has missed a change fires at
    /// once, before the client can read the new data.
    /// </summary>
    private void Resume(Connection connection, SetWatches set)
    {
        foreach (var (kind, paths) in (ReadOnlySpan<(WatchKind, IReadOnlyList<string>)>)[
            (WatchKind.Data, set.Data), (WatchKind.Missing, set.Missing), (WatchKind.Children, set.Children)])
        {
            foreach (var path in paths)
            {
                if (Missed(kind, Tree[path], set.LastZxidSeen) is { } missed)
                    Notify([(connection, new Notification(path, missed))]);
                else
                    _watches.Add(kind, path, connection);
            }
        }
    }

    /// <summary>The event that a watch has missed since that zxid; null if there is none.</summary>
    private static EventKind? Missed(WatchKind kind, Znode? znode, long since) => kind switch
    {
        WatchKind.Missing => znode is null ? null : EventKind.Created,
        _ when znode is null => EventKind.Deleted,
        WatchKind.Data => znode.Mzxid > since ? EventKind.DataChanged : null,
        _ => znode.Pzxid > since ? EventKind.ChildrenChanged : null,
    };

    private void Notify(Transaction transaction) => Notify(_watches.Fire(transaction));

    /// <summary>
    /// An event goes out before anything that this server reads from now on (§2.3).
    /// </summary>
    private void Notify(IReadOnlyList<(Connection Connection, Notification Event)> events)
    {
        Notifications += events.Count;
        if (!Rules.NotifyFirst)
        {
            _late.AddRange(events);
        }
        else
        {
            foreach (var (connection, told) in events) connection.Send(told);
        }
    }

    private void SendLate()
    {
        foreach (var (connection, told) in _late) connection.Send(told);
        _late.Clear();
        After(LateBy, SendLate);
    }
}
