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

    private static readonly TransactionExplanation Explanation = new(IsReplyForKey, IsWait);

    /// <summary>
    /// Judges a run, and explains its failure. An anomaly in the clients' history is reported in
    /// place of any other violation.
    /// </summary>
    public static ScenarioRun Judge(ScenarioRun result, TransactionHistory history, ServedVersions servedVersions) =>
        Explanation.Judge(result, history, ExternalConsistency)
        ?? result.WithExplanation(trace => SelectEvidence(trace, servedVersions.MissedWrite));

    /// <summary>
    /// Picks the events that explain a failure. For a missed write, these are two notes about it,
    /// the run's last note, and the arrivals of the read and the write. For any other failure, they
    /// are the last four waits.
    /// </summary>
    private static IEnumerable<TraceRecord> SelectEvidence(List<TraceRecord> trace, MissedWrite? missedWrite)
    {
        if (missedWrite is null) return trace.Where(IsWait).DistinctBy(remark => remark.Text).TakeLast(4);

        var (key, readAt, writer) = missedWrite;
        var unusualRemarks = trace.FindRemarks().Where(remark => !IsWait(remark));
        return
        [
            .. unusualRemarks.FindRemarksOn([writer, TrueTime.Format(readAt)], key).Take(2),
            .. trace.FindRemarks().TakeLast(1),
            .. trace.FindArrivals(IsTheRead),
            .. trace.FindArrivals(IsTheWrite).TakeLast(1),
        ];

        bool IsTheRead(Message message) => message is SnapshotRead read && read.At == readAt && read.Keys.Contains(key);

        bool IsTheWrite(Message message) =>
            message is CommitRequest request && request.Ticket.Name == writer && request.Writes.ContainsKey(key);
    }

    private static bool IsWait(TraceRecord record) => record.Event is Wait;

    private static bool IsReplyForKey(Message message, string key) => message switch
    {
        ReadReply reply => reply.Request.Key == key,
        SnapshotReply reply => reply.Request.Keys.Contains(key),
        _ => false,
    };
}
