using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The picture of a <see cref="KeyValueStage"/>. The clients' requests are bars. Below them, each
/// server has the end of its log, and the x and the duplicate table that follow from the log.
/// </summary>
/// <param name="cluster">The store, while all servers are still up.</param>
/// <param name="bars">The clients' requests.</param>
/// <param name="hasTable">Whether the servers keep a duplicate table.</param>
internal sealed class KeyValueStagePicture(KeyValueCluster cluster, RequestBars bars, bool hasTable)
{
    private const int VisibleEntries = 4;
    private const int ValueHue = 2;

    private static readonly StackView Space = StackView.Row() with { Weight = 1 };

    /// <summary>Each server's latest process. After a crash, it shows what was lost.</summary>
    private readonly SortedDictionary<string, (RaftServer Raft, KeyValueServer Store)> _servers =
        new(cluster.Raft.Up.ToDictionary(raft => raft.Self.Name, raft => (raft, cluster[raft.Self])));
    private readonly Dictionary<string, KeyValueRequest> _requestByCommand = [];

    /// <summary>The longest x that any server has had.</summary>
    private string _longestX = AppendedLetters.FirstLetter;

    /// <summary>Whether a server has skipped an append, because the log holds it twice.</summary>
    public bool HasSkippedAppend =>
        _servers.Values.Any(server => server.Store.DuplicatesSkipped > 0 && HasDuplicateAppend(server.Raft));

    private string? DoubledLetter => bars.SentLetters.FirstOrDefault(letter => _longestX.AsSpan().Count(letter) > 1);

    /// <summary>Notes a server's new process, and its x.</summary>
    public void Observe(NodeId server)
    {
        _servers[server.Name] = (cluster.Raft[server], cluster[server]);
        var x = GetX(cluster[server]);
        if (x.Length > _longestX.Length) _longestX = x;
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScore(Violation? violation)
    {
        // If no letter is doubled, the violation is a stale get.
        if (violation is not null && DoubledLetter is null)
            return new("A get sees every append that was done before it began.", Holds: false);

        var askedCount = bars.SentLetters.Count();
        var executedCount = bars.SentLetters.Sum(letter => _longestX.AsSpan().Count(letter));
        return new("No append is executed twice.", violation is null,
            ($"{askedCount}", "asked"), ($"{executedCount}", "executed"));
    }

    public StageView Draw()
    {
        var doubledLetter = DoubledLetter;
        var longestLogLength = _servers.Values.Max(server => server.Raft.Log.Entries.Count);
        var firstPlace = Math.Max(0, longestLogLength - VisibleEntries);

        var clients = StackView.Row(
            Space with { Weight = 0.1 }, DrawMachine("c1", Side.Right), DrawMachine("c2", Side.Right));
        var servers = StackView.Row(
            DrawMachine("s2", Side.Below), DrawMachine("s1", Side.Below), DrawMachine("s3", Side.Below));
        var machines = StackView.Column(clients, Space, servers);

        var headings = LayOutRow(
            Space, new TextView("The end of the log"), new TextView("x"), new TextView(hasTable ? "Table" : ""));
        var serverRows = _servers.Keys.Select(server => DrawServer(server, firstPlace, doubledLetter));
        var logs = StackView.Column([headings, .. serverRows]);
        var data = StackView.Column(bars.Draw(doubledLetter), logs);
        return StackView.Row(machines with { Weight = 1 }, data with { Weight = 1.7 }) with { TurnsOnPhone = true };
    }

    private static MachineView DrawMachine(string name, Side side) => new(name, side) { Size = 44, IsQuiet = true };

    private static string GetX(KeyValueServer store) => store.Data.GetValueOrDefault(AppendedLetters.Key, "");

    private static StackView LayOutRow(StageView name, StageView log, StageView x, StageView table) => StackView.Row(
        name with { Weight = 0.45 },
        log with { Weight = VisibleEntries },
        StackView.Row(x) with { Weight = 1.15 },
        table with { Weight = 1.2 });

    private static StackView CenterVertically(StageView view) => StackView.Column(Space, view, Space);

    /// <summary>A crash keeps the log, which is on disk. The rest is rebuilt from it.</summary>
    private StackView DrawServer(string name, int firstPlace, string? doubledLetter)
    {
        var (raft, store) = _servers[name];
        var isUp = cluster.Run[name].IsUp;
        var isWrong = doubledLetter is not null && GetX(store).AsSpan().Count(doubledLetter) > 1;
        var x = new TileView(RequestBars.Shorten(GetX(store)), isUp ? Finality.Final : Finality.Lost)
        {
            Hue = ValueHue,
            IsRinged = isWrong,
        };
        var ringedLetter = isWrong ? doubledLetter : null;
        var log = Enumerable.Range(firstPlace, VisibleEntries)
            .Select(place => StackView.Row(DrawEntry(raft, place, ringedLetter)));
        var rows = cluster.Clients.Select(client => isUp ? DrawSession(store, client) : null);
        var table = hasTable ? StackView.Column(rows) with { Wraps = true } : Space;
        return LayOutRow(CenterVertically(new TextView(name, TextStyle.Heading)), StackView.Row(log), x, table);
    }

    private TileView? DrawSession(KeyValueServer store, NodeId client) =>
        store.Sessions.GetValueOrDefault(bars.IdOf(client)) is { } session
            ? new($"{client} #{session.Sequence}") { IsSmall = true, Hue = HueOf(client.Name) }
            : null;

    private TileView? DrawEntry(RaftServer raft, int place, string? doubledLetter)
    {
        if (place >= raft.Log.Entries.Count) return null;
        var finality = place < raft.LastApplied ? Finality.Final : Finality.Tentative;
        if (RequestAt(raft, place) is not { } request) return new("–") { Hue = Hue.Gray, Note = "no-op" };
        var text = request switch
        {
            Append append => $"+{append.Value}",
            Put put => $"={put.Value}",
            _ => "get",
        };
        if (IsSkipped(raft, place)) return new(text) { Hue = Hue.Gray, Note = "skipped" };

        // A client's ID begins with its machine's name, c1 or c2.
        var clientName = request.ClientId[..2];
        return new(text, finality)
        {
            Hue = HueOf(request.ClientId),
            Note = $"{clientName} #{request.Sequence}",
            IsRinged = request is Append { Value: var letter } && letter == doubledLetter,
        };
    }

    private Hue HueOf(string clientId) =>
        cluster.Clients.ToList().FindIndex(client => clientId.StartsWith(client.Name, StringComparison.Ordinal));

    private bool HasDuplicateAppend(RaftServer raft) => Enumerable.Range(0, (int)raft.LastApplied)
        .Any(place => IsSkipped(raft, place) && RequestAt(raft, place) is Append);

    /// <summary>
    /// Whether the server has skipped this entry as a duplicate of an earlier one.
    /// </summary>
    private bool IsSkipped(RaftServer raft, int place)
    {
        if (!hasTable || place >= raft.LastApplied) return false;
        var entries = raft.Log.Entries;
        return entries.Take(place).Any(entry => entry.Command == entries[place].Command);
    }

    private KeyValueRequest? RequestAt(RaftServer raft, int place)
    {
        var entry = raft.Log.Entries[place];
        if (entry.Kind != EntryKind.Command) return null;
        if (_requestByCommand.TryGetValue(entry.Command, out var request)) return request;

        request = RecordText.Parse<KeyValueRequest>(entry.Command);
        _requestByCommand[entry.Command] = request;
        return request;
    }
}
