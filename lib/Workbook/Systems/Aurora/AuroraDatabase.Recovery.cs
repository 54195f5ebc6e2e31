using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>A new writer takes over from a failed one (§4.3).</summary>
/// <remarks>
/// The new writer reads the logs of three storage nodes, which then ignore older writers. It merges
/// these logs, and ends the result at the last consistency point before the first gap. It annuls
/// every later number that the old writer may have used. Clients are served only when four copies
/// have the recovered log and the annulled range.
/// </remarks>
public sealed partial class AuroraDatabase
{
    /// <summary>
    /// Whether <see cref="DurablePoint"/> comes from a recovery that has not finished. The next
    /// recovery may end the log earlier, so nobody may read at that point.
    /// </summary>
    private bool _isPointTentative;

    /// <summary>
    /// Recovers the log from a read quorum of three, which has every committed record. The log ends
    /// at its first gap, and the numbers after the gap are annulled (§4.3).
    /// </summary>
    private async Task Recover()
    {
        var epoch = Epoch;
        var states = new List<LogState>();
        foreach (var node in storage)
        {
            Spawn(async () =>
            {
                var attempts = new AttemptGroup();
                while (Epoch == epoch && states.Count < ReadQuorum)
                {
                    var state = await Call(node, new ReadLogState(epoch), options.FailureTimeout, attempts);
                    if (state is null) continue;
                    states.Add(state);
                    return;
                }
            });
        }

        while (Epoch == epoch && states.Count < ReadQuorum) await Sleep(0.2.Milliseconds());
        if (Epoch != epoch) return;

        var annulledRanges = states.SelectMany(state => state.Annulled).Distinct().ToList();
        var (end, records) = FindEndOfLog(states, annulledRanges);
        NoteRecovery(states, end, records);

        // An old writer may have gone up to LsnAllocationLimit beyond the highest known LSN.
        var highestKnownLsn = annulledRanges.Select(range => range.To).Append(end.Lsn).Max();
        _annulledRanges =
            [.. annulledRanges, new LsnRange(end.Lsn + 1, highestKnownLsn + options.LsnAllocationLimit, epoch)];

        ClearCache();
        _isPointTentative = true;
        DurablePoint = end;
        _tails = [.. end.Tails];
        _marks = new LogMarks(rules.Quorum, end);
        _baseLsn = rules.AnnulLateRecords ? _annulledRanges[^1].To : end.Lsn;
        _lsn = _baseLsn;
        if (!await PersistRecoveredLog(epoch, records)) return;

        _oldestReadByReplica.Clear();
        IsWriter = true;
        _isPointTentative = false;
        RecordEvent(new BecameWriter(epoch));
        StreamToReplicas(_lsn, records: []);
    }

    /// <summary>
    /// Finds the last consistency point before the first gap, and the records up to that point.
    /// </summary>
    private (ReadPoint End, List<LogRecord> Records) FindEndOfLog(List<LogState> states, List<LsnRange> annulledRanges)
    {
        var recordsByLsn = states.SelectMany(state => state.Copies)
            .SelectMany(copy => copy.Records)
            .Where(record => !annulledRanges.Any(range => range.Annuls(record)))
            .GroupBy(record => record.Lsn)
            .ToDictionary(versions => versions.Key, versions => versions.MaxBy(record => record.Epoch)!);
        var emptyRanges =
            annulledRanges.FindAll(range => !recordsByLsn.Keys.Any(lsn => lsn >= range.From && lsn <= range.To));

        // Records that storage has folded into pages are final, so the search begins after them.
        var foldedLsn = states.SelectMany(state => state.Copies).Max(copy => copy.Folded);
        var end = foldedLsn;
        for (var lsn = foldedLsn + 1; ; lsn++)
        {
            if (recordsByLsn.TryGetValue(lsn, out var record))
            {
                if (record.IsCpl || !rules.TruncateAtConsistencyPoint) end = lsn;
                continue;
            }

            // A missing record ends the log, unless an earlier recovery has annulled a range that
            // begins here. An interrupted recovery may have left a range that later writers never
            // saw, and have written into. So only a range without records is skipped, and only the
            // newest such range.
            var skippedRange = emptyRanges.Where(range => range.From == lsn).MaxBy(range => range.Epoch);
            if (skippedRange is null) break;
            lsn = skippedRange.To;
        }

        var keptRecords = recordsByLsn.Values.Where(record => record.Lsn <= end)
            .OrderBy(record => record.Lsn)
            .Select(record => record with { Epoch = Epoch })
            .ToList();
        long[] tails = [.. Enumerable.Range(0, LogRecord.GroupCount).Select(FindTail)];
        return (new ReadPoint(end, tails), keptRecords);

        long FindTail(int group)
        {
            var lastFoldedLsn = states.Max(state => state.Copies[group].Tail);
            var lastKeptLsn = keptRecords.LastOrDefault(record => record.Group == group)?.Lsn ?? 0;
            return Math.Max(lastFoldedLsn, lastKeptLsn);
        }
    }

    /// <summary>
    /// Writes the end of the log and the annulled ranges to four copies. The paper mentions only
    /// the ranges. Returns false if a newer epoch has begun meanwhile.
    /// </summary>
    private async Task<bool> PersistRecoveredLog(int epoch, List<LogRecord> records)
    {
        var startOfLog = new ReadPoint(0, new long[LogRecord.GroupCount]);
        var confirmedNodesByGroup = new HashSet<NodeId>[LogRecord.GroupCount];
        for (var group = 0; group < LogRecord.GroupCount; group++)
        {
            confirmedNodesByGroup[group] = [];
            var write = new WriteRecords(
                epoch,
                group,
                rules.RepairBeforeServing ? [.. records.Where(record => record.Group == group)] : [],
                _annulledRanges,
                startOfLog);
            foreach (var node in storage) Spawn(() => SendUntilConfirmed(node, write));
        }

        while (Epoch == epoch && confirmedNodesByGroup.Any(nodes => nodes.Count < WriteQuorum))
            await Sleep(0.2.Milliseconds());
        return Epoch == epoch;

        async Task SendUntilConfirmed(NodeId node, WriteRecords write)
        {
            var confirmedNodes = confirmedNodesByGroup[write.Group];
            var attempts = new AttemptGroup();
            while (Epoch == epoch && !confirmedNodes.Contains(node))
            {
                var isAcknowledged = await TrySendToNode(node, write, options.RetryAfter, attempts);
                if (isAcknowledged && IsRepaired(node, write.Group)) confirmedNodes.Add(node);
                else await Sleep(options.HeartbeatInterval);
            }
        }

        bool IsRepaired(NodeId node, int group) =>
            !rules.RepairBeforeServing || _marks.CompleteAt(node, group) >= DurablePoint.Tails[group];
    }

    private void NoteRecovery(List<LogState> states, ReadPoint end, List<LogRecord> records)
    {
        if (Epoch > 1) Note(new LogRecovered(states.Count, end.Lsn));
        if (records is not [.., var last]) return;
        if (!last.IsCpl) Note(new KeptHalfATransaction());

        var copies = states.Count(state => state.Copies[last.Group].Records.Any(record => record.Lsn == last.Lsn));
        if (!rules.RepairBeforeServing && copies < states.Count) Note(new LeftUnrepaired(last.Lsn));
    }
}
