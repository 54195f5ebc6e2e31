using Workbook.Draw;
using Workbook.Sim;
using static Workbook.Cops.CopsStage;

namespace Workbook.Cops;

/// <summary>
/// The two datacenters of a <see cref="CopsStage"/>, with an ocean between them. Each has photos,
/// an album that points to them, and a user with the result of their latest view.
/// </summary>
/// <param name="cops">The stage's cluster, while all its servers are up.</param>
/// <param name="captions">Knows the writes that a server hides.</param>
internal sealed class CopsStagePicture(CopsCluster cops, CopsCaptions captions)
{
    private const int MaxPhotos = 3;

    /// <summary>
    /// Each server's latest process. After a crash, it shows what the disk holds.
    /// </summary>
    private readonly Dictionary<NodeId, CopsServer> _servers =
        cops.Run.Nodes.Select(node => node.Process).OfType<CopsServer>().ToDictionary(server => server.Self);

    /// <summary>The photos that a server has ever shown. A dropped one is drawn as lost.</summary>
    private readonly HashSet<(NodeId Server, string Photo)> _photosEverShown = [];
    private readonly Dictionary<NodeId, string[]> _viewedPhotosByUser = [];
    private string[] _latestView = [];
    private (NodeId User, string Photo)? _missingPhoto;

    /// <summary>Notes a server's new process, and the photos that it shows.</summary>
    public void Update(TraceRecord record)
    {
        if (record.Node.Name is null || cops.Run[record.Node].Process is not CopsServer server) return;
        _servers[record.Node] = server;
        _photosEverShown.UnionWith(VisiblePhotosAt(server).Select(photo => (record.Node, photo)));
    }

    /// <summary>Notes the result of a view.</summary>
    /// <param name="user">The viewer.</param>
    /// <param name="listedPhotos">The photos that the album has listed.</param>
    /// <param name="missingPhoto">One of them that was not there, if any.</param>
    public void RecordView(NodeId user, string[] listedPhotos, string? missingPhoto = null)
    {
        _viewedPhotosByUser[user] = listedPhotos;
        _latestView = listedPhotos;
        if (missingPhoto is not null) _missingPhoto = (user, missingPhoto);
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        var isIntact = violation is null;

        // If another property has broken, show that one instead.
        if (violation is not null && _missingPhoto is null) return new(violation.Property.Definition, isIntact);

        var listedCount = ($"{_latestView.Length}", "listed");
        var missingCount = (isIntact ? "0" : "1", "missing");
        return new("A viewer finds every photo in the album.", isIntact, listedCount, missingCount);
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView Draw(Violation? violation)
    {
        var albumsDiffer = violation?.Property == CopsProperties.SameWinner;
        var america = DrawDatacenter("America", photoServer: "A1", albumServer: "A2", user: "c1", albumsDiffer);
        var europe = DrawDatacenter("Europe", photoServer: "B1", albumServer: "B2", user: "c2", albumsDiffer);

        // A strait is two lands with a sea between them.
        return new StraitView(america, europe);
    }

    /// <summary>A photo's value is its own name, so this works for both kinds of server.</summary>
    private static IEnumerable<string> VisiblePhotosAt(CopsServer server) =>
        server.Values.SelectMany(stored => PhotosIn(stored.Value));

    private static TileView DrawTile(string photo, Finality finality, string? note = null) =>
        new(photo, finality) { Hue = Array.IndexOf(Photos, photo), Note = note };

    private static TileView WithIcon(TileView tile) => tile with { Icon = tile.Text };

    /// <summary>
    /// The newest tiles. A ringed tile, which marks the missing photo, sorts last, so it stays in
    /// sight however old it is.
    /// </summary>
    private static IEnumerable<TileView> TakeNewest(IEnumerable<TileView> tiles) =>
        tiles.OrderBy(tile => tile.IsRinged).ThenBy(tile => Array.IndexOf(Photos, tile.Text)).TakeLast(MaxPhotos);

    private static StackView DrawShelf(IEnumerable<TileView> tiles) =>
        StackView.Row(TakeNewest(tiles)) with { Wraps = true };

    /// <summary>The number of tiles that a shelf leaves out, if any: <c>+2</c>.</summary>
    private static string? LabelOverflow(int tiles) => tiles > MaxPhotos ? $"+{tiles - MaxPhotos}" : null;

    /// <summary>Draws a machine next to the ocean, and its data on the outer side.</summary>
    private static StackView DrawMachineWithData(NodeId machine, PanelView data, bool isWest)
    {
        StageView[] members = [data, new MachineView(machine.Name) { Size = 50, IsQuiet = true }];
        return StackView.Row(isWest ? members : Enumerable.Reverse(members));
    }

    private StackView DrawDatacenter(
        string name, NodeId photoServer, NodeId albumServer, NodeId user, bool albumsDiffer)
    {
        var missingPhoto = _missingPhoto?.User == user ? _missingPhoto?.Photo : null;
        var entries = DrawServerPhotos(albumServer, missingPhoto).ToList();
        var photos = DrawServerPhotos(photoServer, missingPhoto).ToList();

        var listedNames = entries.Where(entry => entry.Finality != Finality.Lost).Select(entry => entry.Text);
        var absentNames = listedNames.Except(photos.Select(tile => tile.Text)).ToList();
        foreach (var photo in absentNames)
        {
            var placeholder = DrawTile(photo, Finality.Tentative, "not here") with
            {
                Key = $"{photo} on {photoServer}",
                Hue = Hue.Gray,
                IsRinged = photo == missingPhoto,
            };
            photos.Add(placeholder);
        }

        var shelf = new PanelView("Photos", DrawShelf(photos.Select(WithIcon)))
        {
            Note = LabelOverflow(photos.Count),
            Weight = 3,
        };
        var title = new TextView($"Album {LabelOverflow(entries.Count)}".TrimEnd(), TextStyle.Heading);
        var album = new PanelView("", StackView.Column(DrawShelf(entries), title))
        {
            Weight = 3,
            IsRinged = albumsDiffer,
        };
        var screen = new PanelView($"{user} saw", DrawViewedPhotos(user, missingPhoto))
        {
            Note = LabelOverflow(_viewedPhotosByUser.GetValueOrDefault(user, []).Length),
            Finality = Finality.Final,
            Hue = Hue.Gray,
            Weight = 0.85,
        };

        var isWest = user == "c1";
        return StackView.Column(
        [
            new TextView(name, TextStyle.Heading),
            DrawMachineWithData(photoServer, shelf, isWest),
            DrawMachineWithData(albumServer, album, isWest),
            DrawMachineWithData(user, screen, isWest),
            .. DrawArrows(entries, albumServer, photos, photoServer),
        ]);
    }

    /// <summary>Links an album entry to its photo, if that is straight above or missing.</summary>
    private static IEnumerable<LinkView> DrawArrows(
        List<TileView> entries, NodeId albumServer, List<TileView> photos, NodeId photoServer)
    {
        var namesAbove = TakeNewest(photos).Select(tile => tile.Text).ToList();
        foreach (var (column, entry) in TakeNewest(entries).Index())
        {
            if (entry.Finality == Finality.Lost) continue;
            var isStraightUp = namesAbove.IndexOf(entry.Text) == column;
            if (!isStraightUp && !entry.IsRinged) continue;

            yield return new($"{entry.Text} on {albumServer}", $"{entry.Text} on {photoServer}", LinkStyle.Arrow)
            {
                Hue = entry.IsRinged ? Hue.Bad : entry.Hue,
                Width = 2.5,
            };
        }
    }

    /// <summary>The photos that a server has dropped, shows, or hides.</summary>
    private IEnumerable<TileView> DrawServerPhotos(NodeId server, string? missingPhoto)
    {
        var visiblePhotos = VisiblePhotosAt(_servers[server]).ToList();
        var hiddenWrites = captions.HiddenWritesAt(cops.Run[server].Process as CopsServer);
        var hiddenPhotos = hiddenWrites.SelectMany(put => PhotosIn(put.Stored.Value)).ToList();
        foreach (var photo in Photos)
        {
            if (DrawPhoto(photo) is { } tile)
                yield return tile with { Key = $"{photo} on {server}", IsRinged = photo == missingPhoto };
        }

        TileView? DrawPhoto(string photo)
        {
            if (visiblePhotos.Contains(photo)) return DrawTile(photo, Finality.Final);
            if (hiddenPhotos.Contains(photo)) return DrawTile(photo, Finality.Tentative, "hidden");
            if (_photosEverShown.Contains((server, photo))) return DrawTile(photo, Finality.Lost);
            return null;
        }
    }

    private StackView DrawViewedPhotos(NodeId user, string? missingPhoto)
    {
        var listedPhotos = _viewedPhotosByUser.GetValueOrDefault(user, []);
        return DrawShelf(listedPhotos.Select(DrawPhoto));

        TileView DrawPhoto(string photo)
        {
            var isMissing = photo == missingPhoto;
            var tile = DrawTile(photo, isMissing ? Finality.Lost : Finality.Plain);
            return tile with { IsRinged = isMissing, IsSmall = listedPhotos.Length > 2 };
        }
    }
}
