using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// The signed log of a <see cref="SundrStage"/>. After a lie, Carol's lines branch off into a
/// second row. A link between two lines is a signature that covers the past.
/// </summary>
internal sealed class SundrStagePicture
{
    private const int ColumnCount = 6;
    private const string NextLineKey = "next";

    private static readonly string[] Users = ["Alice", "Bob", "Carol"];

    private static readonly (TileView, string)[] Legend = [.. Users.Select(DrawLegendEntry)];

    private readonly SundrCluster _cluster;
    private readonly bool _isChained;
    private readonly Dictionary<string, IReadOnlyList<LogEntry>> _lastLogByUser = [];

    /// <summary>Each line's own number, and the log that its signer had received.</summary>
    private readonly Dictionary<LogEntry, (int Number, IReadOnlyList<LogEntry> Past)> _originByLine = [];
    private readonly List<ReadResult> _carolsReads = [];

    /// <summary>
    /// The log that Alice and Bob see. The picture keeps both logs, so that it can still draw them
    /// while the server is down.
    /// </summary>
    private IReadOnlyList<LogEntry> _log = [];
    private IReadOnlyList<LogEntry> _carolsLog = [];

    /// <summary>Carol's log, with the lines that the server has dropped from it.</summary>
    private List<LogEntry> _carolsRow = [];
    private string? _lockHolder;

    /// <param name="cluster">The cluster, with one line in its log.</param>
    /// <param name="isChained">Whether a signature covers the lines before it.</param>
    public SundrStagePicture(SundrCluster cluster, bool isChained)
    {
        _cluster = cluster;
        _isChained = isChained;
        CopyServerState();
        _originByLine[_log[0]] = (Number: 0, Past: []);
    }

    /// <summary>Whether the server keeps a second log for Carol.</summary>
    public bool IsForked { get; private set; }

    /// <summary>
    /// Carol's last read, and an earlier one that differs from it. If possible, just one of the two
    /// is stale.
    /// </summary>
    public IEnumerable<ReadResult> FindConflictingReads()
    {
        if (_carolsReads.Count == 0) return [];

        var lastRead = _carolsReads[^1];
        var otherRead = _carolsReads.FindLast(read => read.IsStale != lastRead.IsStale)
            ?? _carolsReads.FindLast(read => read != lastRead);
        return otherRead is null ? [lastRead] : [otherRead, lastRead];
    }

    /// <summary>The color of the user's shirt.</summary>
    public static int HueOf(string user) => user switch { "Alice" => 2, "Bob" => 1, _ => 3 };

    public void Observe(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Delivered, Message: SignedLog log })
            _lastLogByUser[record.Node.Name] = log.Entries;
        if (record is { Kind: TraceKind.Sent, Message: AppendToLog { Entry: var line } }
            && !_originByLine.ContainsKey(line))
        {
            _originByLine[line] = (_originByLine.Count, _lastLogByUser[line.User]);
        }

        CopyServerState();
    }

    /// <summary>Notes the server's logs and its lock.</summary>
    public void CopyServerState()
    {
        if (_cluster.Run[SundrConfig.Server].Process is not SundrServer server) return;
        var state = server.StateFor("Alice");
        var carolsState = server.StateFor("Carol");
        IsForked = !ReferenceEquals(state, carolsState);
        _lockHolder = server.LockHolderFor("Alice");
        if (!IsForked) _carolsRow = [.. state.Log];
        else if (!ReferenceEquals(_carolsLog, carolsState.Log)) _carolsRow = [.. _carolsRow.Union(carolsState.Log)];
        _log = state.Log;
        _carolsLog = carolsState.Log;
    }

    /// <summary>Notes a file that Carol has accepted.</summary>
    public void AddCarolsRead(ReadResult read) => _carolsReads.Add(read);

    /// <param name="isBroken">Whether Carol has accepted a mix of two histories.</param>
    public StageView Draw(bool isBroken)
    {
        var reads = isBroken ? FindConflictingReads() : _carolsReads.TakeLast(2);
        var readTiles = reads.Select(read => DrawReadResult(read, isRinged: isBroken));
        StageView files = _carolsReads.Count == 0 ? new TextView("nothing yet") : StackView.Row(readTiles);
        var people = Users.Select(user => new MachineView(user, Side.Above) { Size = 44, IsQuiet = true });
        return StackView.Column(
            StackView.Row(people),
            StackView.Row(
                new MachineView(SundrConfig.Server.Name) { Size = 44, Weight = 2 },
                new PanelView("Carol read", files) { Weight = 1 }),
            DrawLogs());
    }

    private static (TileView, string) DrawLegendEntry(string user)
    {
        var tile = new TileView("", Finality.Final) { Hue = HueOf(user), IsSmall = true };
        return (tile, $"signed by {user}");
    }

    private static TileView DrawReadResult(ReadResult read, bool isRinged) =>
        new(read.File, read.IsStale ? Finality.Plain : Finality.Final)
        {
            Note = read.Version,
            Hue = HueOf(read.File == "login" ? "Alice" : "Bob"),
            IsRinged = isRinged,
        };

    private static SlotView DrawPlaceholder(string text, string note, string key)
    {
        var tile = new TileView(text, Finality.Tentative) { Note = note, Hue = Hue.Gray, Key = key };
        return new SlotView(tile) { Mark = "" };
    }

    private static ColumnView DrawColumnHeader(int index, int[] visibleIndexes)
    {
        var isAfterGap = index > 0 && !visibleIndexes.Contains(index - 1);
        return new ColumnView(isAfterGap ? $"… {index + 1}" : $"{index + 1}");
    }

    private StackView DrawLogs()
    {
        var forkIndex = CountSharedLines();
        var indexes = ChooseVisibleIndexes(forkIndex);
        var columns = indexes.Select(index => DrawColumnHeader(index, indexes));

        var mainTitle = new TextView(IsForked ? "The log for **Alice** and **Bob**" : "The **log**");
        var mainRow = new RowView(mainTitle, [.. indexes.Select(DrawMainSlot)]);
        var mainLinks = indexes.Where(index => _isChained && index > 0 && index < _log.Count).Select(DrawMainLink);

        var branchTitle = new TextView(IsForked ? "The log for **Carol**" : "");
        var branchSlots = indexes.Select(index => DrawBranchSlot(index, forkIndex));
        var branchRow = new RowView(branchTitle, [.. branchSlots]) { IsFaded = !IsForked };
        var branchLinks = indexes
            .Where(index => IsForked && index > 0 && index >= forkIndex)
            .Select(index => DrawBranchLink(index, forkIndex));

        var grid = new RowsView([.. columns], [mainRow, branchRow]) { Across = "line", Legend = Legend, Weight = 1 };
        return StackView.Column([grid, .. mainLinks, .. branchLinks]) with { Weight = 1 };
    }

    /// <summary>The length of the prefix that both logs have in common.</summary>
    private int CountSharedLines() =>
        _carolsRow.Zip(_log).TakeWhile(pair => pair.First == pair.Second && !IsDropped(pair.First)).Count();

    /// <summary>The newest lines are drawn, and also the fork, however old it is.</summary>
    private int[] ChooseVisibleIndexes(int forkIndex)
    {
        var mainLength = _log.Count + (_lockHolder is null ? 0 : 1);
        var branchLength = _carolsRow.Count + (IsBranchEmpty(forkIndex) ? 1 : 0);
        var length = Math.Max(mainLength, branchLength);

        int[] aroundFork = IsForked ? [Math.Max(forkIndex - 1, 0), forkIndex] : [];
        var newestFirst = Enumerable.Range(0, Math.Max(length, ColumnCount)).Reverse();
        return [.. aroundFork.Union(newestFirst).Take(ColumnCount).Order()];
    }

    private SlotView? DrawMainSlot(int index)
    {
        if (index < _log.Count) return DrawLine(_log[index], KeyOf(_log[index]), _log);
        if (index == _log.Count && _lockHolder is not null)
            return DrawPlaceholder("lock", $"for {_lockHolder}", key: "lock");
        return null;
    }

    private LinkView DrawMainLink(int index) => DrawLink(KeyOf(_log[index - 1]), KeyOf(_log[index]), _log[index], _log);

    private SlotView? DrawBranchSlot(int index, int forkIndex)
    {
        if (IsBranchEmpty(forkIndex) && index == forkIndex) return DrawPlaceholder("…", "next line", NextLineKey);
        if (index < forkIndex || index >= _carolsRow.Count) return null;

        var line = _carolsRow[index];
        var slot = DrawLine(line, BranchKeyAt(index, forkIndex), _carolsLog);
        if (!IsDropped(line)) return slot;

        var lostTile = slot.Tile! with { Finality = Finality.Lost, Note = null };
        return slot with { Tile = lostTile };
    }

    private LinkView? DrawBranchLink(int index, int forkIndex)
    {
        var previousKey = BranchKeyAt(index - 1, forkIndex);
        var key = BranchKeyAt(index, forkIndex);
        var hasLine = index < _carolsRow.Count && !IsDropped(_carolsRow[index]);
        if (_isChained && hasLine) return DrawLink(previousKey, key, _carolsRow[index], _carolsLog);
        if (index == forkIndex) return new LinkView(previousKey, key, LinkStyle.Dashed) { Hue = Hue.Gray };
        return null;
    }

    private string BranchKeyAt(int index, int forkIndex)
    {
        if (index >= _carolsRow.Count) return NextLineKey;

        var line = _carolsRow[index];
        var isDrawnInBothRows = index >= forkIndex && _log.Contains(line);
        return isDrawnInBothRows ? $"{KeyOf(line)} for Carol" : KeyOf(line);
    }

    private bool IsBranchEmpty(int forkIndex) => IsForked && _carolsRow.Count == forkIndex;

    private bool IsDropped(LogEntry line) => IsForked && !_carolsLog.Contains(line);

    private string KeyOf(LogEntry line) => $"line {_originByLine[line].Number}";

    /// <summary>Whether the lines before this one differ from those that its signer saw.</summary>
    private bool HasBadSignature(LogEntry line, IReadOnlyList<LogEntry> log)
    {
        if (!_isChained || !log.Contains(line)) return false;
        var earlierLines = log.TakeWhile(other => other != line);
        return !earlierLines.SequenceEqual(_originByLine[line].Past);
    }

    private LinkView DrawLink(string previousKey, string key, LogEntry line, IReadOnlyList<LogEntry> log) =>
        HasBadSignature(line, log)
            ? new(previousKey, key, LinkStyle.Dashed) { Hue = Hue.Bad, Width = 3 }
            : new(previousKey, key) { Hue = HueOf(line.User), Width = 5 };

    private SlotView DrawLine(LogEntry line, string key, IReadOnlyList<LogEntry> log)
    {
        // The version that this line wrote or read is the file's last write that its signer knew.
        var write = _originByLine[line].Past.Append(line)
            .LastOrDefault(other => other.Path == line.Path && other.Contents is not null);
        var isRead = line.Contents is null;
        var version = write?.Contents ?? "";
        TileView tile = new(SundrStage.FileNameOf(line.Path), isRead ? Finality.Plain : Finality.Final)
        {
            Note = isRead ? $"{line.User} read {version}".TrimEnd() : $"{version} by {line.User}",
            Hue = HueOf(line.User),
            Key = key,
            // A new tile flies in from the server, and a copy for Carol from the main row.
            From = key == KeyOf(line) ? SundrConfig.Server.Name : KeyOf(line),
        };
        if (!HasBadSignature(line, log)) return new SlotView(tile) { Mark = isRead ? "read" : version };

        var badTile = tile with { Finality = Finality.Plain, Note = $"{line.User}: no fit", Hue = Hue.Bad };
        return new SlotView(badTile) { Mark = "✗" };
    }

    /// <summary>A version of a file that a user has accepted.</summary>
    /// <param name="File">The file's name.</param>
    /// <param name="Version"><c>v2</c>, or <c>empty</c>.</param>
    /// <param name="IsStale">Whether a newer version was complete before the read began.</param>
    public sealed record ReadResult(string File, string Version, bool IsStale)
    {
        public override string ToString() => Version == "empty" ? $"an empty {File} file" : $"{File} {Version}";
    }
}
