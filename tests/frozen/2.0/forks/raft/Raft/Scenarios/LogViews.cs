using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// The servers' logs as a replay shows them. A replay asks for a whole log after every event, and
/// keeps it. So while a log only grows, its views share one array.
/// </summary>
internal sealed class LogViews
{
    private readonly Dictionary<LogEntry, LogCell> _cellByEntry = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<NodeId, (LogVersion Version, LogCell[] Cells, int Count)> _lastViewByServer = [];

    /// <summary>
    /// A reboot, a snapshot or a truncation begins a new version. An append does not.
    /// </summary>
    private readonly record struct LogVersion(RaftLog Log, long FirstIndex, int Rewrites);

    /// <summary>A server's log as it is now.</summary>
    /// <param name="drawCell">Makes the cell of an entry that no log has held before.</param>
    public ReplayView DrawLog(RaftServer server, Func<LogEntry, LogCell> drawCell)
    {
        var log = server.Log;
        var version = new LogVersion(log, log.FirstIndex, log.Rewrites);
        var lastView = _lastViewByServer.GetValueOrDefault(server.Self);
        var (cells, drawnCount) = lastView.Version == version ? (lastView.Cells, lastView.Count) : ([], 0);

        var count = log.Entries.Count;
        if (cells.Length < count) Array.Resize(ref cells, 2 * count);
        for (var index = drawnCount; index < count; index++) cells[index] = GetOrDrawCell(log.Entries[index]);
        _lastViewByServer[server.Self] = (version, cells, count);
        return new ReplayLog(new(cells, 0, count), server.CommitIndex, log.FirstIndex);

        LogCell GetOrDrawCell(LogEntry entry)
        {
            if (_cellByEntry.TryGetValue(entry, out var cell)) return cell;
            cell = drawCell(entry);
            _cellByEntry[entry] = cell;
            return cell;
        }
    }
}
