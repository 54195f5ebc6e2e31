using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// The picture of a <see cref="FarmStage"/>. At the top, each client has a card with its read and
/// its write. At the bottom, each server has a memory module. Each version has its own color.
/// </summary>
/// <param name="farm">The machines.</param>
/// <param name="anomalies">Knows the transactions that clash.</param>
/// <param name="showsVersions">False where a lock ignores the version.</param>
internal sealed class FarmStagePicture(FarmCluster farm, FarmAnomalies anomalies, bool showsVersions)
{
    private static readonly string[] Servers = ["B1", "P1", "P2", "B2"];
    private static readonly Hue[] VersionHues = [0, 3, 5];

    /// <summary>Each server's latest process. A battery saves its memory in a crash.</summary>
    private readonly Dictionary<string, FarmMachine> _servers = Servers.ToDictionary(name => name, name => farm[name]);
    private readonly Dictionary<string, (FarmMachine Client, FarmTransaction Transaction)> _latestByClient = [];
    private readonly Dictionary<FarmTransaction, bool> _isCommittedByTransaction = [];
    private readonly Dictionary<FarmTransaction, Step> _steps = [];
    private readonly HashSet<string?> _installedTransactions = [];
    private int _commitCount;

    /// <summary>The last picture, and the contents of the memories that it shows.</summary>
    private (StageView Picture, object[] Memories)? _cache;

    private enum Step { Read, Lock, Validate, Backup, Commit }

    /// <summary>Whether transactions have begun, and their clients have finished them.</summary>
    public bool HaveAllEnded =>
        _latestByClient.Count > 0
        && _latestByClient.Values.All(latest => _isCommittedByTransaction.ContainsKey(latest.Transaction));

    /// <summary>Whether the reader has pressed a button that names y, such as “y = x+1”.</summary>
    private bool UsesY => farm.Run.Requests.Any(request => request.Operation.Name.Contains('y'));

    private bool HasLostUpdate => anomalies.LatestAnomaly?.Property == FarmAnomalies.LostUpdate;

    public string? FindClientCrashedBeforeBackup()
    {
        foreach (var (name, (client, transaction)) in _latestByClient)
        {
            var hasCrashed = farm.Run[name].Process != client;
            var hasEnded = _isCommittedByTransaction.ContainsKey(transaction);
            if (hasCrashed && !hasEnded && _steps[transaction] < Step.Backup) return name;
        }

        return null;
    }

    public void RecordBegin(FarmMachine client, FarmTransaction transaction)
    {
        _latestByClient[client.Self.Name] = (client, transaction);
        _steps[transaction] = Step.Read;
        _cache = null;
    }

    public void RecordEnd(FarmTransaction transaction, bool isCommitted)
    {
        _isCommittedByTransaction[transaction] = isCommitted;
        _cache = null;
        if (isCommitted) _commitCount++;
    }

    /// <summary>Notices a client's next step, a restarted server, and installed writes.</summary>
    public void Observe(TraceRecord record)
    {
        var isRoutine = record.Event is null && record.Message is (null or RenewLease or Lease or LeaseGrant);
        if (!isRoutine) _cache = null;

        if (record.Node.Name is not { } name) return;
        if (record.Kind == TraceKind.Sent && _latestByClient.TryGetValue(name, out var latest))
            AdvanceStep(latest.Transaction, record.Message);
        if (!_servers.ContainsKey(name)) return;
        if (farm.Run[name].Process is FarmMachine server) _servers[name] = server;
        _installedTransactions.UnionWith(_servers[name].Objects.Values.Select(stored => stored.Writer));
    }

    public Scoreboard CreateScoreboard(Violation? violation)
    {
        var isCorrect = violation is null;
        var commits = ($"{_commitCount}", "done");
        var hasOtherAnomaly = !isCorrect && !HasLostUpdate;
        if (UsesY || hasOtherAnomaly) return new("Transactions act as if they took turns.", isCorrect, commits);
        return new("Every addition counts.", isCorrect, commits, ($"{NewestValueOf("x")}", "in x"));
    }

    /// <summary>Most events are heartbeats, after which the last picture is still right.</summary>
    public StageView Draw()
    {
        object[] memories = [.. _servers.Values.SelectMany(ListMemory)];
        if (_cache is null || !_cache.Value.Memories.SequenceEqual(memories)) _cache = (Redraw(), memories);
        return _cache.Value.Picture;

        static IEnumerable<object> ListMemory(FarmMachine server) =>
            server.Objects.Values.Concat<object>(server.KnownTransactions);
    }

    private static MachineView DrawClient(string name) => new(name, Side.Above) { Size = 66, IsQuiet = true };

    /// <summary>
    /// Draws a row with B1 on the left, B2 on the right, and other machines between them. A backup
    /// keeps its space while it is hidden, so that P1 stays in the center.
    /// </summary>
    private static StackView DrawBetweenBackups(Func<string, StageView> draw, params string[] middle) =>
        StackView.Row(
            StackView.Row(draw("B1")),
            StackView.Row(middle.Select(draw)) with { Weight = 3.6 },
            StackView.Row(draw("B2")));

    private static Hue HueOf(string client) => client == "C1" ? 2 : 1;

    private static Hue HueOf(FarmObject stored) => VersionHues[stored.Version % VersionHues.Length];

    private static TileView DrawLock(string? holder)
    {
        if (holder is null) return new("") { Thing = TileShape.Unlocked, Note = "free", Hue = Hue.Gray };

        var client = FarmCaptions.ClientOf(holder);
        return new(client, Finality.Final) { Thing = TileShape.Lock, Note = "locked", Hue = HueOf(client) };
    }

    private static TileView DrawPlaceholder(string note) => new("–") { Note = note, Hue = Hue.Gray, IsLarge = true };

    /// <summary>The new value that a backup keeps until it learns of the commit.</summary>
    private static TileView DrawLog(FarmMachine backup)
    {
        var record = backup.KnownTransactions.LastOrDefault(transaction => transaction.IsBackedUp);
        if (record is null || record.Changes.Count == 0) return new("–") { Note = "log", Hue = Hue.Gray };

        var change = record.Changes[0];
        return new($"{change.Key} = {change.Value}", Finality.Tentative)
        {
            Note = "in log",
            Hue = HueOf(FarmCaptions.ClientOf(record.Transaction)),
        };
    }

    private StackView Redraw()
    {
        var left = StackView.Row(DrawCard("C1"), DrawClient("C1")) with { TurnsOnPhone = true };
        var right = StackView.Row(DrawClient("C2"), DrawCard("C2")) with
        {
            TurnsOnPhone = true,
            ReversesOnPhone = true,
        };
        var servers = DrawBetweenBackups(DrawServer, "P1", "cm", "P2");
        var memories = DrawBetweenBackups(DrawMemory, "P1", "P2");
        return StackView.Column(
            StackView.Row(left, right),
            new GapView(),
            StackView.Column(servers, memories),
            DrawLostUpdateArrow("C1"),
            DrawLostUpdateArrow("C2"));
    }

    /// <summary>Both writes of a lost update lead to the same object.</summary>
    private LinkView? DrawLostUpdateArrow(string client) => HasLostUpdate && _servers["P1"].IsPrimaryOf("x")
        ? new(client, "P1", LinkStyle.Arrow) { Hue = HueOf(client), Width = 3 }
        : null;

    /// <summary>
    /// Whether the guided steps don't need this machine, so that only free play shows it.
    /// </summary>
    private bool IsIdle(string server) => server switch
    {
        "P1" => false,
        "P2" => !UsesY,
        _ => true,
    };

    private MachineView DrawServer(string name) => new(name) { Size = 52, WaitsForFreePlay = IsIdle(name) };

    /// <summary>A client's messages show how far its transaction has come (Figure 4).</summary>
    private void AdvanceStep(FarmTransaction transaction, Message? sentMessage)
    {
        if (sentMessage is WriteRecord write && write.Record.Transaction != transaction.Name) return;
        var step = sentMessage switch
        {
            WriteRecord { Record: LockObjects } => Step.Lock,
            ReadObject read when transaction.ReadSet.ContainsKey(read.Key) => Step.Validate,
            WriteRecord { Record: CommitBackup } => Step.Backup,
            WriteRecord { Record: CommitPrimary } => Step.Commit,
            _ => Step.Read,
        };
        if (step > _steps[transaction]) _steps[transaction] = step;
    }

    private long? NewestValueOf(string key)
    {
        var copies = _servers.Values.Select(server => server.Objects.GetValueOrDefault(key));
        return copies.MaxBy(copy => copy?.Version)?.Value;
    }

    /// <summary>A client's latest transaction, or its part in an anomaly.</summary>
    private PanelView DrawCard(string client)
    {
        var placeholders = StackView.Row(DrawPlaceholder("read"), DrawPlaceholder("write")) with { Weight = 1 };
        var card = new PanelView("“I like it.”", placeholders)
        {
            Hue = HueOf(client),
            Finality = Finality.Final,
            Weight = 2.4,
        };
        if (!_latestByClient.TryGetValue(client, out var latest)) return card;

        var clashingTransaction = anomalies.ClashingTransactions
            .FirstOrDefault(candidate => FarmCaptions.ClientOf(candidate.Name) == client);
        var transaction = clashingTransaction ?? latest.Transaction;
        var isClientAlive = farm.Run[client].Process == latest.Client;
        var (title, finality) = DescribeProgress(transaction, isClientAlive);
        if (transaction.Writes.Count == 0) return card with { Title = title };

        var (key, readObject) = transaction.ReadSet.First();
        var (target, value) = transaction.Writes.First();
        var read = new TileView($"{key} = {readObject.Value}")
        {
            Note = showsVersions ? $"read at v{readObject.Version}" : "read",
            Hue = HueOf(readObject),
            Key = $"{transaction.Name} read {key}",
            From = key == "x" ? "value at P1" : "value at P2",
            IsLarge = true,
            IsRinged = clashingTransaction is not null && !HasLostUpdate,
        };
        var write = new TileView($"{target} = {value}", finality)
        {
            Note = finality switch { Finality.Final => "written", Finality.Tentative => "to write", _ => null },
            IsLarge = true,
        };
        return card with
        {
            Title = title,
            Content = StackView.Row(read, write) with { Weight = 1 },
            IsRinged = clashingTransaction is not null && HasLostUpdate,
        };
    }

    private (string Title, Finality WriteFinality) DescribeProgress(FarmTransaction transaction, bool isClientAlive)
    {
        if (_isCommittedByTransaction.TryGetValue(transaction, out var isCommitted))
            return isCommitted ? ("“I added 1!”", Finality.Final) : ("“I must abort.”", Finality.Lost);
        if (!isClientAlive)
        {
            return _installedTransactions.Contains(transaction.Name)
                ? ("Recovered", Finality.Final)
                : ("Unfinished", Finality.Tentative);
        }

        var title = _steps[transaction] switch
        {
            Step.Read => "“Let me read.”",
            Step.Lock => "“Lock it, please.”",
            Step.Validate => "“Still the same?”",
            Step.Backup => "“Back it up.”",
            _ => "“Commit it.”",
        };
        return (title, Finality.Tentative);
    }

    private PanelView DrawMemory(string name)
    {
        var server = _servers[name];
        var module = new PanelView("", DrawPlaceholder("no data"))
        {
            Furniture = PanelShape.Memory,
            Finality = farm.Run[name].IsUp ? Finality.Plain : Finality.Lost,
            WaitsForFreePlay = IsIdle(name),
        };
        if (server.Objects.Count == 0) return module;

        var (key, stored) = server.Objects.First();
        var isPrimary = server.IsPrimaryOf(key);

        // Only P1 and P2 have wide modules. A backup's stays narrow when it becomes the primary.
        var isWide = name[0] == 'P';
        var value = new TileView($"{key} = {stored.Value}", isPrimary ? Finality.Final : Finality.Plain)
        {
            Key = $"value at {name}",
            Note = DescribeValue(),
            IsLarge = isWide,
            IsRinged = isPrimary && HasLostUpdate && anomalies.ClashingTransactions[0].Writes.ContainsKey(key),
            Weight = isWide ? 1.2 : 1,
        };
        var version = showsVersions && isWide
            ? new TileView($"v{stored.Version}") { Note = "version", IsLarge = true }
            : null;
        var header = StackView.Row(isPrimary ? DrawLock(stored.LockedBy) : DrawLog(server), version);
        var cells = StackView.Row(header with { Weight = version is null ? 1 : 2 }, value);
        return module with { Content = cells with { TurnsOnPhone = true, Weight = 1 }, Hue = HueOf(stored) };

        string? DescribeValue()
        {
            if (isWide) return UsesY || key == "y" ? "value" : "likes";
            return showsVersions ? $"v{stored.Version}" : null;
        }
    }
}
