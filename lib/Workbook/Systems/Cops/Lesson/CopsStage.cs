using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Cops;

/// <summary>Lecture 17's stage: a photo and its album cross an ocean separately (§4.4).</summary>
public sealed class CopsStage() : SystemStage<CopsCluster, CopsRules>(CopsRules.Table)
{
    internal const string Album = "album";
    private const int MaxPhotosInLabel = 3;

    /// <summary>The photos' keys. They all belong to server 1, and the album to server 2.</summary>
    internal static readonly string[] Photos = ["owl", "cat", "dog", "bee", "pig", "elk", "ram", "eel"];

    private readonly List<string> _addedPhotos = [];
    private CopsCaptions _captions = null!;
    private CopsStagePicture _picture = null!;
    private Violation? _missingPhoto;
    private int _usedPhotoCount;

    protected internal override string Title => "Can an effect come before its cause?";

    protected internal override string FreePlayPrompt =>
        "Add a photo in America, and view the album in Europe. Click a message to hold it, or a link to cut it.";

    protected internal override string Introduction =>
        "Two datacenters keep the same photos and album. A user uploads a photo first, then lists it in the album.";

    protected internal override IEnumerable<StageScenario> Scenarios => CopsStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.Draw(Violation);

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "A1 c1 A2 B1 B2 c2";

    /// <summary>Commas separate groups. Within a group, every two machines have a link.</summary>
    protected internal override string LinkedGroups => "A1 B1, A2 B2, c1 A1, c1 A2, c2 B1 B2";

    protected internal override TimeSpan VirtualTimePerSecond => 25.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(CopsRules.CheckDependencies), nameof(CopsRules.BreakTies));

    protected internal override IEnumerable<ClientOperation> Buttons => ButtonsOf(Cluster);

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("show a user an album with a missing photo", () => Violation?.Property == CopsProperties.Causal)
        {
            Hint = "Photos and albums cross the ocean on different links. Which of them has to be late?",
            Lesson = "The album came after its photo, but only the writer knew that. Real COPS sends this dependency "
                + "along, and the other side hides the album until the photo is there.",
            SolutionScript = """
                seed 1; without CheckDependencies
                1ms cut A1 B1 — Now photos can't cross the ocean.
                2ms c2 add photo — The new album still can.
                80ms c1 view album — It has arrived in America.
                """,
            HowRulePrevents = ExplainHiddenAlbum,
        },
        new("make a photo wait for an album", () => _captions.HasDelayedPhoto)
        {
            Hint = "A write depends on everything that its user did before. What came before a second photo?",
            Lesson = "The dog does not need the old album, but COPS can't know that. It only sees that c1 wrote one "
                + "after the other. So one late write can hold up a long chain of others.",
            SolutionScript = """
                seed 1 until 0.1s
                1ms cut A2 B2 — Now albums can't cross the ocean.
                2ms c1 add photo — The cat still can.
                30ms c1 add photo — c1 adds the dog after changing the album.
                """,
        },
        new("make a photo vanish from the album", HasLostPhoto)
        {
            Hint = "Adding a photo reads the album, and writes a whole new one. What if the read is out of date?",
            Lesson = "Neither write depends on the other, so causality gives them no order. COPS keeps the higher "
                + "version and drops the other: last writer wins. To keep both, an application must merge them itself.",
            SolutionScript = """
                seed 1
                1ms c1 add photo — c1 adds a cat to the album.
                2ms c2 add photo — c2 adds a dog to the same old album.
                """,
            WhyTooLate = ExplainMissedConflict,
        },
        new("make the two albums disagree for good", () => Violation?.Property == CopsProperties.SameWinner)
        {
            Hint = "Each server keeps the album with the higher version. When is neither of them higher?",
            Lesson = "Each datacenter kept the write that it saw first. Real COPS breaks a tie by the server's name, "
                + "so all pick the same winner. This convergence is the plus in causal+.",
            SolutionScript = """
                seed 1; without BreakTies
                1ms c1 add photo — America's album will get the next version.
                2ms c2 add photo — So will Europe's.
                """,
            WhyTooLate = ExplainMissedConflict,
            HowRulePrevents = _ => _captions.HasBrokenTie
                ? "The version numbers are equal, so the servers' names decide. B2's album wins on both sides."
                : null,
        },
    ];

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(CopsRules.CheckDependencies) => "Hide a write until its dependencies arrive",
        _ => "Break ties by the server's name",
    };

    protected override CopsCluster Boot(Schedule schedule, CopsRules rules)
    {
        var localDelay = Delay.Constant(2.Milliseconds());
        var oceanDelay = Delay.Constant(50.Milliseconds());
        var options = new CopsOptions
        {
            RetryAfter = 5 * VirtualTimePerSecond,
            RepeatAfter = 10 * VirtualTimePerSecond,
            WideAreaDelay = oceanDelay,
        };
        var network = new NetworkOptions { Delay = localDelay };
        var cops = new CopsCluster(datacenters: 2, servers: 2, clients: 2, schedule, rules, options, network);
        _captions = new(cops, DisabledRule);
        _picture = new(cops, _captions);

        // Both users have already seen a first photo.
        cops.Run.Operations = [.. ButtonsOf(cops)];
        cops.Ask("c1", "add photo").RunFor(5 * VirtualTimePerSecond);
        cops.Ask("c1", "view album").Ask("c2", "view album").RunFor(VirtualTimePerSecond);
        cops.Run.Always(FindAlbumDisagreement);
        return cops;
    }

    /// <summary>
    /// Ignores the cluster's report that two servers pick different winners. <see
    /// cref="FindAlbumDisagreement"/> reports that in terms of albums, once all writes arrive.
    /// </summary>
    protected internal override Violation? Judge()
    {
        if (_missingPhoto is not null) return _missingPhoto;

        var violation = base.Judge();
        return violation?.Property == CopsProperties.SameWinner ? null : violation;
    }

    protected internal override MachineAppearance AppearanceOf(Process process)
    {
        if (process is not CopsServer server) return new("");

        var albumVersion = server.VersionOf(Album).Time;
        var label = albumVersion > 0 ? $"v{albumVersion}" : "";
        var isHidingWrite = _captions.HiddenWritesAt(server).Any();
        return new(label, isHidingWrite ? Emphasis.Active : Emphasis.None);
    }

    protected internal override string? LabelOf(Message message) => message switch
    {
        PutAfter put => LabelWrite(put.Key, put.Value),
        Replicate put => LabelWrite(put.Key, put.Stored.Value),
        GetByVersion get => $"{get.Key}?",
        Found found => AbbreviateAlbum(found.Stored.Value),
        DepCheck check => $"is {check.Dependency.Key} here?",
        Visible => "it is here",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Update(record);
        return _captions.Explain(record);
    }

    internal static string[] PhotosIn(string? album) => album?.Split(", ") ?? [];

    private static string AbbreviateAlbum(string? album)
    {
        if (album is null) return "nothing";

        var photos = PhotosIn(album);
        return photos.Length > MaxPhotosInLabel ? $"…, {photos[^1]}" : album;
    }

    private static string LabelWrite(string key, string? value) =>
        key == Album ? $"album: {AbbreviateAlbum(value)}" : $"photo: {key}";

    private IEnumerable<ClientOperation> ButtonsOf(CopsCluster cops) =>
        cops.Clients.SelectMany(client => new ClientOperation[]
        {
            new(client, "add photo", process => AddPhoto((CopsClient)process)),
            new(client, "view album", process => ViewAlbum((CopsClient)process)) { IsRead = true },
        });

    private async Task<string> AddPhoto(CopsClient client)
    {
        if (client.IsBusy) return "still busy";
        if (_usedPhotoCount == Photos.Length) return "no photos left";

        var photo = Photos[_usedPhotoCount];
        _usedPhotoCount++;
        await client.Put(photo, photo);

        var oldAlbum = await client.Get(Album);
        var newAlbum = string.Join(", ", PhotosIn(oldAlbum).Append(photo));
        await client.Put(Album, newAlbum);
        _addedPhotos.Add(photo);
        return "done";
    }

    private async Task<string> ViewAlbum(CopsClient client)
    {
        if (client.IsBusy) return "still busy";
        var album = await client.Get(Album);
        foreach (var photo in PhotosIn(album))
        {
            var storedPhoto = await client.Get(photo);
            if (storedPhoto is not null) continue;

            _missingPhoto = new(CopsProperties.Causal, $"The album lists “{photo}”, but that photo is missing.");
            _picture.RecordView(client.Self, PhotosIn(album), photo);
            return $"{photo} is missing";
        }

        _picture.RecordView(client.Self, PhotosIn(album));
        return album ?? "empty";
    }

    /// <summary>A conflict needs a second write before the first has crossed the ocean.</summary>
    private string? ExplainMissedConflict()
    {
        // A photo counts as used when its upload begins, and as added when the album lists it. The
        // first photo was added during the boot.
        var isAddingPhoto = _addedPhotos.Count != _usedPhotoCount;
        if (_addedPhotos.Count <= 1 || isAddingPhoto || HasLostPhoto()) return null;
        if (GetSettledAlbums() is not { } albums || albums.America != albums.Europe) return null;
        return "The new album has crossed the ocean, so the next writer will see it.";
    }

    private string? ExplainHiddenAlbum(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: GetByVersion { Key: Album } }) return null;
        if (!_captions.HiddenWritesAt(FindServer(record.Node)).Any()) return null;
        return $"{record.Node} hides the new album until its photo is here, and answers with the old one.";
    }

    private Violation? FindAlbumDisagreement()
    {
        if (GetSettledAlbums() is not { } albums || albums.America == albums.Europe) return null;
        return new(
            CopsProperties.SameWinner,
            $"All writes have arrived, yet the album is “{albums.America}” in America "
                + $"and “{albums.Europe}” in Europe.");
    }

    private bool HasLostPhoto()
    {
        if (GetSettledAlbums() is not { } albums || albums.America != albums.Europe) return false;
        return _addedPhotos.Except(PhotosIn(albums.America)).Any();
    }

    /// <summary>
    /// The two albums; null until each side has acknowledged all of the other's writes.
    /// </summary>
    private (string? America, string? Europe)? GetSettledAlbums()
    {
        if (FindServer("A2") is not { UnacknowledgedWrites: 0 } america) return null;
        if (FindServer("B2") is not { UnacknowledgedWrites: 0 } europe) return null;

        // The album is the only key of these servers.
        return (america.Values.FirstOrDefault().Value, europe.Values.FirstOrDefault().Value);
    }

    private CopsServer? FindServer(NodeId name) => Run[name].Process as CopsServer;
}
