namespace Workbook.Check;

/// <summary>
/// Finds histories that every store would pass, right or wrong. Each method returns the reason why
/// a yes would prove nothing, or null.
/// </summary>
internal static class HistoryGaps
{
    public const string NoAnswer = "No operation was answered, so this history proves nothing.";

    public const string NoCommit = "No transaction committed, so this history proves nothing.";

    private const string NoRead =
        "No answer tells anything about the store, so this history proves nothing. Let a client read.";

    private const string NoWrite =
        "Nobody reads what somebody may have written, so this history proves nothing. Check the keys, and why writes fail.";

    /// <summary>Whether an operation observes a key, and whether it may change it.</summary>
    private readonly record struct KeyUse(string? Key, bool Observes, bool MayChange);

    public static string? Of(History history) => FindGap(
        from call in history.Operations
        select new KeyUse(
            call.Key,
            Observes: ObservesState(call),
            MayChange: call.Outcome != Outcome.Failed && MayChangeState(call)));

    public static string? Of(TransactionHistory history) => FindGap(
        from transaction in history.Transactions
        from step in transaction.Operations
        let isRead = step.Function == TransactionFunction.Read
        select new KeyUse(
            step.Key,
            Observes: isRead && transaction.Outcome == TransactionOutcome.Committed,
            MayChange: !isRead && transaction.Outcome != TransactionOutcome.Aborted));

    /// <summary>
    /// The gap for a level that respects real time, such as strict serializability: the history has
    /// no times. A transaction without times begins at 0.
    /// </summary>
    public static string? OfTimes(TransactionHistory history) =>
        history.Transactions.All(transaction => transaction is { Invoked: 0, Returned: 0 or Operation.Never })
            ? "No transaction has times, so this history proves nothing about real time. Add calls or times."
            : null;

    public static string? Of(CausalHistory history) => FindGap(
        from step in history.Operations
        from pair in step.Values
        select new KeyUse(pair.Key, Observes: !step.IsPut, MayChange: step.IsPut));

    /// <summary>Whether the operation may change its object.</summary>
    public static bool MayChangeState(Operation call) =>
        FunctionNames.Normalize(call) is not (FunctionNames.Read or FunctionNames.Get or FunctionNames.Contains);

    /// <summary>Whether an answer came that depends on the object's state.</summary>
    public static bool ObservesState(Operation call) => call.Outcome == Outcome.Ok && ReturnsState(call);

    private static bool ReturnsState(Operation call) => FunctionNames.Normalize(call) switch
    {
        FunctionNames.Write or FunctionNames.Put or FunctionNames.Append
            or FunctionNames.Delete or FunctionNames.Enqueue => false,
        FunctionNames.Add or FunctionNames.Remove or FunctionNames.Increment or FunctionNames.Decrement =>
            call.Result is not null,
        _ => true,
    };

    /// <summary>
    /// Whether the answer shows another operation's write. It does if the call alone, on the
    /// initial state, could not have got that answer.
    /// </summary>
    public static bool ShowsWrite(Operation call, Model model) =>
        ObservesState(call)
        && PartitionVerdict.Of([call], model, new SearchLimits(), shouldStop: null).End == SearchEnd.NoOrder;

    private static string? FindGap(IEnumerable<KeyUse> uses)
    {
        var observedKeys = new HashSet<string?>();
        var changedKeys = new HashSet<string?>();
        foreach (var use in uses)
        {
            if (use.Observes) observedKeys.Add(use.Key);
            if (use.MayChange) changedKeys.Add(use.Key);
        }

        if (observedKeys.Count == 0) return NoRead;
        return observedKeys.Overlaps(changedKeys) ? null : NoWrite;
    }
}
