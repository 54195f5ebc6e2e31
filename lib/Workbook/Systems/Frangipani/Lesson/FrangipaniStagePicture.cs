using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Frangipani.DirectoryJudge;

namespace Workbook.Frangipani;

/// <summary>
/// The picture of a <see cref="FrangipaniStage"/>. Each workstation has a desk with its cached
/// directory, its lock and its last answer. Below are the lock server's list, and the shared disk
/// with the directory and the logs. The lock and the directory travel between them.
/// </summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="judge">It knows the newest saved version, and the broken property.</param>
/// <param name="logLeases">The lease under which each workstation has last written a log.</param>
internal sealed class FrangipaniStagePicture(
    FrangipaniCluster cluster, DirectoryJudge judge, IReadOnlyDictionary<string, int> logLeases)
{
    private const int MaxLogEntries = 2;

    /// <summary>
    /// The keys of the two tiles from which a workstation's lock and copy fly in.
    /// </summary>
    private const string LockAtServer = "lock at the server";
    private const string DirectoryOnDisk = "directory on the disk";

    private static readonly Hue[] VersionHues = [3, 0, 2];

    /// <summary>Each workstation's latest copy. It is drawn as lost once it is dropped.</summary>
    private readonly Dictionary<NodeId, Inode> _lastCopies = [];
    private readonly Dictionary<NodeId, Request> _lastRequests = [];

    /// <summary>
    /// Petal's latest process, from which the blocks can still be drawn while Petal is down.
    /// </summary>
    private Petal _disk = cluster.Disk;
    private Request? _lastChange;
    private Request? _lastRead;

    public void RememberCopies()
    {
        if (cluster.Run["petal"].Process is Petal disk) _disk = disk;
        foreach (var name in cluster.Workstations)
        {
            if (PeekDirectory(name).Copy is { } copy) _lastCopies[name] = copy;
        }
    }

    public void RecordRequest(Workstation machine, string button) => _lastRequests[machine.Self] = new(machine, button);

    public void RecordAnswer(Workstation machine, string button, string answer)
    {
        var request = new Request(machine, button, answer, machine.PeekBlock(SharedDirectory).Copy?.Version);
        _lastRequests[machine.Self] = request;
        if (answer == DoneAnswer)
        {
            _lastChange = request;
            _lastRead = null;
        }
        else if (!machine.IsLost)
        {
            _lastRead = request;
        }
    }

    public Scoreboard DrawScore(Violation? violation)
    {
        if (judge.UndoneChange is not null)
        {
            return new(
                "A saved change stays saved.",
                Holds: false,
                (FormatVersion(judge.NewestSaved.Version), "saved"),
                (FormatVersion(_disk[SharedDirectory]!.Version), "on disk"));
        }

        var isChangeLost = violation is null && _lastRead?.Version < _lastChange?.Version;
        return new(
            "Nobody reads a stale directory.",
            Holds: violation is null,
            (FormatVersion(_lastChange?.Version), isChangeLost ? "lost" : "written"),
            (FormatVersion(_lastRead?.Version), "read"));
    }

    /// <summary>The machines stand in the middle, so that their messages cross no data.</summary>
    public StageView Draw()
    {
        var alice = DrawPair(DrawDesk("ws1") with { Weight = 2.6 }, DrawWorkstation("ws1"));
        var bob = DrawPair(DrawWorkstation("ws2"), DrawDesk("ws2") with { Weight = 2.6 });
        var workstations = StackView.Row(alice, bob with { ReversesOnPhone = true });

        var lockServer = DrawPair(DrawLockTable() with { Weight = 1.3 }, DrawService("locks"));
        var petal = DrawPair(DrawService("petal"), DrawDisk() with { Weight = 3 });
        var services = StackView.Row(lockServer with { ReversesOnPhone = true }, petal with { Weight = 1.7 });
        return StackView.Column(workstations, new GapView(), services);
    }

    private static StackView DrawPair(StageView left, StageView right) =>
        StackView.Row(left, right) with { TurnsOnPhone = true };

    private static MachineView DrawWorkstation(string name) => new(name, Side.Above) { Size = 48, IsQuiet = true };

    /// <summary>An empty row pushes the machine down, away from the workstations.</summary>
    private static StackView DrawService(string name) =>
        StackView.Column(StackView.Row(), new MachineView(name) { Size = 48 }) with { Wraps = true };

    private static string FormatVersion(long? number) => number is null ? "–" : $"v{number}";

    private static Hue HueOf(Inode directory) => VersionHues[directory.Version % VersionHues.Length];

    private static TileView DrawFolder(Inode directory, Finality finality, string note) =>
        new(HasFile(directory) ? $"v{directory.Version}: file f" : $"v{directory.Version}: empty", finality)
        {
            Thing = HasFile(directory) ? TileShape.Files : TileShape.Folder,
            Note = note,
            Hue = HueOf(directory),
            IsLarge = true,
        };

    private static TileView DrawLock(Finality finality, string text, string note) =>
        new(text, finality) { Thing = TileShape.Lock, Note = note, Hue = Hue.Gold };

    private static TileView DrawPlaceholder(TileShape shape, string note) =>
        new("") { Thing = shape, Note = note, Hue = Hue.Gray };

    private Workstation.BlockState PeekDirectory(NodeId name) =>
        (cluster.Run[name].Process as Workstation)?.PeekBlock(SharedDirectory) ?? default;

    private PanelView DrawDesk(NodeId name)
    {
        var copyAndLock = StackView.Row(DrawCachedCopy(name) with { Weight = 1.6 }, DrawHeldLock(name));
        var contents = StackView.Column(DrawAnswer(name), copyAndLock) with { Weight = 1 };
        return new("", contents) { Furniture = PanelShape.Desk };
    }

    private TileView DrawHeldLock(NodeId name)
    {
        if (PeekDirectory(name).Lock is not { } mode) return DrawPlaceholder(TileShape.Lock, "no lock");

        var tile = DrawLock(Finality.Final, mode == LockMode.Write ? "write" : "read", "lock");
        return tile with { Key = $"lock at {name}", From = LockAtServer };
    }

    private TileView DrawCachedCopy(NodeId name)
    {
        var directory = PeekDirectory(name);
        if (directory.Copy is { } copy)
        {
            var tile = directory.IsDirty
                ? DrawFolder(copy, Finality.Tentative, "not saved")
                : DrawFolder(copy, Finality.Plain, "cached");
            return tile with { Key = $"copy at {name}", From = DirectoryOnDisk };
        }

        if (_lastCopies.TryGetValue(name, out var droppedCopy)) return DrawFolder(droppedCopy, Finality.Lost, "gone");
        return DrawPlaceholder(TileShape.Folder, "no copy") with { IsLarge = true };
    }

    /// <summary>The last answer. A stale one is ringed with the change that it misses.</summary>
    private TileView DrawAnswer(NodeId name)
    {
        var clashingRequest = FindClashingRequest(name);
        var request = clashingRequest ?? _lastRequests.GetValueOrDefault(name);
        var text = request is null ? $"{name}'s cache" : $"{request.Button}: {DescribeOutcome(request)}";
        return new(text) { Hue = Hue.Gray, IsRinged = clashingRequest is not null };
    }

    private Request? FindClashingRequest(NodeId name)
    {
        if (judge.StaleRead is null) return null;
        if (_lastRead?.Machine.Self == name) return _lastRead;
        return _lastChange?.Machine.Self == name ? _lastChange : null;
    }

    private string DescribeOutcome(Request request)
    {
        if (request.Answer is not null) return request.Answer;
        var isStillRunning = cluster.Run[request.Machine.Self].Process == request.Machine;
        return isStillRunning ? "waiting…" : "no answer";
    }

    private PanelView DrawLockTable()
    {
        var server = cluster.Run["locks"].Process as LockServer;
        var holders = server?.HoldersOf(SharedDirectory).Select(holder => holder.Owner.Name).ToList();
        var state = holders switch
        {
            null => DrawPlaceholder(TileShape.Lock, "unknown"),
            [] => DrawLock(Finality.Final, "", "is free"),
            [var holder] => DrawLock(Finality.Tentative, holder, "has the lock"),
            _ => DrawLock(Finality.Tentative, "both", "may read"),
        };
        var waiters = (server?.WaitersOf(SharedDirectory) ?? []).Distinct()
            .Select(waiter => new TileView($"{waiter} waits") { IsSmall = true });
        var list = StackView.Column([StackView.Row(), state with { Key = LockAtServer }, StackView.Row(waiters)]);
        return new("", list with { Wraps = true, Weight = 1 }) { Furniture = PanelShape.Clipboard };
    }

    private PanelView DrawDisk()
    {
        var isUndone = judge.UndoneChange is not null;
        var directory = DrawFolder(_disk[SharedDirectory]!, Finality.Final, "directory") with { Key = DirectoryOnDisk };
        StageView sideView = isUndone
            ? DrawFolder(judge.NewestSaved, Finality.Lost, "overwritten") with { IsRinged = true }
            : DrawLogs();
        var contents = StackView.Row(directory with { IsRinged = isUndone }, sideView);
        return new("", contents) { Furniture = PanelShape.Disk };
    }

    private StackView DrawLogs() => StackView.Column(cluster.Workstations.Select(DrawLog)) with
    {
        Wraps = true,
        WaitsForFreePlay = cluster.Workstations.All(name => cluster.Run[name].IsUp),
    };

    private StackView DrawLog(NodeId name)
    {
        var versions = logLeases.TryGetValue(name.Name, out var lease) ? ListVersions(_disk.LogOf(lease)) : [];
        var entries = versions.TakeLast(MaxLogEntries).Select(DrawLogEntry);
        var empty = new TileView("empty") { Hue = Hue.Gray, IsSmall = true };
        var row = StackView.Row(entries.DefaultIfEmpty(empty)) with { Wraps = true };
        return StackView.Column(new TextView($"{name}'s log"), row) with { Wraps = true };
    }

    private static TileView DrawLogEntry(Inode directory)
    {
        var sign = HasFile(directory) ? '+' : '−';
        return new($"v{directory.Version} {sign}f") { Hue = HueOf(directory), IsSmall = true };
    }

    /// <summary>A press of a button, with its answer and the version that it ended on.</summary>
    private sealed record Request(Workstation Machine, string Button, string? Answer = null, long? Version = null);
}
