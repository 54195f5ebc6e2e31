using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// The contents of a snapshot. Writes continue while it is taken, so this tree may never have
/// existed (§4.3).
/// </summary>
/// <param name="Znodes">The znodes by path, each as it was when the snapshot reached it.</param>
/// <param name="Until">
/// The last zxid that the snapshot may include. The tree is consistent once that zxid is applied.
/// </param>
public sealed record ZooKeeperState(
    IReadOnlyDictionary<string, Znode> Znodes, IReadOnlyDictionary<long, Session> Sessions, long Until);

/// <summary>
/// A server: the replicated database of Figure 4, above Raft. All servers apply the same
/// transactions in the same order, and each answers its clients' reads from its own tree. The other
/// parts of this class handle clients' requests, their connections, and the leader's work.
/// </summary>
/// <param name="options">Timing and rules.</param>
public sealed partial class ZooKeeperServer(ZooKeeperOptions options) : ReplicatedService<Transaction, ZooKeeperState>
{
    private readonly List<(long Zxid, Action Action)> _deferredActions = [];

    /// <summary>Its own copy of the tree, which may be behind.</summary>
    public ZnodeTree Tree { get; private set; } = new();

    private ZooKeeperRules Rules => options.Rules;

    private RaftServer LocalRaft => (RaftServer)Raft;

    /// <inheritdoc/>
    protected override bool AreAllRulesOn => Rules == ZooKeeperRules.All && HasSoundLog;

    /// <summary>
    /// Applies a transaction that the atomic broadcast delivers, in the same order on every server
    /// (§4.2). No read happens until its notifications are sent (§4.4).
    /// </summary>
    protected override Message Apply(long zxid, Transaction transaction)
    {
        // Only a leader without the rule LogResults logs a request instead of its result.
        if (transaction is RequestTxn rawRequest) transaction = Tree.Prepare(rawRequest.Session, rawRequest.Request);

        AssertInvariant(zxid <= _consistentFromZxid || MatchesTree(transaction));
        Tree.Apply(zxid, transaction);
        Announce(new TransactionApplied(zxid, transaction));
        SendNotifications(_watches.FireWatches(transaction));

        var reply = CreateReply(zxid, transaction);
        AnswerClient(zxid, transaction, reply);
        RunDueActions(zxid);
        if (options.MaxRaftState is { } maxBytes && Raft.LogBytes >= maxBytes) BeginSnapshot();
        return reply;
    }

    /// <summary>
    /// The leader computed the transaction from the state that this tree now has (§4.1). Only the
    /// replay over a fuzzy snapshot finds another state.
    /// </summary>
    private bool MatchesTree(Transaction transaction) => transaction switch
    {
        CreateTxn create => Tree[create.Path] is null && Tree[ZnodeTree.ParentOf(create.Path)] is not null,
        SetDataTxn set => Tree[set.Path]?.Version == set.Version - 1,
        DeleteTxn delete => Tree[delete.Path] is not null && Tree.ChildrenOf(delete.Path).Count == 0,
        _ => true,
    };

    private ZooKeeperReply CreateReply(long zxid, Transaction transaction) =>
        new(transaction.Xid, zxid, transaction is ErrorTxn failure ? failure.Error : ErrorCode.Ok)
        {
            Path = (transaction as CreateTxn)?.Path,
            Stat = transaction is SetDataTxn set ? Tree.StatOf(set.Path) : null,
        };

    private void RunWhenApplied(long zxid, Action action)
    {
        if (LastApplied >= zxid) action();
        else _deferredActions.Add((zxid, action));
    }

    private void RunDueActions(long zxid)
    {
        var index = 0;
        while (index < _deferredActions.Count)
        {
            var (dueZxid, action) = _deferredActions[index];
            if (dueZxid <= zxid)
            {
                _deferredActions.RemoveAt(index);
                action();
            }
            else
            {
                index++;
            }
        }
    }

    // Fuzzy snapshots (§4.3)

    private FuzzySnapshot? _snapshot;

    /// <summary>
    /// The last zxid that the restored snapshot may include; 0 without a restore.
    /// </summary>
    private long _consistentFromZxid;

    private sealed record FuzzySnapshot(long StartZxid, Stack<string> RemainingPaths, Dictionary<string, Znode> Znodes);

    /// <summary>
    /// Whether the tree is one that really existed. After a restore from a fuzzy snapshot, that
    /// takes some replay.
    /// </summary>
    public bool IsConsistent => LastApplied >= _consistentFromZxid;

    /// <summary>Writes a snapshot, znode by znode, while changes go on.</summary>
    public void BeginSnapshot()
    {
        if (_snapshot is not null || LastApplied == 0 || !IsConsistent) return;

        var paths = new Stack<string>(Tree.Znodes.Keys.Order(StringComparer.Ordinal));
        var snapshot = new FuzzySnapshot(LastApplied, paths, Znodes: []);
        _snapshot = snapshot;
        After(options.SnapshotDelay, () => ContinueSnapshot(snapshot));
    }

    private void ContinueSnapshot(FuzzySnapshot snapshot)
    {
        if (_snapshot != snapshot) return;
        for (var count = 0; count < options.SnapshotStep; count++)
        {
            if (!snapshot.RemainingPaths.TryPop(out var path)) break;
            if (Tree[path] is { } znode) snapshot.Znodes.Add(path, znode);
        }

        if (snapshot.RemainingPaths.Count > 0)
        {
            After(options.SnapshotDelay, () => ContinueSnapshot(snapshot));
            return;
        }

        _snapshot = null;
        Raft.Snapshot(snapshot.StartZxid, RecordText.Of(State with { Znodes = snapshot.Znodes }));
    }

    /// <inheritdoc/>
    protected override ZooKeeperState State
    {
        get => new(Tree.Znodes, Tree.Sessions, LastApplied);
        set
        {
            Tree = new ZnodeTree();
            foreach (var (path, znode) in value.Znodes) Tree.Put(path, znode);
            foreach (var (number, session) in value.Sessions) Tree.Put(number, session);
            _consistentFromZxid = value.Until;
            _snapshot = null;
            HangUpAll();
        }
    }

    // What the base class needs

    /// <summary>
    /// The base class needs this reply for clients that wait for their entry at the leader. It is
    /// never sent, because ZooKeeper's clients wait at their own server.
    /// </summary>
    protected override Message NotLeader() => new Expired();

    /// <inheritdoc/>
    protected override string Label(Transaction transaction) => ZooKeeperLabels.Of(transaction);
}
