using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.Aurora.AuroraStage;

namespace Workbook.Aurora;

/// <summary>
/// The six logs of an <see cref="AuroraStage"/>, in their three zones, with a line at the durable
/// point. At their left are the client's answers and the database's memory.
/// </summary>
internal sealed class AuroraStagePicture
{
    private const int MaxRecords = 4;
    private const int ReadQuorum = 3;

    private static readonly StackView Spacer = StackView.Row() with { Weight = 1 };

    private readonly Simulation _run;
    private readonly RisingValue _x;

    /// <summary>The change in each record that was ever sent, by its number.</summary>
    private readonly SortedList<long, SetKey> _changesByLsn = [];

    /// <summary>The records that have reached each disk. A crash does not take them away.</summary>
    private readonly Dictionary<NodeId, HashSet<long>> _lsnsByNode = [];

    /// <summary>
    /// The first three nodes that sent their logs after db1's crash. The next put clears the list.
    /// </summary>
    private readonly List<NodeId> _readQuorumNodes = [];

    /// <summary>The records that the latest recovery has left out of the log.</summary>
    private HashSet<long> _droppedLsns = [];
    private long _durableLsn;
    private string? _lastReadValue;
    private NodeId _lastPageSource;
    private (object State, RowsView View)? _cachedLogs;

    /// <param name="run">The run, when all nodes have stored the first records.</param>
    /// <param name="x">The key that the client writes and reads.</param>
    /// <param name="firstChanges">The changes in those records.</param>
    public AuroraStagePicture(Simulation run, RisingValue x, IReadOnlyList<SetKey> firstChanges)
    {
        _run = run;
        _x = x;
        _durableLsn = run.Process<AuroraDatabase>("db1").DurablePoint.Lsn;

        var firstLsn = _durableLsn + 1 - firstChanges.Count;
        foreach (var (index, change) in firstChanges.Index()) _changesByLsn[firstLsn + index] = change;
        foreach (var node in AuroraCluster.Storage) _lsnsByNode[node] = [.. _changesByLsn.Keys];
    }

    /// <summary>The number of disks that the newest record has reached.</summary>
    public int NewestRecordCopies => CopiesOf(_changesByLsn.Keys[^1]);

    /// <summary>Whether a recovery has left the newest record out of the log.</summary>
    public bool IsNewestDropped => _droppedLsns.Contains(_changesByLsn.Keys[^1]);

    private AuroraDatabase? Database => _run["db1"].Process as AuroraDatabase;

    /// <summary>The end of the log that a recovery has found; null outside a recovery.</summary>
    private long? RecoveredEnd =>
        Database is { IsWriter: false, DurablePoint.Lsn: > 0 } database ? database.DurablePoint.Lsn : null;

    /// <summary>The number of disks that a record has reached.</summary>
    public int CopiesOf(long lsn) => _lsnsByNode.Values.Count(log => log.Contains(lsn));

    /// <summary>Whether a node was in the read quorum of the latest recovery.</summary>
    public bool IsInReadQuorum(NodeId node) => _readQuorumNodes.Contains(node);

    /// <summary>Notes new records, their copies, and the database's view of them.</summary>
    public void TrackEvent(TraceRecord record)
    {
        if (Database is { IsWriter: true } writer) _durableLsn = writer.DurablePoint.Lsn;
        if (record.Message is Put || (record.Event is NodeCrashed && record.Node == "db1")) _readQuorumNodes.Clear();

        switch (record.Kind, record.Message)
        {
            case (TraceKind.Sent, WriteRecords { Records.Count: > 0 } write):
                foreach (var logRecord in write.Records) _changesByLsn[logRecord.Lsn] = (SetKey)logRecord.Change;

                // A recovery sends all the records that it keeps, so it has dropped the others.
                if (Database is { IsWriter: false })
                    _droppedLsns = [.. _changesByLsn.Keys.Except(write.Records.Select(logRecord => logRecord.Lsn))];
                break;
            case (TraceKind.Delivered, WriteRecords or GossipReply) when _run[record.Node].Process is StorageNode node:
                _lsnsByNode[record.Node].UnionWith(node.LastAddedRecords.Select(logRecord => logRecord.Lsn));
                break;
            case (TraceKind.Delivered, LogState)
                when _readQuorumNodes.Count < ReadQuorum && !_readQuorumNodes.Contains(record.Peer):
                _readQuorumNodes.Add(record.Peer);
                break;
            case (TraceKind.Delivered, ReadPageReply { Page: not null }):
                _lastPageSource = record.Peer;
                break;
        }
    }

    /// <summary>Gets x, and notes the answer.</summary>
    public async Task<string> GetX(Process client)
    {
        _lastReadValue = await _x.Get(client);
        return _lastReadValue;
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    public Scoreboard DrawScore(Violation? violation)
    {
        if (violation is not null && violation.Property != Durability)
            return new("A get never returns an outdated value.", Holds: false, ("1", "outdated"));

        var copies = ($"{NewestRecordCopies} of 6", "copies");
        var lostPuts = (violation is null ? "0" : "1", "lost");
        return new("A put that is done is never lost.", Holds: violation is null, copies, lostPuts);
    }

    /// <param name="violation">The violation that has ended the run, if any.</param>
    /// <param name="answeredUpTo">The last record that the database has called done.</param>
    public StageView Draw(Violation? violation, long answeredUpTo)
    {
        var isLost = violation?.Property == Durability;
        var isOutdated = violation is not null && !isLost;
        var confirmedValue = isLost ? _changesByLsn[answeredUpTo].Value : $"{_x.HighestWritten}";

        var putTile = DrawTile(confirmedValue, Finality.Final) with { Note = "done", IsRinged = violation is not null };
        var getTile = _lastReadValue is null
            ? null
            : DrawTile(_lastReadValue, Finality.Plain) with { Note = "read", IsRinged = isOutdated };
        var answers = DrawCard("c1 heard", putTile, getTile);

        var lostTile = DrawTile(confirmedValue, Finality.Lost) with { IsRinged = true, Weight = 0 };
        var memory = isLost
            ? DrawCard("db1 lacks", Spacer, lostTile, Spacer)
            : DrawCard("db1's cache", DrawCachedPage());

        var control = DrawMachine("control") with { WaitsForFreePlay = true };
        var computers = StackView.Column(
            StackView.Row(DrawMachine("c1"), answers) with { TurnsOnPhone = true },
            StackView.Row(DrawMachine("db1") with { Size = 64 }, Spacer) with { TurnsOnPhone = true },
            StackView.Row(control, memory) with { TurnsOnPhone = true });
        return StackView.Row(computers with { Weight = 1 }, DrawLogs(isOutdated));
    }

    private static MachineView DrawMachine(string name) => new(name) { Size = 44, IsQuiet = true };

    private static TileView DrawTile(string? value, Finality finality) =>
        new($"x={value}", finality) { Hue = RisingValue.ParseValue(value) };

    private static TileView DrawTile(SetKey change, Finality finality) => change.Key == "x"
        ? DrawTile(change.Value, finality)
        : new($"{change.Key}={change.Value}", finality) { Hue = 0 };

    private static StackView DrawCard(string title, params StageView?[] members)
    {
        var contents = StackView.Column(new TextView(title), StackView.Row(members));
        return StackView.Column(new PanelView("", contents));
    }

    private StageView DrawCachedPage()
    {
        if (Database?.Cache.GetValueOrDefault(PageOfX) is not { } page) return new TextView("empty", TextStyle.Note);
        var isUncommitted = Database.IsWriter && Database.Marks.PendingRecords.Any();
        return DrawTile(page.Keys["x"], isUncommitted ? Finality.Tentative : Finality.Final);
    }

    /// <summary>Most events change no log, so the logs are drawn again only when needed.</summary>
    private RowsView DrawLogs(bool isOutdated)
    {
        var copyCount = _lsnsByNode.Values.Sum(log => log.Count);
        var downNodes = string.Concat(_lsnsByNode.Keys.Where(node => !_run[node].IsUp));
        var state = (_changesByLsn.Count, copyCount, _droppedLsns, _durableLsn, RecoveredEnd, isOutdated, downNodes);
        if (_cachedLogs is { } cached && cached.State.Equals(state)) return cached.View;

        List<long> visibleLsns = [.. _changesByLsn.Keys.TakeLast(MaxRecords)];
        List<ColumnView> columns = [.. visibleLsns.Select(DrawColumn)];
        while (columns.Count < MaxRecords) columns.Add(new(""));

        var endLsn = RecoveredEnd ?? _durableLsn;
        var durableColumns = visibleLsns.FindLastIndex(lsn => lsn <= endLsn && !_droppedLsns.Contains(lsn)) + 1;
        var rows = AuroraCluster.Storage.Select(node => DrawLog(node, visibleLsns, isOutdated));
        var view = new RowsView(columns, [.. rows])
        {
            Across = "log record",
            Counted = "copies",
            Line = (durableColumns, RecoveredEnd is null ? "durable" : "log ends"),
            Weight = 2.2,
        };
        _cachedLogs = (state, view);
        return view;
    }

    private ColumnView DrawColumn(long lsn) => new($"{lsn}")
    {
        Count = (CopiesOf(lsn), _lsnsByNode.Count),
        Hue = DrawTile(_changesByLsn[lsn], Finality.Plain).Hue,
    };

    private RowView DrawLog(NodeId node, List<long> visibleLsns, bool isOutdated)
    {
        var slots = visibleLsns.Select(lsn => new SlotView(DrawRecord(node, lsn, isOutdated)));
        var head = new MachineView(node.Name, Side.Right) { Size = 42, IsQuiet = true };
        return new(head, [.. slots])
        {
            Zone = $"Zone {node.Name[0]}",
            IsFaded = !_run[node].IsUp,
        };
    }

    private TileView? DrawRecord(NodeId node, long lsn, bool isOutdated)
    {
        if (_lsnsByNode[node].Contains(lsn))
        {
            var tile = DrawTile(_changesByLsn[lsn], FinalityOf(node, lsn));
            return tile with { Key = $"{lsn} on {node}", From = node.Name };
        }

        if (isOutdated && node == _lastPageSource)
            return new("–") { Hue = Hue.Gray, IsRinged = true, Description = "missing" };
        return null;
    }

    /// <summary>A record is dashed until it is durable, and pale while its node is down.</summary>
    private Finality FinalityOf(NodeId node, long lsn)
    {
        if (_droppedLsns.Contains(lsn) || lsn > RecoveredEnd) return Finality.Lost;
        if (lsn > _durableLsn) return Finality.Tentative;
        return _run[node].IsUp ? Finality.Final : Finality.Plain;
    }
}
