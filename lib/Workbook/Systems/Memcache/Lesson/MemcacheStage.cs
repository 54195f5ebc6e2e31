using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Lecture 16's stage: web servers, two caches and a database (§2 to §4.1).</summary>
public sealed class MemcacheStage() : SystemStage<MemcacheSite, MemcacheRules>(MemcacheRules.Table)
{
    private const int Hues = 5;

    private static readonly NodeId[] Caches = ["X", "Y"];

    /// <summary>The log is read so late that a reader can get a move in before it.</summary>
    private static readonly MemcacheOptions Options = new()
    {
        QueryTakes = 1.Milliseconds(),
        LogReadAfter = 40.Milliseconds(),
        LeaseFor = 200.Milliseconds(),
        AskAgainAfter = 25.Milliseconds(),
        GetTimeout = 20.Milliseconds(),
        RepeatAfter = 80.Milliseconds(),
    };

    private MemcacheStageExplanation _explanation = null!;
    private long _doneVersion;
    private int _writes;
    private bool _hasReadOld;

    protected internal override string Title => "Is the cached value still true?";

    protected internal override string Invitation =>
        "Read and write k, and click a message to hold it back. Can you leave an old value in a cache?";

    protected internal override string Introduction =>
        "Three web servers read k from a database, west. To save it work, c1 and c2 try cache X first, and c3 tries Y.";

    protected internal override string Opening => """
        seed 1 until 0.075s
        0ms c1 read k
        9ms c2 read k — Now X has k. Does the next read need the database?
        12ms c3 read k
        21ms c2 write k — What happens to the two cached copies when k changes?
        """;

    protected internal override string Layout => "c1 c2 c3 / X west Y";

    protected internal override string Cables => "c1 X west, c2 X west, c3 Y west";

    protected internal override TimeSpan Pace => 10.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(MemcacheRules.CheckTokenOnSet),
        nameof(MemcacheRules.LimitTokens),
        nameof(MemcacheRules.DeleteInOwnCluster),
        nameof(MemcacheRules.DeleteFromCommitLog),
        nameof(MemcacheRules.RepeatLostDeletes));

    protected internal override IEnumerable<ClientOperation> Buttons =>
        Cluster.WebServers.Take(3).SelectMany(server => new ClientOperation[]
        {
            new(server, "read k", ReadKey) { IsRead = true },
            new(server, "write k", WriteKey),
        });

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read the old k after a write is done", () => _hasReadOld)
        {
            Hint = "Y has k. Write k on c1. When that is done, read k on c3 before any delete reaches Y.",
            Lesson = "Memcache is not linearizable, and Facebook accepts that: a page may be a moment out of date. "
                + "But writers must see their own writes, and no old value may stay forever.",
            Solution = """
                seed 1
                0ms c3 read k
                10ms c1 write k — c1 deletes k only from its own cache, X.
                18ms c3 read k — Nobody has told Y yet.
                """,
        },
        new("make a read bypass its cache", () => _explanation.HasBypassed)
        {
            Hint = "Crash a cache. Then read k on a web server that uses it, and wait.",
            Lesson = "No data is lost, but all of this cache's reads now hit the database and may overload it. "
                + "Facebook keeps idle caches, called Gutter, that stand in for dead ones.",
            Solution = "seed 1 until 0.08s; 1ms crash X — Take the cache away.; 2ms c1 read k — Who answers now?",
        },
        new("make X send two readers to the database at once", () => _explanation.IsHerd)
        {
            Hint = "X is empty. Press “read k” on c1, and then on c2 before c1 has filled the cache.",
            Lesson = "With a popular key, thousands would ask at once: a thundering herd. "
                + "A real cache gives the lease to one web server, and tells the others to try again shortly.",
            Solution = """
                seed 1; without LimitTokens
                1ms c1 read k — c1 will find the cache empty.
                2.5ms c2 read k — So will c2.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: Wait }
                ? $"{record.Peer} gives out one lease on k at a time, so {record.Node} has to wait."
                : null,
        },
        new("leave an old value in a cache forever", () => Broken?.Property == MemcacheSite.Agree)
        {
            Hint = "Read k on c1, and hold its “set k = 0”. Write k on c2. "
                + "Wait until the database has sent its deletes, too. Then release the set.",
            Lesson = "Only a delete removes an old value, so one must arrive after it. A set that comes too late is a "
                + "stale set. Real memcache refuses it: a set needs a lease, and each delete cancels that lease.",
            Solution = """
                seed 1; without CheckTokenOnSet
                1ms c1 read k — c1 will fetch k from the database.
                6.5ms hold message 2 from c1 to X — Delay this value until it is out of date.
                10ms c2 write k — Change k meanwhile.
                58ms release message 2 from c1 to X — All deletes are over. Now let the old value arrive.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: Fill fill } && IsSettled()
                && fill.Row != Cluster.Database["k"] && Cached(record.Node) != fill.Row
                    ? $"{record.Node} refuses the old value. A set needs a lease, and a delete cancels that lease."
                    : null,
        },
    ];

    protected override MemcacheSite Boot(Schedule schedule, MemcacheRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) };
        var site = new MemcacheSite(seed: schedule, rules: rules, options: Options, network: network);
        _explanation = new(site, () => _writes);
        site.Run.Always(StaleForever);
        return site;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name switch { "X" or "Y" => Shape.Cache, "west" => Shape.Disk, _ => Shape.Server };

    protected internal override MachineLook Look(Process process) => process switch
    {
        Database database => new MachineLook("database").With("k =", ChipOf(database["k"])),
        MemcachedServer when Cached(process.Self) is { } row => new MachineLook("cache").With("k =", ChipOf(row)),
        MemcachedServer cache when cache.LeasedAt("k") is { } since =>
            new MachineLook("cache, empty") { Countdown = (since, Options.LeaseFor) }
                .With("lease for", _explanation.LeaseHolder(cache.Self).Name),
        MemcachedServer => new("cache, empty"),
        _ => new("web server"),
    };

    protected internal override string? Label(Message message) => message switch
    {
        LeaseGet => "get k",
        Hit hit => $"hit: k = {hit.Row.Value}",
        Miss => "miss, with lease",
        Wait => "wait",
        Query => "read k",
        Answer answer => $"k = {answer.Row.Value}",
        Fill fill => $"set k = {fill.Row.Value}",
        Filled { IsStored: false } => "refused",
        Write write => $"write k = {write.Value}",
        Committed => "written",
        Delete => "delete k",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record) => _explanation.Explain(record);

    private static Chip ChipOf(Row row) => new(row.Value, (int)(row.Version % Hues));

    private Row? Cached(NodeId cache) => (Run[cache].Process as MemcachedServer)?.Items.FirstOrDefault().Row;

    private async Task<string> ReadKey(Process server)
    {
        var done = _doneVersion;
        var value = await ((WebServer)server).Read("k");
        _hasReadOld |= _explanation.VersionOf(value) < done;
        return value;
    }

    private async Task<string> WriteKey(Process server)
    {
        var value = $"{++_writes}";
        await ((WebServer)server).Write("k", value);
        _doneVersion = Math.Max(_doneVersion, _explanation.VersionOf(value));
        return $"{value} is stored";
    }

    /// <summary>Whether the database and all writers have finished sending deletes.</summary>
    private bool IsSettled() => Run[MemcacheSite.West].Process is Database { IsQuiet: true }
        && !Run.Requests.Any(request => request is { IsOpen: true, Operation.IsRead: false });

    private Violation? StaleForever()
    {
        if (!IsSettled()) return null;
        var truth = Cluster.Database["k"];
        foreach (var cache in Caches)
        {
            if (Cached(cache) is not { } row || row == truth) continue;
            return new(MemcacheSite.Agree, $"{cache} has k = {row.Value}, but the database has {truth.Value}. "
                + "Nobody will send another delete until k is written again.");
        }

        return null;
    }
}
