using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Cops.CopsStage;

namespace Workbook.Cops;

/// <summary>
/// The two datacenters of a <see cref="CopsStage"/>, with an ocean between them. Each has photos,
/// an album that points to them, and a user with the result of their latest view.
/// </summary>
/// <param name="cops">The stage's cluster, while all its servers are up.</param>
/// <param name="explanation">Knows the writes that a server hides.</param>
internal sealed class CopsStagePicture(CopsCluster cops, CopsCaptions explanation)
{
    private const int MaxPhotos = 3;

    /// <summary>Each server's latest process. After a crash, it stands for the disk.</summary>
    private readonly Dictionary<NodeId, CopsServer> _servers =
        cops.Run.Nodes.Select(node => node.Process).OfType<CopsServer>().ToDictionary(server => server.Self);

    /// <summary>The photos that a server has ever shown. A dropped one leaves a ghost.</summary>
    private readonly HashSet<(NodeId Server, string Photo)> _shown = [];
    private readonly Dictionary<NodeId, string[]> _seen = [];
    private string[] _latestView = [];
    private (NodeId User, string Photo)? _missing;

    /// <summary>Notes a server's new process, and the photos that it shows.</summary>
    public void Follow(TraceRecord record)
    {
        if (record.Node.Name is null || cops.Run[record.Node].Process is not CopsServer server) return;
        _servers[record.Node] = server;
        _shown.UnionWith(Visible(server).Select(photo => (record.Node, photo)));
    }

    /// <summary>Notes the result of a view.</summary>
    /// <param name="user">The viewer.</param>
    /// <param name="listed">The photos that the album has listed.</param>
    /// <param name="missing">One of them that was not there, if any.</param>
    public void Viewed(NodeId user, string[] listed, string? missing = null)
    {
        _latestView = _seen[user] = listed;
        if (missing is not null) _missing = (user, missing);
    }

    /// <param name="broken">The violation that has ended the run, if any.</param>
    public Scoreboard Score(Violation? broken) => broken is null || _missing is not null
        ? new("A viewer finds every photo in the album.", broken is null,
            ($"{_latestView.Length}", "listed"), (broken is null ? "0" : "1", "missing"))
        : new(broken.Property.Definition, false);

    /// <param name="broken">The violation that has ended the run, if any.</param>
    public StageView Draw(Violation? broken)
    {
        var disagrees = broken?.Property == CopsProperties.SameWinner;
        return new StraitView(
            Datacenter("America", "A1", "A2", "c1", disagrees), Datacenter("Europe", "B1", "B2", "c2", disagrees));
    }

    private static IEnumerable<string> Visible(CopsServer server) =>
        server.Values.SelectMany(stored => Names(stored.Value));

    private static TileView Tile(string photo, Finality finality, string? note = null) =>
        new(photo, finality) { Hue = Array.IndexOf(Photos, photo), Note = note };

    private static TileView WithPicture(TileView tile) => tile with { Icon = tile.Text };

    /// <summary>The newest tiles. A ringed one stays in sight, however old it is.</summary>
    private static IEnumerable<TileView> Newest(IEnumerable<TileView> tiles) =>
        tiles.OrderBy(tile => (tile.IsRinged, Array.IndexOf(Photos, tile.Text))).TakeLast(MaxPhotos);

    private static StackView Shelf(IEnumerable<TileView> tiles) => StackView.Row(Newest(tiles)) with { Wraps = true };

    /// <summary>The number of tiles that a shelf leaves out, if any: <c>+2</c>.</summary>
    private static string? More(int tiles) => tiles > MaxPhotos ? $"+{tiles - MaxPhotos}" : null;

    /// <summary>A machine stands at the coast, and its data inland.</summary>
    private static StackView Beside(NodeId machine, PanelView data, bool isWest)
    {
        StageView[] members = [data, new MachineView(machine.Name) { Size = 50, IsQuiet = true }];
        return StackView.Row(isWest ? members : Enumerable.Reverse(members));
    }

    private StackView Datacenter(string name, NodeId photoServer, NodeId albumServer, NodeId user, bool disagrees)
    {
        var missing = _missing is var (viewer, photo) && viewer == user ? photo : null;
        List<TileView> entries = [.. Holdings(albumServer, missing)], photos = [.. Holdings(photoServer, missing)];
        List<string> absent = [.. entries.Where(entry => entry.Finality != Finality.Lost).Select(entry => entry.Text)
            .Except(photos.Select(stored => stored.Text))];
        photos.AddRange(absent.Select(needed => Tile(needed, Finality.Tentative, "not here") with
        {
            Key = $"{needed} on {photoServer}",
            Hue = Hue.Gray,
            IsRinged = needed == missing,
        }));

        // Only arrows that run straight up are drawn, and the one that matters.
        var above = Newest(photos).Select(stored => stored.Text).ToList();
        var arrows = Newest(entries)
            .Where((entry, place) => entry.IsRinged || above.IndexOf(entry.Text) == place)
            .Where(entry => entry.Finality != Finality.Lost)
            .Select(entry =>
                new LinkView($"{entry.Text} on {albumServer}", $"{entry.Text} on {photoServer}", LinkStyle.Arrow)
                {
                    Hue = entry.IsRinged ? Hue.Bad : entry.Hue,
                    Width = 2.5,
                });
        var shelf = new PanelView("Photos", Shelf(photos.Select(WithPicture)))
        {
            Note = More(photos.Count),
            Weight = 3,
        };
        var title = new TextView($"Album {More(entries.Count)}".TrimEnd(), TextStyle.Heading);
        var album = new PanelView("", StackView.Column(Shelf(entries), title))
        {
            Weight = 3,
            IsRinged = disagrees,
        };
        var screen = new PanelView($"{user} saw", Seen(user, missing))
        {
            Note = More(_seen.GetValueOrDefault(user, []).Length),
            Finality = Finality.Final,
            Hue = Hue.Gray,
            Weight = 0.85,
        };
        var isWest = user == "c1";
        return StackView.Column(
        [
            new TextView(name, TextStyle.Heading),
            Beside(photoServer, shelf, isWest),
            Beside(albumServer, album, isWest),
            Beside(user, screen, isWest),
            .. arrows,
        ]);
    }

    /// <summary>The photos that a server has dropped, shows, or hides.</summary>
    private IEnumerable<TileView> Holdings(NodeId name, string? missing)
    {
        List<string> visible = [.. Visible(_servers[name])];
        List<string> hidden = [.. explanation.HiddenAt(cops.Run[name].Process as CopsServer)
            .SelectMany(put => Names(put.Stored.Value))];
        foreach (var photo in Photos)
        {
            var tile = visible.Contains(photo) ? Tile(photo, Finality.Final)
                : hidden.Contains(photo) ? Tile(photo, Finality.Tentative, "hidden")
                : _shown.Contains((name, photo)) ? Tile(photo, Finality.Lost)
                : null;
            if (tile is not null) yield return tile with { Key = $"{photo} on {name}", IsRinged = photo == missing };
        }
    }

    private StackView Seen(NodeId user, string? missing)
    {
        var listed = _seen.GetValueOrDefault(user, []);
        return Shelf(listed.Select(photo => Tile(photo, photo == missing ? Finality.Lost : Finality.Plain) with
        {
            IsRinged = photo == missing,
            IsSmall = listed.Length > 2,
        }));
    }
}
