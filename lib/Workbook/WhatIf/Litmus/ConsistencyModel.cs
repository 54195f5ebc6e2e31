using Workbook.Check;

namespace Workbook.Litmus;

/// <summary>
/// The outcomes that a system's paper allows. A model judges an outcome without any run.
/// </summary>
/// <param name="name">Its name, for the middle of a sentence: <c>linearizability</c>.</param>
/// <param name="meaning">Its definition, in a sentence or two.</param>
internal abstract class ConsistencyModel(string name, string meaning)
{
    public const int MaxOutcomes = 256;

    public static ConsistencyModel Linearizable { get; } = new OrderingModel(
        "linearizability",
        "All steps take effect in one order, each at some moment between its call and its answer.",
        Ordering.Linearizable);

    /// <summary>ZooKeeper's model (§2.3, §4.4).</summary>
    public static ConsistencyModel LinearizableWrites { get; } = new OrderingModel(
        "sequential consistency with linearizable writes",
        "All steps take effect in one order that keeps each client's own order. "
            + "Writes and syncs also keep real time, but a read may be stale.",
        Ordering.StaleReads);

    /// <summary>The model of GFS while no replica misses a mutation (§2.7.1, §3.1).</summary>
    public static ConsistencyModel AllReplicas { get; } = new OrderingModel(
        "GFS's model without failures",
        "All replicas apply the writes in one order, and a write has reached them all when it ends. "
            + "Until then, a read may see the old value or the new one.",
        Ordering.GradualWrites);

    /// <summary>The model of COPS (§3).</summary>
    public static ConsistencyModel Causal { get; } = new CausalPlusModel();

    /// <summary>The model of Memcache while its caches answer (§4.1, §5).</summary>
    public static ConsistencyModel OwnWrites { get; } = new ReadYourWritesModel();

    /// <summary>No finite run can break eventual consistency.</summary>
    public static ConsistencyModel Eventual { get; } = new OrderingModel(
        "eventual consistency",
        "A read may return any value that has been written so far, however old it is.",
        Ordering.AnyOldValue);

    public string Name => name;

    public string Meaning => meaning;

    /// <summary>Whether an append may take effect any number of times.</summary>
    public virtual bool RepeatsAppends => false;

    /// <summary>
    /// The outcomes that a reader could think of, each with the executions that give it. There may
    /// be several, because two writes may have the same value.
    /// </summary>
    /// <exception cref="FormatException">There are too many, or a formula fails.</exception>
    public ILookup<string, Execution> ListCandidateOutcomes(LitmusTest test)
    {
        var outcomes = Execution.ListCandidates(test, this)
            .ToLookup(execution => test.DescribeOutcome(execution.Results));
        return outcomes.Count <= MaxOutcomes ? outcomes : throw Execution.CreateTooManyError();
    }

    /// <summary>The reason why the model forbids an outcome; null if it allows it.</summary>
    /// <param name="outcome">Its executions. One that is allowed is enough.</param>
    public string? ExplainWhyForbidden(IEnumerable<Execution> outcome)
    {
        List<string> reasons = [];
        foreach (var execution in outcome)
        {
            if (FindViolation(execution) is not { } reason) return null;
            reasons.Add(reason);
        }

        var hasOtherReasons = reasons.Distinct().Count() > 1;
        return hasOtherReasons ? $"{reasons[0]} Every other way to get these values fails, too." : reasons[0];
    }

    /// <summary>
    /// The reason why the model forbids results that a real run gave, but that match no candidate
    /// execution; null if it allows them.
    /// </summary>
    public virtual string? ExplainWhyForbidden(LitmusTest test, IReadOnlyList<string> results) =>
        "The writes cannot make these values if each takes effect once.";

    /// <summary>The reason why the model forbids an execution; null if it allows it.</summary>
    public abstract string? FindViolation(Execution execution);

    /// <summary>Each list of writes that a get of this key may see.</summary>
    public virtual IEnumerable<LitmusStep[]> ListReadSources(LitmusTest test, string key) =>
        test.ListPossibleValues(key);

    /// <summary>The result of a get that sees writes with these values.</summary>
    public virtual string CombineValues(IEnumerable<string> values) => string.Concat(values);

    /// <summary>
    /// An order of the steps that gives the outcome if they run one at a time; null if none does.
    /// </summary>
    public virtual IReadOnlyList<LitmusStep>? FindSerialOrder(Execution execution) =>
        OrderCheck.Of(execution, Ordering.Linearizable).Order;

    private sealed class OrderingModel(string name, string meaning, Ordering ordering)
        : ConsistencyModel(name, meaning)
    {
        public override string? FindViolation(Execution execution) => OrderCheck.Of(execution, ordering).Reason;
    }

    /// <summary>
    /// An <c>after</c> step creates no causal dependency, because the system can't see that one
    /// client has waited for another.
    /// </summary>
    private sealed class CausalPlusModel() : ConsistencyModel(
        "causal+ consistency",
        "A client that sees a write also sees the writes that led to it, "
            + "and all clients agree on the order of a key's writes.")
    {
        public override string? FindViolation(Execution execution)
        {
            if (Eventual.FindViolation(execution) is { } reason) return reason;

            var operations = execution.Steps
                .Where(step => step.IsWrite || step.IsGet)
                .Select(step => ToOperation(step, execution));
            var causality = new CausalHistory(operations).IsCausal();
            return causality.Verdict == Verdict.No ? $"{causality.Headline}: {causality.Reason}" : null;
        }

        private static CausalOperation ToOperation(LitmusStep step, Execution execution)
        {
            var write = step.IsWrite ? step : execution.WritesSeenBy(step).SingleOrDefault();
            var value = write is null ? null : execution.UniqueValueOf(write);
            return new(step.Program, step.IsWrite, [(step.Key, value)])
            {
                FirstValue = execution.Test.FirstValues.GetValueOrDefault(step.Key),
            };
        }
    }

    /// <summary>
    /// This forbids only reading the initial value after an own write. In Memcache, two writes of a
    /// key share one remote marker, and the first removes it. So a client may miss the second (§5).
    /// </summary>
    private sealed class ReadYourWritesModel() : ConsistencyModel(
        "eventual consistency with read-your-writes",
        "A read may be stale, but a client that has written a key no longer sees its initial value.")
    {
        public override string? FindViolation(Execution execution)
        {
            if (Eventual.FindViolation(execution) is { } reason) return reason;

            var getsOfInitialValue = execution.Gets.Where(get => execution.WritesSeenBy(get) is []);
            foreach (var get in getsOfInitialValue)
            {
                var ownPut = execution.WritesOf(get.Key)
                    .FirstOrDefault(put => put.Program == get.Program && put.Index < get.Index);
                if (ownPut is not null)
                    return $"{execution.DescribeGet(get)}, so {get.Program} misses its own “{ownPut}”.";
            }

            return null;
        }
    }
}
