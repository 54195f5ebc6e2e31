using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Judges the transactions of a run, and finds a cycle's events in the trace.</summary>
/// <param name="returnsKey">Whether a message brings a client the value of this key.</param>
/// <param name="isRoutine">
/// Whether healthy runs make this remark, too. A remark is a note that a node adds to the trace.
/// </param>
internal sealed class TransactionExplanation(Func<Message, string, bool> returnsKey, Func<TraceRecord, bool> isRoutine)
{
    /// <summary>The run with its anomaly; null if the history is strictly serializable.</summary>
    public ScenarioRun? Judge(ScenarioRun run, TransactionHistory history, Property property)
    {
        var verdict = history.IsStrictlySerializable(SearchLimits.ForOneRun);
        if (verdict.Verdict != Verdict.Yes && WriterTags.Correct(history, out var doubt) is { } corrected)
        {
            verdict = corrected.IsStrictlySerializable(SearchLimits.ForOneRun);
            if (verdict.Verdict != Verdict.No && doubt is not null)
                return run.MarkUndecided(doubt, advice: "Keep each value's writer with it.");
        }

        // A run may be judged before its first commit, and nobody has seen anything wrong then.
        if (verdict.Verdict == Verdict.Yes || verdict.Reason == HistoryGaps.NoCommit) return null;
        if (verdict.IsUnsupported) return run.WithViolation(new("the history can be checked", verdict.Reason));
        if (verdict.Verdict == Verdict.Unknown) return run.MarkUndecided(verdict.Reason);

        var headline = Anomalies.WriteHeadline(verdict, MachineOf);
        var violation = new Violation(property, verdict.Reason) { Headline = headline };
        return run.WithViolation(violation).WithExplanation(trace => FindEvidence(trace, verdict, run.Run.View));
    }

    /// <summary>
    /// Picks the events that explain the anomaly, the most important first. The proof consists of
    /// the cycle's reads and the last steps of its writers. If no read is found, it has the last
    /// steps of all transactions involved.
    /// </summary>
    private IEnumerable<TraceRecord> FindEvidence(List<TraceRecord> trace, Serializability verdict, TraceView view)
    {
        var reads = verdict.Cycle.SelectMany(step => step.Kind switch
        {
            PrecedenceKind.ReadWrite => FindRead(step.First, step.Key),
            PrecedenceKind.WriteRead => FindRead(step.Second, step.Key),
            _ => [],
        }).ToList();
        var ends = verdict.Core
            .Where(transaction => transaction.Returned != Operation.Never)
            .Where(transaction => reads.Count == 0 || HasWrites(transaction))
            .SelectMany(FindLastStep);
        List<TraceRecord> proof = [.. reads, .. ends];
        if (proof.Count == 0) return [];

        var last = proof.MaxBy(record => record.Index);
        var traceSoFar = trace.FindAll(record => record.Index <= last.Index);
        var causes = FindCauses(traceSoFar, verdict, reads.Select(read => read.Peer.Name));

        // A crash matters if it hit a machine that made a mistake, or one that never came back.
        var lastCrashes = traceSoFar.FindCrashes().Reverse().DistinctBy(crash => crash.Node);
        var crashes = lastCrashes.Where(crash => IsCulprit(crash.Node) || !HasRestarted(crash.Node));
        return [last, .. causes, .. crashes.Take(2), .. proof];

        bool IsCulprit(NodeId node) => causes.Exists(cause => cause.Node == node);

        bool HasRestarted(NodeId node) => trace.Exists(record => record.Node == node && record.Event is NodeRestarted);

        IEnumerable<TraceRecord> FindLastStep(RecordedTransaction transaction) =>
            FindRecordsDuring(transaction).Where(step => view.Describes(step) is not null).TakeLast(1);

        IEnumerable<TraceRecord> FindRead(RecordedTransaction transaction, string key) =>
            FindRecordsDuring(transaction).FindArrivals(message => returnsKey(message, key)).Take(1);

        IEnumerable<TraceRecord> FindRecordsDuring(RecordedTransaction transaction) => trace.Where(record =>
            record.Node.Name == MachineOf(transaction)
            && record.Time.Ticks > transaction.Invoked
            && record.Time.Ticks <= transaction.Returned);
    }

    /// <summary>
    /// Finds the likely causes among the unusual remarks. It takes up to two that name the
    /// anomaly's transactions, and prefers early ones. If there is none, it takes one that names a
    /// key of the cycle, and prefers a late one.
    /// </summary>
    private List<TraceRecord> FindCauses(List<TraceRecord> trace, Serializability verdict, IEnumerable<string> servers)
    {
        var unusualRemarks = trace.FindRemarks().Where(remark => !isRoutine(remark));
        var names = verdict.Core.Select(transaction => transaction.Name);
        var keys = verdict.Cycle.Select(step => step.Key);
        var remarksOnTransactions = unusualRemarks.Reverse().FindRemarksOn(names, keys.Concat(servers));
        var causes = remarksOnTransactions.DistinctByVerb().Take(2).ToList();
        return causes.Count > 0 ? causes : [.. unusualRemarks.FindRemarksOn(keys).Take(1)];
    }

    private static bool HasWrites(RecordedTransaction transaction) =>
        transaction.Operations.Any(operation => operation.Function != TransactionFunction.Read);

    /// <summary>Clients that share a machine have names such as <c>ws1/2</c>.</summary>
    private static string MachineOf(RecordedTransaction transaction) => transaction.Client.Split('/')[0];
}
