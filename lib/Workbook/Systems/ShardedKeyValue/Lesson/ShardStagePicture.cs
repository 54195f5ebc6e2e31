using Workbook.Clusters;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;
using static Workbook.ShardedKeyValue.ShardStage;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// The ten shards of a <see cref="ShardStage"/>: at the top as the controller has assigned them,
/// and at the bottom as the groups really hold them. The shard of x is drawn large.
/// </summary>
/// <param name="cluster">The stage's store, while all its servers are up.</param>
/// <param name="letters">The letters that the client has appended to x.</param>
internal sealed class ShardStagePicture(ShardedKeyValueCluster cluster, AppendedLetters letters)
{
    private const int MaxLetters = 4;

    /// <summary>Each group's latest process. After a crash, it shows what the disk holds.</summary>
    private readonly Dictionary<NodeId, ShardServer> _servers =
        cluster.Groups.Select(group => cluster[group.Servers[0]]).ToDictionary(server => server.Self);

    /// <summary>The last value of x that each group had.</summary>
    private readonly Dictionary<NodeId, string> _lastValueByServer = [];
    private Configuration _latestConfiguration = cluster.LatestConfiguration;
    private string _lastLetter = AppendedLetters.FirstLetter;

    /// <summary>
    /// The count begins with the put that stores the first letter during the boot.
    /// </summary>
    private int _writeCount = 1;

    /// <summary>Whether each group waits for the other one to send x.</summary>
    public bool AreBothWaiting => _servers.Values.All(server => server.Shards[ShardOfX].State == ShardState.Awaited);

    /// <summary>Whether a group's server serves x, or did so when it crashed.</summary>
    public bool IsServingX(NodeId server) => _servers[server].Shards[ShardOfX].State == ShardState.Served;

    /// <summary>Notes a new append, a new configuration, and each group's x.</summary>
    public void Observe(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Sent, Message: Append append } && append.Value != _lastLetter)
        {
            _lastLetter = append.Value;
            _writeCount++;
        }

        foreach (var groupServer in _servers.Values)
        {
            if (FindCopyOfX(groupServer)?.Data[X] is { } value) _lastValueByServer[groupServer.Self] = value;
        }

        if (record.Node.Name is null || cluster.Run[record.Node].Process is not Replica replica) return;

        // A rebooted server is at configuration 0 until it has replayed its log. Until then, keep
        // drawing the old process.
        if (replica.Service is ShardServer { CurrentConfiguration.Num: > 0 } server) _servers[record.Node] = server;
        if (replica.Service is not ShardController { Configurations: [.., var latest] }) return;
        if (latest.Num > _latestConfiguration.Num) _latestConfiguration = latest;
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        var writes = ($"{_writeCount}", _writeCount == 1 ? "write" : "writes");
        var errors = violation switch
        {
            null => ("0", "lost"),
            _ when IsAppendRepeated(violation) => ("1", "repeated"),
            _ => ("1", "key missing"),
        };
        return new("A move never loses or repeats a write.", Holds: violation is null, writes, errors);
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public StageView Draw(Violation? violation)
    {
        var assignments = StackView.Row(_servers.Values.Select(DrawAssignedShards));
        var configuration = new PanelView($"Configuration {_latestConfiguration.Num}", assignments)
        {
            Note = "who owns each shard",
            Weight = 0,
        };
        var clientsAndController = StackView.Row(
            DrawClientResults(violation),
            DrawSmallMachine("c1") with { Weight = 1.6 },
            DrawSmallMachine("s1"),
            DrawSmallMachine("admin"));
        var groups = StackView.Row(_servers.Values.Select(server => DrawGroup(server, violation)));
        return StackView.Column(configuration, clientsAndController with { Weight = 1 }, groups with { Weight = 2 });
    }

    private static MachineView DrawSmallMachine(string name) => new(name) { Size = 44, IsQuiet = true };

    private static bool IsAppendRepeated(Violation? violation) => violation?.Property == StoreJudge.ExactlyOnce;

    private static string Shorten(string value)
    {
        if (value.Length <= MaxLetters) return value;
        var lastLetters = value[^(MaxLetters - 1)..];
        return $"…{lastLetters}";
    }

    /// <summary>The shards of x and y have their own colors. All others share one.</summary>
    private static Hue HueOf(int shard)
    {
        if (shard == ShardOfX) return 1;
        return shard == Configuration.ShardOf(Y) ? 2 : 0;
    }

    /// <summary>The copy of x that a server serves, or else its latest frozen one.</summary>
    private static ShardContents? FindCopyOfX(ShardServer server)
    {
        var contents = server.Shards[ShardOfX].Contents;
        if (contents.Data.ContainsKey(X)) return contents;
        return server.OutgoingShards.LastOrDefault(copy => copy.Contents.Data.ContainsKey(X))?.Contents;
    }

    private static IEnumerable<int> ShardsOf(Configuration configuration, ShardServer server) =>
        Enumerable.Range(0, Configuration.ShardCount).Where(shard => configuration.Shards[shard] == server.Group);

    private static TileView DrawOtherShard(int shard)
    {
        var text = shard == Configuration.ShardOf(Y) ? $"{shard}: y" : $"{shard}";
        return new(text) { Hue = HueOf(shard), IsSmall = true };
    }

    private StackView DrawAssignedShards(ShardServer server)
    {
        var owner = new TextView($"**{server.Self}**");
        var shards = ShardsOf(_latestConfiguration, server).Select(shard =>
            new TileView($"{shard}", Finality.Final) { Key = $"owner of {shard}", Hue = HueOf(shard), IsSmall = true });
        return StackView.Row([owner, .. shards]) with { Wraps = true };
    }

    private StackView DrawClientResults(Violation? violation)
    {
        var writes = DrawWrites(violation) with { Hue = HueOf(ShardOfX), IsRinged = violation is not null };
        var results = StackView.Column(writes, DrawLastRead());
        return StackView.Column(new PanelView("", results));
    }

    private TileView DrawWrites(Violation? violation)
    {
        if (IsAppendRepeated(violation)) return new($"one {_lastLetter}") { Note = "sent" };

        // This lists the acknowledged letters that a value lacks. For null, that is all of them.
        var acknowledgedLetters = letters.FindMissingLetters(null);
        return new($"x={Shorten(acknowledgedLetters)}", Finality.Final) { Note = "done" };
    }

    private TileView? DrawLastRead()
    {
        var read = cluster.Run.Requests
            .LastOrDefault(request => request.Operation.IsRead && request.Answer is not null);
        if (read is null) return null;

        // The operation is “get x” or “get y”. Its answer is a value in quotation marks, or else
        // the key is missing.
        var key = read.Operation.Name[^1..];
        var text = read.Answer is ['“', .. var value, '”'] ? $"{key}={Shorten(value)}" : $"no {key}";
        return new(text) { Note = "read", Hue = Hue.Gray, IsRinged = letters.StaleRead is not null };
    }

    private PanelView DrawGroup(ShardServer server, Violation? violation)
    {
        var otherShards = ShardsOf(server.CurrentConfiguration, server).Where(shard => shard != ShardOfX)
            .Select(DrawOtherShard);
        var margin = StackView.Row() with { Weight = 0 };
        var shards = StackView.Column(DrawShardOfX(server, violation) with { Weight = 1 }, StackView.Row(otherShards));
        var paddedShards = StackView.Row(margin, shards, margin) with { Weight = 1 };
        var contents = StackView.Column(DrawSmallMachine(server.Self.Name), paddedShards);
        return new($"Group {server.Group}", contents with { Weight = 1 }) { IsZone = true };
    }

    private PanelView DrawShardOfX(ShardServer server, Violation? violation)
    {
        var state = server.Shards[ShardOfX].State;
        var copy = FindCopyOfX(server);
        var (outline, note) = state switch
        {
            ShardState.Served => (Finality.Final, "served"),
            ShardState.Awaited => (Finality.Tentative, "awaited"),
            _ => (Finality.Lost, "not ours"),
        };

        var value = copy is null ? DrawDeletedX(server, violation) : DrawStoredX(server, copy, violation);
        var caption = copy is null ? DescribeMissingX(server) : DescribeSession(copy);
        var contents = StackView.Row(value, new TextView(caption) { WaitsForFreePlay = copy is not null });
        return new($"Shard {ShardOfX}", contents with { Weight = 1 })
        {
            Note = note,
            Finality = outline,
            Hue = HueOf(ShardOfX),
            IsRinged = violation is not null && state == ShardState.Awaited,
        };
    }

    private TileView DrawStoredX(ShardServer server, ShardContents copy, Violation? violation)
    {
        var isFrozen = !server.Shards[ShardOfX].Contents.Data.ContainsKey(X);
        var otherServer = _servers.Keys.First(name => name != server.Self);
        return new($"x={Shorten(copy.Data[X])}", isFrozen ? Finality.Plain : Finality.Final)
        {
            Note = isFrozen ? "frozen" : null,
            IsRinged = IsAppendRepeated(violation) && !isFrozen,
            Key = $"x on {server.Self}",
            From = $"x on {otherServer}",
        };
    }

    private TileView? DrawDeletedX(ShardServer server, Violation? violation)
    {
        if (!_lastValueByServer.TryGetValue(server.Self, out var value)) return null;
        return new($"x={Shorten(value)}", Finality.Lost) { IsRinged = violation?.Property == NeverLost, Weight = 0 };
    }

    private string DescribeMissingX(ShardServer server)
    {
        if (server.Shards[ShardOfX].State == ShardState.Awaited) return "no data yet";
        return _lastValueByServer.ContainsKey(server.Self) ? "deleted" : "";
    }

    private static string DescribeSession(ShardContents copy) =>
        copy.Sessions.GetValueOrDefault("c1") is { } session ? $"c1's last request: #{session.Sequence}" : "";
}
