using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>Spanner's properties, and the events that show how one was broken.</summary>
internal static class SpannerProperties
{
    /// <summary>The paper's name for strict serializability.</summary>
    internal static readonly Property ExternalConsistency =
        Property.StrictSerializability with { Name = "External consistency" };

    internal static readonly Property StableSnapshots = new(
        "Stable snapshots",
        "A read as of some time sees every write up to that time.",
        "The past changes after it was read");

    internal static readonly Property Progress = new(
        "Progress",
        "Once the faults are over, every transaction ends and releases its locks.",
        "A transaction waits forever",
        PropertyKind.Liveness);

    internal static readonly Property OldestWins = new(
        "No starvation",
        "A younger transaction never makes an older one start over.",
        "The oldest transaction is aborted",
        PropertyKind.Cost);

    private static readonly TransactionExplanation Explanation = new(Returns, IsWait);

    /// <summary>An anomaly that clients saw comes before any other violation.</summary>
    public static ScenarioRun Judge(ScenarioRun played, TransactionHistory history, ServedVersions served) =>
        Explanation.Judge(played, history, ExternalConsistency)
        ?? played.ShownBy(trace => served.Missed is var (key, at, writer)
            ? ChangedPast(trace, key, at, writer)
            : trace.Where(IsWait).DistinctBy(remark => remark.Text).TakeLast(4));

    private static IEnumerable<TraceRecord> ChangedPast(
        List<TraceRecord> trace, string key, TimeSpan at, string? writer) =>
    [
        .. trace.Remarks().Where(remark => !IsWait(remark)).RemarksOn([writer, TrueTime.Text(at)], key).Take(2),
        .. trace.Remarks().TakeLast(1),
        .. trace.Arrivals(message => message is SnapshotRead read && read.At == at && read.Keys.Contains(key)),
        .. trace.Arrivals(message => message is CommitRequest request
            && request.Ticket.Name == writer
            && request.Writes.ContainsKey(key)).TakeLast(1),
    ];

    private static bool IsWait(TraceRecord record) => record.Event is Wait;

    private static bool Returns(Message message, string key) => message switch
    {
        ReadReply reply => reply.Request.Key == key,
        SnapshotReply reply => reply.Request.Keys.Contains(key),
        _ => false,
    };
}
