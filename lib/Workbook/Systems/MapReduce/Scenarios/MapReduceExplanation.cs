using System.Text;
using Workbook.MapReduce.Tasks;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>Finds the events that explain a failed job, and gives each a caption.</summary>
internal sealed class MapReduceExplanation(MapReduceCluster cluster)
{
    private readonly List<TraceRecord> _records = [.. cluster.Run.Trace.Records];

    /// <summary>The first key whose result is wrong in the job's output, if any.</summary>
    private readonly string? _wrongKey = MapReduceProperties.FindWrongKey(cluster);
    private readonly Dictionary<long, string> _captionByIndex = [];
    private TraceView _view = cluster.Run.View;
    private long? _fatalIndex;

    /// <summary>
    /// The job's view with the captions. The event that was captioned last is shown as the one that
    /// broke the run. Without captions, every event matches, as by default.
    /// </summary>
    public TraceView View => _view with
    {
        Explains = record => _captionByIndex.GetValueOrDefault(record.Index),
        CanShowViolation = record => _fatalIndex is null || record.Index == _fatalIndex,
    };

    /// <summary>Looks for the harm that the missing rule allows.</summary>
    public void ExplainMissingRule()
    {
        if (!cluster.IsDone) ExplainLostOutput();
        else if (!cluster.Rules.SamePartitionEverywhere) ExplainScatteredKey();
        else if (!cluster.Rules.ReduceWaitsForAllMaps) ExplainEarlyReduce();
        else if (!cluster.Rules.FirstCompletionOnly) ExplainDoubleCount();
        else ExplainTwoWriters();
    }

    /// <summary>Two reduce tasks have fetched from different runs of one map task.</summary>
    public void ExplainMixedRuns(int map)
    {
        if (FindMapReports(map) is not [var firstReport, ..]) return;
        if (FindArrivals<MapFinished>(IsAcceptedRerun) is not [.., var lastReport]) return;
        var fetches = FindArrivals<FetchedSegment>(segment => segment.Map == map && segment.Bytes is not null);
        var earlyFetches = fetches.Where(fetch => fetch.Index < lastReport.Index);

        AddCaption(firstReport, $"{firstReport.Peer} runs map {map}, which draws a number.");
        CaptionLast(earlyFetches, fetch => $"Reduce {SegmentOf(fetch).Reduce} fetches the number from {fetch.Peer}.");
        CaptionCrashAfter(firstReport);
        AddCaption(lastReport, $"{lastReport.Peer} runs map {map} again, and draws a different number.");
        MarkWhereRuleActs([lastReport]);
        CaptionLast(fetches, fetch => $"Reduce {SegmentOf(fetch).Reduce} fetches the new number.");

        bool IsAcceptedRerun(MapFinished report) =>
            report.Map == map
            && report != firstReport.Message
            && cluster.Coordinator.Attempts[report.Attempt].Outcome != AttemptOutcome.TooLate;
    }

    /// <summary>The reduce task gets means that have lost their weights.</summary>
    /// <param name="getLengths">Gives the lengths of a map's words with one first letter.</param>
    public void ExplainMeanOfMeans(Func<int, string, IReadOnlyList<int>> getLengths)
    {
        var orders = FindArrivals<RunMap>(_ => true);
        CaptionFirst(orders, _ => "The job computes the mean word length for each first letter.");

        var fetches = FindArrivals<FetchedSegment>(HasWrongKey).DistinctBy(fetch => SegmentOf(fetch).Map).ToList();
        if (fetches.Count == 0) return;
        foreach (var fetch in fetches) AddCaption(fetch, DescribeMean(fetch));
        MarkWhereRuleActs(fetches.Where(fetch => LengthsOf(fetch).Count != 1));

        var reports = FindReduceReports(SegmentOf(fetches[0]).Reduce);
        CaptionFirst(reports, _ => "The reduce task gives each number the same weight.");

        IReadOnlyList<int> LengthsOf(TraceRecord fetch) => getLengths(SegmentOf(fetch).Map, _wrongKey!);

        string DescribeMean(TraceRecord fetch)
        {
            var map = SegmentOf(fetch).Map;
            var lengths = LengthsOf(fetch);
            if (lengths.Count == 1) return $"Map {map} has one length for “{_wrongKey}”, and sends it: {lengths[0]}.";
            return $"Map {map} averages its lengths for “{_wrongKey}” ({string.Join(", ", lengths)}) two at a time, "
                + "and sends a single number.";
        }
    }

    private void ExplainDoubleCount()
    {
        var duplicateFetches = FindArrivals<FetchedSegment>(HasWrongKey)
            .GroupBy(fetch => (fetch.Node, SegmentOf(fetch).Map))
            .FirstOrDefault(HaveSeveralSources);
        if (duplicateFetches is null) return;
        var (reducer, map) = duplicateFetches.Key;
        if (FindMapReports(map) is not [var firstReport, var secondReport, ..]) return;

        var orders = FindArrivals<RunMap>(order => order.Map == map);
        CaptionFirst(orders,
            order => $"The coordinator gives map {map}, whose input contains “{_wrongKey}”, to {order.Node}.");
        CaptionFirst(orders.Skip(1), order => $"{order.Node} is idle, so it gets map {map}, too.");
        AddCaption(firstReport, $"{firstReport.Peer} is the first to report that map {map} is done.");
        AddCaption(duplicateFetches.Last(),
            $"{reducer} fetches the output of map {map} a second time, and counts its words again.");

        var acceptances = RecordsAfter(secondReport)
            .Where(record => record.Event is DuplicateReported { IsAccepted: true });
        CaptionFirst(acceptances,
            _ => "The coordinator accepts the second report as well, so reduce tasks will fetch from both workers.");

        static bool HaveSeveralSources(IEnumerable<TraceRecord> fetches) =>
            fetches.DistinctBy(fetch => fetch.Peer).Count() > 1;
    }

    private void ExplainEarlyReduce()
    {
        var reduce = cluster.Sequential.Files.ToList().FindIndex(file => FindWrongKeyLine(file) is not null);
        if (FindReduceReports(reduce) is not [.., var lastReport]) return;
        var reducer = lastReport.Peer;
        var starts = FindArrivals<ReduceHasInput>(report => report.Reduce == reduce)
            .FindAll(arrival => arrival.Peer == reducer);
        if (starts is not [.., var start]) return;

        var orders = FindArrivals<RunReduce>(order => order.Reduce == reduce).Where(order => order.Node == reducer);
        CaptionFirst(orders, _ => $"{reducer} gets reduce {reduce}, which needs the output of every map task.");

        var fetches = FindArrivals<FetchedSegment>(segment => segment.Reduce == reduce && segment.Bytes is not null)
            .FindAll(fetch => fetch.Node == reducer && fetch.Index < start.Index);
        var fetchedMaps = fetches.ConvertAll(fetch => SegmentOf(fetch).Map);
        var missedMapOrders = FindArrivals<RunMap>(order => !fetchedMaps.Contains(order.Map));
        CaptionFirst(missedMapOrders, order => $"{order.Node} starts map {MapOf(order)}.");

        var mapNames = fetchedMaps.Select(map => $"map {map}").Order();
        CaptionLast(fetches, _ => $"Reduce {reduce} fetches the output that is ready: {Draw.Words.List(mapNames)}.");

        var startSent = _records.Find(record => record.Kind == TraceKind.Sent && record.MessageId == start.MessageId);
        AddCaption(startSent, $"Reduce {reduce} starts to add up, without waiting for the rest.");

        var defaultMark = _view.Mark;
        _view = _view with
        {
            Mark = record => record.Event is DuplicateReported { IsAccepted: false } ? null : defaultMark(record),
        };

        static int MapOf(TraceRecord order) => ((RunMap)order.Message!).Map;
    }

    private void ExplainScatteredKey()
    {
        var fetches = FindArrivals<FetchedSegment>(HasWrongKey).DistinctBy(fetch => SegmentOf(fetch).Reduce).ToList();
        foreach (var fetch in fetches)
        {
            var target = $"reduce {SegmentOf(fetch).Reduce}";
            if (fetch != fetches[0]) target += " instead";
            AddCaption(fetch,
                $"{fetch.Peer}'s hash function sends “{_wrongKey}” to {target}. That task runs on {fetch.Node}.");
        }

        MarkWhereRuleActs(fetches.Skip(1));

        var firstReports = fetches.SelectMany(fetch => FindReduceReports(SegmentOf(fetch).Reduce).Take(1));
        foreach (var report in firstReports.OrderBy(report => report.Index))
        {
            var action = DescribeWrite((ReduceFinished)report.Message!) ?? "finishes";
            AddCaption(report, $"{report.Peer} counts only the “{_wrongKey}” pairs that it received, and {action}.");
        }

        var defaultLabel = _view.Label;
        _view = _view with
        {
            Label = message => message switch
            {
                FetchedSegment segment when HasWrongKey(segment) => $"“{_wrongKey}” for reduce {segment.Reduce}",
                ReduceFinished report => DescribeWrite(report) ?? defaultLabel(message),
                _ => defaultLabel(message),
            },
        };

        string? DescribeWrite(ReduceFinished report)
        {
            var line = FindWrongKeyLine(cluster.Output[report.Reduce] ?? []);
            return line is null ? null : $"writes “{line}”";
        }
    }

    private void ExplainTwoWriters()
    {
        var reduce = FindReduceWithWrongOutput();
        var writes = _records.FindAll(record => record.Event is OutputBegun begun && begun.Reduce == reduce);
        if (writes is not [.., var firstWrite, var secondWrite]) return;
        var isSameFile = Equals(secondWrite.Event, firstWrite.Event);
        if (!isSameFile) return;

        var orders = FindArrivals<RunReduce>(order => order.Reduce == reduce);
        CaptionLast(orders,
            order => $"Reduce {reduce} is not done yet, so the coordinator gives it to {order.Node}, too.");

        var file = ((OutputBegun)firstWrite.Event!).File;
        AddCaption(firstWrite, $"{firstWrite.Node} starts to write straight into {file}.");
        AddCaption(secondWrite, $"{secondWrite.Node} empties the same file, and starts to write it from the top.");

        var laterReports = FindReduceReports(reduce).Where(report => report.Index > secondWrite.Index);
        CaptionFirst(laterReports, report => $"{report.Peer} appends the rest of its output, and reports success.");
    }

    private void ExplainLostOutput()
    {
        var lastRequest = _records.FindLast(record => record is { Kind: TraceKind.Sent, Message: FetchSegment });
        if (lastRequest.Message is not FetchSegment { Map: var map, Reduce: var reduce }) return;
        if (FindMapReports(map) is not [var report, ..]) return;

        AddCaption(report, $"{report.Peer} finishes map {map}. The output is only on its own disk.");
        CaptionCrashAfter(report);

        var detections = RecordsAfter(report)
            .Where(record => record.Event is WorkerPresumedDead dead && dead.Worker == report.Peer);
        CaptionFirst(detections, _ => $"The coordinator notices the crash, but still counts map {map} as done.");
        AddCaption(lastRequest,
            $"Reduce {reduce} asks {lastRequest.Peer} for the output of map {map}, again and again.");
    }

    private void CaptionCrashAfter(TraceRecord report)
    {
        var crashes = RecordsAfter(report).Where(record => record.Event is NodeCrashed && record.Node == report.Peer);
        CaptionFirst(crashes, crash => $"{crash.Node} crashes, and its map output is lost.");
    }

    private void AddCaption(TraceRecord record, string caption)
    {
        _captionByIndex[record.Index] = caption;
        _fatalIndex = record.Index;
    }

    /// <summary>Gives a caption to the first of the records, if there is one.</summary>
    private void CaptionFirst(IEnumerable<TraceRecord> records, Func<TraceRecord, string> describe)
    {
        foreach (var record in records.Take(1)) AddCaption(record, describe(record));
    }

    private void CaptionLast(IEnumerable<TraceRecord> records, Func<TraceRecord, string> describe) =>
        CaptionFirst(records.TakeLast(1), describe);

    /// <summary>The missing rule would have acted at the first of these events.</summary>
    private void MarkWhereRuleActs(IEnumerable<TraceRecord> records)
    {
        foreach (var record in records.Take(1)) _view = _view with { RuleActsAt = record };
    }

    private IEnumerable<TraceRecord> RecordsAfter(TraceRecord earlier) =>
        _records.Where(record => record.Index > earlier.Index);

    /// <summary>
    /// In each of these records, <c>Node</c> received the message from <c>Peer</c>.
    /// </summary>
    private List<TraceRecord> FindArrivals<T>(Func<T, bool> matches) where T : Message =>
        _records.FindAll(record => record is { Kind: TraceKind.Delivered, Message: T message } && matches(message));

    private List<TraceRecord> FindMapReports(int map) => FindArrivals<MapFinished>(report => report.Map == map);

    private List<TraceRecord> FindReduceReports(int reduce) =>
        FindArrivals<ReduceFinished>(report => report.Reduce == reduce);

    private int FindReduceWithWrongOutput()
    {
        foreach (var (reduce, expectedFile) in cluster.Sequential.Files.Index())
        {
            if (!expectedFile.SequenceEqual(cluster.Output[reduce] ?? [])) return reduce;
        }

        return -1;
    }

    private string? FindWrongKeyLine(byte[] file) => Encoding.UTF8.GetString(file)
        .Split('\n')
        .FirstOrDefault(line => line.StartsWith($"{_wrongKey} ", StringComparison.Ordinal));

    private static FetchedSegment SegmentOf(TraceRecord fetch) => (FetchedSegment)fetch.Message!;

    private bool HasWrongKey(FetchedSegment segment)
    {
        using var bytes = new MemoryStream(segment.Bytes ?? []);
        var reader = new SegmentReader(bytes);
        while (reader.NextKey())
        {
            if (reader.Key.ToString() == _wrongKey) return true;
        }

        return false;
    }
}
