using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>A replica follows the writer and answers reads (§4.2.4).</summary>
public sealed partial class AuroraDatabase
{
    /// <summary>The streamed records that are not applied yet, in the order of the log.</summary>
    private readonly List<LogRecord> _unappliedRecords = [];

    /// <summary>The read point of each running read. Storage must keep these versions.</summary>
    private readonly List<long> _activeReadLsns = [];
    private int _streamEpoch;
    private long _lastReceivedLsn;

    /// <summary>The replica may have missed streamed records up to this number.</summary>
    private long _lastMissedLsn;

    /// <summary>The newest record that any answer to a read has included.</summary>
    public long NewestShownLsn { get; private set; }

    private void StreamToReplicas(long previousLsn, IReadOnlyList<LogRecord> records)
    {
        foreach (var replica in others)
            Send(replica, new LogStream(Epoch, previousLsn, records, _marks.CompleteLsn, DurablePoint));
    }

    /// <summary>Applies records to the cached pages, but only up to the durable point.</summary>
    private void ApplyStream(LogStream stream, NodeId writer)
    {
        if (stream.After != _lastReceivedLsn || stream.Epoch != _streamEpoch)
        {
            // The replica has missed records or a recovery, so its pages are stale. It caches no
            // page until the missed records are durable, and therefore on the disks.
            _lastMissedLsn = Math.Max(_lastMissedLsn, Math.Max(stream.After, _lastReceivedLsn));
            ClearCache();
        }

        // Another writer has overtaken this database's own recovery, so the recovered point is
        // void. A replica counts no acknowledgments, so its marks need no quorum.
        if (_isPointTentative)
        {
            DurablePoint = stream.Durable;
            _marks = new LogMarks(quorum: 0, stream.Durable);
            _isPointTentative = false;
        }

        _streamEpoch = stream.Epoch;
        Epoch = stream.Epoch;
        _lastReceivedLsn = stream.Records.Count > 0 ? stream.Records[^1].Lsn : stream.After;
        _unappliedRecords.AddRange(stream.Records);

        var end = GetLastVisibleLsn(stream);
        foreach (var record in _unappliedRecords.TakeWhile(record => record.Lsn <= end))
        {
            if (_cache.TryGetValue(record.Page, out var page) && page.Lsn < record.Lsn)
                _cache[record.Page] = page.Apply(record);
        }

        _unappliedRecords.RemoveAll(record => record.Lsn <= end);
        if (end >= DurablePoint.Lsn) DurablePoint = stream.Durable with { Lsn = end };
        Send(writer, new OldestRead(_activeReadLsns.Append(DurablePoint.Lsn).Min()));
    }

    private long GetLastVisibleLsn(LogStream stream)
    {
        if (!rules.ReplicaStopsAtVdl) return _lastReceivedLsn;
        return rules.WholeMiniTransactions ? stream.Durable.Lsn : stream.Complete;
    }

    /// <summary>
    /// Answers a long read. All values are from one moment, however long the read takes.
    /// </summary>
    private async Task ServeRead(ReplicaRead request, Caller client)
    {
        var point = DurablePoint;

        // The tails end at the durable point (VDL). Only a missing rule lets a read go beyond it.
        if (point.Lsn > point.Tails.Max()) Note(new ReadPastVdl(IsComplete: rules.ReplicaStopsAtVdl));
        _activeReadLsns.Add(point.Lsn);

        var values = new Dictionary<string, string?>();
        foreach (var key in request.Keys)
        {
            if (IsWriter) break;
            if (await FetchPage(Page.Root, point) is not { } root) break;
            if (await FetchPage(root.LeafOf(key), point) is not { } leaf) break;

            values[key] = leaf.Keys.GetValueOrDefault(key);
            NewestShownLsn = Math.Max(NewestShownLsn, Math.Max(root.Lsn, leaf.Lsn));
            await Sleep(2.Milliseconds());
        }

        _activeReadLsns.Remove(point.Lsn);
        if (!IsWriter) EvictPages();
        if (request.Keys.All(values.ContainsKey)) Reply(client, new ReplicaReadReply(point.Lsn, values));
    }
}
