using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// The leader's extra work: it turns writes into transactions (§4.1), orders syncs after them, and
/// expires silent sessions (§4.4).
/// </summary>
public sealed partial class ZooKeeperServer
{
    /// <summary>The future state: the tree after all logged writes. Null on a follower.</summary>
    private ZnodeTree? _futureTree;
    private long _leaderTerm;
    private long _lastLoggedZxid;

    private readonly SortedDictionary<long, Lease> _leaseBySession = [];

    /// <summary>
    /// The time at which a silent session expires, and its current connection; the connection is
    /// null while it is unknown.
    /// </summary>
    private sealed record Lease(Instant Until, ConnectionId? Connection);

    /// <summary>
    /// Whether this server leads, and has applied everything that earlier leaders committed.
    /// </summary>
    public bool IsLeading => _futureTree is not null;

    private void HandleAsLeader(Forward forward, NodeId server)
    {
        var (connection, session, request) = forward;
        if (request is Connect greeting) AnswerGreeting(server, connection, greeting);
        else if (!IsCurrentConnection(session, connection)) Send(server, new Refused(connection));
        else if (request is WriteRequest write) ProposeWrite(session, write);
        else OrderSync(server, connection, request.Xid);
    }

    // Writes and syncs

    /// <summary>
    /// Computes what the state will be when the write is applied, and broadcasts that as an
    /// idempotent transaction (§4.1).
    /// </summary>
    private void ProposeWrite(long session, WriteRequest request)
    {
        AssertInvariant(_futureTree!.Sessions.ContainsKey(session));
        var tree = Rules.CheckAgainstPending ? _futureTree : Tree;
        var result = tree.Prepare(session, request);
        var entry = Rules.LogResults ? result : new RequestTxn(session, request.Xid, request);
        var zxid = Broadcast(result, entry);

        // Raft refuses entries while it hands over its leadership. The client's later writes must
        // not overtake this one, so the leader forgets the connection, and refuses them all.
        if (zxid is null) _leaseBySession[session] = _leaseBySession[session] with { Connection = null };
        else if (request is CloseSession) _leaseBySession.Remove(session);
    }

    /// <summary>
    /// Figure 4's atomic broadcast. The entry and its result differ only without
    /// <see cref="ZooKeeperRules.LogResults"/>. Returns the entry's zxid; null if Raft refuses it.
    /// </summary>
    private long? Broadcast(Transaction result, Transaction entry)
    {
        var (zxid, _, isLeader) = Propose(entry);
        if (!isLeader) return null;
        _futureTree!.Apply(zxid, result);
        _lastLoggedZxid = zxid;
        return zxid;
    }

    /// <summary>Places a sync after all writes that are still under way (§4.4).</summary>
    private void OrderSync(NodeId server, ConnectionId connection, long xid)
    {
        var synced = new Synced(connection, xid, _lastLoggedZxid);
        if (Rules.ConfirmLeaderOnSync) ConfirmAndReply(server, connection, () => synced);
        else Send(server, synced with { Zxid = LastApplied });
    }

    /// <summary>A deposed leader may have missed a write, or the end of a session.</summary>
    private void ConfirmAndReply(NodeId server, ConnectionId connection, Func<Message> answer) =>
        LocalRaft.Read(ReadMode.ReadIndex, isLeader => Send(server, isLeader ? answer() : new Refused(connection)));

    // Sessions (§4.4)

    private void AnswerGreeting(NodeId server, ConnectionId connection, Connect greeting)
    {
        if (greeting.Session == 0) BeginSession(connection, greeting);
        else if (TryMoveSession(connection, greeting)) Send(server, new Revalidated(connection, IsAlive: true));
        else ConfirmAndReply(server, connection, () => RejectGreeting(connection, greeting));
    }

    private void BeginSession(ConnectionId connection, Connect greeting)
    {
        // The shift clears the sign bit.
        var password = (long)(Random.NextUInt64() >> 1);
        var transaction = new CreateSessionTxn(Session: 0, Xid: 0, connection, password, greeting.Timeout);
        var zxid = Broadcast(result: transaction, entry: transaction);

        // The zxid becomes the session's number.
        if (zxid is { } session) _leaseBySession[session] = new Lease(Now + greeting.Timeout, connection);
    }

    /// <summary>
    /// Moves a session to another connection; false if the session is over. Greetings may arrive
    /// out of order, so the connection with the highest number wins: it is the client's newest.
    /// Real TCP connections all have the number 0, and among them the last to arrive wins.
    /// </summary>
    private bool TryMoveSession(ConnectionId connection, Connect greeting)
    {
        if (!Rules.RefuseClosedSessions)
            _leaseBySession.TryAdd(greeting.Session, new Lease(Until: new Instant(long.MaxValue), Connection: null));
        else if (!HasSession(_futureTree!, greeting))
            return false;

        var lease = _leaseBySession[greeting.Session];
        var isNewest = connection.Number == 0 || connection.Number > (lease.Connection?.Number ?? 0);
        if (isNewest) _leaseBySession[greeting.Session] = lease with { Connection = connection };
        RenewLease(greeting.Session);
        return true;
    }

    /// <summary>
    /// Answers a client whose session is over or ending. While the committed tree still has the
    /// session, the leader only refuses the connection, because the end may never be committed.
    /// </summary>
    private Message RejectGreeting(ConnectionId connection, Connect greeting) =>
        HasSession(Tree, greeting) ? new Refused(connection) : new Revalidated(connection, IsAlive: false);

    /// <summary>Whether the tree has the client's session.</summary>
    private static bool HasSession(ZnodeTree tree, Connect greeting) =>
        tree.Sessions.GetValueOrDefault(greeting.Session)?.Password == greeting.Password;

    /// <summary>Whether the session is alive, and this is its current connection.</summary>
    private bool IsCurrentConnection(long session, ConnectionId connection)
    {
        if (!Rules.RefuseMovedSessions) return _leaseBySession.ContainsKey(session);
        return _leaseBySession.TryGetValue(session, out var lease) && lease.Connection == connection;
    }

    private void RenewLease(long session)
    {
        if (!_leaseBySession.TryGetValue(session, out var lease)) return;
        if (_futureTree!.Sessions.TryGetValue(session, out var settings))
            _leaseBySession[session] = lease with { Until = Now + settings.Timeout };
    }

    /// <summary>Ends each session that no server has heard from within its timeout.</summary>
    private void ExpireSessions()
    {
        UpdateLeadership();
        if (_futureTree is null) return;
        foreach (var (session, lease) in _leaseBySession.ToArray())
        {
            if (lease.Until > Now) continue;
            Note(new SessionTimedOut(session));
            ProposeWrite(session, new CloseSession(Xid: 0));
        }
    }

    // Leadership

    private void HandleAsLeader(Message message, NodeId server, Channel channel)
    {
        UpdateLeadership();
        if (_futureTree is null)
        {
            channel.Close();
        }
        else if (message is ActiveSessions report)
        {
            foreach (var session in report.Sessions) RenewLease(session);
        }
        else if (message is Forward forward)
        {
            HandleAsLeader(forward, server);
        }
    }

    /// <summary>
    /// A new leader starts once it has applied everything that was committed before. It then gives
    /// every session a full timeout again.
    /// </summary>
    private void UpdateLeadership()
    {
        var (term, isLeader) = Raft.GetState();
        if (!isLeader) _futureTree = null;
        if (!isLeader || term == _leaderTerm) return;
        _leaderTerm = term;
        _futureTree = null;
        LocalRaft.Read(ReadMode.ReadIndex, isConfirmed =>
        {
            if (!isConfirmed) return;
            _futureTree = Tree.Copy();
            _lastLoggedZxid = LastApplied;
            _leaseBySession.Clear();
            foreach (var (number, session) in Tree.Sessions)
                _leaseBySession[number] = new Lease(Now + session.Timeout, Connection: null);
        });
    }
}
