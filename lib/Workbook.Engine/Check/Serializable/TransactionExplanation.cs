using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Judges the transactions of a run, and finds a cycle's events in the trace.</summary>
/// <param name="returnsKey">Whether a message brings a client the value of this key.</param>
/// <param name="isRoutine">Whether healthy runs make this remark, too.</param>
internal sealed class TransactionExplanation(Func<Message, string, bool> returnsKey, Func<TraceRecord, bool> isRoutine)
{
    /// <summary>The run with its anomaly; null if the history is strictly serializable.</summary>
    public ScenarioRun? Judge(ScenarioRun played, TransactionHistory history, Property property)
    {
        var seen = history.IsStrictlySerializable();

        // A run may be judged before its first commit, and nobody has seen anything wrong then.
        if (seen.Verdict == Verdict.Yes || seen.Reason == HistoryGaps.NoCommit) return null;
        if (seen.IsUnsupported) return played.WithViolation(new("the history can be checked", seen.Reason));
        if (seen.Verdict == Verdict.Unknown) return played.Undecided();
        var violation = new Violation(property, seen.Reason) { Headline = AnomalyWords.Headline(seen, MachineOf) };
        return played.WithViolation(violation).ShownBy(trace => Find(trace, seen, played.Run.View));
    }

    private IEnumerable<TraceRecord> Find(List<TraceRecord> trace, Serializability seen, TraceView view)
    {
        var reads = seen.Cycle.SelectMany(step => step.Kind switch
        {
            PrecedenceKind.ReadWrite => Read(step.First, step.Key),
            PrecedenceKind.WriteRead => Read(step.Second, step.Key),
            _ => [],
        }).ToList();
        var ends = seen.Core
            .Where(transaction => transaction.Returned != Operation.Never && (reads.Count == 0 || Writes(transaction)))
            .SelectMany(transaction => During(transaction).Where(step => view.Describes(step) is not null).TakeLast(1));
        List<TraceRecord> proof = [.. reads, .. ends];
        if (proof.Count == 0) return [];
        var last = proof.MaxBy(record => record.Index);
        var before = trace.FindAll(record => record.Index <= last.Index);
        var causes = Causes(before, seen, reads.Select(read => read.Peer.Name));

        // A crash matters if it hit a machine that made a mistake, or one that never came back.
        var crashes = before.Crashes().Reverse().DistinctBy(crash => crash.Node).Where(crash =>
            causes.Exists(cause => cause.Node == crash.Node)
            || !trace.Exists(record => record.Node == crash.Node && record.Event is NodeRestarted));
        return [last, .. causes, .. crashes.Take(2), .. proof];

        IEnumerable<TraceRecord> Read(RecordedTransaction transaction, string key) =>
            During(transaction).Arrivals(message => returnsKey(message, key)).Take(1);

        IEnumerable<TraceRecord> During(RecordedTransaction transaction) => trace.Where(record =>
            record.Node.Name == MachineOf(transaction)
            && record.Time.Ticks > transaction.Invoked
            && record.Time.Ticks <= transaction.Returned);
    }

    /// <summary>
    /// The first unusual remarks about the transactions, or the last about a key.
    /// </summary>
    private List<TraceRecord> Causes(List<TraceRecord> trace, Serializability seen, IEnumerable<string> servers)
    {
        var unusual = trace.Remarks().Where(remark => !isRoutine(remark));
        var names = seen.Core.Select(transaction => transaction.Name);
        var keys = seen.Cycle.Select(step => step.Key);
        var named = unusual.Reverse().RemarksOn(names, keys.Concat(servers)).OnePerVerb().Take(2).ToList();
        return named.Count > 0 ? named : [.. unusual.RemarksOn(keys).Take(1)];
    }

    private static bool Writes(RecordedTransaction transaction) =>
        transaction.Operations.Any(operation => operation.Function != TransactionFunction.Read);

    private static string MachineOf(RecordedTransaction transaction) => transaction.Client.Split('/')[0];
}
