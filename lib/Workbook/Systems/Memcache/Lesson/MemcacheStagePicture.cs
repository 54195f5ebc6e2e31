using System.Globalization;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>
/// The picture of a <see cref="MemcacheStage"/>. The values of k are photos. Each person has the
/// photo that they last saw or posted, and each store has the one that it holds.
/// </summary>
/// <param name="site">The machines.</param>
/// <param name="showsLeases">False where the caches ignore their leases.</param>
internal sealed class MemcacheStagePicture(MemcacheCluster site, bool showsLeases)
{
    private static readonly NodeId West = MemcacheCluster.West;
    private static readonly string[] Animals = ["cat", "dog", "owl", "bee", "pig", "elk", "ram", "eel"];
    private static readonly TileView Empty = new("empty") { Hue = Hue.Gray, IsLarge = true, Weight = 1 };

    private readonly Dictionary<NodeId, (string Verb, Row Row, NodeId? Store)> _screens = [];

    /// <summary>Each cache's latest lease, until a set uses it.</summary>
    private readonly Dictionary<NodeId, TileView> _leases = [];
    private readonly Dictionary<ulong, NodeId> _firstHolders = [];

    /// <summary>The person from whom each store got its photo.</summary>
    private readonly Dictionary<NodeId, NodeId> _senders = [];

    /// <summary>The sets and deletes, in the order of their arrival.</summary>
    private readonly List<(NodeId Cache, string Text, bool IsDelete)> _arrivals = [];

    /// <summary>The database's value. It survives a crash.</summary>
    public Row Truth { get; private set; } = site.Database["k"];

    /// <summary>The name of a value. When the animals run out, they get numbers.</summary>
    public static string Photo(string value)
    {
        var (round, animal) = Math.DivRem(int.Parse(value, CultureInfo.InvariantCulture), Animals.Length);
        return round == 0 ? Animals[animal] : $"{Animals[animal]} {round + 1}";
    }

    /// <summary>The value in a cache; null for none.</summary>
    public Row? Cached(NodeId cache) => (site.Run[cache].Process as MemcachedServer)?.Items.FirstOrDefault().Row;

    /// <param name="stale">The cache whose value clashes with the database's, if any.</param>
    public StageView Current(NodeId? stale)
    {
        var isIdle = site.Run.Requests.All(request => request.Operation.Client != "c3");
        var disk = new PanelView("", Stored(West, Truth, stale is not null)) { Furniture = PanelShape.Disk };
        var people = StackView.Row(Person("c1"), Person("c2"), Person("c3") with { WaitsForFreePlay = isIdle });
        var stores = StackView.Row(
            Store("X", Memory("X", stale)),
            Store(West, disk),
            Store("Y", Memory("Y", stale)) with { WaitsForFreePlay = isIdle });
        return StackView.Column(
            people,
            new GapView(),
            stores,
            Arrow("c1", "X", Cached("X")),
            Arrow("c2", West, Truth),
            Arrow("c3", "Y", Cached("Y")));
    }

    /// <summary>Adds what a record has changed.</summary>
    public void Follow(TraceRecord record)
    {
        var node = record.Node;
        var peer = record.Peer;
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, Miss miss) when showsLeases:
                _firstHolders.TryAdd(miss.Token, peer);
                var first = _firstHolders[miss.Token];
                _leases[node] = new("lease", Finality.Tentative)
                {
                    Thing = TileShape.Paper,
                    Note = first == peer ? $"for {peer}" : $"{first} and {peer}",
                    Hue = Hue.Gold,
                };
                break;
            case (TraceKind.Delivered, Hit hit):
                _screens[node] = ("sees", hit.Row, peer);
                break;
            case (TraceKind.Delivered, Answer answer):
                _screens[node] = ("sees", answer.Row, peer);
                break;
            case (TraceKind.Sent, Committed committed) when committed.Row.Version > Truth.Version:
                (Truth, _senders[West]) = (committed.Row, peer);
                _screens[peer] = ("posts", Truth, null);
                break;
            case (TraceKind.Delivered, Delete):
                if (_leases.TryGetValue(node, out var lease))
                    _leases[node] = lease with { Finality = Finality.Lost, Note = "canceled" };
                if (!_arrivals.FindLast(arrival => arrival.Cache == node).IsDelete)
                    _arrivals.Add((node, $"{peer} **deleted** k.", true));
                break;
            case (TraceKind.Sent, Filled { IsStored: true }):
                _leases.Remove(node);
                _senders[node] = peer;
                _arrivals.Add((node, $"{peer} **set** k.", false));
                break;
            case (TraceKind.Sent, Filled):
                _arrivals.Add((node, $"{peer} was **refused**.", false));
                break;
            case (TraceKind.Fault, _) when record.Event is NodeCrashed:
                _leases.Remove(node);
                _arrivals.RemoveAll(arrival => arrival.Cache == node);
                break;
        }
    }

    private static StackView Store(NodeId name, PanelView data)
    {
        var store = StackView.Column(new MachineView(name.Name) { Size = 48 }, data with { Weight = 1 });
        return store with { Key = $"store {name}" };
    }

    private static TileView Tile(NodeId place, Row row, NodeId? source) => new(Photo(row.Value))
    {
        Icon = Photo(row.Value).Split(' ')[0],
        Hue = (int)row.Version,
        Key = $"{row.Value} at {place}",
        From = source is null ? null : $"{row.Value} at {source}",
        IsLarge = true,
        Weight = 1,
    };

    private static TileView Stored(NodeId store, Row row, bool isRinged) =>
        Tile(store, row, null) with { Finality = Finality.Final, IsRinged = isRinged };

    private StackView Person(NodeId name)
    {
        var screen = _screens.TryGetValue(name, out var shown)
            ? new PanelView($"{name} {shown.Verb}", Tile(name, shown.Row, shown.Store))
            : new PanelView($"{name} sees", Empty with { Text = "no photo", Icon = "paper" });
        var person = new MachineView(name.Name, Side.Above) { Size = 64, IsQuiet = true, Weight = 0.8 };
        var isLeft = name == "c1";
        var pair = isLeft ? StackView.Row(screen, person) : StackView.Row(person, screen);
        return pair with { TurnsOnPhone = true, ReversesOnPhone = !isLeft };
    }

    private PanelView Memory(NodeId cache, NodeId? stale)
    {
        var content = Cached(cache) is { } row
            ? Stored(cache, row, cache == stale)
            : _leases.GetValueOrDefault(cache, Empty with { IsHatched = true });
        var latest = _arrivals.Where(arrival => arrival.Cache == cache).TakeLast(2)
            .Select((arrival, place) => place == 0 ? arrival.Text : $"Then {arrival.Text}").ToList();
        var story = new TextView(string.Join(' ', latest), TextStyle.Note);
        var cells = StackView.Row(content, latest.Count > 0 ? story : null);
        return new("", cells with { TurnsOnPhone = true, Weight = 1 })
        {
            Furniture = PanelShape.Memory,
            Finality = site.Run[cache].IsUp ? Finality.Plain : Finality.Lost,
        };
    }

    /// <summary>Shows that a store has its photo from the person above it.</summary>
    private LinkView? Arrow(NodeId person, NodeId store, Row? row) =>
        row is not null && _senders.GetValueOrDefault(store) == person && _screens[person].Row == row
            ? new(person.Name, $"store {store}", LinkStyle.Arrow) { Hue = (int)row.Version, Width = 3 }
            : null;
}
