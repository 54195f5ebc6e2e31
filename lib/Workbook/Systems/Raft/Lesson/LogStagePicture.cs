using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The logs of a <see cref="LogStage"/> or a <see cref="LabQuestionsStage"/>, lined up by index.
/// The picture knows more than any server does: it shows the logs of crashed servers, and an entry
/// is solid once any leader commits it.
/// </summary>
/// <param name="cluster">The servers.</param>
/// <param name="history">Remembers the logs of crashed servers, and the erased entries.</param>
internal sealed class LogStagePicture(RaftCluster cluster, ReplicationCaptions history)
{
    private const int MinColumns = 3;

    private static readonly TileView Yes = new("✓", Finality.Final) { Hue = Hue.Good, IsSmall = true };
    private static readonly TileView No = Yes with { Text = "✕", Hue = Hue.Bad };

    private readonly NodeId[] _servers = [.. cluster.Servers];

    /// <summary>Longer logs are folded. Figure 7 needs more columns than free play.</summary>
    private readonly long _maxColumns = Math.Max(6, cluster.Up.Max(server => server.Log.LastIndex));
    private readonly HashSet<NodeId> _voters = [];
    private readonly Dictionary<(NodeId Follower, LogEntry Entry), NodeId> _senders = [];
    private RequestVote? _election;
    private (object[] Key, RowsView Picture)? _cache;

    private RaftSafety Safety => cluster.Safety;

    /// <summary>The winner of the latest term that had one, even if it has crashed since.</summary>
    public NodeId? Winner =>
        Safety.LeaderByTerm.Count > 0 ? Safety.LeaderByTerm[Safety.LeaderByTerm.Keys.Max()] : default(NodeId?);

    /// <summary>
    /// Notes who has been asked for a vote, and which leader sent each entry. The picture moves a
    /// new entry from that leader's row to the follower's.
    /// </summary>
    public void Observe(TraceRecord record)
    {
        if (record.Kind != TraceKind.Delivered) return;
        if (record.Message is AppendEntries append)
        {
            foreach (var entry in append.Entries) _senders[(record.Node, entry)] = append.LeaderId;
        }

        if (record.Message is not RequestVote request || request.Term < _election?.Term) return;
        if (request != _election) _voters.Clear();
        _election = request;
        _voters.Add(record.Node);
    }

    /// <summary>
    /// Lines up an extra row with the logs. A column of several indexes shows its last tile.
    /// </summary>
    public IReadOnlyList<SlotView?> AlignWithColumns(Func<long, TileView?> tileAt)
    {
        var slots = new List<SlotView?>();
        foreach (var (first, last) in LayOutColumns())
        {
            var lastTile = ListIndexes(first, last).Select(tileAt).LastOrDefault(tile => tile is not null);
            slots.Add(lastTile is null ? null : new SlotView(lastTile));
        }

        return slots;
    }

    /// <summary>The copies that the leader counts on, although their followers lack them.</summary>
    public List<(NodeId Follower, long Index)> FindMissingCopies()
    {
        if (cluster.Leader is not { } leader) return [];
        var copies = new List<(NodeId Follower, long Index)>();
        foreach (var follower in leader.Followers)
        {
            var server = history.LastProcessOf(follower.Id);
            if (server.CurrentTerm > leader.CurrentTerm) continue;
            foreach (var index in ListIndexes(server.Log.LastIndex + 1, follower.MatchIndex))
                copies.Add((follower.Id, index));
        }

        return copies;
    }

    /// <summary>The number of logs that have this entry.</summary>
    public int CountCopies(long index, LogEntry entry) => _servers.Count(server => EntryAt(server, index) == entry);

    /// <summary>The entries that the logs have at an index, each once.</summary>
    public IEnumerable<LogEntry> EntriesAt(long index) =>
        _servers.Select(server => EntryAt(server, index)).OfType<LogEntry>().Distinct();

    /// <summary>The committed entries that a server's log lacks.</summary>
    public IEnumerable<LogEntry> FindMissingEntries(NodeId server) => ListIndexes(1, Safety.HighestCommitIndex)
        .Where(index => EntryAt(server, index) != Safety.CommittedAt(index))
        .Select(index => Safety.CommittedAt(index)!);

    /// <summary>The committed entries that the latest leader has lost.</summary>
    /// <param name="isOver">While the run goes on, an entry counts only once it is erased.</param>
    public List<LogEntry> FindLostEntries(bool isOver)
    {
        if (Safety.Violation?.Property != RaftProperties.LeaderCompleteness) return [];
        var missingEntries = FindMissingEntries(Winner!.Value);
        return [.. missingEntries.Where(entry => isOver || history.ErasedEntries.ContainsValue(entry))];
    }

    /// <summary>
    /// The picture is cached, because most events are heartbeats that don't change it.
    /// </summary>
    /// <param name="isOver">Whether a broken property has ended the run.</param>
    public RowsView GetPicture(bool isOver)
    {
        object[] cacheKey = [(isOver, Safety.HighestCommitIndex), .. _servers.Select(CacheKeyOf)];
        if (_cache is null || !_cache.Value.Key.SequenceEqual(cacheKey)) _cache = (cacheKey, Draw(isOver));
        return _cache.Value.Picture;

        object CacheKeyOf(NodeId name, int place)
        {
            var server = history.LastProcessOf(name);
            var isUp = cluster.Run[name].IsUp;
            return (server, isUp, server.Role, server.Log.LastIndex, server.Log.Rewrites, DrawVote(name),
                IsSplitAbove(place));
        }
    }

    private RowsView Draw(bool isOver)
    {
        var columns = LayOutColumns();
        var lostEntries = FindLostEntries(isOver);
        var highlights = new Highlights(
            lostEntries,
            IsOtherViolation: isOver && lostEntries is [],
            MissingCopies: isOver ? FindMissingCopies() : []);
        var committedColumns = columns.Count(column => column.Last <= Safety.HighestCommitIndex);
        var rows = _servers.Select((_, place) => DrawRow(place, columns, highlights));
        return new([.. columns.Select(DrawColumn)], [.. rows])
        {
            Across = "index",
            Counted = "copies",
            Line = committedColumns > 0 ? (committedColumns, "committed") : null,
            HasLinks = true,
            Legend = [.. DrawLegend()],
        };
    }

    private static IEnumerable<long> ListIndexes(long first, long last)
    {
        for (var index = first; index <= last; index++) yield return index;
    }

    private static string KeyOf(NodeId server, long index, LogEntry entry) => $"{server} {index} {entry.Term}";

    private LogEntry? EntryAt(NodeId server, long index)
    {
        var log = history.LastProcessOf(server).Log;
        return log.Has(index) ? log[index] : null;
    }

    /// <summary>The entry that the server has erased there, unless it has it again.</summary>
    private LogEntry? ErasedEntryAt(NodeId server, long index)
    {
        var erasedEntry = history.ErasedEntries.GetValueOrDefault((server, index));
        return erasedEntry == EntryAt(server, index) ? null : erasedEntry;
    }

    private bool IsCommitted(long index, LogEntry? entry) => entry is not null && entry == Safety.CommittedAt(index);

    /// <summary>One column per index. In long logs, similar neighbors share one.</summary>
    private List<(long First, long Last)> LayOutColumns()
    {
        var lastIndexes = _servers.Select(server => history.LastProcessOf(server).Log.LastIndex);
        var erasedIndexes = history.ErasedEntries.Keys.Select(slot => slot.Index);
        var maxIndex = Math.Max(MinColumns, lastIndexes.Concat(erasedIndexes).Max());

        List<(long First, long Last)> columns = [];
        foreach (var index in ListIndexes(1, maxIndex))
        {
            var laterIndexCount = maxIndex - index;
            var isCrowded = columns.Count + laterIndexCount >= _maxColumns;
            if (isCrowded && index > 1 && IsLikePrevious(index)) columns[^1] = (columns[^1].First, index);
            else columns.Add((index, index));
        }

        // Entries that differ can't share a column. If far too many remain, the oldest are dropped.
        return [.. columns.TakeLast(2 * (int)_maxColumns)];
    }

    /// <summary>
    /// Whether an index may share the previous one's column: each server shows both in the same
    /// style, and the “committed” line does not run between them.
    /// </summary>
    private bool IsLikePrevious(long index) =>
        index != Safety.HighestCommitIndex + 1
        && _servers.All(server => FinalityAt(server, index) == FinalityAt(server, index - 1));

    private Finality? FinalityAt(NodeId server, long index)
    {
        if (EntryAt(server, index) is { } entry) return IsCommitted(index, entry) ? Finality.Final : Finality.Tentative;
        return ErasedEntryAt(server, index) is null ? null : Finality.Lost;
    }

    /// <summary>Counts the copies of the entry that has the most.</summary>
    private ColumnView DrawColumn((long First, long Last) column)
    {
        var (first, last) = column;
        var title = new ColumnView(first == last ? $"{first}" : $"{first}–{last}");
        var commonestEntry = EntriesAt(last).MaxBy(entry => (CountCopies(last, entry), entry.Term));
        if (commonestEntry is null) return title;
        var copyCount = CountCopies(last, commonestEntry);
        return title with { Count = (copyCount, _servers.Length), Hue = (int)commonestEntry.Term };
    }

    private RowView DrawRow(int place, List<(long First, long Last)> columns, Highlights highlights)
    {
        var server = _servers[place];
        var isUp = cluster.Run[server].IsUp;
        var leads = history.LastProcessOf(server).Role == Role.Leader;
        var action = leads ? "add entry" : "time out";
        var machine = new MachineView(server.Name, Side.Right) { Size = _servers.Length > 5 ? 46 : 58 };
        var slots = columns.Select(column => DrawSlot(server, column.First, column.Last, highlights));
        return new(machine, [.. slots])
        {
            Badge = DrawVote(server),
            Button = isUp
                ? new(action) { Move = $"{server} {action}", Description = $"{server}: {action}", IsPrimary = leads }
                : new("restart") { Move = $"restart {server}", Description = $"{server}: restart" },
            IsFaded = !isUp,
            Divider = IsSplitAbove(place) ? "links cut" : null,
        };
    }

    /// <summary>Whether no link leads from the rows above this one to the others.</summary>
    private bool IsSplitAbove(int place)
    {
        if (place == 0) return false;
        var serversAbove = _servers[..place];
        var serversBelow = _servers[place..];
        return !serversAbove.Any(upper => serversBelow.Any(lower => cluster.Run.Network.Connects(upper, lower)));
    }

    /// <summary>A server's answer in the latest election, until it hears from the winner.</summary>
    private TileView? DrawVote(NodeId server)
    {
        if (!_voters.Contains(server) || !cluster.Run[server].IsUp) return null;
        var voter = cluster[server];
        var candidate = _election!.CandidateId;
        if (voter.CurrentTerm != _election.Term || voter.LeaderId is not null) return null;
        return voter.VotedFor == candidate
            ? Yes with { Description = $"votes for {candidate}" }
            : No with { Description = $"refuses {candidate}" };
    }

    private SlotView? DrawSlot(NodeId server, long first, long last, Highlights highlights)
    {
        var entry = EntryAt(server, last);
        var erasedEntry = ErasedEntryAt(server, last);
        var isMissing = IsPlaceOfMissingEntry(server, first, last, highlights);
        if (entry is null && erasedEntry is null)
        {
            if (!isMissing) return null;
            return new SlotView(new TileView("none") { IsRinged = true, Hue = Hue.Gray }) { Mark = "" };
        }

        if (first < last) return DrawPile(server, first, last, isMissing);

        TileView? tile = null;
        if (entry is not null)
        {
            var winnersEntry = highlights.IsOtherViolation && Winner is { } winner ? EntryAt(winner, last) : null;
            var differsFromWinner = winnersEntry is not null && entry != winnersEntry;
            tile = DrawTile(server, last, entry, FinalityAt(server, last)!.Value) with
            {
                Note = $"term {entry.Term}",
                From = _senders.TryGetValue((server, entry), out var leader) ? KeyOf(leader, last, entry) : null,
                IsRinged = isMissing || differsFromWinner || highlights.IsLost(entry),
            };
        }

        var slot = new SlotView(tile) { Mark = entry is null ? null : $"{entry.Term}" };
        if (erasedEntry is null) return slot;
        var isErasureHarmful = highlights.IsLost(erasedEntry) || (highlights.IsOtherViolation && entry is null);
        return slot with
        {
            Ghost = DrawTile(server, last, erasedEntry, Finality.Lost) with { IsRinged = isErasureHarmful },
            GhostMark = $"{erasedEntry.Term}",
        };
    }

    /// <summary>
    /// Whether the winner lacks a committed entry here, or counts a copy that a follower lacks.
    /// </summary>
    private bool IsPlaceOfMissingEntry(NodeId server, long first, long last, Highlights highlights)
    {
        if (server != Winner) return highlights.MissingCopies.Contains((server, last));
        return ListIndexes(first, last).Any(index => highlights.IsLost(Safety.CommittedAt(index)))
            || highlights.MissingCopies.Exists(copy => copy.Index == last);
    }

    private static TileView DrawTile(NodeId server, long index, LogEntry entry, Finality finality) =>
        new(entry.Command, finality) { Key = KeyOf(server, index, entry), Hue = (int)entry.Term };

    /// <summary>Several entries as one tile. It is gray if their terms differ.</summary>
    private SlotView DrawPile(NodeId server, long first, long last, bool isRinged)
    {
        var oldest = EntryAt(server, first) ?? ErasedEntryAt(server, first);
        var newest = EntryAt(server, last) ?? ErasedEntryAt(server, last);
        var pile = new TileView($"{last - first + 1}", FinalityAt(server, last)!.Value)
        {
            Note = "entries",
            Hue = oldest!.Term == newest!.Term ? (int)newest.Term : Hue.Gray,
            IsRinged = isRinged,
        };
        return new(pile) { Mark = "…" };
    }

    private IEnumerable<(TileView, string)> DrawLegend()
    {
        var sample = new TileView("", Finality.Final) { Hue = Hue.Gray, IsSmall = true };
        if (_servers.Any(server => DrawVote(server) is not null))
            return [(Yes, $"votes for {_election!.CandidateId}"), (No, $"refuses {_election.CandidateId}")];

        List<(TileView, string)> legend = Safety.HighestCommitIndex > 0 ? [(sample, "committed")] : [];

        // A scenario may begin with old entries, and nobody knows whether they were committed.
        legend.Add((sample with { Finality = Finality.Tentative }, "not known to be committed"));
        if (history.ErasedEntries.Count > 0) legend.Add((sample with { Finality = Finality.Lost }, "erased"));
        return legend;
    }

    /// <summary>The facts to ring.</summary>
    /// <param name="LostEntries">The committed entries that the latest leader lacks.</param>
    /// <param name="IsOtherViolation">Whether another broken property has ended the run.</param>
    /// <param name="MissingCopies">The copies that the leader counts on in vain.</param>
    private sealed record Highlights(
        List<LogEntry> LostEntries, bool IsOtherViolation, List<(NodeId Follower, long Index)> MissingCopies)
    {
        public bool IsLost(LogEntry? entry) => entry is not null && LostEntries.Contains(entry);
    }
}
