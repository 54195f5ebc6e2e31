using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>A cache or a web server has an old row, although it should have the new one.</summary>
internal sealed record StaleValue(NodeId Holder, string Key, Row Old, Row New)
{
    private const string EastCache = "Z";

    /// <summary>
    /// Picks the messages that carried the old row, the write of the new row, and the delete that
    /// should have removed the old one.
    /// </summary>
    public IEnumerable<TraceRecord> ExplainOrigin(List<TraceRecord> trace)
    {
        // The last hop brought the old row to the holder. Earlier hops brought it to that sender.
        var oldRowArrivals = trace.FindArrivals(HasOldRow).ToList();
        var lastHop = oldRowArrivals.FindLast(record => record.Node == Holder);
        var earlierHops = oldRowArrivals.Where(record => record.Node == lastHop.Peer && record.Index < lastHop.Index);
        var isHolderCache = lastHop.Message is Fill or Replace;
        var cache = isHolderCache ? Holder : FindLastCacheAsked(trace);

        var writes = trace.FindArrivals(IsWriteOfNewRow);
        var deletes = trace.Where(record => record.Node == cache && IsInvalidation(record.Message));
        List<TraceRecord> records = [lastHop, .. writes.Take(1), .. deletes.TakeLast(1), .. earlierHops.TakeLast(1)];
        if (cache == EastCache) records.AddRange(trace.FindArrivals(IsReplicationOfNewRow).Take(1));
        records.AddRange(FindMissedDeletes(trace, cache).TakeLast(1));

        // If the old row came straight from a database, a miss has sent the holder there.
        if (lastHop.Message is Answer)
        {
            var misses = trace.FindArrivals(message => message is Miss).Where(miss => miss.Node == Holder);
            records.AddRange(misses.TakeLast(1));
        }

        return records;
    }

    public override string ToString() => $"{Holder} has {Key} = {Show(Old)}, but the database has {Show(New)}";

    /// <summary>An empty value would leave a hole in its sentence.</summary>
    public static string Show(Row row) => row.Value.Length == 0 ? "“”" : row.Value;

    /// <summary>
    /// The deletes of the key that were not done. Those that concern this cache or its region's
    /// database come last.
    /// </summary>
    private IEnumerable<TraceRecord> FindMissedDeletes(List<TraceRecord> trace, NodeId cache) =>
        from record in trace
        let missed = record.Event as DeleteMissed
        where missed?.Key == Key
        let database = cache == EastCache ? MemcacheCluster.East : MemcacheCluster.West
        let cacheScore = missed.Cache == cache ? 1 : 0
        let databaseScore = record.Node == database ? 1 : 0
        orderby cacheScore + databaseScore
        select record;

    private NodeId FindLastCacheAsked(List<TraceRecord> trace) =>
        trace.FindLast(record => record.Node == Holder && record.Message is Hit or Miss).Peer;

    private bool IsWriteOfNewRow(Message message) =>
        message is Write write && write.Key == Key && write.Value == New.Value;

    private bool IsReplicationOfNewRow(Message message) =>
        message is Replicate replicate && replicate.Changes.Any(change => change.Row == New);

    private bool IsInvalidation(Message? message) =>
        (message is Delete delete && delete.Key == Key) || (message is Replace replace && replace.Row == New);

    private bool HasOldRow(Message message) => message switch
    {
        Fill fill => fill.Key == Key && fill.Row == Old,
        Replace replace => replace.Row == Old,
        Hit hit => hit.Row == Old,
        Answer answer => answer.Row == Old,
        Committed committed => committed.Row == Old,
        _ => false,
    };
}
