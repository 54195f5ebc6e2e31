using Workbook.Crypto;
using Workbook.Draw;
using Workbook.Sim;
using static Workbook.CertificateTransparency.MerkleTreePicture;

namespace Workbook.CertificateTransparency;

/// <summary>
/// The log's Merkle tree on a <see cref="TransparencyStage"/>, or both trees after a fork. Above it
/// are the things that the browser and the owner have got.
/// </summary>
internal sealed class TransparencyStagePicture
{
    private readonly TransparencyCluster _cluster;
    private readonly TransparencyJudge _judge;

    /// <summary>The log's last known entries, which stay in the picture while it is down.</summary>
    private LogSnapshot _log;

    /// <summary>The last inclusion proof, and the size of the tree that it is for.</summary>
    private (long Count, IReadOnlyList<TreeHash> Hashes) _proof = (0, []);
    private TileView? _certificate;
    private bool _hadFake;

    /// <param name="cluster">The stage's cluster, whose log is up.</param>
    /// <param name="judge">The judge, which must get each record first.</param>
    public TransparencyStagePicture(TransparencyCluster cluster, TransparencyJudge judge)
    {
        _cluster = cluster;
        _judge = judge;
        SnapshotLog();
    }

    private bool IsForked => _log.ForBrowser.Length > _log.Public.Length;

    private bool HasFake => _log.ForBrowser.Concat(_log.Waiting).Any(TransparencyLog.IsForged);

    public void ObserveEvent(TraceRecord record)
    {
        SnapshotLog();
        if (record is { Kind: TraceKind.Sent, Message: GetProofByHashReply { Path: { } path } })
            _proof = (_judge.LastTreeSizeForBrowser, path);

        if (record is not { Kind: TraceKind.Delivered, Message: ServerHello }) return;
        _certificate = _judge.IsFooled
            ? new("fake", Finality.Final) { Note = "trusted", Hue = FakeHue }
            : new("fake") { Note = "refused", Hue = Hue.Gray };
    }

    public StageView Draw()
    {
        var machines = StackView.Column(
            StackView.Row(DrawMachine("browser", Side.Above), DrawMachine("owner", Side.Above)),
            StackView.Row(DrawMachine("M", Side.Below), DrawMachine("log", Side.Below)));
        var watcherPanels = StackView.Row(DrawBrowserPanel(), DrawOwnerPanel());
        var data = StackView.Column(watcherPanels, DrawTrees() with { Weight = 1 });
        return StackView.Row(machines with { Weight = 1 }, data with { Weight = 2 }) with { TurnsOnPhone = true };
    }

    private static MachineView DrawMachine(string name, Side labelSide) =>
        new(name, labelSide) { Size = 44, IsQuiet = true };

    private void SnapshotLog()
    {
        if (_cluster.Run[LogWatcher.Log].Process is not TransparencyLog log) return;
        _log = new([.. log.Entries], [.. log.EntriesFor("browser")], [.. log.PendingEntries]);
        _hadFake |= HasFake;
    }

    private PanelView DrawBrowserPanel()
    {
        var earlierRoot = _judge.ErasedRoot is { } erasedRoot
            ? new TileView(FormatHash(erasedRoot)) { Note = "before", Hue = FakeHue, IsRinged = _judge.IsFakeHidden }
            : null;
        return new("The browser has", StackView.Row(earlierRoot, DrawRoot("browser"), DrawCertificate()));
    }

    private TileView? DrawCertificate()
    {
        if (_certificate is null) return null;

        var hasLogCheated = _judge.ErasedRoot is not null || IsForked;
        var isRinged = _judge.IsFakeHidden && _judge.IsFooled && !hasLogCheated;
        return _certificate with { Key = "certificate", From = "M", IsRinged = isRinged };
    }

    private PanelView DrawOwnerPanel() => new("The owner has", StackView.Row(
        DrawRoot("owner"),
        _judge.IsFakeFound ? new TileView("fake", Finality.Final) { Note = "found", Hue = FakeHue } : null));

    /// <summary>The signed root that a watcher got last. It is red once a lie is proven.</summary>
    private TileView DrawRoot(NodeId watcher)
    {
        var (count, root) = _judge.LastTreeOf(watcher);
        var hasOverlookedFake = _judge.HasOwnerOverlookedFake && watcher == "owner";
        return new(FormatHash(root))
        {
            Note = _judge.ErasedRoot is null ? $"{count} entries" : "now",
            Hue = _judge.IsLogCaught ? Hue.Bad : Hue.Gray,
            IsRinged = _judge.IsFakeHidden && (IsForked || hasOverlookedFake),
        };
    }

    private StageView DrawTrees()
    {
        var showsProof = HasFake && _proof.Count == _log.ForBrowser.Length;
        MerkleTreePicture tree = new("tree", _log.ForBrowser)
        {
            Proof = showsProof ? _proof.Hashes : [],
            IsFakeRinged = _judge.IsFakeHidden && _judge.HasOwnerOverlookedFake,
        };
        if (!IsForked) return new PanelView("The log's tree", tree.Draw(DrawEntryOutsideTree()));

        MerkleTreePicture ownerTree = new("other tree", _log.Public);
        return StackView.Row(
            new PanelView("For the browser", tree.Draw()) { Weight = tree.BottomTileCount },
            new PanelView("For the owner", ownerTree.Draw()) { Weight = ownerTree.BottomTileCount });
    }

    /// <summary>
    /// The tile beside the tree. It shows the fake as lost if the log has erased it or never got
    /// it, and otherwise an entry that waits for the next merge.
    /// </summary>
    private TileView? DrawEntryOutsideTree()
    {
        if (!HasFake && (_hadFake || _judge.IsFooled))
            return new("fake", Finality.Lost) { Hue = FakeHue, IsRinged = _judge.IsFakeHidden };

        var entry = _log.Waiting.LastOrDefault(TransparencyLog.IsForged) ?? _log.Waiting.LastOrDefault();
        if (entry is null) return null;
        return DrawLeaf(entry) with
        {
            Finality = Finality.Tentative,
            Note = "promised",
            Key = "promised",
            From = "log",
        };
    }

    private readonly record struct LogSnapshot(LogEntry[] Public, LogEntry[] ForBrowser, LogEntry[] Waiting);
}
