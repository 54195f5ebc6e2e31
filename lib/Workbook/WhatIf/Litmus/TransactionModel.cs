using Workbook.Check;

namespace Workbook.Litmus;

/// <summary>Judges executions with the engine's checker for serializability.</summary>
internal sealed class TransactionModel(string name, string meaning, bool isStrict) : ConsistencyModel(name, meaning)
{
    public static ConsistencyModel StrictlySerializable { get; } = new TransactionModel(
        "strict serializability",
        "The committed transactions take effect one at a time, each at some moment between its start and its end.",
        isStrict: true);

    public static ConsistencyModel Serializable { get; } = new TransactionModel(
        "serializability",
        "The committed transactions take effect one at a time, but their order need not agree with real time.",
        isStrict: false);

    /// <summary>
    /// An order in which the transactions run one at a time. Null if the execution aborts a
    /// transaction that could have committed, because a serial run would not abort it.
    /// </summary>
    public override IReadOnlyList<LitmusStep>? FindSerialOrder(Execution execution)
    {
        var test = execution.Test;
        if (test.Transactions.Any(transaction => !transaction.AlwaysAborts && transaction.IsAborted(execution.Results)))
            return null;
        var result = execution.ToHistory(withRealTime: true).IsSerializable(SearchLimits.ForOneRun);
        if (result.Verdict != Verdict.Yes) return null;

        // The checker's order lacks the waits, and the transactions that roll back.
        var committedSteps = result.Order.SelectMany(transaction => FindSteps(transaction.Name));
        var order = new List<LitmusStep>();
        foreach (var step in committedSteps) PlaceWithPredecessors(step);
        foreach (var step in test.Steps) PlaceWithPredecessors(step);
        return order;

        IEnumerable<LitmusStep> FindSteps(string transactionName) =>
            test.Transactions.First(transaction => transaction.Name == transactionName).Steps;

        int CountPredecessors(LitmusStep step) => test.Steps.Count(other => test.Precedes(other, step));

        void PlaceWithPredecessors(LitmusStep step)
        {
            var predecessors = test.Steps.Where(earlier => test.Precedes(earlier, step)).OrderBy(CountPredecessors);
            foreach (var next in predecessors.Append(step))
            {
                if (!order.Contains(next)) order.Add(next);
            }
        }
    }

    public override string? FindViolation(Execution execution)
    {
        var result = execution.ToHistory(withRealTime: false).IsSerializable(SearchLimits.ForOneRun);
        if (result.Verdict == Verdict.No) return $"{result.Headline} ({result.Anomaly}). {result.Reason}";
        if (!isStrict) return null;

        result = execution.ToHistory(withRealTime: true).IsSerializable(SearchLimits.ForOneRun);
        if (result.Verdict != Verdict.No) return null;

        var sentences = result.Cycle.Select(step => Execution.IsRealTime(step)
            ? $"{step.First.Name} is over before {step.Second.Name} begins."
            : step.Reason);
        var isStaleRead = result.Cycle.Count == 2 && result.Cycle.Any(step => step.Kind == PrecedenceKind.ReadWrite);
        var headline = isStaleRead
            ? "A transaction misses a write that was already done (stale read)."
            : "No serial order agrees with real time.";
        return string.Join(' ', sentences.Prepend(headline));
    }
}
