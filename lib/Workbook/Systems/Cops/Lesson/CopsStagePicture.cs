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
internal sealed class CopsStagePicture(CopsCluster cops, CopsStageExplanation explanation)
{
    private const int MostPhotos = 3;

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
        var disagrees = broken?.Property == CopsProperties.Convergence;
        var waves = new TextView("≈≈≈", TextStyle.Data) { Hue = 0, Description = "ocean" };
        var space = StackView.Row() with { Weight = 1 };
        var ocean = StackView.Column(Enumerable.Repeat(StackView.Row(space, waves with { Weight = 0 }, space), 4));
        return StackView.Row(
            Datacenter("America", "A1", "A2", "c1", disagrees),
            ocean with { Weight = 0.3 },
            Datacenter("Europe", "B1", "B2", "c2", disagrees));
    }

    private static IEnumerable<string> Visible(CopsServer server) =>
        server.Values.SelectMany(stored => Names(stored.Value));

    private static TileView Tile(string photo, Finality finality, string? note = null) =>
        new(photo, finality) { Hue = Array.IndexOf(Photos, photo), Note = note };

    /// <summary>The newest tiles. A ringed one stays in sight, however old it is.</summary>
    private static StackView Shelf(List<TileView> tiles) => StackView.Row(
    [
        tiles.Count > MostPhotos ? new TextView($"+{tiles.Count - MostPhotos}") : null,
        .. tiles.OrderBy(tile => (tile.IsRinged, Array.IndexOf(Photos, tile.Text))).TakeLast(MostPhotos),
    ]) with
    { Wraps = true };

    /// <summary>A machine stands at the coast, and its data inland.</summary>
    private static StackView Beside(NodeId machine, PanelView data, bool isWest)
    {
        StageView[] members = [data, new MachineView(machine.Name) { Size = 48, IsQuiet = true }];
        return StackView.Row(isWest ? members : Enumerable.Reverse(members)) with { Weight = 1 };
    }

    private static PanelView Store(string title, StageView content) =>
        new(title, content) { Finality = Finality.Final, Hue = Hue.Grey, Weight = 2.2 };

    private PanelView Datacenter(string name, NodeId photoServer, NodeId albumServer, NodeId user, bool disagrees)
    {
        var missing = _missing is var (viewer, photo) && viewer == user ? photo : null;
        List<TileView> entries = [.. Holdings(albumServer, missing)], photos = [.. Holdings(photoServer, missing)];
        List<string> absent = [.. entries.Where(entry => entry.Finality != Finality.Lost).Select(entry => entry.Text)
            .Except(photos.Select(stored => stored.Text))];
        photos.AddRange(absent.Select(needed => Tile(needed, Finality.Tentative, "not here") with
        {
            Key = $"{needed} on {photoServer}",
            Hue = Hue.Grey,
            IsRinged = needed == missing,
        }));

        // With more photos, only the arrow that matters is drawn.
        var linked = missing ?? absent.LastOrDefault() ?? (photos is [var only] ? only.Text : null);
        var arrow = new LinkView($"{linked} on {albumServer}", $"{linked} on {photoServer}", LinkStyle.Arrow)
        {
            Hue = missing is null ? Hue.Grey : Hue.Bad,
        };
        var album = StackView.Column(Shelf(entries), new TextView("Album", TextStyle.Heading)) with { Weight = 1 };
        var isWest = user == "c1";
        var rows = StackView.Column(
            Beside(photoServer, Store("Photos", Shelf(photos)), isWest),
            Beside(albumServer, Store("", album) with { IsRinged = disagrees }, isWest),
            Beside(user, new($"{user} saw", Seen(user, missing)) { Weight = 0.7 }, isWest),
            linked is null ? null : arrow);
        return new(name, rows with { Weight = 1 }) { IsZone = true };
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

    private StageView Seen(NodeId user, string? missing) => _seen.GetValueOrDefault(user) switch
    {
        null => new TextView("nothing yet"),
        [] => new TextView("an empty album", TextStyle.Note),
        var listed => Shelf([.. listed.Select(photo => photo == missing
            ? Tile(photo, Finality.Lost) with { IsRinged = true }
            : Tile(photo, Finality.Plain) with { IsSmall = listed.Length > 1 })]),
    };
}
