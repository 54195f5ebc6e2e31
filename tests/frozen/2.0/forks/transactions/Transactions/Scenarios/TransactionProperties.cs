using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>The bank's properties, and the events that show how one was broken.</summary>
internal static class TransactionProperties
{
    internal static readonly Property Atomicity = new(
        "Atomicity", "Either all participants commit a transaction, or none does.", "Only half of a transfer happens");

    internal static readonly Property OwnWrites = new(
        "Read your own writes", "A transaction sees the results of its own steps.", "A step has a wrong result");

    internal static readonly Property Progress = new(
        "Progress",
        "Once the faults are over, every transaction ends and releases its locks.",
        "A transaction waits forever",
        PropertyKind.Liveness);

    private static readonly TransactionExplanation Explanation =
        new(returnsKey: IsReplyForKey, isRoutine: IsWait);

    /// <summary>
    /// Judges a run, and explains its failure. An anomaly in the clients' history is reported in
    /// place of any other violation.
    /// </summary>
    public static ScenarioRun Judge(ScenarioRun result, TransactionHistory history, TransactionCluster bank) =>
        Explanation.Judge(result, history, Property.StrictSerializability)
        ?? result.WithExplanation(trace =>
            result.Property == Progress.Name ? SelectDeadlockWaits(trace, bank) : SelectLastMistakes(trace));

    /// <summary>The last wait of each transaction that still holds a lock.</summary>
    private static IEnumerable<TraceRecord> SelectDeadlockWaits(List<TraceRecord> trace, TransactionCluster bank) =>
        bank.HeldLocks.SelectMany(held => trace.Where(record => IsWaitOf(held.Holder, record)).TakeLast(1));

    private static bool IsWaitOf(string transaction, TraceRecord record) =>
        record.Event is LockAwaited wait && wait.Transaction == transaction;

    private static bool IsReplyForKey(Message message, string key) =>
        message is Executed reply && reply.Request.Step.Key == key;

    private static bool IsWait(TraceRecord record) => record.Event is LockAwaited;

    private static IEnumerable<TraceRecord> SelectLastMistakes(List<TraceRecord> trace) =>
    [
        .. trace.FindRemarks().Where(remark => !IsWait(remark)).TakeLast(2),
        .. trace.FindCrashes().TakeLast(1),
        .. trace.FindArrivals(message => message is Ended).TakeLast(1),
    ];
}
