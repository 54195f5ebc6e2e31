using System.Runtime.CompilerServices;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>The state of a client's session.</summary>
public enum SessionState
{
    /// <summary>
    /// The client is looking for a server. A client that leads something must stop acting as the
    /// leader now, because <see cref="Expired"/> comes too late.
    /// </summary>
    Disconnected,

    /// <summary>A server answers it.</summary>
    Connected,

    /// <summary>
    /// The session is over; <see cref="ZooKeeperClient.BeginSession"/> begins another one.
    /// </summary>
    Expired,
}

/// <summary>
/// Waits for one event. Give it to a read; it is used up when the event has come.
/// </summary>
public sealed class Watch
{
    private readonly TaskCompletionSource<Notification> _event = new();

    /// <summary>
    /// The event, when it comes. If the session ends first, it is
    /// <see cref="EventKind.SessionExpired"/>.
    /// </summary>
    public Task<Notification> Event => _event.Task;

    /// <summary>The event; null until it has come.</summary>
    internal Notification? FiredEvent => Event.IsCompleted ? Event.GetAwaiter().GetResult() : null;

    internal void Fire(Notification notification) => _event.TrySetResult(notification);
}

/// <summary>
/// ZooKeeper's client library (§2, §4.4). Its session moves from server to server, and watches are
/// set again after a move. Requests are sent without waiting and are answered in order. A request
/// that was in flight when a connection ended is not resent, and its outcome is unknown.
/// </summary>
/// <param name="servers">The servers, in the order in which the client tries them.</param>
/// <param name="options">Its session's timeout.</param>
/// <param name="script">The script that it runs when it boots; none when left out.</param>
public sealed partial class ZooKeeperClient(
    IReadOnlyList<NodeId> servers, ZooKeeperOptions options, Func<ZooKeeperClient, Task>? script = null)
    : ScriptedProcess<ZooKeeperClient>
{
    /// <summary>ZooKeeper reserves this xid for <see cref="SetWatches"/>.</summary>
    private const long WatchesXid = -8;

    private readonly Queue<OpenRequest> _unsentRequests = [];
    private readonly List<OpenRequest> _sentRequests = [];
    private readonly Dictionary<(WatchKind Kind, string Path), List<Watch>> _watches = [];
    private ConnectionNumbers _connectionNumbers = null!;
    private Channel? _channel;

    /// <summary>The index of its current server; −1 before the first connection.</summary>
    private int _serverIndex = -1;
    private long _password;
    private long _lastXid;
    private Instant _lastSentAt;
    private Instant _lastHeardAt;

    private sealed record OpenRequest(Request Request, Watch? Watch, TaskCompletionSource<ZooKeeperReply> Reply);

    /// <summary>The session's number; 0 while there is none.</summary>
    public long Session { get; private set; }

    /// <summary>Whether a server answers it.</summary>
    public SessionState State { get; private set; }

    /// <summary>The server that it is connected to, or tries to reach.</summary>
    public NodeId Server => servers[Math.Max(0, _serverIndex)];

    /// <summary>
    /// The latest zxid that it has seen. A server that is behind this does not serve it.
    /// </summary>
    public long LastZxidSeen { get; private set; }

    // Requests (§2.2, §2.3)

    /// <summary>
    /// Sends one of §2.2's requests: create, delete, exists, getData, setData, getChildren or sync.
    /// Their signatures are in <c>Scenarios/ZooKeeperClient.Calls.cs</c>. It doesn't wait for
    /// earlier replies. The server answers reads itself, and forwards writes to the leader: see
    /// <see cref="ZooKeeperServer.OnRequest"/>.
    /// </summary>
    private Task<ZooKeeperReply> SubmitRequest(Request request, Watch? watch)
    {
        var pending = new OpenRequest(request, watch, new());
        if (State == SessionState.Expired) FailRequest(pending, ErrorCode.SessionExpired);
        else if (State == SessionState.Connected) SendRequest(pending);
        else _unsentRequests.Enqueue(pending);
        return pending.Reply.Task;
    }

    private void SendRequest(OpenRequest pending)
    {
        _sentRequests.Add(pending);
        SendToServer(pending.Request);
    }

    private void SendToServer(Request request)
    {
        _lastSentAt = Now;
        _channel!.Send(request);
    }

    private long TakeNextXid() => ++_lastXid;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Reset reset && reset.Connection == _channel?.Id) Disconnect();
        if (message is not Packet packet || _channel is not { } channel || packet.Connection != channel.Id) return;

        var content = channel.AcceptPacket(packet);
        if (!channel.IsOpen) Disconnect();
        if (content is null) return;

        _lastHeardAt = Now;
        switch (content)
        {
            case Connected connected:
                ResumeSession(connected);
                break;
            case Expired:
                Announce(new ExpiryHeard());
                EndSession();
                break;
            case Notification notification:
                Announce(new NotificationHeard());
                FireWatches(notification);
                break;
            case ZooKeeperReply reply:
                OnReply(reply);
                break;
        }
    }

    private void OnReply(ZooKeeperReply reply)
    {
        LastZxidSeen = Math.Max(LastZxidSeen, reply.Zxid);
        var index = _sentRequests.FindIndex(pending => pending.Request.Xid == reply.Xid);
        if (index < 0) return;
        var pending = _sentRequests[index];
        _sentRequests.RemoveAt(index);
        CompleteRequest(pending, reply);
        if (pending.Request is CloseSession) EndSession();
    }

    private void CompleteRequest(OpenRequest pending, ZooKeeperReply reply)
    {
        if (pending.Watch is { } watch && WatchKindOf(pending.Request, reply) is { } kind)
        {
            var key = (kind, PathOf(pending.Request));
            if (!_watches.ContainsKey(key)) _watches[key] = [];
            _watches[key].Add(watch);
            _newestWatch = key;
        }

        pending.Reply.TrySetResult(reply);

        // No server will ever fire the watch of a session that is over.
        if (reply.Error == ErrorCode.SessionExpired)
            pending.Watch?.Fire(new Notification("", EventKind.SessionExpired));
    }

    private void FailRequests(List<OpenRequest> requests, ErrorCode error)
    {
        OpenRequest[] failedRequests = [.. requests];
        requests.Clear();
        foreach (var pending in failedRequests) FailRequest(pending, error);
    }

    private void FailRequest(OpenRequest pending, ErrorCode error) =>
        CompleteRequest(pending, new ZooKeeperReply(pending.Request.Xid, Zxid: 0, error));

    // Watches (§2.1)

    /// <summary>The watch that a server has set with this answer; null for none.</summary>
    private static WatchKind? WatchKindOf(Request request, ZooKeeperReply reply) => (request, reply.Error) switch
    {
        (Exists { Watch: true }, ErrorCode.NoNode) => WatchKind.Missing,
        (Exists { Watch: true } or GetData { Watch: true }, ErrorCode.Ok) => WatchKind.Data,
        (GetChildren { Watch: true }, ErrorCode.Ok) => WatchKind.Children,
        _ => null,
    };

    /// <summary>The path that a request is about; the root if it has none.</summary>
    internal static string PathOf(Request request) => request switch
    {
        Create create => create.Path,
        Delete delete => delete.Path,
        SetData set => set.Path,
        Exists exists => exists.Path,
        GetData get => get.Path,
        GetChildren list => list.Path,
        _ => "/",
    };

    private void FireWatches(Notification notification)
    {
        WatchKind[] kinds = notification.Kind switch
        {
            EventKind.ChildrenChanged => [WatchKind.Children],
            EventKind.Deleted => [WatchKind.Data, WatchKind.Missing, WatchKind.Children],
            _ => [WatchKind.Data, WatchKind.Missing],
        };
        foreach (var kind in kinds)
        {
            if (!_watches.Remove((kind, notification.Path), out var watches)) continue;
            foreach (var watch in watches) watch.Fire(notification);
        }
    }

    // The session (§4.4)

    /// <inheritdoc/>
    protected override void Start()
    {
        _connectionNumbers = new ConnectionNumbers(Incarnation);
        ConnectToNext();
        KeepAlive();
        if (script is not null) Do(script);
    }

    /// <summary>
    /// Starts a new session after the old one has ended. The new session owns none of the old one's
    /// znodes.
    /// </summary>
    public void BeginSession()
    {
        if (State != SessionState.Expired) return;
        State = SessionState.Disconnected;
        Session = 0;
        _password = 0;
        ConnectToNext();
    }

    /// <summary>Leaves its server for the next one, as if it were gone.</summary>
    public void Move() => Disconnect();

    /// <summary>Tries the next server. The session lives on across connections (§4.4).</summary>
    private void ConnectToNext()
    {
        _serverIndex = _serverIndex < 0 ? 0 : (_serverIndex + 1) % servers.Count;
        var server = Server;
        var channel = new Channel(_connectionNumbers.Next(), message => Send(server, message));
        _channel = channel;
        _lastHeardAt = Now;
        SendToServer(new Connect(Session, _password, options.SessionTimeout, LastZxidSeen));

        // Give up on this server if it has not accepted the session by then.
        After(options.SessionTimeout / 3, () =>
        {
            if (_channel == channel && State == SessionState.Disconnected) Disconnect();
        });
    }

    /// <summary>
    /// A server has accepted the session. The client sets its watches again before it reads
    /// anything (§4.4).
    /// </summary>
    private void ResumeSession(Connected connected)
    {
        Session = connected.Session;
        _password = connected.Password;
        State = SessionState.Connected;
        RecordEvent(new SessionResumed(Server));

        if (_watches.Count > 0)
        {
            var dataPaths = ListWatchedPaths(WatchKind.Data);
            var missingPaths = ListWatchedPaths(WatchKind.Missing);
            var parentPaths = ListWatchedPaths(WatchKind.Children);
            SendToServer(new SetWatches(WatchesXid, LastZxidSeen, dataPaths, missingPaths, parentPaths));
        }

        while (State == SessionState.Connected && _unsentRequests.TryDequeue(out var pending)) SendRequest(pending);

        List<string> ListWatchedPaths(WatchKind kind) =>
            [.. _watches.Keys.Where(watch => watch.Kind == kind).Select(watch => watch.Path)];
    }

    /// <summary>
    /// Ends the connection, and tries the next server after a short pause. The outcome of requests
    /// in flight is unknown.
    /// </summary>
    private void Disconnect()
    {
        var channel = _channel!;
        channel.Close();
        if (State == SessionState.Expired) return;
        if (State == SessionState.Connected) RecordEvent("disconnected");
        State = SessionState.Disconnected;
        FailRequests(_sentRequests, ErrorCode.ConnectionLoss);
        After(Random.Next(1.Milliseconds(), 20.Milliseconds()), () =>
        {
            if (_channel == channel && State == SessionState.Disconnected) ConnectToNext();
        });
    }

    private void EndSession()
    {
        State = SessionState.Expired;
        RecordEvent(new SessionEnded());
        _channel!.Close();

        List<OpenRequest> requests = [.. _sentRequests, .. _unsentRequests];
        _unsentRequests.Clear();
        Watch[] watches = [.. _watches.Values.SelectMany(watchesOfPath => watchesOfPath)];
        _watches.Clear();
        _sentRequests.Clear();

        FailRequests(requests, ErrorCode.SessionExpired);
        foreach (var watch in watches) watch.Fire(new Notification("", EventKind.SessionExpired));
    }

    /// <summary>
    /// Pings after sending nothing for a third of the timeout. Moves to another server after
    /// hearing nothing for two thirds (§4.4).
    /// </summary>
    private void KeepAlive()
    {
        var timeout = options.SessionTimeout;
        if (State == SessionState.Connected)
        {
            if (Now - _lastHeardAt >= timeout * 2 / 3) Disconnect();
            else if (Now - _lastSentAt >= timeout / 3) SendToServer(new Ping(TakeNextXid()));
        }

        // Check four times per ping interval.
        After(timeout / 12, KeepAlive);
    }

    // For programs, and for reports of what a client waits for

    /// <summary>
    /// Sends a request to a machine outside ZooKeeper, and retries until it answers.
    /// </summary>
    public Task<TReply> CallOutside<TReply>(NodeId machine, Message request) where TReply : Message =>
        CallWithRetry<TReply>(machine, request, 100.Milliseconds());

    /// <inheritdoc cref="CallOutside{TReply}(NodeId, Message)"/>
    [OverloadResolutionPriority(-1)]
    public Task<TReply> CallOutside<TReply>(NodeId machine, IRequest<TReply> request) where TReply : Message =>
        CallOutside<TReply>(machine, (Message)request);

    /// <summary>The number of requests that are waiting for a reply.</summary>
    public int OpenRequests => _sentRequests.Count + _unsentRequests.Count;

    /// <summary>The request that has waited longest; null for none.</summary>
    internal Request? OldestRequest => _sentRequests.Concat(_unsentRequests).FirstOrDefault()?.Request;

    /// <summary>The path of its newest watch; null if that has fired, or there is none.</summary>
    internal string? WatchedPath => _watches.ContainsKey(_newestWatch) ? _newestWatch.Path : null;

    private (WatchKind Kind, string Path) _newestWatch;

    /// <summary>The epochs of the simple locks that this client's scripts have taken.</summary>
    internal HashSet<long> TakenLockEpochs { get; } = [];
}
