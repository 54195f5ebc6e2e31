using Workbook.Check;

namespace Workbook.Tests.Check.Serializable;

/// <summary>
/// Says whether transactions have a serial order by running them in every order, from the
/// definition alone: slow, short, and without a line in common with the checker.
/// </summary>
internal static class SerialOrders
{
    public static bool HasOne(TransactionHistory history, bool isStrict) =>
        HasOne(
            [.. history.Transactions.Where(transaction => transaction.Outcome != TransactionOutcome.Aborted)],
            [],
            isStrict);

    /// <summary>
    /// Whether this is such an order: with all committed transactions, each of which reads what it
    /// read.
    /// </summary>
    public static bool IsOne(TransactionHistory history, IReadOnlyList<RecordedTransaction> order, bool isStrict)
    {
        Dictionary<string, string>? state = [];
        foreach (var next in order) state = state is null ? null : Run(next, state);
        return state is not null
            && history.Transactions.Where(transaction => transaction.Outcome == TransactionOutcome.Committed)
                .All(order.Contains)
            && !(isStrict
                && order.Index().Any(later => order.Take(later.Index).Any(earlier => later.Item.Precedes(earlier))));
    }

    private static bool HasOne(List<RecordedTransaction> left, Dictionary<string, string> state, bool isStrict)
    {
        if (left.All(transaction => transaction.Outcome == TransactionOutcome.Unknown)) return true;
        foreach (var next in left)
        {
            if (isStrict && left.Any(other => other != next && other.Precedes(next))) continue;
            if (Run(next, state) is { } after && HasOne([.. left.Where(other => other != next)], after, isStrict))
                return true;
        }

        return false;
    }

    /// <summary>
    /// The state after a transaction; null if it would have read other values than it did. A list
    /// is a text such as <c>1 3</c>.
    /// </summary>
    private static Dictionary<string, string>? Run(RecordedTransaction transaction, Dictionary<string, string> state)
    {
        var after = new Dictionary<string, string>(state);
        foreach (var operation in transaction.Operations)
        {
            var now = after.GetValueOrDefault(operation.Key);
            if (operation.Function == TransactionFunction.Write)
            {
                after[operation.Key] = operation.Value!;
            }
            else if (operation.Function == TransactionFunction.Append)
            {
                after[operation.Key] = $"{now} {operation.Value}".Trim();
            }
            else if (operation.Elements is { } list
                ? string.Join(' ', list) != (now ?? "")
                : operation.Value != (now ?? "0"))
            {
                return null;
            }
        }

        return after;
    }
}
