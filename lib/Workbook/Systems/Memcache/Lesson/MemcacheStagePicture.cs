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
    /// <summary>The database, which is named after its region.</summary>
    private static readonly NodeId West = MemcacheCluster.West;
    private static readonly string[] Animals = ["cat", "dog", "owl", "bee", "pig", "elk", "ram", "eel"];
    private static readonly TileView EmptyTile = new("empty") { Hue = Hue.Gray, IsLarge = true, Weight = 1 };

    private readonly Dictionary<NodeId, Screen> _screenByPerson = [];

    /// <summary>Each cache's latest lease, until a set uses it.</summary>
    private readonly Dictionary<NodeId, TileView> _leaseByCache = [];
    private readonly Dictionary<ulong, NodeId> _firstHolderByToken = [];

    /// <summary>The person from whom each store got its photo.</summary>
    private readonly Dictionary<NodeId, NodeId> _senderByStore = [];

    /// <summary>The sets and deletes, in the order of their arrival.</summary>
    private readonly List<Arrival> _arrivals = [];

    /// <summary>The database's value. It survives a crash.</summary>
    public Row DatabaseRow { get; private set; } = site.Database["k"];

    /// <summary>The name of a value. When the animals run out, they get numbers.</summary>
    public static string PhotoOf(string value)
    {
        var (round, animal) = Math.DivRem(int.Parse(value, CultureInfo.InvariantCulture), Animals.Length);
        return round == 0 ? Animals[animal] : $"{Animals[animal]} {round + 1}";
    }

    /// <summary>The value in a cache; null for none.</summary>
    public Row? CachedRowAt(NodeId cache)
    {
        // The stage has only one key.
        var server = site.Run[cache].Process as MemcachedServer;
        return server?.Items.FirstOrDefault().Row;
    }

    /// <param name="staleCache">The cache whose value clashes with the database's, if any.</param>
    public StageView Draw(NodeId? staleCache)
    {
        // c3 is Carol. The guided steps hide her and her cache Y until she makes a request.
        var isCarolIdle = site.Run.Requests.All(request => request.Operation.Client != "c3");
        var carol = DrawPerson("c3") with { WaitsForFreePlay = isCarolIdle };
        var people = StackView.Row(DrawPerson("c1"), DrawPerson("c2"), carol);

        var databasePhoto = DrawStoredPhoto(West, DatabaseRow, isRinged: staleCache is not null);
        var disk = new PanelView("", databasePhoto) { Furniture = PanelShape.Disk };
        var stores = StackView.Row(
            DrawStore("X", DrawCache("X", staleCache)),
            DrawStore(West, disk),
            DrawStore("Y", DrawCache("Y", staleCache)) with { WaitsForFreePlay = isCarolIdle });
        return StackView.Column(
            people,
            new GapView(),
            stores,
            DrawArrow("c1", "X", CachedRowAt("X")),
            DrawArrow("c2", West, DatabaseRow),
            DrawArrow("c3", "Y", CachedRowAt("Y")));
    }

    /// <summary>Adds what a record has changed.</summary>
    public void Update(TraceRecord record)
    {
        var node = record.Node;
        var peer = record.Peer;
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, Miss miss) when showsLeases:
                _firstHolderByToken.TryAdd(miss.Token, peer);
                var firstHolder = _firstHolderByToken[miss.Token];
                _leaseByCache[node] = new("lease", Finality.Tentative)
                {
                    Thing = TileShape.Paper,
                    Note = firstHolder == peer ? $"for {peer}" : $"{firstHolder} and {peer}",
                    Hue = Hue.Gold,
                };
                break;
            case (TraceKind.Delivered, Hit hit):
                _screenByPerson[node] = new("sees", hit.Row, peer);
                break;
            case (TraceKind.Delivered, Answer answer):
                _screenByPerson[node] = new("sees", answer.Row, peer);
                break;
            case (TraceKind.Sent, Committed committed) when committed.Row.Version > DatabaseRow.Version:
                DatabaseRow = committed.Row;
                _senderByStore[West] = peer;
                _screenByPerson[peer] = new("posts", DatabaseRow, Source: null);
                break;
            case (TraceKind.Delivered, Delete):
                if (_leaseByCache.TryGetValue(node, out var lease))
                    _leaseByCache[node] = lease with { Finality = Finality.Lost, Note = "canceled" };

                // Several deletes in a row are listed as one.
                var lastArrival = _arrivals.FindLast(arrival => arrival.Cache == node);
                if (lastArrival is not { IsDelete: true })
                    _arrivals.Add(new(node, $"{peer} **deleted** k.", IsDelete: true));
                break;
            case (TraceKind.Sent, Filled { IsStored: true }):
                _leaseByCache.Remove(node);
                _senderByStore[node] = peer;
                _arrivals.Add(new(node, $"{peer} **set** k.", IsDelete: false));
                break;
            case (TraceKind.Sent, Filled):
                _arrivals.Add(new(node, $"{peer} was **refused**.", IsDelete: false));
                break;
            case (TraceKind.Fault, _) when record.Event is NodeCrashed:
                _leaseByCache.Remove(node);
                _arrivals.RemoveAll(arrival => arrival.Cache == node);
                break;
        }
    }

    private static StackView DrawStore(NodeId name, PanelView data)
    {
        var store = StackView.Column(new MachineView(name.Name) { Size = 48 }, data with { Weight = 1 });
        return store with { Key = $"store {name}" };
    }

    private static TileView DrawPhoto(NodeId place, Row row, NodeId? source) => new(PhotoOf(row.Value))
    {
        // The icon of “cat 2” is “cat”.
        Icon = PhotoOf(row.Value).Split(' ')[0],
        Hue = (int)row.Version,
        Key = $"{row.Value} at {place}",
        From = source is null ? null : $"{row.Value} at {source}",
        IsLarge = true,
        Weight = 1,
    };

    private static TileView DrawStoredPhoto(NodeId store, Row row, bool isRinged) =>
        DrawPhoto(store, row, source: null) with { Finality = Finality.Final, IsRinged = isRinged };

    private StackView DrawPerson(NodeId name)
    {
        var screen = _screenByPerson.TryGetValue(name, out var content)
            ? new PanelView($"{name} {content.Verb}", DrawPhoto(name, content.Row, content.Source))
            : new PanelView($"{name} sees", EmptyTile with { Text = "no photo", Icon = "paper" });
        var person = new MachineView(name.Name, Side.Above) { Size = 64, IsQuiet = true, Weight = 0.8 };
        var isLeft = name == "c1";
        var pair = isLeft ? StackView.Row(screen, person) : StackView.Row(person, screen);
        return pair with { TurnsOnPhone = true, ReversesOnPhone = !isLeft };
    }

    private PanelView DrawCache(NodeId cache, NodeId? staleCache)
    {
        var content = CachedRowAt(cache) is { } row
            ? DrawStoredPhoto(cache, row, isRinged: cache == staleCache)
            : _leaseByCache.GetValueOrDefault(cache, EmptyTile with { IsHatched = true });
        var lastArrivals = _arrivals.Where(arrival => arrival.Cache == cache).TakeLast(2).ToList();
        var story = new TextView(string.Join(" Then ", lastArrivals.Select(arrival => arrival.Text)), TextStyle.Note);
        var cells = StackView.Row(content, lastArrivals.Count > 0 ? story : null);
        return new("", cells with { TurnsOnPhone = true, Weight = 1 })
        {
            Furniture = PanelShape.Memory,
            Finality = site.Run[cache].IsUp ? Finality.Plain : Finality.Lost,
        };
    }

    /// <summary>Shows that a store has its photo from the person above it.</summary>
    private LinkView? DrawArrow(NodeId person, NodeId store, Row? row)
    {
        if (row is null || _senderByStore.GetValueOrDefault(store) != person) return null;
        if (_screenByPerson[person].Row != row) return null;
        return new(person.Name, $"store {store}", LinkStyle.Arrow) { Hue = (int)row.Version, Width = 3 };
    }

    /// <summary>The photo that a person “sees” or “posts”, and the store it came from.</summary>
    private sealed record Screen(string Verb, Row Row, NodeId? Source);

    /// <summary>A set or a delete that has reached a cache.</summary>
    private sealed record Arrival(NodeId Cache, string Text, bool IsDelete);
}
