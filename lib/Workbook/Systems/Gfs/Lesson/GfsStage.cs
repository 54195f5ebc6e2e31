using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Gfs;

/// <summary>Lecture 3's stage: records are appended to three copies of a chunk (§3.1).</summary>
public sealed class GfsStage() : SystemStage<GfsCluster, GfsRules>(GfsRules.Table)
{
    /// <summary>The stage's only file.</summary>
    internal const string LogPath = "/log";

    /// <summary>The handle of that file's only chunk.</summary>
    internal const long ChunkHandle = 1;

    /// <summary>Each record is a photo, and has the name of its icon.</summary>
    internal static readonly string[] Photos = ["cat", "dog", "owl", "bee", "pig", "elk", "ram", "eel"];

    private static readonly GfsOptions Options = new()
    {
        Lease = 5.Seconds(),
        HeartbeatInterval = 500.Milliseconds(),
        RpcTimeout = 300.Milliseconds(),
        MutationTimeout = 15.Seconds(),
        CacheFor = 1.Hours(),
    };

    private GfsCaptions _captions = null!;
    private GfsStagePicture _picture = null!;
    private int _appendCount;
    private bool _hasAppendedWithoutMaster;
    private bool _hasReadStale;

    protected internal override string Title => "Is the photo saved?";

    protected internal override string FreePlayPrompt =>
        "Append photos, and lose a message or crash a server on the way. Do the three copies stay the same?";

    protected internal override string Introduction =>
        "Three servers each keep a copy of one chunk, a piece of a file. The master knows where the copies are.";

    protected internal override IEnumerable<StageScenario> Scenarios => GfsStageScenarios.All;

    protected internal override Scoreboard Score => _picture.DrawScoreboard(Violation);

    protected internal override StageView Picture => _picture.GetPicture(Violation is not null);

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string VisibleMachines => "c1 master c2 s1 s2 s3";

    protected internal override string LinkedGroups => "master s1 s2 s3, c1 master, c2 master, c2 s3";

    protected internal override TimeSpan VirtualTimePerSecond => 250.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(GfsRules.WaitForAllReplicas), nameof(GfsRules.NewVersionPerLease), nameof(GfsRules.FilterRecords));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "append", process => AppendPhoto((GfsClient)process)),
        new("c2", "read", process => ReadPhotos((GfsClient)process, open: false)),
        new("c2", "open and read", process => ReadPhotos((GfsClient)process, open: true)) { IsRead = true },
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("append a record while the master is dead", () => _hasAppendedWithoutMaster)
        {
            Hint = "Watch an append. Which of its messages involve the master?",
            Lesson = "The master only says where to go, and clients remember that. Data never passes through it. "
                + "That is how one master can serve hundreds of machines.",
            SolutionScript = """
                seed 20 until 0.3s
                1ms c1 append — c1 needs the master to find the primary.
                85ms crash master — Does it need the master for anything else?
                """,
            WhyTooLate = () => _captions.HasNamedPrimary && !Run[GfsCluster.Master].IsUp && !HasPrimary
                ? "No server has a lease any more, and only the master can grant a new one."
                : null,
        },
        new("make c2 miss a record that c1 has appended successfully", () => _hasReadStale)
        {
            Hint = "“Read” does not ask the master: c2 remembers s3. When does an append succeed without s3?",
            Lesson = "That is a stale read, and GFS allows it. A client remembers where the copies are, and nobody "
                + "tells it when one falls behind. “Open and read” asks the master, as a new reader would.",
            SolutionScript = """
                seed 20 until 1.5s
                1ms cut master s3 — Make the master go on without s3.
                20ms c1 append — Only two copies will get this record.
                1200ms c2 read — c2 still remembers s3.
                """,
        },
        new("make the master replace a failed primary", () => _captions.HasFailedOver)
        {
            Hint = "The master names a primary only while a client needs one. Be patient, and watch its ring.",
            Lesson = "The master can't tell a dead primary from one that is cut off and still at work. So it waits "
                + "until the lease has run out. Then the old primary has stopped by itself, and there are never two.",
            SolutionScript = """
                seed 20 until 6.5s
                1ms c1 append — The master will choose a primary.
                65ms crash s1 — s1 has the lease. How soon can another server get it?
                """,
        },
        new("make c2 miss a record even with “open and read”", () => Violation?.Property == GfsProperties.AtLeastOnce)
        {
            Hint = "The master forgets a dead server. What does it believe when that server comes back?",
            Lesson = "The master sent c2 to a copy that lacks a record. Real GFS raises the chunk's version number "
                + "with each lease, so the master recognizes a stale copy by its old number.",
            SolutionScript = """
                seed 20 until 3.2s; without NewVersionPerLease
                1ms crash s3 — Take one copy away, and wait until the master notices.
                1800ms c1 append — Only two copies will get this record.
                2700ms restart s3 — s3 comes back without it.
                2800ms c2 open and read — Can the master tell?
                """,
            HowRulePrevents = record => _captions.ExplainStaleReport(record),
        },
    ];

    private bool HasPrimary =>
        Cluster.Servers.Any(name => Run[name].Process is GfsChunkserver server && server.IsPrimaryOf(ChunkHandle));

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(GfsRules.WaitForAllReplicas) => "Say “done” only when every copy has the photo",
        nameof(GfsRules.NewVersionPerLease) => "Raise the version for each new primary",
        _ => "Readers skip a record that they have seen",
    };

    /// <summary>The file has one record, c2 knows where it is, and nobody has a lease.</summary>
    protected override GfsCluster Boot(Schedule schedule, GfsRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) };
        var cluster = new GfsCluster(chunkservers: 3, clients: 2, schedule, rules, Options, network);
        _captions = new GfsCaptions(cluster, rules, OnlyFirstTime);
        cluster.Append(LogPath, Photos[0], "c2");
        cluster.ReadRecords(LogPath, "c2");
        _picture = new GfsStagePicture(cluster);
        return cluster.RunFor(Options.LongestLease + Options.HeartbeatInterval);
    }

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        GfsMaster master => DescribeMaster(master),
        GfsChunkserver server when server.Chunks.Any() => DescribeServer(server),
        GfsChunkserver => new("no copy"),
        _ when HasOpenRequest(process.Self) => new("waiting…"),
        _ => new(""),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        FindLeaseHolder or FindLocation when _captions.IsRepeated(message) => "",
        FindLeaseHolder => "who is primary?",
        FindLocation request => request.Index == 0 ? "where is the chunk?" : "more chunks?",
        ChunkLocation { Primary: { } primary } => $"{primary} is primary",
        ChunkLocation location => $"at {string.Join(", ", location.Replicas)}",
        RaiseVersion raise => $"version {raise.Version}",
        GrantLease => "you are primary",
        PushData data => $"data: {ChunkSketch.Of(data.Bytes)}",
        Mutate => "append it",
        Apply => "write it",
        Written => "done",
        Refused { Error: GfsError.EndOfFile } => "no",
        Refused { Error: GfsError.NotHere } => "ask the master",
        Refused refused when refused == Refused.Unconfirmed => "try again",
        ReadChunk => "read",
        ChunkData data => Words.Cut(ChunkSketch.Of(data.Bytes), 24),
        CloneChunk order => $"copy from {order.From}",
        HeartBeatReply => null,
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.ObserveEvent(record);
        return _captions.Explain(record);
    }

    private bool HasOpenRequest(NodeId client) =>
        Run.Requests.Any(request => request.IsOpen && request.Operation.Client == client);

    private MachineAppearance DescribeMaster(GfsMaster master)
    {
        var appearance = new MachineAppearance($"v{master.VersionOf(ChunkHandle)}")
        {
            Countdown = CreateCountdown(master.LatestLeaseEndOf(ChunkHandle), Options.LongestLease),
        };
        var replicas = master.CurrentReplicasOf(ChunkHandle).Select(server => new Chip(server.Name));
        return appearance.With("lists", replicas);
    }

    private MachineAppearance DescribeServer(GfsChunkserver server)
    {
        var version = $"v{server.Chunks.First().Version}";
        if (!server.IsPrimaryOf(ChunkHandle)) return new(version);

        return new($"primary, {version}", Emphasis.Leader)
        {
            Countdown = CreateCountdown(server.LeaseEndOf(ChunkHandle), Options.Lease),
        };
    }

    private (Instant Start, TimeSpan Length)? CreateCountdown(Instant end, TimeSpan length) =>
        end > Run.Now ? (end - length, length) : null;

    private async Task<string> AppendPhoto(GfsClient client)
    {
        // After the last photo come cat2, dog2 and so on, so that no two records share a name.
        _appendCount++;
        var round = (_appendCount / Photos.Length) + 1;
        var icon = Photos[_appendCount % Photos.Length];
        var photo = round > 1 ? $"{icon}{round}" : icon;

        var reply = await client.Append(LogPath, photo);
        if (reply is not Written written) return "failed";

        _picture.RecordAppend(photo, written.Offset);
        _hasAppendedWithoutMaster |= !Run[GfsCluster.Master].IsUp;
        return $"{photo} is stored";
    }

    private async Task<string> ReadPhotos(GfsClient client, bool open)
    {
        client.Nearest = new NodeId("s3");
        var acknowledgedRecords = Cluster.Properties.AcknowledgedRecordsOf(LogPath).ToList();
        var (records, _) = await client.ReadRecords(LogPath, open: open);
        if (records is null) return "failed";

        var missedRecords = acknowledgedRecords.Except(records).ToList();
        _picture.RecordRead(records, missedRecords);
        if (!open && missedRecords.Count > 0) _hasReadStale = true;
        return string.Join(' ', records.Select(record => record.Text));
    }
}
