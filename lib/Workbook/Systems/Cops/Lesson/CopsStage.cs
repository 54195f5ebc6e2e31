using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>Lecture 17's stage: a photo and its album cross an ocean separately (§4.4).</summary>
public sealed class CopsStage() : SystemStage<CopsCluster, CopsRules>(CopsRules.Table)
{
    internal const string Album = "album";

    /// <summary>The photos' keys. They all belong to server 1, and the album to server 2.</summary>
    private static readonly string[] Photos = ["cat", "dog", "owl", "bee", "pig", "elk", "ram", "eel"];

    private readonly List<string> _added = [];
    private CopsStageExplanation _explanation = null!;
    private Violation? _missingPhoto;
    private bool _hasSeenOldAlbum;
    private int _taken;

    protected internal override string Title => "Can an effect come before its cause?";

    protected internal override string Invitation =>
        "Add a photo in America, and view the album in Europe. Can you make it point to a photo that isn't there?";

    protected internal override string Introduction =>
        "Two datacenters keep the same photos and album. A user uploads a photo first, then lists it in the album.";

    protected internal override string Opening => """
        seed 1 until 0.18s
        0ms c1 add photo
        25ms hold message 1 from A1 to B1 — The photo and the album travel separately. Let the album arrive first.
        90ms release message 1 from A1 to B1 — Europe's album is out of date, but not broken. Now let the photo arrive.
        140ms c2 view album — What does c2 see now?
        """;

    protected internal override string Layout => "America: A1 c1 A2 / Europe: B1 . B2 / c2";

    protected internal override string Cables => "A1 B1, A2 B2, c1 A1, c1 A2, c2 B1 B2";

    protected internal override TimeSpan Pace => 25.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(CopsRules.CheckDependencies), nameof(CopsRules.BreakTies));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.Clients.SelectMany(client => new ClientOperation[]
        {
            new(client, "add photo", process => AddPhoto((CopsClient)process)),
            new(client, "view album", process => View((CopsClient)process)) { IsRead = true },
        });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make a user miss a photo that was already added", () => _hasSeenOldAlbum)
        {
            Hint = "Cut the cable between the two albums. Add a photo on one side, then view the album on the other.",
            Lesson = "COPS allows this: it is not linearizable. In return, no user ever waits for another continent, "
                + "and both datacenters keep working while the ocean cable is cut.",
            Solution = """
                seed 1 until 0.05s
                1ms cut A2 B2 — An anchor tears the cable.
                2ms c1 add photo — c1 needs only its own datacenter.
                30ms c2 view album — So does c2.
                """,
        },
        new("make the album point to a photo that isn't there", () => _missingPhoto is not null)
        {
            Hint = "Cut the cable between A1 and B1, and add a photo on c1. When the album reaches B2, view it on c2.",
            Lesson = "c2 saw an effect without its cause, which eventual consistency allows. In COPS, each write names "
                + "the writes that it depends on, and stays hidden until they have arrived: causal consistency.",
            Solution = """
                seed 1 until 0.1s; without CheckDependencies
                1ms cut A1 B1 — Now photos can't cross the ocean.
                2ms c1 add photo — The album still can.
                80ms c2 view album — The album has arrived alone.
                """,
            Stopped = record => record is { Kind: TraceKind.Sent, Message: Found }
                && _explanation.HiddenAt(Server(record.Node)).Any(put => put.Key == Album)
                    ? $"{record.Node} answers with the old album. It hides the new one until the photo has arrived."
                    : null,
        },
        new("make a photo vanish from the album", HasLostPhoto)
        {
            Hint = "Let both users change the album before they hear of each other: pause, and add a photo on each.",
            Lesson = "Neither write depends on the other, so causality gives them no order. COPS keeps the higher "
                + "version and drops the other: last writer wins. To keep both, an application must merge them itself.",
            Solution = """
                seed 1
                1ms c1 add photo — c1 adds a cat to the empty album.
                2ms c2 add photo — c2 adds a dog to the same empty album.
                """,
        },
        new("make the two albums disagree for good", () => Broken?.Property == CopsProperties.Convergence)
        {
            Hint = "Two albums must get the same version number. While time stands still, add a photo on both sides.",
            Lesson = "Each datacenter kept the write that it saw first. Real COPS breaks a tie by the server's name, "
                + "so all pick the same winner. This convergence is the plus in causal+.",
            Solution = """
                seed 1; without BreakTies
                1ms c1 add photo — America's album will get version 2.
                2ms c2 add photo — So will Europe's.
                """,
            Stopped = _ => _explanation.HasBrokenTie
                ? "The version numbers are equal, so the servers' names decide. B2's album wins on both sides."
                : null,
        },
    ];

    protected override CopsCluster Boot(Schedule schedule, CopsRules rules)
    {
        var (near, far) = (Delay.Constant(2.Milliseconds()), Delay.Constant(50.Milliseconds()));
        var options = new CopsOptions { RetryAfter = 5 * Pace, RepeatAfter = 10 * Pace, Far = far };
        var cops = new CopsCluster(2, 2, 2, schedule, rules, options, new() { Delay = near });
        _explanation = new(cops, Without);
        cops.Run.Always(() => Settled() is var (a, b) && a != b
            ? new(CopsProperties.Convergence,
                $"All writes have arrived, yet the album is “{a}” in America and “{b}” in Europe.")
            : null);
        return cops;
    }

    protected internal override Violation? Judge() => _missingPhoto ?? base.Judge();

    protected internal override MachineLook Look(Process process)
    {
        if (process is not CopsServer server) return new(process.Self == "c1" ? "user in America" : "user in Europe");
        var shown = server.Values.SelectMany(stored => Names(stored.Value)).ToList();
        var hidden = _explanation.HiddenAt(server).SelectMany(put => Names(put.Stored.Value)).Except(shown).ToList();
        var status = server.Self.Name is "A1" or "B1" ? "photos" : $"album, v{server.VersionOf(Album).Time}";
        return new MachineLook(status, hidden.Count > 0 ? Emphasis.Active : Emphasis.None)
            .With("shows", shown.Select(ChipOf).DefaultIfEmpty("nothing"))
            .With("hides", hidden.Select(photo => ChipOf(photo) with { IsTentative = true }));
    }

    protected internal override string? Label(Message message) => message switch
    {
        PutAfter put => Text(put.Key, put.Value),
        PutThere put => Text(put.Key, put.Stored.Value),
        GetByVersion get => $"{get.Key}?",
        Found found => Short(found.Stored.Value),
        IsThere ask => $"is {ask.Needed.Key} here?",
        There => "it is here",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    internal static string[] Names(string? album) => album?.Split(", ") ?? [];

    private static string Short(string? album) =>
        Names(album) is [_, _, _, .., var last] ? $"…, {last}" : album ?? "nothing";

    private static string Text(string key, string? value) => key == Album ? $"album: {Short(value)}" : $"photo: {key}";

    private static Chip ChipOf(string photo) => new(photo, Array.IndexOf(Photos, photo) % 5);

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
        var added = _added.ToList();
        var album = await client.Get(Album);
        _hasSeenOldAlbum |= added.Except(Names(album)).Any();
        foreach (var photo in Names(album))
        {
            if (await client.Get(photo) is not null) continue;
            _missingPhoto = new(CopsProperties.Causal, $"The album lists “{photo}”, but that photo is missing.");
            return $"{photo} is missing";
        }

        return album ?? "empty";
    }

    private bool HasLostPhoto() => Settled() is var (a, b) && a == b && _added.Except(Names(a)).Any();

    /// <summary>The two albums, once each side has acknowledged all of the other's.</summary>
    private (string? America, string? Europe)? Settled() =>
        (Server("A2"), Server("B2")) is ({ Unsent: 0 } a, { Unsent: 0 } b)
            ? (a.Values.FirstOrDefault().Value, b.Values.FirstOrDefault().Value)
            : null;

    private CopsServer? Server(NodeId name) => Run[name].Process as CopsServer;
}
