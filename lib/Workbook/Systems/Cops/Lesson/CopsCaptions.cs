using Workbook.Sim;
using static Workbook.Cops.CopsStage;

namespace Workbook.Cops;

/// <summary>Follows the writes on the stage across the ocean, and says what happens.</summary>
/// <param name="cops">The stage's cluster.</param>
/// <param name="disabledRule">The rule that is off; empty when all are on.</param>
internal sealed class CopsCaptions(CopsCluster cops, string disabledRule)
{
    /// <summary>
    /// The remote writes that have arrived, but whose storing has no caption yet.
    /// </summary>
    private readonly List<(CopsServer Server, Replicate Put)> _pendingWrites = [];
    private readonly HashSet<Stamp> _delayedVersions = [];
    private readonly Dictionary<NodeId, Stamp> _albumVersionByServer = [];
    private readonly Dictionary<Stamp, string[]> _photosByAlbumVersion = [];
    private readonly HashSet<Stamp> _storedVersions = [];

    /// <summary>
    /// Whether a server has replaced its album by one with the same Lamport time.
    /// </summary>
    public bool HasBrokenTie { get; private set; }

    /// <summary>Whether a server has hidden a photo because an album was missing.</summary>
    public bool HasDelayedPhoto { get; private set; }

    /// <summary>The writes that have reached a server, but wait for their dependencies.</summary>
    public IEnumerable<Replicate> HiddenWritesAt(CopsServer? server) =>
        _pendingWrites.Where(waiting => waiting.Server == server).Select(waiting => waiting.Put);

    /// <summary>Follows one event, and returns its sentence, if it has one.</summary>
    public string? Explain(TraceRecord record)
    {
        // A record that belongs to no machine has no node name.
        if (record.Node.Name is null || FindServer(record.Node) is not { } server) return null;
        if (record is { Kind: TraceKind.Delivered, Message: Replicate put } && !_pendingWrites.Contains((server, put)))
        {
            var hidingSentence = RecordArrival(server, put);
            if (hidingSentence is not null) return hidingSentence;
        }

        string? sentence = null;
        if (record is { Kind: TraceKind.Sent, Message: Replicate sentPut })
            sentence = ExplainSentAlbum(server, sentPut);
        foreach (var write in _pendingWrites.FindAll(waiting => HasStored(waiting.Server, waiting.Put)))
        {
            _pendingWrites.Remove(write);
            _storedVersions.Add(write.Put.Stored.Version);
            if (write.Put.Key == Album) sentence = ExplainStoredAlbum(server, write.Put);
        }

        _albumVersionByServer[server.Self] = server.VersionOf(Album);
        return sentence;
    }

    /// <summary>Records a remote write. Returns a sentence when a server first hides it.</summary>
    private string? RecordArrival(CopsServer server, Replicate put)
    {
        if (HasStored(server, put))
        {
            // The server has stored it without waiting. It still needs its caption, but only once.
            var isFirstArrival = _storedVersions.Add(put.Stored.Version);
            if (isFirstArrival) _pendingWrites.Add((server, put));
            return null;
        }

        _pendingWrites.Add((server, put));
        if (FindMissingDependency(server, put) is not { } dependency) return null;
        var isFirstDelay = _delayedVersions.Add(put.Stored.Version);
        if (!isFirstDelay) return null;

        if (put.Key != Album && dependency.Key == Album) HasDelayedPhoto = true;
        return $"{server.Self} hides {DescribeKey(put.Key)}: "
            + $"it depends on {DescribeKey(dependency.Key)}, which is missing.";
    }

    private static string DescribeKey(string key) => key == Album ? "a new album" : $"the {key} photo";

    private static bool HasStored(CopsServer server, Replicate put) =>
        server.HasStored(new(put.Key, put.Stored.Version));

    private string? ExplainSentAlbum(CopsServer server, Replicate put)
    {
        if (put.Key != Album || _photosByAlbumVersion.ContainsKey(put.Stored.Version)) return null;

        var photos = PhotosIn(put.Stored.Value);
        _photosByAlbumVersion[put.Stored.Version] = photos;
        return $"{server.Self} answers at once, and sends the album overseas in the background, with a note: "
            + $"it depends on the {photos[^1]} photo.";
    }

    private string ExplainStoredAlbum(CopsServer server, Replicate put)
    {
        var name = server.Self;
        var version = put.Stored.Version;
        var previousVersion = _albumVersionByServer.GetValueOrDefault(name, Stamp.None);
        var winner = server.VersionOf(Album);
        var hadOwnAlbum = previousVersion.Server == name.Name;
        var previousPhotos = _photosByAlbumVersion.GetValueOrDefault(previousVersion, []);

        // The albums conflict if the remote one lacks a photo that this server's own had.
        var isConflict = hadOwnAlbum && previousPhotos.Except(_photosByAlbumVersion[version]).Any();
        if (isConflict)
        {
            var isTie = previousVersion.Time == version.Time;
            if (isTie && winner == version) HasBrokenTie = true;
            var reason = isTie ? DescribeTieBreak() : "has the higher version";
            var origin = winner.Server == "A2" ? "America" : "Europe";
            return $"{name} has two albums that conflict. It keeps the one from {origin}, which {reason}.";
        }

        if (winner != version) return $"{name} already has a later album, and keeps it.";
        return disabledRule == nameof(CopsRules.CheckDependencies)
            ? $"{name} shows the new album at once, without asking whether the photo has arrived."
            : $"The photo is here, so {name} shows the new album. Causes appear before effects: causal consistency.";
    }

    private string DescribeTieBreak() =>
        disabledRule == nameof(CopsRules.BreakTies) ? "was here first" : "wins the tie by its server's name";

    private Dependency? FindMissingDependency(CopsServer server, Replicate put)
    {
        var datacenter = cops.Placement.DatacenterOf(server.Self);
        foreach (var dependency in put.Nearest)
        {
            var owner = FindServer(cops.Placement.ServerOf(dependency.Key, datacenter));
            if (owner is null || !owner.HasStored(dependency)) return dependency;
        }

        return null;
    }

    private CopsServer? FindServer(NodeId name) => cops.Run[name].Process as CopsServer;
}
