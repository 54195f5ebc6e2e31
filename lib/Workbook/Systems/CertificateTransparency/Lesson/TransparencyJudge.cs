using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// Remembers which tree each watcher on the stage has seen, and decides which of the reader's
/// tricks have gone unnoticed.
/// </summary>
internal sealed class TransparencyJudge
{
    private readonly TransparencyCluster _cluster;
    private readonly string _disabledRule;

    /// <summary>The entries behind each root hash that the log has signed.</summary>
    private readonly Dictionary<TreeHash, LogEntry[]> _entriesByRoot = [];
    private readonly Dictionary<NodeId, TreeHash> _lastRootByWatcher = [];

    /// <summary>Whether the owner was sent a tree head while the log kept two trees.</summary>
    private bool _hasOwnerReadFork;

    private bool _isFakeSubmitted;

    /// <summary>Begins when both watchers have seen the log's current tree.</summary>
    /// <param name="cluster">The stage's cluster.</param>
    /// <param name="disabledRule">The rule that is off; empty when all are on.</param>
    public TransparencyJudge(TransparencyCluster cluster, string disabledRule)
    {
        _cluster = cluster;
        _disabledRule = disabledRule;

        var root = TransparencyLog.TreeOf(cluster.Log.Entries).Root;
        _lastRootByWatcher["owner"] = root;
        _lastRootByWatcher["browser"] = root;
        _entriesByRoot[root] = [.. cluster.Log.Entries];
    }

    /// <summary>Whether the thief has received the log's promise.</summary>
    public bool HasThiefPromise { get; private set; }

    /// <summary>Whether the browser has trusted the fake.</summary>
    public bool IsFooled { get; private set; }

    /// <summary>Whether the browser first trusted the fake while the log was down.</summary>
    public bool IsFooledWithoutLog { get; private set; }

    public bool IsFakeFound { get; private set; }

    public bool IsLogCaught { get; private set; }

    /// <summary>The root under which the browser saw the fake, before it was erased.</summary>
    public TreeHash? ErasedRoot { get; private set; }

    /// <summary>The size of the last tree that the log has signed for the browser.</summary>
    public int LastTreeSizeForBrowser { get; private set; }

    /// <summary>Whether the owner has read the fake, and said nothing.</summary>
    public bool HasOwnerOverlookedFake =>
        _disabledRule == nameof(TransparencyRules.WatchNames) && HasFakeInLastTree("owner");

    /// <summary>
    /// Whether the fake has got past a check that should have exposed it. A cut link only delays
    /// gossip, so it does not count.
    /// </summary>
    public bool IsFakeHidden
    {
        get
        {
            if (IsFakeFound || IsLogCaught) return false;
            if (IsFooled && !_isFakeSubmitted) return true;
            if (IsErasureUnnoticed || HasOwnerOverlookedFake) return true;
            return IsForkUnnoticed && IsGossipOff;
        }
    }

    public bool IsForkUnnoticed { get; private set; }

    public bool IsErasureUnnoticed { get; private set; }

    /// <summary>Whether the log shows the browser more entries than the owner.</summary>
    public bool IsForked =>
        _cluster.Run["log"].Process is TransparencyLog log && log.EntriesFor("browser").Count > log.Entries.Count;

    private bool IsGossipOff => _disabledRule == nameof(TransparencyRules.Gossip);

    /// <summary>The tree that a watcher saw in its last complete check.</summary>
    public (int Count, TreeHash Root) LastTreeOf(NodeId watcher)
    {
        var root = _lastRootByWatcher[watcher];
        return (_entriesByRoot[root].Length, root);
    }

    /// <summary>Follows one event of the run.</summary>
    public void ObserveEvent(TraceRecord record)
    {
        IsFakeFound |= record.Event is ForgeryFound;
        IsLogCaught |= record.Event is AlarmRaised { Complaint.IsLie: true };

        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, Promise promise):
                _isFakeSubmitted |= TransparencyLog.IsForged(promise.Entry);
                break;
            case (TraceKind.Delivered, Promise):
                HasThiefPromise |= record.Node == "M";
                break;
            case (TraceKind.Delivered, ServerHello) when !IsFooled && _cluster.Browser.IsFooled:
                IsFooled = true;
                IsFooledWithoutLog = !_cluster.Run[LogWatcher.Log].IsUp;
                break;
            case (TraceKind.Sent, GetTreeHeadReply reply):
                _entriesByRoot[reply.Head.Root] = [.. _cluster.Log.EntriesFor(record.Peer)];
                if (record.Peer == "browser") LastTreeSizeForBrowser = (int)reply.Head.Count;
                _hasOwnerReadFork |= record.Peer == "owner" && IsForked;
                break;
            case (TraceKind.Sent, Gossip gossip):
                // A watcher sends its gossip as the last step of each check.
                RecordCompletedCheck(record.Node, gossip.Head.Root);
                break;
            case (_, Gossip) when record.Kind == TraceKind.Dropped || IsGossipOff:
                // The gossip is lost or ignored, so nobody compares the two trees.
                IsForkUnnoticed |= _hasOwnerReadFork && HasFakeInLastTree("browser") && AreBothWatchersUnaware();
                break;
        }
    }

    private void RecordCompletedCheck(NodeId watcher, TreeHash root)
    {
        var hadFake = HasFakeInLastTree("browser");
        var previousRoot = _lastRootByWatcher["browser"];
        _lastRootByWatcher[watcher] = root;

        if (hadFake && !HasFakeInLastTree("browser"))
        {
            ErasedRoot = previousRoot;
            IsErasureUnnoticed |= _cluster.Browser.Complaint is null;
        }
    }

    private bool AreBothWatchersUnaware() => _cluster.Watchers.Count(watcher => watcher.Complaint is null) == 2;

    private bool HasFakeInLastTree(NodeId watcher) =>
        _entriesByRoot[_lastRootByWatcher[watcher]].Any(TransparencyLog.IsForged);
}
