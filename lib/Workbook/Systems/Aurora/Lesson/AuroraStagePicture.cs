using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;
using static Workbook.Aurora.AuroraStage;

namespace Workbook.Aurora;

/// <summary>
/// The six logs of an <see cref="AuroraStage"/>, in their three zones. The logs grow upwards, and
/// a record has the same height in all. Above are the client's answers and the database's memory.
/// </summary>
internal sealed class AuroraStagePicture
{
    private const int MostRecords = 4;

    private static readonly StackView Space = StackView.Row() with { Weight = 1 };

    private readonly Simulation _run;
    private readonly RisingValue _x;

    /// <summary>The value of x in each record that was ever sent, by its number.</summary>
    private readonly SortedList<long, string?> _values = [];

    /// <summary>The records that have reached each disk. A crash does not take them away.</summary>
    private readonly Dictionary<NodeId, HashSet<long>> _stored = [];

    /// <summary>The records that the latest recovery has left out of the log.</summary>
    private HashSet<long> _dropped = [];
    private long _durable;
    private string? _read;
    private NodeId _readFrom;
    private (object State, StackView View)? _zones;

    /// <param name="run">The run, when all nodes have stored x = 0.</param>
    /// <param name="x">The key that the client writes and reads.</param>
    public AuroraStagePicture(Simulation run, RisingValue x)
    {
        (_run, _x, _durable) = (run, x, run.Process<AuroraDatabase>("db1").Point.Lsn);
        _values[_durable] = "0";
        foreach (var node in AuroraCluster.Storage) _stored[node] = [_durable];
    }

    private AuroraDatabase? Database => _run["db1"].Process as AuroraDatabase;

    /// <summary>The end of the log that a recovery has found; null outside a recovery.</summary>
    private long? RecoveredEnd => Database is { IsWriter: false, Point.Lsn: > 0 and var end } ? end : null;

    /// <summary>The number of disks that a record has reached.</summary>
    public int CopiesOf(long lsn) => _stored.Values.Count(log => log.Contains(lsn));

    /// <summary>Notes new records, their copies, and the database's view of them.</summary>
    public void Follow(TraceRecord record)
    {
        if (Database is { IsWriter: true } writer) _durable = writer.Point.Lsn;
        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, WriteRecords { Records.Count: > 0 } write):
                foreach (var sent in write.Records) _values[sent.Lsn] = ValueOf(sent);
                if (Database is { IsWriter: false })
                    _dropped = [.. _values.Keys.Except(write.Records.Select(kept => kept.Lsn))];
                break;
            case (TraceKind.Delivered, WriteRecords or GossipReply) when _run[record.Node].Process is StorageNode node:
                _stored[record.Node].UnionWith(node.News.Select(news => news.Lsn));
                break;
            case (TraceKind.Delivered, ReadPageReply { Page: not null }):
                _readFrom = record.Peer;
                break;
        }
    }

    /// <summary>Gets x, and notes the answer.</summary>
    public async Task<string> Get(Process client) => _read = await _x.Get(client);

    /// <param name="broken">The violation that has ended the run, if any.</param>
    public Scoreboard Score(Violation? broken) => broken is null || broken.Property == Durability
        ? new("A put that is done is never lost.", broken is null,
            ($"{CopiesOf(_values.Keys[^1])} of 6", "copies"), (broken is null ? "0" : "1", "lost"))
        : new("A get never returns an outdated value.", false, ("1", "outdated"));

    /// <param name="broken">The violation that has ended the run, if any.</param>
    /// <param name="answeredUpTo">The last record that the database has called done.</param>
    public StageView Draw(Violation? broken, long answeredUpTo)
    {
        var isLost = broken?.Property == Durability;
        var isOutdated = broken is not null && !isLost;
        var done = isLost ? _values[answeredUpTo] : $"{_x.Written}";
        var heard = Card(
            "c1 heard",
            Tile(done, Finality.Final) with { Note = "done", IsRinged = broken is not null },
            _read is null ? null : Tile(_read, Finality.Plain) with { Note = "read", IsRinged = isOutdated });
        var memory = isLost
            ? Card("db1 lacks", Fitted(Tile(done, Finality.Lost) with { IsRinged = true }))
            : Card("Cache", CachedPage());
        var top = StackView.Row(heard, Small("c1"), Small("db1") with { Size = 52 }, Small("control"), memory);
        return StackView.Column(top with { Weight = 1 }, Zones(isOutdated));
    }

    private static MachineView Small(string name) => new(name) { Size = 44, IsQuiet = true };

    private static TileView Tile(string? value, Finality finality) =>
        new($"x={value}", finality) { Hue = RisingValue.Number(value) };

    /// <summary>A ghost keeps its shape, while other tiles take the whole width.</summary>
    private static StageView Fitted(TileView tile) =>
        tile.Finality == Finality.Lost ? StackView.Row(Space, tile with { Weight = 0 }, Space) : tile;

    private static StackView Card(string title, params StageView?[] members) =>
        StackView.Column(new PanelView("", StackView.Column([new TextView(title), .. members])));

    private StageView CachedPage()
    {
        if (Database?.Cache.GetValueOrDefault(PageOfX) is not { } page) return new TextView("empty", TextStyle.Note);
        var isOpen = Database.IsWriter && Database.Marks.Open.Any();
        return Tile(page.Keys["x"], isOpen ? Finality.Tentative : Finality.Final) with { Note = "in db1" };
    }

    /// <summary>Most events change no log, so the zones are drawn again only when needed.</summary>
    private StackView Zones(bool isOutdated)
    {
        var state = (_values.Count, _stored.Values.Sum(log => log.Count), _dropped, _durable, RecoveredEnd, isOutdated,
            string.Concat(_stored.Keys.Where(node => !_run[node].IsUp)));
        if (_zones is var (drawn, view) && drawn.Equals(state)) return view;
        var zones = StackView.Row(
            from node in AuroraCluster.Storage
            group Log(node, isOutdated) by node.Name[0] into zone
            select new PanelView($"Zone {zone.Key}", StackView.Row(zone)) { IsZone = true });
        _zones = (state, zones with { Weight = 1.8 });
        return _zones.Value.View;
    }

    private StackView Log(NodeId node, bool isOutdated)
    {
        var records = _values.Keys.TakeLast(MostRecords).Reverse().Select(lsn => _stored[node].Contains(lsn)
            ? Tile(_values[lsn], FinalityOf(node, lsn)) with { Key = $"{lsn} on {node}", From = node.Name }
            : new("–") { Hue = Hue.Grey, IsRinged = isOutdated && node == _readFrom, Description = "missing" });
        return StackView.Column(Small(node.Name), StackView.Column(records.Select(Fitted)) with { Wraps = true });
    }

    /// <summary>A record is dashed until it is durable, and pale while its node is down.</summary>
    private Finality FinalityOf(NodeId node, long lsn) =>
        _dropped.Contains(lsn) || lsn > RecoveredEnd ? Finality.Lost
        : lsn > _durable ? Finality.Tentative
        : _run[node].IsUp ? Finality.Final
        : Finality.Plain;
}
