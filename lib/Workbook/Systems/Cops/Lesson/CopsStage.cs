using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Cops;

/// <summary>Lecture 17's stage: a photo and its album cross an ocean separately (§4.4).</summary>
public sealed class CopsStage() : SystemStage<CopsCluster, CopsRules>(CopsRules.Table)
{
    internal const string Album = "album";

    /// <summary>The photos' keys. They all belong to server 1, and the album to server 2.</summary>
    internal static readonly string[] Photos = ["owl", "cat", "dog", "bee", "pig", "elk", "ram", "eel"];

    private readonly List<string> _added = [];
    private CopsCaptions _explanation = null!;
    private CopsStagePicture _picture = null!;
    private Violation? _missingPhoto;
    private int _taken;

    protected internal override string Title => "Can an effect come before its cause?";

    protected internal override string FreePlayPrompt =>
        "Add a photo in America, and view the album in Europe. Click a message to hold it, or a link to cut it.";

    protected internal override string Introduction =>
        "Two datacenters keep the same photos and album. A user uploads a photo first, then lists it in the album.";

    protected internal override IEnumerable<StageScenario> Scenarios => CopsStageScenarios.All;

    protected internal override Scoreboard Score => _picture.Score(Broken);

    protected internal override StageView Picture => _picture.Draw(Broken);

    protected internal override string People => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "A1 c1 A2 B1 B2 c2";

    protected internal override string Links => "A1 B1, A2 B2, c1 A1, c1 A2, c2 B1 B2";

    protected internal override TimeSpan Pace => 25.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(CopsRules.CheckDependencies), nameof(CopsRules.BreakTies));

    protected internal override IEnumerable<ClientOperation> Buttons => ButtonsOf(Cluster);

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("show a user an album with a missing photo", () => Broken?.Property == CopsProperties.Causal)
        {
            Hint = "Photos and albums cross the ocean on different links. Which of them has to be late?",
            Lesson = "The album came after its photo, but only the writer knew that. Real COPS sends this dependency "
                + "along, and the other side hides the album until the photo is there.",
            Solution = """
                seed 1; without CheckDependencies
                1ms cut A1 B1 — Now photos can't cross the ocean.
                2ms c2 add photo — The new album still can.
                80ms c1 view album — It has arrived in America.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: GetByVersion { Key: Album } }
                && _explanation.HiddenAt(Server(record.Node)).Any()
                    ? $"{record.Node} hides the new album until its photo is here, and answers with the old one."
                    : null,
        },
        new("make a photo wait for an album", () => _explanation.HasDelayedPhoto)
        {
            Hint = "A write depends on everything that its user did before. What came before a second photo?",
            Lesson = "The dog does not need the old album, but COPS can't know that. It only sees that c1 wrote one "
                + "after the other. So one late write can hold up a long chain of others.",
            Solution = """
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
            Solution = """
                seed 1
                1ms c1 add photo — c1 adds a cat to the album.
                2ms c2 add photo — c2 adds a dog to the same old album.
                """,
            Missed = AlbumHasCrossed,
        },
        new("make the two albums disagree for good", () => Broken?.Property == CopsProperties.SameWinner)
        {
            Hint = "Each server keeps the album with the higher version. When is neither of them higher?",
            Lesson = "Each datacenter kept the write that it saw first. Real COPS breaks a tie by the server's name, "
                + "so all pick the same winner. This convergence is the plus in causal+.",
            Solution = """
                seed 1; without BreakTies
                1ms c1 add photo — America's album will get the next version.
                2ms c2 add photo — So will Europe's.
                """,
            Missed = AlbumHasCrossed,
            Stopped = _ => _explanation.HasBrokenTie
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
        var (near, far) = (Delay.Constant(2.Milliseconds()), Delay.Constant(50.Milliseconds()));
        var options = new CopsOptions { RetryAfter = 5 * Pace, RepeatAfter = 10 * Pace, WideAreaDelay = far };
        var cops = new CopsCluster(2, 2, 2, schedule, rules, options, new() { Delay = near });
        _explanation = new(cops, Without);
        _picture = new(cops, _explanation);

        // Both users have already seen a first photo.
        cops.Run.Operations = [.. ButtonsOf(cops)];
        cops.Ask("c1", "add photo").RunFor(5 * Pace);
        cops.Ask("c1", "view album").Ask("c2", "view album").RunFor(Pace);
        cops.Run.Always(() => Settled() is var (a, b) && a != b
            ? new(CopsProperties.SameWinner,
                $"All writes have arrived, yet the album is “{a}” in America and “{b}” in Europe.")
            : null);
        return cops;
    }

    /// <summary>The stage reports two winners in its own words, once all writes arrive.</summary>
    protected internal override Violation? Judge() =>
        _missingPhoto ?? (base.Judge() is { } found && found.Property != CopsProperties.SameWinner ? found : null);

    protected internal override MachineAppearance AppearanceOf(Process process) => process is CopsServer server
        ? new(server.VersionOf(Album).Time is > 0 and var version ? $"v{version}" : "",
            _explanation.HiddenAt(server).Any() ? Emphasis.Active : Emphasis.None)
        : new("");

    protected internal override string? Label(Message message) => message switch
    {
        PutAfter put => Text(put.Key, put.Value),
        Replicate put => Text(put.Key, put.Stored.Value),
        GetByVersion get => $"{get.Key}?",
        Found found => Short(found.Stored.Value),
        DepCheck ask => $"is {ask.Dependency.Key} here?",
        Visible => "it is here",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Follow(record);
        return _explanation.Explain(record);
    }

    internal static string[] Names(string? album) => album?.Split(", ") ?? [];

    private static string Short(string? album) =>
        Names(album) is [_, _, _, .., var last] ? $"…, {last}" : album ?? "nothing";

    private static string Text(string key, string? value) => key == Album ? $"album: {Short(value)}" : $"photo: {key}";

    private IEnumerable<ClientOperation> ButtonsOf(CopsCluster cops) =>
        cops.Clients.SelectMany(client => new ClientOperation[]
        {
            new(client, "add photo", process => AddPhoto((CopsClient)process)),
            new(client, "view album", process => View((CopsClient)process)) { IsRead = true },
        });

    private async Task<string> AddPhoto(CopsClient client)
    {
        if (client.IsBusy) return "still busy";
        if (_taken == Photos.Length) return "no photos left";
        var photo = Photos[_taken++];
        await client.Put(photo, photo);
        await client.Put(Album, string.Join(", ", Names(await client.Get(Album)).Append(photo)));
        _added.Add(photo);
        return "done";
    }

    private async Task<string> View(CopsClient client)
    {
        if (client.IsBusy) return "still busy";
        var album = await client.Get(Album);
        foreach (var photo in Names(album))
        {
            if (await client.Get(photo) is not null) continue;
            _missingPhoto = new(CopsProperties.Causal, $"The album lists “{photo}”, but that photo is missing.");
            _picture.Viewed(client.Self, Names(album), photo);
            return $"{photo} is missing";
        }

        _picture.Viewed(client.Self, Names(album));
        return album ?? "empty";
    }

    /// <summary>A conflict needs a second write before the first has crossed the ocean.</summary>
    private string? AlbumHasCrossed() => _added.Count > 1 && _added.Count == _taken && !HasLostPhoto()
        && Settled() is var (a, b) && a == b
            ? "The new album has crossed the ocean, so the next writer will see it."
            : null;

    private bool HasLostPhoto() => Settled() is var (a, b) && a == b && _added.Except(Names(a)).Any();

    /// <summary>The two albums, once each side has acknowledged all of the other's.</summary>
    private (string? America, string? Europe)? Settled() =>
        (Server("A2"), Server("B2")) is ({ Unsent: 0 } a, { Unsent: 0 } b)
            ? (a.Values.FirstOrDefault().Value, b.Values.FirstOrDefault().Value)
            : null;

    private CopsServer? Server(NodeId name) => Run[name].Process as CopsServer;
}
