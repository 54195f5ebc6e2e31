using System.Text.RegularExpressions;
using Workbook.Check;

namespace Workbook.Limits;

/// <summary>A checker's verdict on a <see cref="LadderHistory"/>.</summary>
/// <param name="Holds">Whether the model allows the history; null if it has no verdict.</param>
/// <param name="Reason">The reason, in the checker's words.</param>
internal sealed record RungVerdict(bool? Holds, string Reason)
{
    /// <summary>If the model holds: the order that was found, as indexes in the history.</summary>
    public IReadOnlyList<int> Order { get; init; } = [];

    /// <summary>Otherwise: the indexes of the operations or transactions that clash.</summary>
    public IReadOnlyList<int> ClashingSteps { get; init; } = [];
}

/// <summary>A consistency model on the ladder, with its checker.</summary>
/// <param name="Name">The model, as an adjective or a noun.</param>
/// <param name="Example">A system that offers it.</param>
/// <param name="Definition">The model in one sentence.</param>
/// <param name="Judge">Asks the checker.</param>
internal sealed record Rung(
    string Name, string Example, string Definition, Func<LadderHistory, RungVerdict> Judge)
{
    public const string SequentialName = "Sequential";
    public const string SnapshotIsolationName = "Snapshot isolation";

    /// <summary>The checkers write <c>Rxnil</c> where the reader has typed <c>Rx-</c>.</summary>
    private static readonly Regex EmptyReadPattern = new(@"\b(R[a-z]+)nil\b");

    /// <summary>Whether the next model is at the same height: neither implies the other.</summary>
    public bool IsBesideNext { get; private init; }

    /// <summary>The model that implies all others.</summary>
    public static Rung Strongest { get; } = new(
        "Strictly serializable", "Spanner, FaRM",
        "Transactions must take effect one at a time, in real-time order.",
        history => JudgeTransactions(history, history.Transactions.IsStrictlySerializable));

    /// <summary>The models for single operations, from the top down.</summary>
    public static IReadOnlyList<Rung> ForOperations { get; } =
    [
        new("Linearizable", "the Raft store", "All operations must fit one order that agrees with real time.",
            RequireOperations(JudgeLinearizable)),
        new(SequentialName, "ZooKeeper", "All operations must fit one order that keeps each client’s own order.",
            RequireOperations(JudgeSequential)),
        new("Causal+", "COPS", "Causes must be seen first, and all must agree on the winner of a conflict.",
            RequireOperations(history => JudgeCausal(history, mustConverge: true))),
        new("Causal", "", "Nobody may see an effect without its cause.",
            RequireOperations(history => JudgeCausal(history, mustConverge: false))) { IsBesideNext = true },
        new("Eventual", "Dynamo", "If the writes stop, all replicas must agree in the end.",
            RequireOperations(_ =>
                new(Holds: true, "No finite history can refute this, since the replicas may agree later."))),
    ];

    /// <summary>The models for transactions. Each implies those after it.</summary>
    public static IReadOnlyList<Rung> ForTransactions { get; } =
    [
        new("Serializable", "SQL’s strictest level",
            "Transactions must take effect one at a time, in any order. Not even a client’s own order counts.",
            history => JudgeTransactions(history, history.Transactions.IsSerializable)),
        new(SnapshotIsolationName, "many SQL databases",
            "Each transaction must read one snapshot, perhaps an old one, and overwrite nothing newer.",
            history => JudgeTransactions(history, history.Transactions.IsSnapshotIsolated)),
    ];

    private static Func<LadderHistory, RungVerdict> RequireOperations(Func<LadderHistory, RungVerdict> judge) =>
        history => history.Sessions is null
            ? new(Holds: null, "This model is about single operations, not transactions.")
            : judge(history);

    private static RungVerdict JudgeLinearizable(LadderHistory history)
    {
        var verdict = history.Operations!.IsLinearizable(Model.Register, SearchLimits.ForOneRun);
        return ToRungVerdict(history, verdict.Verdict, verdict.Reason, verdict.Order, verdict.Core);
    }

    private static RungVerdict JudgeSequential(LadderHistory history)
    {
        var verdict = history.Operations!.IsSequentiallyConsistent(Model.Register, SearchLimits.ForOneRun);
        return ToRungVerdict(history, verdict.Verdict, verdict.Reason, verdict.Order, verdict.Core);
    }

    /// <summary>
    /// The checker looks for a divergent order last. So a history with that anomaly has no other:
    /// it is causal, but not causal+.
    /// </summary>
    private static RungVerdict JudgeCausal(LadderHistory history, bool mustConverge)
    {
        var verdict = history.Sessions!.IsCausal();
        var isAnomalyAllowed = !mustConverge && verdict.Anomaly == Causality.DivergentOrder;
        if (verdict.Verdict == Verdict.Yes || isAnomalyAllowed)
        {
            var ending = mustConverge ? ", and no two clients disagree on the order of a key’s writes." : ".";
            return new(Holds: true, $"No read misses a write that its client knows of{ending}");
        }

        return new(Holds: false, $"{verdict.Headline}. {verdict.Reason}")
        {
            ClashingSteps = FindIndexes(history.Sessions.Operations, verdict.Evidence, step => $"{step}"),
        };
    }

    private static RungVerdict ToRungVerdict(
        LadderHistory history, Verdict verdict, string reason, IReadOnlyList<Operation> order,
        IReadOnlyList<Operation> clashingOperations)
    {
        var explanation = verdict == Verdict.Yes ? $"This order works: {string.Join(", ", order)}." : reason;
        return new(ToBoolean(verdict), EmptyReadPattern.Replace(explanation, "$1-"))
        {
            Order = FindIndexes(history.Operations!.Operations, order, IdOf),
            ClashingSteps = FindIndexes(history.Operations.Operations, clashingOperations, IdOf),
        };

        static string IdOf(Operation operation) => $"{operation.Invoked} {operation.Client}";
    }

    private static RungVerdict JudgeTransactions(LadderHistory history, Func<SearchLimits?, TransactionVerdict> check)
    {
        try
        {
            var verdict = check(SearchLimits.ForOneRun);
            var explanation = verdict.Verdict switch
            {
                Verdict.Yes => $"This order works: {verdict.OrderText}.",
                Verdict.No => $"{verdict.Headline}. {verdict.Reason}",
                _ => verdict.Reason,
            };
            var transactions = history.Transactions.Transactions;
            return new(ToBoolean(verdict.Verdict), explanation)
            {
                Order = FindIndexes(transactions, verdict.Order, transaction => transaction.Name),
                ClashingSteps = FindIndexes(transactions, verdict.Core, transaction => transaction.Name),
            };
        }
        catch (ArgumentException exception)
        {
            return new(Holds: null, exception.Message);
        }
    }

    private static bool? ToBoolean(Verdict verdict) => verdict switch
    {
        Verdict.Yes => true,
        Verdict.No => false,
        _ => null,
    };

    private static List<int> FindIndexes<T>(IReadOnlyList<T> items, IEnumerable<T> subset, Func<T, string> idOf)
    {
        var indexesById = items.Index().ToLookup(entry => idOf(entry.Item), entry => entry.Index);
        return [.. subset.SelectMany(item => indexesById[idOf(item)])];
    }
}
