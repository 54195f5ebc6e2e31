using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>A replica follows the writer and answers reads (§4.2.4).</summary>
public sealed partial class AuroraDatabase
{
    private readonly List<LogRecord> _coming = [];
    private readonly List<long> _reads = [];
    private int _streamEpoch;
    private long _received;
    private long _missed;

    /// <summary>The newest record that any answer to a read has included.</summary>
    public long Shown { get; private set; }

    private void Stream(long after, IReadOnlyList<LogRecord> records)
    {
        foreach (var other in others) Send(other, new LogStream(Epoch, after, records, _marks.Complete, Point));
    }

    /// <summary>Applies records to the cached pages, but only up to the durable point.</summary>
    private void Follow(LogStream stream, NodeId writer)
    {
        if (stream.After != _received || stream.Epoch != _streamEpoch)
        {
            // The replica has missed records or a recovery, so its pages are stale. It caches no
            // page until the missed records are durable, and therefore on the disks.
            _missed = Math.Max(_missed, Math.Max(stream.After, _received));
            Forget();
        }

        // Another writer has overtaken this database's own recovery.
        if (_isUnsettled) (Point, _marks, _isUnsettled) = (stream.Durable, new LogMarks(0, stream.Durable), false);
        Epoch = _streamEpoch = stream.Epoch;
        _received = stream.Records.Count > 0 ? stream.Records[^1].Lsn : stream.After;
        _coming.AddRange(stream.Records);
        var end = !rules.ReplicaStopsAtVdl ? _received
            : rules.WholeMiniTransactions ? stream.Durable.Lsn
            : stream.Complete;
        foreach (var record in _coming.TakeWhile(record => record.Lsn <= end))
        {
            if (_cache.TryGetValue(record.Page, out var page) && page.Lsn < record.Lsn)
                _cache[record.Page] = page.On(record);
        }

        _coming.RemoveAll(record => record.Lsn <= end);
        if (end >= Point.Lsn) Point = stream.Durable with { Lsn = end };
        Send(writer, new OldestRead(_reads.Append(Point.Lsn).Min()));
    }

    /// <summary>
    /// Answers a long read. All values are from one moment, however long the read takes.
    /// </summary>
    private async Task Answer(ReplicaRead look, Caller client)
    {
        var point = Point;
        if (point.Lsn > point.Tails.Max()) Note(new ReadPastVdl(IsComplete: rules.ReplicaStopsAtVdl));
        _reads.Add(point.Lsn);
        var values = new Dictionary<string, string?>();
        foreach (var key in look.Keys.TakeWhile(_ => !IsWriter))
        {
            if (await Fetch(Page.Root, point) is not { } root || await Fetch(root.LeafOf(key), point) is not { } leaf)
                break;
            values[key] = leaf.Keys.GetValueOrDefault(key);
            Shown = Math.Max(Shown, Math.Max(root.Lsn, leaf.Lsn));
            await Sleep(2.Milliseconds());
        }

        _reads.Remove(point.Lsn);
        if (!IsWriter) Evict();
        if (look.Keys.All(values.ContainsKey)) Reply(client, new ReplicaReadReply(point.Lsn, values));
    }
}
