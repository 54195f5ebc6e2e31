using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// Checks ZooKeeper's guarantees (§2.3) from outside while servers and clients work. Writes are
/// linearizable. Each client's requests are executed in order. A client's view never goes back, and
/// includes its own writes. A notification arrives before the data that it announces. A read after
/// a sync is not stale. It also checks the two invariants behind these: all trees are equal at the
/// same zxid, and an ended session changes nothing. Each reply must fit the tree at its zxid, and
/// the end of a session must delete exactly that session's znodes.
/// </summary>
public sealed class ZooKeeperChecker
{
    private readonly Dictionary<long, ulong> _digestByZxid = [];
    private readonly ZnodeHistory _history = new();
    private readonly Dictionary<long, long> _lastXidBySession = [];
    private readonly HashSet<long> _endedSessions = [];
    private readonly Dictionary<Process, ClientState> _clients = [];
    private long _newestAnsweredZxid;

    private sealed record PendingWatch(Watch Watch, Request Read, long SinceZxid);

    private sealed class ClientState
    {
        public List<PendingWatch> Watches { get; } = [];

        /// <summary>The client's next read must see at least this write.</summary>
        public long MinZxid { get; set; }

        /// <summary>The property that an older read would break.</summary>
        public Property MinZxidReason { get; set; } = ZooKeeperProperties.MonotonicReads;

        public (long Xid, long Zxid) LastRead { get; set; }

        public NodeId? Server { get; set; }

        public bool HasJustConnected { get; set; }
    }

    /// <summary>The first broken property; null while all hold.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>The last zxid that any server has applied.</summary>
    public long NewestZxid { get; private set; }

    /// <summary>The number of sessions that have ended.</summary>
    public int EndedSessionCount => _endedSessions.Count;

    /// <summary>
    /// The number of times that a client continued its session at another server.
    /// </summary>
    public int SessionMoveCount { get; private set; }

    /// <summary>
    /// The number of notifications that arrived right after a reconnect, for changes that the
    /// client had missed.
    /// </summary>
    public int LateEvents { get; private set; }

    /// <summary>
    /// Whether all rules are on. Only then are replies checked against the whole specification, so
    /// that a run without a rule reports the harm that this rule prevents.
    /// </summary>
    internal bool HasAllRules { get; set; }

    /// <summary>Whether some server has applied the end of the session.</summary>
    internal bool HasSessionEnded(long session) => _endedSessions.Contains(session);

    /// <summary>Begins to watch the servers and clients of a run.</summary>
    internal void Watch(Simulation run) => run
        .Observe<TransactionApplied>(
            (server, applied) => OnApplied((ZooKeeperServer)server, applied.Zxid, applied.Transaction))
        .Observe<RequestCall>((client, call) => OnRequest(run, (ZooKeeperClient)client, call))
        .Observe<SessionResumed>((client, resumed) => OnConnected(StateOf(client), resumed.Server))
        .Observe<SessionEnded>((client, _) => _clients.Remove(client))
        .Observe<ExpiryHeard>((client, _) => OnExpired((ZooKeeperClient)client))
        .Observe<NotificationHeard>((client, _) => LateEvents += StateOf(client).HasJustConnected ? 1 : 0);

    /// <summary>Each boot and each session of a client begins with a new state.</summary>
    private ClientState StateOf(Process client)
    {
        if (!_clients.ContainsKey(client)) _clients[client] = new ClientState();
        return _clients[client];
    }

    private void OnApplied(ZooKeeperServer server, long zxid, Transaction transaction)
    {
        if (zxid > NewestZxid) RecordTransaction(server.Tree, zxid, transaction);
        if (!server.IsConsistent) return;

        _digestByZxid.TryAdd(zxid, server.Tree.Digest);
        if (_digestByZxid[zxid] == server.Tree.Digest) return;

        var paths = _history.Paths.Order(StringComparer.Ordinal);
        var differingPath = paths.LastOrDefault(path => server.Tree[path] != ZnodeAt(path, zxid)) ?? "/";
        ReportViolation(ZooKeeperProperties.SameTree,
            $"{server.Self} has {differingPath} at {DescribeZnode(server.Tree[differingPath])} after write {zxid}, "
            + $"and another server at {DescribeZnode(ZnodeAt(differingPath, zxid))}");
    }

    private void OnConnected(ClientState state, NodeId server)
    {
        if (state.Server is { } previousServer && previousServer != server) SessionMoveCount++;
        state.Server = server;
        state.HasJustConnected = true;
    }

    private void OnExpired(ZooKeeperClient client)
    {
        if (!HasSessionEnded(client.Session))
            ReportViolation(ZooKeeperProperties.TrueExpiry,
                $"{client.Server} tells {client.Self} that session {client.Session} is over, but it is not");
    }

    private void OnRequest(Simulation run, ZooKeeperClient client, RequestCall call)
    {
        var precedingZxid = _newestAnsweredZxid;
        var eventCount = run.Events;
        call.OnReturn += reply =>
        {
            if (reply is { Zxid: 0, Error: ErrorCode.ConnectionLoss or ErrorCode.SessionExpired }) return;

            // A client that answers from a cache of its own may not know the zxid. Its answer is
            // good if it was still right at the last write that the client must see.
            var current = reply with { Zxid = Math.Max(reply.Zxid, StateOf(client).MinZxid) };
            var isFromCache = run.Events == eventCount && call.Request is not (WriteRequest or Sync);
            if (isFromCache && _history.IsCorrectReply(client.Session, call.Request, current)) reply = current;
            CheckReply(client, call, reply, precedingZxid);
        };
    }

    /// <param name="precedingZxid">The newest write that was answered before the call began.</param>
    private void CheckReply(ZooKeeperClient client, RequestCall call, ZooKeeperReply reply, long precedingZxid)
    {
        var (request, watch) = call;
        var state = StateOf(client);
        if (request is WriteRequest) CheckWrite(client, request, reply, precedingZxid);
        else if (request is not Sync) CheckRead(client, request, reply);

        RaiseMinZxid(state, reply.Zxid, ZooKeeperProperties.MonotonicReads);
        if (request is Sync) RaiseMinZxid(state, precedingZxid, ZooKeeperProperties.Sync);

        if (HasAllRules && !_history.IsCorrectReply(client.Session, request, reply))
            ReportViolation(ZooKeeperProperties.Specification,
                $"{client.Self}'s {request} ends with {reply.Error}, but its reply or effect does not fit the tree");

        state.HasJustConnected = false;
        CheckWatches(client, state, reply.Zxid);

        // A failed read sets no watch, except for Exists, which then waits for the creation.
        if (watch is { FiredEvent: null } && (reply.IsOk || request is Exists))
            state.Watches.Add(new(watch, request, reply.Zxid));
    }

    private void CheckWrite(ZooKeeperClient client, Request request, ZooKeeperReply reply, long precedingZxid)
    {
        if (reply.Zxid <= precedingZxid)
            ReportViolation(ZooKeeperProperties.LinearizableWrites,
                $"{client.Self}'s write has number {reply.Zxid}, "
                + $"and one that was answered before it began has {precedingZxid}");

        var state = StateOf(client);
        _newestAnsweredZxid = Math.Max(_newestAnsweredZxid, reply.Zxid);
        RaiseMinZxid(state, reply.Zxid, ZooKeeperProperties.OwnWrites);

        if (state.LastRead.Xid > request.Xid && state.LastRead.Zxid < reply.Zxid)
            ReportViolation(ZooKeeperProperties.OwnWrites,
                $"{client.Self} sent a write and then a read, but the read shows the tree before the write");
        if (state.LastRead.Xid < request.Xid && state.LastRead.Zxid >= reply.Zxid)
            ReportViolation(ZooKeeperProperties.ClientOrder,
                $"{client.Self} sent a read and then a write, but the read shows the tree after the write");
    }

    private void CheckRead(ZooKeeperClient client, Request request, ZooKeeperReply reply)
    {
        var state = StateOf(client);
        if (reply.Zxid < state.MinZxid)
            ReportViolation(state.MinZxidReason,
                $"{client.Self} must see write {state.MinZxid}, but its server has only reached write {reply.Zxid}");
        state.LastRead = (request.Xid, reply.Zxid);

        if (request is GetData read && reply.IsOk && ZnodeAt(read.Path, reply.Zxid)?.Data != reply.Data)
            ReportViolation(ZooKeeperProperties.RealReads,
                $"{client.Self} read “{reply.Data}” at {read.Path}, which held other data");
    }

    private static void RaiseMinZxid(ClientState client, long zxid, Property reason)
    {
        if (zxid <= client.MinZxid) return;
        client.MinZxid = zxid;
        client.MinZxidReason = reason;
    }

    /// <summary>
    /// Before a client sees new data, it must have been notified of every watched change up to
    /// there. A watch must not report a change that has not happened.
    /// </summary>
    private void CheckWatches(ZooKeeperClient client, ClientState state, long zxid)
    {
        foreach (var (watch, read, sinceZxid) in state.Watches)
        {
            if (watch.FiredEvent is { } notification && HasAllRules && !_history.HasHappened(notification, sinceZxid))
                ReportViolation(ZooKeeperProperties.Specification,
                    $"{client.Self} gets {notification}, which has not happened");
            if (watch.FiredEvent is not null || zxid <= sinceZxid) continue;
            if (_history.FindChange(read, sinceZxid, zxid) is not { } change) continue;
            ReportViolation(ZooKeeperProperties.NotificationOrder,
                $"{client.Self} sees newer data before it hears that {ZooKeeperClient.PathOf(read)} was {change}");
        }

        state.Watches.RemoveAll(pending => pending.Watch.FiredEvent is not null);
    }

    private static string DescribeZnode(Znode? znode)
    {
        if (znode is null) return "no version, for there is none,";
        var childrenNote = znode.NextSequence > 0 ? $" and {znode.NextSequence} created under it" : "";
        return $"version {znode.Version} with “{znode.Data}”{childrenNote}";
    }

    /// <summary>
    /// Records a transaction's effect, as seen on the first server that applies it.
    /// </summary>
    private void RecordTransaction(ZnodeTree tree, long zxid, Transaction transaction)
    {
        NewestZxid = zxid;
        var session = transaction.Session;
        var xid = transaction.Xid;
        if (transaction is CloseSessionTxn)
            _endedSessions.Add(session);
        else if (_endedSessions.Contains(session) && ChangedPathsOf(transaction).Count > 0)
            ReportViolation(ZooKeeperProperties.SessionEnd,
                $"Session {session} has ended, yet its write to {ChangedPathsOf(transaction)[0]} takes effect");

        // The start and the expiry of a session have xid 0: they are no numbered requests.
        if (xid > 0 && xid <= _lastXidBySession.GetValueOrDefault(session))
            ReportViolation(ZooKeeperProperties.ClientOrder,
                $"The client's request {xid} takes effect after its request {_lastXidBySession[session]}");
        if (xid > 0) _lastXidBySession[session] = xid;

        if (Violation is null && FindMistake(transaction) is { } mistake)
            ReportViolation(ZooKeeperProperties.LinearizableWrites, mistake);

        if (transaction is CloseSessionTxn close) CheckEphemerals(tree, zxid, close);
        foreach (var path in ChangedPathsOf(transaction)) _history.RecordChange(tree, path, zxid);
    }

    private void CheckEphemerals(ZnodeTree tree, long zxid, CloseSessionTxn close)
    {
        var orphan = tree.Znodes.FirstOrDefault(znode => znode.Value.Owner == close.Session).Key;
        if (orphan is not null)
            ReportViolation(ZooKeeperProperties.Ephemeral,
                $"{orphan} is still there, and session {close.Session} is over");

        var foreignPath = close.Paths.FirstOrDefault(path => ZnodeAt(path, zxid - 1)?.Owner != close.Session);
        if (foreignPath is not null && HasAllRules)
            ReportViolation(ZooKeeperProperties.Specification,
                $"{foreignPath} is deleted with a session that does not own it");
    }

    /// <summary>
    /// Says why a transaction does not fit the tree right before it; null if it fits.
    /// </summary>
    private string? FindMistake(Transaction transaction)
    {
        var path = ChangedPathsOf(transaction).FirstOrDefault() ?? "/";

        // The history does not have this transaction yet, so its newest state is the one before.
        var before = ZnodeAt(path, long.MaxValue);
        return transaction switch
        {
            CreateTxn when before is not null => $"Two creates of {path} succeed",
            SetDataTxn set when before?.Version != set.Version - 1 =>
                $"{path} went from version {before?.Version} to {set.Version}",
            DeleteTxn when before is null => $"Two deletes of {path} succeed",
            _ => null,
        };
    }

    private static IReadOnlyList<string> ChangedPathsOf(Transaction transaction) => transaction switch
    {
        CreateTxn create => [create.Path],
        SetDataTxn set => [set.Path],
        DeleteTxn delete => [delete.Path],
        CloseSessionTxn close => close.Paths,
        _ => [],
    };

    private Znode? ZnodeAt(string path, long zxid) => _history.ZnodeAt(path, zxid);

    private void ReportViolation(Property property, string message) =>
        Violation ??= new Violation(property, $"{message}.");
}
