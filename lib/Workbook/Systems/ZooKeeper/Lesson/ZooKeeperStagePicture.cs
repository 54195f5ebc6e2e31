using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.ZooKeeper.ZooKeeperStage;

namespace Workbook.ZooKeeper;

/// <summary>
/// The picture of a <see cref="ZooKeeperStage"/>: each client below what it believes, and then
/// ZooKeeper with its servers and the lock's queue.
/// </summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="queue">The clients' beliefs about the lock.</param>
internal sealed class ZooKeeperStagePicture(ZooKeeperCluster cluster, LockQueue queue)
{
    private const int QueueSlots = 3;
    private const int EvenValueHue = 4;
    private const int OddValueHue = 0;

    private static readonly StackView Spacer = StackView.Row() with { Weight = 1 };

    /// <summary>
    /// In this order, each server is drawn below the client that connects to it first.
    /// </summary>
    private static readonly NodeId[] Servers = ["s2", "s3", "s1"];

    /// <summary>The colors of the people's shirts.</summary>
    private static readonly Hue[] ClientHues = [2, 1, 3];

    /// <summary>All servers so far, because a server that has crashed may be ahead.</summary>
    private readonly HashSet<ZooKeeperServer> _bootedServers = [.. cluster.Up];
    private readonly Dictionary<long, NodeId> _clientBySession =
        cluster.Clients.ToDictionary(name => cluster[name].Session);

    /// <summary>The owner of each znode that has ever been in the queue.</summary>
    private readonly Dictionary<string, NodeId> _clientByPath = [];
    private readonly Dictionary<NodeId, TileView> _writeTiles = [];
    private readonly Dictionary<NodeId, TileView> _readTiles = [];
    private StageView _cachedView = Spacer;

    /// <summary>The facts from which the cached view was drawn.</summary>
    private List<object?> _cachedFacts = [];

    /// <summary>The tree with all writes that are committed.</summary>
    public ZnodeTree Tree => _bootedServers.MaxBy(server => server.LastApplied)!.Tree;

    /// <summary>A number that two znodes of the queue have, if any.</summary>
    public int? DuplicateNumber => LockQueue.ListPaths(Tree)
        .GroupBy(Recipes.SequenceOf)
        .FirstOrDefault(paths => paths.Count() > 1)?.Key;

    private bool IsXUsed => _writeTiles.Count + _readTiles.Count > 0;

    /// <summary>Whether clients have used x, and nobody has asked for the lock yet.</summary>
    private bool IsOnlyAboutX => IsXUsed && _clientByPath.Count == 0;

    /// <summary>The client of a session.</summary>
    public NodeId OwnerOf(long session) => _clientBySession.GetValueOrDefault(session);

    /// <summary>Notes new servers, sessions and znodes.</summary>
    public void TrackProcess(Process? process)
    {
        if (process is ZooKeeperClient client) _clientBySession[client.Session] = client.Self;
        if (process is not Replica { Service: ZooKeeperServer server }) return;
        _bootedServers.Add(server);
        var tree = Tree;
        foreach (var path in LockQueue.ListPaths(tree)) _clientByPath[path] = OwnerOf(tree[path]!.Owner);
    }

    public void ShowWrite(NodeId client, int value, bool isDone)
    {
        if (isDone) _writeTiles[client] = DrawValue($"wrote x = {value}", value);
        else _writeTiles[client] = DrawValue($"writes x = {value}", value) with { Finality = Finality.Tentative };
    }

    public void ShowRead(NodeId client, int value, bool isStale) =>
        _readTiles[client] = DrawValue(isStale ? $"read old x = {value}" : $"read x = {value}", value);

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        if (violation is not null && violation.Property != ZooKeeperProperties.MutualExclusion)
            return new(violation.Property.Definition, Holds: false);
        var holders = queue.Holders.Count;
        return new("At most one person runs the job.", Holds: holders < 2,
            ("1", "lock"), ($"{holders}", holders == 1 ? "holder" : "holders"));
    }

    /// <summary>
    /// Returns the picture. It is cached, because most events are pings and heartbeats, which don't
    /// change it.
    /// </summary>
    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView Draw(Violation? violation)
    {
        var facts = CollectFacts(violation);
        if (facts.SequenceEqual(_cachedFacts)) return _cachedView;

        _cachedView = DrawUncached(violation);
        _cachedFacts = facts;
        return _cachedView;
    }

    /// <summary>Lists everything on which the picture depends; null for a dead machine.</summary>
    private List<object?> CollectFacts(Violation? violation)
    {
        List<object?> facts = [violation, .. _writeTiles, .. _readTiles];
        foreach (var name in Servers) facts.Add(cluster.Run[name].IsUp ? cluster.Server(name).LastApplied : null);
        foreach (var name in cluster.Clients)
        {
            if (cluster.Run[name].Process is ZooKeeperClient client)
                facts.Add((queue.HoldsLock(client), queue.WatchedPathOf(client)));
            else
                facts.Add(null);
        }

        return facts;
    }

    private static TileView DrawValue(string text, int value) =>
        new(text) { Hue = value % 2 == 0 ? EvenValueHue : OddValueHue };

    private static StackView CenterTile(TileView tile) => StackView.Row(Spacer, tile with { Weight = 0 }, Spacer);

    private StackView DrawUncached(Violation? violation)
    {
        var servers = StackView.Row(Servers.Select(name => DrawServer(name, violation))) with { Weight = 0 };
        var queuePanel = new PanelView("", DrawQueue())
        {
            Note = "one queue, copied on every server",
            WaitsForFreePlay = IsOnlyAboutX,
        };
        var margin = Spacer with { Weight = 0 };
        var serversAndQueue = StackView.Column(servers, StackView.Row(margin, queuePanel, margin));
        var service = new PanelView("ZooKeeper", serversAndQueue) { IsZone = true };

        var people = StackView.Row(cluster.Clients.Select(name => DrawClient(name, violation)));
        var arrows = ListWatches().Select(watch => DrawWatch(watch.OwnPath, watch.WatchedPath));
        return StackView.Column([people, new GapView(), service, .. arrows]);
    }

    private LinkView DrawWatch(string ownPath, string watchedPath) =>
        new(ownPath, watchedPath, LinkStyle.Arrow) { Hue = HueOf(_clientByPath[ownPath]), Width = 3 };

    private Hue HueOf(NodeId client)
    {
        var index = cluster.Clients.ToList().IndexOf(client);
        return ClientHues[Math.Max(0, index)];
    }

    private StackView DrawClient(NodeId name, Violation? violation)
    {
        var isRinged = violation?.Property == ZooKeeperProperties.OwnWrites && _writeTiles.ContainsKey(name);
        var answers = new List<TileView>();
        if (_writeTiles.TryGetValue(name, out var writeTile)) answers.Add(writeTile);
        if (_readTiles.TryGetValue(name, out var readTile)) answers.Add(readTile);

        var isIdle = IsOnlyAboutX && answers is [];
        var isSmall = !IsOnlyAboutX || answers.Count > 1;
        var answerRow = StackView.Row(answers.Select(tile => tile with { IsRinged = isRinged, IsSmall = isSmall }));
        var showsBelief = !IsOnlyAboutX || isIdle;
        var person = StackView.Column(
            showsBelief ? CenterTile(DrawBelief(name)) : null,
            answerRow with { TurnsOnPhone = true },
            new MachineView(name.Name) { Size = 64, IsQuiet = true });
        return StackView.Column(person with { Wraps = true, WaitsForFreePlay = isIdle });
    }

    private TileView DrawBelief(NodeId name)
    {
        if (cluster.Run[name].Process is not ZooKeeperClient client) return new("…") { Hue = Hue.Gray };
        if (queue.HoldsLock(client))
            return new("“My turn!”", Finality.Final) { Hue = HueOf(name), IsRinged = queue.Holders.Count > 1 };
        var words = queue.WatchedPathOf(client) is { } path ? $"“After {_clientByPath[path]}”" : "“I’m ready.”";
        return new(words) { Hue = HueOf(name) };
    }

    /// <summary>A server above its own copy of x.</summary>
    private StackView DrawServer(NodeId name, Violation? violation)
    {
        var machine = new MachineView(name.Name) { Size = 38, IsQuiet = true };
        return StackView.Column(machine, DrawCopyOfX(name, violation)) with { Wraps = true };
    }

    private StackView? DrawCopyOfX(NodeId server, Violation? violation)
    {
        if (!cluster.Run[server].IsUp || cluster.Server(server).Tree[PathOfX] is not { } znode) return null;

        var tile = DrawValue($"x = {znode.Data}", ValueOf(znode.Data)) with
        {
            IsSmall = true,
            IsRinged = violation?.Property == ZooKeeperProperties.LinearizableWrites && DuplicateNumber is null,
            WaitsForFreePlay = !IsOnlyAboutX,
        };
        return CenterTile(tile);
    }

    /// <summary>Deleted znodes fill the free slots, except where a watch's arrow passes.</summary>
    private StackView DrawQueue()
    {
        var livePaths = LockQueue.ListPaths(Tree).Take(QueueSlots + 1).ToList();
        var recentPaths = _clientByPath.Keys.TakeLast(QueueSlots);
        var deletedPaths = recentPaths.Where(path => Tree[path] is null && !IsUnderArrow(path));
        var freeSlots = QueueSlots - livePaths.Count;
        var paths = livePaths.Concat(deletedPaths.TakeLast(freeSlots)).OrderBy(Recipes.SequenceOf);

        var tiles = paths.Select(path => DrawZnode(path, livePaths.IndexOf(path))).ToList();
        if (tiles.Count == 0)
            tiles.Add(new("free") { Thing = TileShape.Unlocked, Hue = Hue.Gold, Note = "the job’s lock" });
        return StackView.Row(tiles.Select(tile => CenterTile(tile with { IsLarge = !IsXUsed })));
    }

    private bool IsUnderArrow(string path)
    {
        var number = Recipes.SequenceOf(path);
        return ListWatches().Any(watch =>
            Recipes.SequenceOf(watch.WatchedPath) < number && number < Recipes.SequenceOf(watch.OwnPath));
    }

    /// <summary>Draws a znode of the queue. A deleted one has the position −1.</summary>
    private TileView DrawZnode(string path, int position)
    {
        var finality = position switch
        {
            < 0 => Finality.Lost,
            0 => Finality.Final,
            _ => Finality.Plain,
        };
        return new($"{_clientByPath[path]}", finality)
        {
            Key = path,
            Thing = position == 0 ? TileShape.Lock : TileShape.Paper,
            Hue = HueOf(_clientByPath[path]),
            Note = position < 0 ? "deleted" : $"znode {Recipes.SequenceOf(path)}",
            IsRinged = Recipes.SequenceOf(path) == DuplicateNumber,
        };
    }

    /// <summary>Each waiting client's znode, and the znode that it watches.</summary>
    private IEnumerable<(string OwnPath, string WatchedPath)> ListWatches()
    {
        var clients = cluster.Clients.Select(name => cluster.Run[name].Process).OfType<ZooKeeperClient>().ToList();
        foreach (var ownPath in LockQueue.ListPaths(Tree))
        {
            foreach (var client in clients)
            {
                if (queue.WatchedPathOf(client) is not { } watchedPath) continue;
                if (client.Session == Tree[ownPath]!.Owner) yield return (ownPath, watchedPath);
            }
        }
    }
}
