using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>The words and colors of a job's pictures. Pings and polling are left out.</summary>
internal static class MapReduceDiagrams
{
    public const int MapHue = 0;
    public const int ReduceHue = 1;
    public const int ShuffleHue = 3;

    public static TraceView Of(Simulation run) => new()
    {
        Title = "A MapReduce job",
        Shows = message => HueOf(message) is not null,
        Label = LabelOf,
        ColorBy = HueOf,
        Mark = MarkOf,
        Describes = Describe,
        Explains = record => ExplainCrash(run, record),
    };

    private static string LabelOf(Message message) => message switch
    {
        RunMap order => $"map {order.Map}",
        RunReduce order => $"reduce {order.Reduce}",
        MapFinished report => $"map {report.Map} is done",
        ReduceFinished report => $"reduce {report.Reduce} is done",
        ReduceHasInput report => $"reduce {report.Reduce} starts",
        FetchSegment request => $"output of map {request.Map}?",
        FetchedSegment { Bytes: null } segment => $"map {segment.Map} is gone",
        FetchedSegment segment => $"output of map {segment.Map}",
        _ => message.GetType().Name,
    };

    private static long? HueOf(Message message) => message switch
    {
        RunMap or MapFinished => MapHue,
        RunReduce or ReduceFinished => ReduceHue,
        FetchedSegment => ShuffleHue,
        _ => null,
    };

    /// <summary>
    /// The words beside an event on its machine's line; null for none. A finished task needs none,
    /// because the arrow of its report says the same.
    /// </summary>
    private static string? MarkOf(TraceRecord record) => record.Event switch
    {
        TaskDone or WorkerLeft or OutputBegun { IsTemporary: true } => null,
        WorkerPresumedDead dead => $"gives up on {dead.Worker}",
        _ => record.Text,
    };

    private static string? Describe(TraceRecord record) => record.Message switch
    {
        RunMap or RunReduce => $"the coordinator gives {LabelOf(record.Message)} to {record.Peer}",
        MapFinished or ReduceFinished => $"{record.Node} reports that {LabelOf(record.Message)}",
        FetchedSegment { Bytes: null } segment => $"{record.Node} no longer has the output of map {segment.Map}",
        FetchedSegment when record.Node == record.Peer =>
            $"{record.Peer} fetches the {LabelOf(record.Message)} from its own disk",
        FetchedSegment => $"{record.Peer} fetches the {LabelOf(record.Message)} from {record.Node.Name}",
        _ => DescribeEvent(record),
    };

    private static string? DescribeEvent(TraceRecord record) => record.Event switch
    {
        OutputBegun => $"{record.Node} {record.Text}",
        DuplicateReported or WorkerPresumedDead => $"the coordinator {MarkOf(record)}",
        _ => null,
    };

    /// <summary>
    /// Captions a worker's crash, and each assignment of a task whose first worker is now down.
    /// </summary>
    private static string? ExplainCrash(Simulation run, TraceRecord record)
    {
        if (record.Event is NodeCrashed && record.Node != MapReduceCluster.CoordinatorId)
            return $"{record.Node} crashes. Nobody tells the coordinator.";
        if (record is not { Kind: TraceKind.Sent, Message: RunMap or RunReduce }) return null;

        var task = LabelOf(record.Message);
        var firstOrder = run.Trace.Records.First(
            other => other is { Kind: TraceKind.Sent, Message: { } order } && LabelOf(order) == task);
        if (run[firstOrder.Peer].IsUp) return null;
        if (firstOrder.Index == record.Index) return $"The coordinator gives {task} to {record.Peer}.";

        var hasGivenUp = run.Trace.LookBackFrom(record)
            .Any(other => other.Event is WorkerPresumedDead dead && dead.Worker == firstOrder.Peer);
        var kind = record.Message is RunMap ? "map" : "reduce";
        return hasGivenUp
            ? $"The coordinator has given up on {firstOrder.Peer}, so it gives {task} to {record.Peer}."
            : $"Other {kind} tasks are done, but {task} is late. So the coordinator gives it to {record.Peer}, too.";
    }
}
