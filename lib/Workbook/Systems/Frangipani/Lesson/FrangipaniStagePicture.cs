using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Frangipani.DirectoryJudge;

namespace Workbook.Frangipani;

/// <summary>
/// The picture of a <see cref="FrangipaniStage"/>. Each workstation has a desk with its lock, its
/// cached directory and its last answer. Below are the lock server's table, and the shared disk
/// with the directory and the logs.
/// </summary>
/// <param name="cluster">The stage's cluster.</param>
/// <param name="judge">It knows the newest saved version, and the broken property.</param>
/// <param name="logs">The lease under which each workstation has last written a log.</param>
internal sealed class FrangipaniStagePicture(
    FrangipaniCluster cluster, DirectoryJudge judge, IReadOnlyDictionary<string, int> logs)
{
    private const int MostLogEntries = 3;

    private static readonly Hue[] VersionHues = [3, 0, 2];

    /// <summary>An empty line, which leaves room for the messages on a phone.</summary>
    private static readonly TextView Gap = new("\u00A0");

    /// <summary>Each workstation's latest copy. It becomes a ghost when it is gone.</summary>
    private readonly Dictionary<NodeId, Inode> _copies = [];
    private readonly Dictionary<NodeId, Request> _requests = [];

    /// <summary>The disk's latest process. It keeps its blocks in a crash.</summary>
    private Petal _disk = cluster.Disk;
    private Request? _change, _look;

    public void Follow()
    {
        if (cluster.Run["petal"].Process is Petal disk) _disk = disk;
        foreach (var name in cluster.Workstations)
        {
            if (Peek(name).Copy is { } copy) _copies[name] = copy;
        }
    }

    public void Asked(Workstation machine, string button) => _requests[machine.Self] = new(machine, button);

    public void Answered(Workstation machine, string button, string answer)
    {
        var request = _requests[machine.Self] = new(machine, button, answer, machine.Peek(Shared).Copy?.Version);
        if (answer == Done) (_change, _look) = (request, null);
        else if (!machine.IsLost) _look = request;
    }

    public Scoreboard Score(Violation? broken) => judge.Undone is null
        ? new(
            "Nobody reads a stale directory.",
            broken is null,
            (Version(_change?.Version), broken is null && _look?.Version < _change?.Version ? "lost" : "written"),
            (Version(_look?.Version), "read"))
        : new(
            "A saved change stays saved.",
            false,
            (Version(judge.NewestSaved.Version), "saved"),
            (Version(_disk[Shared]!.Version), "on disk"));

    public StageView Draw() => StackView.Column(
        StackView.Column(
            StackView.Row(cluster.Workstations.Select(Desk)),
            StackView.Row(cluster.Workstations.Select(name => Machine(name.Name, Side.Above)))),
        Gap,
        StackView.Column(
            StackView.Row(Machine("locks", Side.Below), Machine("petal", Side.Below) with { Weight = 2 }),
            StackView.Row(LockTable(), Disk() with { Weight = 2 })));

    private static MachineView Machine(string name, Side words) => new(name, words) { Size = 44, IsQuiet = true };

    private static string Version(long? number) => number is null ? "–" : $"v{number}";

    private static Hue HueOf(Inode directory) => VersionHues[directory.Version % VersionHues.Length];

    private static string Contents(Inode directory) => HasFile(directory) ? "file f" : "empty";

    private static TileView Tile(Inode directory, Finality finality, string place) =>
        new(Contents(directory), finality) { Note = $"{place} v{directory.Version}", Hue = HueOf(directory) };

    private static TileView Ghost(Inode directory) =>
        new($"{Contents(directory)}, v{directory.Version}", Finality.Lost) { Hue = HueOf(directory) };

    private static TileView Nothing(string note) => new("–") { Note = note, Hue = Hue.Grey };

    private (LockMode? Lock, Inode? Copy, bool IsDirty) Peek(NodeId name) =>
        (cluster.Run[name].Process as Workstation)?.Peek(Shared) ?? default;

    private PanelView Desk(NodeId name)
    {
        var (mode, copy, isDirty) = Peek(name);
        var held = mode is null ? Nothing("no lock") : new TileView("lock", Finality.Final)
        {
            Note = mode == LockMode.Write ? "to write" : "to read",
            Hue = Hue.Gold,
            Key = $"lock at {name}",
            From = "locks",
        };
        var cached = copy is not null
            ? Tile(copy, isDirty ? Finality.Tentative : Finality.Plain, isDirty ? "unsaved" : "cached") with
            {
                Key = $"copy at {name}",
                From = "petal",
            }
            : _copies.TryGetValue(name, out var gone) ? Ghost(gone) : Nothing("no copy");
        var holdings = StackView.Row(held, cached with { Weight = 1.5 }) with { Weight = 2 };
        return new($"{name}'s desk", StackView.Row(holdings, Answer(name)) with { TurnsOnPhone = true });
    }

    /// <summary>The last answer. A stale one is ringed with the change that it misses.</summary>
    private TileView Answer(NodeId name)
    {
        var clashing = judge.Stale is null ? null
            : new[] { _look, _change }.FirstOrDefault(party => party?.By.Self == name);
        if ((clashing ?? _requests.GetValueOrDefault(name)) is not { } request) return Nothing("no command yet");
        var isWaiting = request.Answer is null && cluster.Run[name].Process == request.By;
        return new(request.Answer ?? (isWaiting ? "waiting…" : "no answer"))
        {
            Note = request.Button,
            Hue = Hue.Grey,
            IsRinged = clashing is not null,
        };
    }

    private PanelView LockTable()
    {
        if (cluster.Run["locks"].Process is not LockServer server) return new("The lock", Nothing("unknown"));
        var holders = server.Holders(Shared).Select(holder => new TileView(holder.Owner.Name) { Note = "has it" });
        var waiters = server.Waiting(Shared).Distinct()
            .Select(waiter => new TileView(waiter.Name, Finality.Tentative) { Note = "waits" });
        var tiles = holders.Concat(waiters).DefaultIfEmpty(new("lock", Finality.Final) { Note = "is free" });
        return new("The lock", StackView.Row(tiles) with { Wraps = true }) { Hue = Hue.Gold };
    }

    private PanelView Disk()
    {
        var isUndone = judge.Undone is not null;
        var directory = StackView.Row(
            Tile(_disk[Shared]!, Finality.Final, "saved") with { IsRinged = isUndone },
            isUndone ? Ghost(judge.NewestSaved) with { IsRinged = true } : null);
        var written = StackView.Column(cluster.Workstations.Select(Log)) with { Wraps = true };
        return new("The shared directory", StackView.Row(directory, written) with { TurnsOnPhone = true });
    }

    private StackView Log(NodeId name)
    {
        var versions = logs.TryGetValue(name.Name, out var lease) ? Versions(_disk.Log(lease)) : [];
        var entries = versions.TakeLast(MostLogEntries).Select(entry =>
            new TileView($"v{entry.Version} {(HasFile(entry) ? '+' : '−')}f") { Hue = HueOf(entry), IsSmall = true });
        var empty = new TileView("empty") { Hue = Hue.Grey, IsSmall = true };
        return StackView.Row([new TextView($"{name}'s log"), .. entries.DefaultIfEmpty(empty)]) with { Wraps = true };
    }

    /// <summary>A press of a button, with its answer and the version that it ended on.</summary>
    private sealed record Request(Workstation By, string Button, string? Answer = null, long? Version = null);
}
