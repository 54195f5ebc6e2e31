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
public sealed class ZooKeeperChecker : IZooKeeperObserver
{
    private readonly Dictionary<long, ulong> _digests = [];
    private readonly ZnodeHistory _past = new();
    private readonly Dictionary<long, long> _lastXids = [];
    private readonly HashSet<long> _over = [];
    private readonly Dictionary<NodeId, Client> _clients = [];
    private long _newestAnswered;

    private sealed class Client
    {
        public Dictionary<long, long> NewestWhenAsked { get; } = [];

        public List<(Watch Watch, Request Read, long Since)> Watches { get; } = [];

        public long AtLeast { get; set; }

        public Property Why { get; set; } = ZooKeeperProperties.MonotonicReads;

        public (long Xid, long Zxid) LastRead { get; set; }

        public NodeId? Server { get; set; }

        public bool HasMoved { get; set; }
    }

    /// <summary>The first broken property; null while all hold.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>The last zxid that any server has applied.</summary>
    public long Newest { get; private set; }

    /// <summary>The number of sessions that have ended.</summary>
    public int SessionsOver => _over.Count;

    /// <summary>
    /// The number of times that a client continued its session at another server.
    /// </summary>
    public int Moves { get; private set; }

    /// <summary>
    /// The number of notifications that arrived right after a reconnect, for changes that the
    /// client had missed.
    /// </summary>
    public int LateEvents { get; private set; }

    /// <summary>Whether replies are checked in full. A missing rule has its own harm.</summary>
    internal bool HasAllRules { get; set; }

    /// <summary>Whether some server has applied the end of the session.</summary>
    internal bool IsOver(long session) => _over.Contains(session);

    void IZooKeeperObserver.Applied(ZooKeeperServer server, long zxid, Transaction transaction)
    {
        if (zxid > Newest) Add(server.Tree, zxid, transaction);
        if (!server.IsConsistent) return;
        if (_digests.TryAdd(zxid, server.Tree.Digest) || _digests[zxid] == server.Tree.Digest) return;
        var path = _past.Paths.Order(StringComparer.Ordinal).LastOrDefault(path => server.Tree[path] != At(path, zxid))
            ?? "/";
        Break(ZooKeeperProperties.SameTree,
            $"{server.Self} has {path} at {Words(server.Tree[path])} after write {zxid}, and another server at {Words(At(path, zxid))}");
    }

    void IZooKeeperObserver.Booted(ZooKeeperClient client) => _clients[client.Self] = new Client();

    void IZooKeeperObserver.Connected(ZooKeeperClient client)
    {
        var known = _clients[client.Self];
        if (known.Server is { } before && before != client.Server) Moves++;
        (known.Server, known.HasMoved) = (client.Server, true);
    }

    void IZooKeeperObserver.Expired(ZooKeeperClient client)
    {
        if (!IsOver(client.Session))
            Break(ZooKeeperProperties.TrueExpiry,
                $"{client.Server} tells {client.Self} that session {client.Session} is over, but it is not");
    }

    void IZooKeeperObserver.Asked(ZooKeeperClient client, Request request) =>
        _clients[client.Self].NewestWhenAsked[request.Xid] = _newestAnswered;

    void IZooKeeperObserver.Told(ZooKeeperClient client)
    {
        if (_clients[client.Self].HasMoved) LateEvents++;
    }

    void IZooKeeperObserver.Answered(ZooKeeperClient client, Request request, ZooKeeperReply reply, Watch? watch)
    {
        var known = _clients[client.Self];
        if (!known.NewestWhenAsked.Remove(request.Xid, out var newestWhenAsked) || reply.Zxid == 0) return;
        if (request is not (WriteRequest or Sync) && reply.Zxid < known.AtLeast)
            Break(known.Why,
                $"{client.Self} must see write {known.AtLeast}, but its server has only reached write {reply.Zxid}");
        if (request is WriteRequest && reply.Zxid <= newestWhenAsked)
            Break(ZooKeeperProperties.LinearizableWrites,
                $"{client.Self}'s write has number {reply.Zxid}, and one that was answered before it began has {newestWhenAsked}");

        if (request is WriteRequest)
        {
            _newestAnswered = Math.Max(_newestAnswered, reply.Zxid);
            Expect(known, reply.Zxid, ZooKeeperProperties.OwnWrites);
            if (known.LastRead.Xid > request.Xid && known.LastRead.Zxid < reply.Zxid)
                Break(ZooKeeperProperties.OwnWrites,
                    $"{client.Self} sent a write and then a read, but the read shows the tree before the write");
            if (known.LastRead.Xid < request.Xid && known.LastRead.Zxid >= reply.Zxid)
                Break(ZooKeeperProperties.ClientOrder,
                    $"{client.Self} sent a read and then a write, but the read shows the tree after the write");
        }

        if (request is not (WriteRequest or Sync)) known.LastRead = (request.Xid, reply.Zxid);
        Expect(known, reply.Zxid, ZooKeeperProperties.MonotonicReads);
        if (request is Sync) Expect(known, newestWhenAsked, ZooKeeperProperties.Sync);
        if (request is GetData && reply.IsOk && At(ZooKeeperClient.PathOf(request), reply.Zxid)?.Data != reply.Data)
            Break(ZooKeeperProperties.RealReads,
                $"{client.Self} read “{reply.Data}” at {ZooKeeperClient.PathOf(request)}, which held other data");

        if (HasAllRules && !_past.IsRight(client.Session, request, reply))
            Break(ZooKeeperProperties.Specification,
                $"{client.Self}'s {request} ends with {reply.Error}, but its reply or effect does not fit the tree");
        known.HasMoved = false;
        LookAtWatches(client, known, reply.Zxid);
        if (watch is { Fired: null } && (reply.IsOk || request is Exists))
            known.Watches.Add((watch, request, reply.Zxid));
    }

    private static void Expect(Client client, long zxid, Property why)
    {
        if (zxid > client.AtLeast) (client.AtLeast, client.Why) = (zxid, why);
    }

    /// <summary>
    /// Before a client sees new data, it must have been notified of every watched change up to
    /// there. A watch must not report a change that has not happened.
    /// </summary>
    private void LookAtWatches(ZooKeeperClient client, Client known, long zxid)
    {
        foreach (var (watch, read, since) in known.Watches)
        {
            if (watch.Fired is { } told && HasAllRules && !_past.HasHappened(told, since))
                Break(ZooKeeperProperties.Specification, $"{client.Self} gets {told}, which has not happened");
            if (watch.Fired is not null || zxid <= since) continue;
            if (_past.FindChange(read, since, zxid) is not { } missed) continue;
            Break(ZooKeeperProperties.NotificationOrder,
                $"{client.Self} sees newer data before it hears that {ZooKeeperClient.PathOf(read)} was {missed}");
        }

        known.Watches.RemoveAll(set => set.Watch.Fired is not null);
    }

    private static string Words(Znode? znode) => znode is null
        ? "no version, for there is none,"
        : $"version {znode.Version} with “{znode.Data}”{(znode.NextSequence > 0 ? $" and {znode.NextSequence} created under it" : "")}";

    /// <summary>
    /// Records a transaction's effect, as seen on the first server that applies it.
    /// </summary>
    private void Add(ZnodeTree tree, long zxid, Transaction transaction)
    {
        Newest = zxid;
        var (session, xid) = (transaction.Session, transaction.Xid);
        if (transaction is CloseSessionTxn)
            _over.Add(session);
        else if (_over.Contains(session) && Changed(transaction).Count > 0)
            Break(ZooKeeperProperties.SessionEnd,
                $"Session {session} has ended, yet its write to {Changed(transaction)[0]} takes effect");
        if (xid > 0 && xid <= _lastXids.GetValueOrDefault(session))
            Break(ZooKeeperProperties.ClientOrder,
                $"The client's request {xid} takes effect after its request {_lastXids[session]}");
        if (xid > 0) _lastXids[session] = xid;
        if (Violation is null && Mistake(transaction) is { } mistake)
            Break(ZooKeeperProperties.LinearizableWrites, mistake);

        if (transaction is CloseSessionTxn close) CheckEphemerals(tree, zxid, close);
        foreach (var path in Changed(transaction)) _past.RecordChange(tree, path, zxid);
    }

    private void CheckEphemerals(ZnodeTree tree, long zxid, CloseSessionTxn close)
    {
        if (tree.Znodes.FirstOrDefault(znode => znode.Value.Owner == close.Session).Key is { } orphan)
            Break(ZooKeeperProperties.Ephemeral, $"{orphan} is still there, and session {close.Session} is over");
        if (close.Paths.FirstOrDefault(path => At(path, zxid - 1)?.Owner != close.Session) is { } other && HasAllRules)
            Break(ZooKeeperProperties.Specification, $"{other} is deleted with a session that does not own it");
    }

    /// <summary>
    /// Says why a transaction does not fit the tree right before it; null if it fits.
    /// </summary>
    private string? Mistake(Transaction transaction)
    {
        var path = Changed(transaction).FirstOrDefault() ?? "/";
        var before = At(path, long.MaxValue);
        return transaction switch
        {
            CreateTxn when before is not null => $"Two clients are told that they created {path}",
            SetDataTxn set when before?.Version != set.Version - 1 =>
                $"{path} went from version {before?.Version} to {set.Version}",
            DeleteTxn when before is null => $"Two clients are told that they deleted {path}",
            _ => null,
        };
    }

    private static IReadOnlyList<string> Changed(Transaction transaction) => transaction switch
    {
        CreateTxn create => [create.Path],
        SetDataTxn set => [set.Path],
        DeleteTxn delete => [delete.Path],
        CloseSessionTxn close => close.Paths,
        _ => [],
    };

    private Znode? At(string path, long zxid) => _past.At(path, zxid);

    private void Break(Property property, string how) => Violation ??= new Violation(property, $"{how}.");
}
