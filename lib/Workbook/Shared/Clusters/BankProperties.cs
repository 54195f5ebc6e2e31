using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>The properties of any cluster whose transactions move money between accounts.</summary>
internal static class BankProperties
{
    public static readonly Property Money = new(
        "Conservation of money", "Transfers never change the total of all accounts.", "The accounts no longer add up");

    public static readonly Property AtMostOnce = new(
        "At most once", "A client repeats a transaction only after an abort.", "A transfer may happen twice");

    /// <summary>Checks that clients have repeated only transactions that aborted.</summary>
    public static Violation? CheckRetries(TransactionHistory history, IReadOnlySet<string> retriedTransactions)
    {
        foreach (var attempt in history.Transactions)
        {
            if (attempt.Outcome != TransactionOutcome.Aborted && retriedTransactions.Contains(attempt.Name))
                return new(AtMostOnce, $"{attempt.Name} runs again, although it has not aborted.");
        }

        return null;
    }

    /// <summary>Checks that the bank ends with as much money as it began with.</summary>
    public static Violation? CheckTotal(long total, long initialTotal) =>
        total == initialTotal ? null : new(Money, $"The bank ends with {total} dollars instead of {initialTotal}.");
}
