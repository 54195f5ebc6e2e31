using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>A message on a connection, with its sequence number.</summary>
/// <param name="Connection">The number of the connection between the two machines.</param>
/// <param name="Number">The sequence number, from 1.</param>
/// <param name="Content">The message.</param>
/// <param name="Incarnation">
/// The incarnation of the server that has accepted the connection; 0 until the sender knows it.
/// </param>
public sealed record Packet(long Connection, long Number, Message Content, long Incarnation = 0) : Message;

/// <summary>The connection is over.</summary>
public sealed record Reset(long Connection) : Message;

/// <summary>Numbers a machine's connections in increasing order, even across reboots.</summary>
/// <param name="incarnation">Distinguishes this process from earlier ones on the machine.</param>
internal sealed class ConnectionNumbers(long incarnation)
{
    private const int MaxConnectionsPerBoot = 1_000_000;

    private long _lastNumber = incarnation * MaxConnectionsPerBoot;

    public long Next() => ++_lastNumber;
}

/// <summary>
/// One end of an ordered connection, like TCP's, on a network that loses, duplicates and delays
/// messages. Each message arrives once and in order. A gap ends the connection.
/// </summary>
/// <param name="id">Its number: greater than those of the connections before it.</param>
/// <param name="send">Sends a message to the other end.</param>
/// <param name="keepsOrder">If false, every packet is accepted in any order.</param>
/// <param name="serverIncarnation">The server's incarnation; 0 at the end that connects.</param>
internal sealed class Channel(long id, Action<Message> send, bool keepsOrder = true, long serverIncarnation = 0)
{
    private long _serverIncarnation = serverIncarnation;
    private long _lastSentNumber;
    private long _lastReceivedNumber;

    public long Id => id;

    public bool IsOpen { get; private set; } = true;

    public void Send(Message content)
    {
        if (!IsOpen) return;
        _lastSentNumber++;
        send(new Packet(id, _lastSentNumber, content, _serverIncarnation));
    }

    /// <summary>The packet's content if it is next in order; otherwise null.</summary>
    public Message? AcceptPacket(Packet packet)
    {
        if (!IsOpen || packet.Connection != id) return null;

        // A late copy of the first packet may open the same connection again at a server that has
        // rebooted. The two ends then disagree about the server's incarnation, and must close. An
        // incarnation of 0 means that it is not known yet.
        if (_serverIncarnation == 0) _serverIncarnation = packet.Incarnation;
        if (packet.Incarnation != 0 && packet.Incarnation != _serverIncarnation) Close();
        if (!IsOpen) return null;

        if (!keepsOrder) return packet.Content;
        if (packet.Number <= _lastReceivedNumber) return null;

        _lastReceivedNumber++;
        if (packet.Number == _lastReceivedNumber) return packet.Content;

        // A packet is missing.
        Close();
        return null;
    }

    public void Close()
    {
        if (!IsOpen) return;
        IsOpen = false;
        send(new Reset(id));
    }
}

/// <summary>
/// A server's view of one client, with the client's unanswered requests in order.
/// </summary>
/// <param name="id">Names the connection.</param>
/// <param name="send">Sends the client something, after all that was sent before.</param>
/// <param name="close">Hangs up.</param>
internal sealed class Connection(ConnectionId id, Action<Message> send, Action close)
{
    private readonly Queue<OpenRequest> _openRequests = [];
    private readonly Queue<Request> _requestsForLeader = [];
    private bool _isSyncing;

    private sealed class OpenRequest(Request request)
    {
        public Request Request => request;

        public ZooKeeperReply? Reply { get; set; }
    }

    public ConnectionId Id => id;

    /// <summary>The client's first request.</summary>
    public Connect? ConnectRequest { get; set; }

    /// <summary>The client's session, from the moment that it is served; 0 before.</summary>
    public long Session { get; set; }

    public bool IsClosed { get; private set; }

    public void Send(Message message)
    {
        if (!IsClosed) send(message);
    }

    public void Close()
    {
        if (IsClosed) return;
        IsClosed = true;
        close();
    }

    public void EnqueueRequest(Request request)
    {
        _openRequests.Enqueue(new OpenRequest(request));
        if (request is WriteRequest or Sync) _requestsForLeader.Enqueue(request);
    }

    /// <summary>
    /// The next request for the leader; null if there is none. Requests wait behind an open sync.
    /// Otherwise, after “sync, read, write”, the write could be applied while the read still waits.
    /// </summary>
    public Request? TakeRequestForLeader()
    {
        if (IsClosed || _isSyncing || !_requestsForLeader.TryDequeue(out var request)) return null;
        _isSyncing = request is Sync;
        return request;
    }

    /// <summary>
    /// Stores a reply that needed the leader. It is sent after the replies to all earlier requests.
    /// </summary>
    public void StoreReply(ZooKeeperReply reply)
    {
        foreach (var pending in _openRequests)
        {
            if (pending.Request.Xid != reply.Xid || pending.Reply is not null) continue;
            pending.Reply = reply;
            return;
        }
    }

    /// <summary>Sends the replies that are ready, in the order of the requests.</summary>
    /// <param name="answerLocally">Returns null if this server cannot answer alone.</param>
    public void SendReadyReplies(Func<Request, ZooKeeperReply?> answerLocally)
    {
        while (!IsClosed && _openRequests.TryPeek(out var pending))
        {
            var reply = pending.Reply ?? answerLocally(pending.Request);
            if (reply is null) return;

            _openRequests.Dequeue();
            if (pending.Request is Sync) _isSyncing = false;
            Send(reply);
        }
    }
}
