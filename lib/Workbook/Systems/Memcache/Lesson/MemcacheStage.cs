using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Memcache.MemcacheStagePicture;

namespace Workbook.Memcache;

/// <summary>Lecture 16's stage: web servers, two caches and a database (§2 to §4.1).</summary>
public sealed class MemcacheStage() : SystemStage<MemcacheCluster, MemcacheRules>(MemcacheRules.Table)
{
    // The race of §3.2.1.
    private const string SlowRead = "11ms c1 read k; 16.5ms hold message 2 from c1 to X";
    private const string Update = "20ms c2 write k";
    private const string LateSet = "70ms release message 2 from c1 to X";

    private static readonly NodeId[] Caches = ["X", "Y"];

    /// <summary>
    /// The database reads its log so late that a student has time to act between a write and the
    /// database's deletes.
    /// </summary>
    private static readonly MemcacheOptions Options = new()
    {
        QueryTakes = 1.Milliseconds(),
        LogReadAfter = 40.Milliseconds(),
        LeaseFor = 200.Milliseconds(),
        AskAgainAfter = 25.Milliseconds(),
        GetTimeout = 20.Milliseconds(),
        RepeatAfter = 80.Milliseconds(),
    };

    private MemcacheCaptions _captions = null!;
    private MemcacheStagePicture _picture = null!;
    private long _acknowledgedVersion;
    private int _writeCount;
    private bool _hasReadOldValue;

    /// <summary>The open reads that began while a cache had an old value.</summary>
    private int _possiblyStaleReads;

    protected internal override string Title => "Is the cache still right?";

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob, c3 Carol";

    protected internal override string FreePlayPrompt =>
        "Read and write k, and click a message to hold it back. Can you leave an old value in a cache?";

    protected internal override string Introduction =>
        "The key k holds a photo. Each person stands for a web server: c1 and c2 use cache X, and c3 uses Y.";

    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new(
            "An old value comes late",
            new GuidedStep(
                "Bob's profile photo is a cat.",
                "The database keeps it under the key k. To spare the database, readers try a cache first. If that "
                + "is empty, they read the database, and **set** k in the cache for others.")
            {
                Script = $"seed 1; without {nameof(MemcacheRules.CheckTokenOnSet)}",
                Until = 10.Milliseconds(),
            },
            new GuidedStep(
                "Alice's set is slow.",
                "Alice found the cache empty, so she got the cat from the database. She has sent it on to the "
                + "cache, but her message is stuck in the network.")
            {
                ButtonLabel = "Let Alice look",
                EquivalentPictureMove = "c1 read k",
                Script = SlowRead,
                Until = 18.Milliseconds(),
            },
            new GuidedStep(
                "Bob changes his photo.",
                "He writes the dog to the database. Then he **deletes** k from the cache, so that nobody gets the "
                + "old photo. To be safe, the database sends a delete, too.")
            {
                ButtonLabel = "Let Bob post a dog",
                EquivalentPictureMove = "c2 write k",
                Script = Update,
                Until = 68.Milliseconds(),
                MaxPlaybackSeconds = 7,
            },
            new GuidedStep(
                "The cat is back.",
                "Alice's set came after the deletes. Readers now find the cat in the cache, so nobody asks the "
                + "database. Only another write would remove it.")
            {
                ButtonLabel = "Deliver Alice's set",
                EquivalentPictureMove = "release message 2 from c1 to X",
                Script = LateSet,
                Guess = new(
                    "Alice's set finally reaches the cache. Which photo will readers see from then on?",
                    ["The dog", "The cat, for a moment", "The cat, every time"],
                    "The cat, every time"),
                Until = 75.Milliseconds(),
            },
            new GuidedStep(
                "Bob's delete cancels Alice's lease.",
                "Now an empty cache gives the reader a **lease**: permission to set k. A delete cancels that lease. "
                + "The race is the same, and the cat is still on its way.")
            {
                ButtonLabel = "Try it with a rule",
                Script = $"seed 1; {SlowRead}; {Update}",
                SkipTo = 10.Milliseconds(),
                Until = 68.Milliseconds(),
                MaxPlaybackSeconds = 9,
            },
            new GuidedStep(
                "The cache refuses the cat.",
                "Alice's lease is gone, so the cache knows that k may have changed since she read it. It stays "
                + "empty, which is always safe: the next reader fetches the dog from the database.")
            {
                ButtonLabel = "Deliver Alice's set",
                EquivalentPictureMove = "release message 2 from c1 to X",
                Script = LateSet,
                Until = 75.Milliseconds(),
            }),
    ];

    protected internal override Scoreboard Score
    {
        get
        {
            var isIntact = Violation is null;
            if (Violation is not null && Violation.Property != MemcacheCluster.Convergence)
                return new(Violation.Property.Definition, isIntact);

            // Show the stale cache if there is one, or else the first cache that has a value.
            var filledCache = Caches.FirstOrDefault(cache => CachedRowAt(cache) is not null, Caches[0]);
            var cachedRow = CachedRowAt(StaleCache ?? filledCache);
            var cachedPhoto = cachedRow is null ? "–" : PhotoOf(cachedRow.Value);
            var storedPhoto = PhotoOf(_picture.DatabaseRow.Value);
            return new(
                "No old value stays cached forever.", isIntact, (storedPhoto, "stored"), (cachedPhoto, "cached"));
        }
    }

    protected internal override StageView Picture =>
        _picture.Draw(Violation?.Property == MemcacheCluster.Convergence ? StaleCache : null);

    protected internal override string VisibleMachines => "c1 c2 c3 X west Y";

    /// <summary>Commas separate groups. Within a group, every two machines have a link.</summary>
    protected internal override string LinkedGroups => "c1 X west, c2 X west, c3 Y west";

    protected internal override TimeSpan VirtualTimePerSecond => 10.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(MemcacheRules.CheckTokenOnSet),
        nameof(MemcacheRules.LimitTokens),
        nameof(MemcacheRules.DeleteInOwnCluster),
        nameof(MemcacheRules.DeleteFromCommitLog),
        nameof(MemcacheRules.RepeatLostDeletes));

    /// <summary>The stage shows only the first three of the four web servers.</summary>
    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.WebServers.Take(3).SelectMany(server => new ClientOperation[]
        {
            new(server, "read k", ReadKey) { IsRead = true },
            new(server, "write k", WriteKey),
        });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read the old k after a write is done", () => _hasReadOldValue)
        {
            Hint = "A writer deletes k only from its own cache. When does the other cache hear of the write?",
            Lesson = "Memcache is not linearizable, and Facebook accepts that: a page may be a moment out of date. "
                + "But writers must see their own writes, and no old value may stay forever.",
            SolutionScript = """
                seed 1
                0ms c3 read k
                10ms c1 write k — c1 deletes k only from X.
                18ms c3 read k — Nobody has told Y yet.
                """,
            WhyTooLate = ExplainMissedStaleRead,
        },
        new("make a read bypass its cache", () => _captions.HasBypassed)
        {
            Hint = "A web server always asks its cache first. What could make it give up?",
            Lesson = "No data is lost, but all of this cache's reads now hit the database and may overload it. "
                + "Facebook keeps idle caches, called Gutter, that stand in for dead ones.",
            SolutionScript = "seed 1 until 0.08s; 1ms crash X — Take the cache away.; 2ms c1 read k — Who answers now?",
        },
        new("make X send two readers to the database at once", () => _captions.HasThunderingHerd)
        {
            Hint = "A miss does not fill the cache at once. What does X say to others in the meantime?",
            Lesson = "With a popular key, thousands would ask at once: a thundering herd. "
                + "A real cache gives the lease to one web server, and tells the others to try again shortly.",
            SolutionScript = """
                seed 1; without LimitTokens
                1ms c1 read k — c1 will find the cache empty.
                2.5ms c2 read k — So will c2.
                """,
            WhyTooLate = () => CachedRowAt("X") is not null && !_captions.HasThunderingHerd
                ? "X has k now, so it sends nobody else to the database."
                : null,
            HowRulePrevents = record => record is { Kind: TraceKind.Delivered, Message: Wait }
                ? $"{record.Peer} gives out one lease on k at a time, so {record.Node} has to wait."
                : null,
        },
        new("keep an old value cached despite leases",
            () => Violation?.Property == MemcacheCluster.Convergence && HasLeases)
        {
            Hint = "A lease keeps an old value from getting in. But what gets one out that is already there?",
            Lesson = "Only a delete removes an old value, and a network can lose it. So the database repeats each "
                + "delete from its log until the cache has confirmed it.",
            SolutionScript = """
                seed 1 until 0.15s; without RepeatLostDeletes
                0ms c3 read k
                10ms cut west Y — Y has k. Only the database will tell it of c1's write.
                12ms c1 write k — The database will send its delete only once.
                """,
            HowRulePrevents = record => record == _captions.RepeatedDelete && StaleCache == record.Peer
                ? $"{record.Peer} has not confirmed the delete, so the database sends it again, until it gets through."
                : null,
        },
    ];

    /// <summary>A cache that checks no tokens is presented as one without leases.</summary>
    private bool HasLeases => DisabledRule != nameof(MemcacheRules.CheckTokenOnSet);

    /// <summary>A cache whose value is older than the database's, if there is one.</summary>
    private NodeId? StaleCache
    {
        get
        {
            foreach (var cache in Caches)
            {
                if (CachedRowAt(cache) is { } row && row != _picture.DatabaseRow) return cache;
            }

            return null;
        }
    }

    protected override MemcacheCluster Boot(Schedule schedule, MemcacheRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) };
        var site = new MemcacheCluster(seed: schedule, rules: rules, options: Options, network: network);
        _captions = new(site, () => _writeCount, HasLeases);
        _picture = new(site, HasLeases);
        site.Run.Always(FindLastingStaleValue);
        return site;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name switch { "X" or "Y" => Shape.Cache, "west" => Shape.Server, _ => Shape.Person };

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(MemcacheRules.CheckTokenOnSet) => "A set needs a valid lease",
        nameof(MemcacheRules.LimitTokens) => "Give out one lease at a time",
        nameof(MemcacheRules.DeleteInOwnCluster) => "A writer deletes from its own cache",
        nameof(MemcacheRules.DeleteFromCommitLog) => "The database deletes from all caches",
        _ => "Repeat a delete until it is confirmed",
    };

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        Database => new("database"),
        MemcachedServer cache when HasLeases && cache.LeasedAt("k") is { } since =>
            new("cache") { Countdown = (since, Options.LeaseFor) },
        MemcachedServer => new("cache"),
        _ => new(""),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        LeaseGet => "get k",
        Hit hit => $"hit: {PhotoOf(hit.Row.Value)}",
        Miss => HasLeases ? "miss, with lease" : "miss",
        Wait => "wait",
        Query => "read k",
        Answer answer => PhotoOf(answer.Row.Value),
        Fill fill => $"set k = {PhotoOf(fill.Row.Value)}",
        Filled { IsStored: false } => "refused",
        Write write => $"write k = {PhotoOf(write.Value)}",
        Committed => "written",
        Delete => "delete k",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Update(record);
        return _captions.Explain(record);
    }

    private Row? CachedRowAt(NodeId cache) => _picture.CachedRowAt(cache);

    private string? ExplainMissedStaleRead()
    {
        var hasWritten = _acknowledgedVersion > 0;
        var canStillReadOldValue = _possiblyStaleReads != 0 || StaleCache is not null;
        if (!hasWritten || canStillReadOldValue || !IsSettled()) return null;
        return "The database has sent its deletes, so no cache has the old k any more.";
    }

    private async Task<string> ReadKey(Process server)
    {
        var versionAtStart = _acknowledgedVersion;
        var mayBeStale = StaleCache is not null;
        if (mayBeStale) _possiblyStaleReads++;
        var value = await ((WebServer)server).Read("k");
        if (mayBeStale) _possiblyStaleReads--;

        if (_captions.VersionOf(value) < versionAtStart) _hasReadOldValue = true;
        return PhotoOf(value);
    }

    private async Task<string> WriteKey(Process server)
    {
        _writeCount++;
        var value = $"{_writeCount}";
        await ((WebServer)server).Write("k", value);
        _acknowledgedVersion = Math.Max(_acknowledgedVersion, _captions.VersionOf(value));
        return $"{PhotoOf(value)} is stored";
    }

    /// <summary>Whether the database and all writers have finished sending deletes.</summary>
    private bool IsSettled() => Run[MemcacheCluster.West].Process is Database { IsQuiet: true }
        && !Run.Requests.Any(request => request is { IsOpen: true, Operation.IsRead: false });

    private Violation? FindLastingStaleValue()
    {
        if (!IsSettled()) return null;
        var databaseRow = Cluster.Database["k"];
        foreach (var cache in Caches)
        {
            if (CachedRowAt(cache) is not { } row || row == databaseRow) continue;
            return new(
                MemcacheCluster.Convergence,
                $"{cache} has the {PhotoOf(row.Value)}, but the database has the {PhotoOf(databaseRow.Value)}. "
                + "Nobody will send another delete until k is written again.");
        }

        return null;
    }
}
