using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The servers' logs as a replay shows them. A replay asks for a whole log after every event, and
/// few events change it. So only the entries that differ from last time are looked at.
/// </summary>
internal sealed class LogViews
{
    private readonly Dictionary<LogEntry, LogCell> _cellByEntry = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<NodeId, (List<LogEntry> Entries, LogCell[] Cells)> _lastViewByServer = [];

    /// <summary>A server's log as it is now.</summary>
    /// <param name="drawCell">Makes the cell of an entry that no log has held before.</param>
    public ReplayView DrawLog(RaftServer server, Func<LogEntry, LogCell> drawCell)
    {
        var currentEntries = server.Log.Entries;
        var (entries, cells) = _lastViewByServer.TryGetValue(server.Self, out var lastView) ? lastView : ([], []);

        var prefixLength = 0;
        var shorterLength = Math.Min(entries.Count, currentEntries.Count);
        while (prefixLength < shorterLength && ReferenceEquals(entries[prefixLength], currentEntries[prefixLength]))
            prefixLength++;

        if (prefixLength < entries.Count || prefixLength < currentEntries.Count)
        {
            entries.RemoveRange(prefixLength, entries.Count - prefixLength);
            entries.AddRange(currentEntries.Skip(prefixLength));
            cells = [.. cells.AsSpan(0, prefixLength), .. currentEntries.Skip(prefixLength).Select(GetOrDrawCell)];
            _lastViewByServer[server.Self] = (entries, cells);
        }

        return new ReplayLog(cells, server.CommitIndex, server.Log.FirstIndex);

        LogCell GetOrDrawCell(LogEntry entry)
        {
            if (_cellByEntry.TryGetValue(entry, out var cell)) return cell;
            cell = drawCell(entry);
            _cellByEntry[entry] = cell;
            return cell;
        }
    }
}
