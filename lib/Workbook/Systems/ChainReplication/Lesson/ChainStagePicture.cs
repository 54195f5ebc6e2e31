using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.ChainReplication;

/// <summary>
/// The picture that the stages of a chain and of CRAQ share. The servers stand in the chain's
/// order, each above its values of x. The clients stand beside the answers that they have got.
/// </summary>
internal sealed class ChainStagePicture
{
    /// <summary>The most tiles under one server.</summary>
    public const int MaxTiles = 3;

    /// <summary>Stands for the value in the reply to a put, which has none.</summary>
    private const string NoValue = "";

    private static readonly StackView Spacer = StackView.Row() with { Weight = 1 };

    private readonly Simulation _run;
    private readonly RisingValue _x;

    /// <summary>Each server's latest process. After a crash, it shows what was lost.</summary>
    private readonly Dictionary<NodeId, ChainServer> _servers;
    private readonly Dictionary<(NodeId Client, string Value), NodeId> _senderByReply = [];
    private readonly List<Answer> _gets = [];
    private Answer _lastFinishedPut = new(Value: 0, Sender: null);
    private int _putCount;

    /// <summary>The finished put that the latest get contradicts, if any.</summary>
    private Answer? _contradictedPut;

    /// <summary>
    /// The earlier get that the latest get contradicts, if it contradicts no put.
    /// </summary>
    private Answer? _contradictedGet;

    /// <param name="run">The run, while all servers are still up.</param>
    /// <param name="x">The key that the clients write and read.</param>
    public ChainStagePicture(Simulation run, RisingValue x)
    {
        _run = run;
        _x = x;
        _servers = run.Nodes.Select(node => node.Process).OfType<ChainServer>().ToDictionary(server => server.Self);
    }

    /// <summary>The number of the newest update that any server has had.</summary>
    public long NewestSequence => _servers.Values.Max(server => server.LastSequence);

    private bool IsLastGetOutdated => _contradictedPut is not null || _contradictedGet is not null;

    /// <summary>A value has the same color everywhere.</summary>
    public static TileView DrawValue(string? value, Finality finality, string? note = null) =>
        new($"x = {value}", finality) { Hue = RisingValue.ParseValue(value), Note = note };

    /// <summary>Notes a server's new process, and the sender of a reply.</summary>
    public void Observe(TraceRecord record)
    {
        if (record.Node.Name is null || _run[record.Node].Process is not ChainServer server) return;
        _servers[record.Node] = server;

        if (record is not { Kind: TraceKind.Sent, Message: KeyValueReply reply }) return;

        // c1 only puts, and c2 only gets.
        var isReplyToPut = record.Peer.Name == "c1";
        var value = isReplyToPut ? NoValue : $"{reply.Value}";
        _senderByReply[(record.Peer, value)] = record.Node;
    }

    /// <summary>Puts the next value, and notes the answer.</summary>
    public async Task<string> Put(Process client)
    {
        _putCount++;
        var answer = await _x.Put(client);
        _lastFinishedPut = new(_x.HighestWritten, _senderByReply[(client.Self, NoValue)]);
        return answer;
    }

    /// <summary>Gets x, and notes the answer.</summary>
    public async Task<string> Get(Process client)
    {
        var earlierPut = _lastFinishedPut;
        var earlierGet = _gets.LastOrDefault();
        var answer = await _x.Get(client);
        var value = RisingValue.ParseValue(answer);
        _gets.Add(new(value, _senderByReply[(client.Self, answer)]));

        var missesPut = value < earlierPut.Value;
        var goesBackInTime = value < earlierGet?.Value;
        _contradictedPut = missesPut ? earlierPut : null;
        _contradictedGet = goesBackInTime && !missesPut ? earlierGet : null;
        return answer;
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScoreboard(Violation? violation)
    {
        // If another property has broken, show that one instead.
        if (violation is not null && !IsLastGetOutdated) return new(violation.Property.Definition, Holds: false);

        var gets = ($"{_gets.Count}", _gets.Count == 1 ? "get" : "gets");
        var outdatedGets = (violation is null ? "0" : "1", "outdated");
        return new("A get never returns an outdated value.", Holds: violation is null, gets, outdatedGets);
    }

    /// <param name="chain">The servers that the master has chosen, from head to tail.</param>
    /// <param name="tilesOf">A server's values, oldest first.</param>
    /// <param name="isBroken">Whether a property is broken.</param>
    public StageView Draw(IReadOnlyList<NodeId> chain, Func<ChainServer, IEnumerable<TileView>> tilesOf, bool isBroken)
    {
        var removedServers = _servers.Keys.Except(chain);
        NodeId[] servers = [.. chain, .. removedServers];
        var machines = servers.Select(server => new MachineView(server.Name) { Size = 52 });
        var valuePanels = servers.Select(server => DrawValuePanel(server, chain, tilesOf));
        var arrows = chain.Zip(chain.Skip(1)).SelectMany(neighbors => DrawArrow(neighbors.First, neighbors.Second));

        return StackView.Column([
            DrawClientsAndMaster(chain, isBroken) with { Weight = 3.5 },
            Spacer with { Weight = 0.5 },
            StackView.Row(machines) with { Weight = 0 },
            StackView.Row(valuePanels) with { Weight = 4 },
            .. arrows]);
    }

    private StackView DrawClientsAndMaster(IReadOnlyList<NodeId> chain, bool isBroken)
    {
        var puts = DrawPuts(isBroken ? _contradictedPut : null);
        var gets = DrawGets(isBroken ? _contradictedGet : null, isOutdated: isBroken && IsLastGetOutdated);
        return StackView.Row(
            DrawCard("Puts", puts),
            DrawSmallMachine("c1"),
            DrawMaster(chain),
            DrawSmallMachine("c2") with { Weight = 1.4 },
            DrawCard("Gets", gets));
    }

    private static MachineView DrawSmallMachine(string name) => new(name) { Size = 44, IsQuiet = true };

    private static PanelView DrawCard(string title, IEnumerable<TileView> tiles) =>
        new(title, StackView.Column(tiles.TakeLast(2)) with { Wraps = true }) { Weight = 1 };

    /// <summary>
    /// Centers the tile of a lost value at its natural size. Other tiles fill the whole width.
    /// </summary>
    private static StageView FitTile(TileView tile) =>
        tile.Finality == Finality.Lost ? StackView.Row(Spacer, tile with { Weight = 0 }, Spacer) : tile;

    private static TileView DrawAnswer(Answer answer, string suffix, bool isRinged)
    {
        var note = answer.Sender is { } sender ? $"{sender}{suffix}" : "done";
        return DrawValue($"{answer.Value}", Finality.Final, note) with { IsRinged = isRinged };
    }

    /// <summary>Draws the master. The guided steps hide it until a server fails.</summary>
    private StackView DrawMaster(IReadOnlyList<NodeId> chain)
    {
        var areAllHealthy = _servers.Keys.All(server =>
            chain.Contains(server) && _run[server].IsUp && _run.Network.Connects(server, "master"));
        return StackView.Column(DrawSmallMachine("master") with { WaitsForFreePlay = areAllHealthy });
    }

    private IEnumerable<TileView> DrawPuts(Answer? contradicted)
    {
        yield return DrawAnswer(contradicted ?? _lastFinishedPut, ": done", isRinged: contradicted is not null);

        // The nth put writes the value n.
        if (IsWaiting("c1")) yield return DrawValue($"{_putCount}", Finality.Tentative, "waiting");
    }

    private IEnumerable<TileView> DrawGets(Answer? contradicted, bool isOutdated)
    {
        if (_gets.Count > 1)
            yield return DrawAnswer(contradicted ?? _gets[^2], " says", isRinged: contradicted is not null);
        if (_gets.Count > 0) yield return DrawAnswer(_gets[^1], " says", isRinged: isOutdated);
        if (!isOutdated && IsWaiting("c2"))
            yield return new("x = ?", Finality.Tentative) { Hue = Hue.Gray, Note = "waiting" };
    }

    private bool IsWaiting(NodeId client) =>
        _run.Requests.Any(request => request.IsOpen && request.Operation.Client == client);

    private PanelView DrawValuePanel(
        NodeId name, IReadOnlyList<NodeId> chain, Func<ChainServer, IEnumerable<TileView>> tilesOf)
    {
        var server = _servers[name];
        var index = chain.ToList().IndexOf(name);
        var isRemoved = index < 0;
        var isUp = _run[name].IsUp;
        var predecessor = index > 0 ? chain[index - 1].Name : null;

        var values = server.Objects.Count == 0 ? [] : tilesOf(server);
        var tiles = values.Select(tile => tile with
        {
            // A new tile flies in from the predecessor's tile with the same value. Gray tiles are
            // placeholders, whose text may repeat, so they get no key.
            Key = tile.Hue == Hue.Gray ? null : $"{tile.Text} on {name}",
            From = predecessor is null ? null : $"{tile.Text} on {predecessor}",
            Finality = isUp ? tile.Finality : Finality.Lost,
            Note = isUp ? tile.Note : null,
        });
        return new("", StackView.Column(tiles.Select(FitTile)) with { Wraps = true })
        {
            Key = $"values of {name}",
            Note = isRemoved ? "out of the chain" : null,
            Finality = isRemoved || !isUp ? Finality.Lost : Finality.Plain,
        };
    }

    /// <summary>A cut link has no arrow, so that its cross can be seen.</summary>
    private IEnumerable<StageView> DrawArrow(NodeId server, NodeId successor)
    {
        if (!_run.Network.Connects(server, successor)) return [];
        return
        [
            new LinkView(server.Name, successor.Name, LinkStyle.Band) { Width = 22, Hue = Hue.Gray },
            new LinkView(server.Name, successor.Name, LinkStyle.Arrow) { Width = 3, Hue = Hue.Gray },
        ];
    }

    /// <summary>A value that a client has been told, and the server that told it.</summary>
    private sealed record Answer(int Value, NodeId? Sender);
}
