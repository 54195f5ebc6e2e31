using System.Globalization;
using System.Text;

namespace Workbook.Check;

/// <summary>Histories of transactions as texts.</summary>
public sealed partial class TransactionHistory
{
    /// <summary>
    /// Parses transactions, either one per line, as in <c>T1 0-8: r x 10, w x 11, a log 3, r log [1
    /// 3]</c>, or in the EDN or JSON that Jepsen and Elle write. See <c>Formats/README.md</c> for
    /// the rules.
    /// </summary>
    /// <exception cref="HistoryFormatException">The text cannot be read; one sentence says which
    /// line is wrong.</exception>
    public static TransactionHistory Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.StartsWith('\uFEFF')) text = text[1..];
        var history = TransactionLine.CanParse(text) ? TransactionLine.Read(text) : TransactionEvents.Read(text);
        return history.Transactions.Count > 0 ? history
            : throw new HistoryFormatException(
                1, "there is no transaction here; one is written T1 0-8: r x 10, w x 11, or as an event with :f :txn.");
    }

    /// <summary>
    /// Copies some transactions from the text that this history was read from, in the same format.
    /// Use it to show others a part of a long log.
    /// </summary>
    /// <param name="transactions">Transactions of this history.</param>
    public string Excerpt(string text, IEnumerable<RecordedTransaction> transactions)
    {
        ArgumentNullException.ThrowIfNull(text);
        text = text.TrimStart('\uFEFF');
        var keptTransactions = transactions.ToHashSet();
        return TransactionLine.CanParse(text)
            ? TransactionLine.CopyExcerpt(text, keptTransactions.Select(transaction => transaction.Line).ToHashSet().Contains)
            : Check.Excerpt.OfEvents(
                text, TransactionEvents.ReadPairs(text), number => keptTransactions.Contains(Transactions[number]));
    }

    /// <summary>
    /// Whether a text seems to tell of transactions, and not of single operations, which
    /// <see cref="History.Parse(string)"/> reads.
    /// </summary>
    /// <exception cref="HistoryFormatException">It is neither.</exception>
    public static bool LooksTransactional(string text) => TransactionLine.CanParse(text) || TransactionEvents.CanParse(text);

    internal static TransactionHistory Of(
        List<RecordedTransaction> transactions, Dictionary<string, string> initially, string? others, bool isInTicks) =>
        FindError(transactions) is { } flaw ? throw new HistoryFormatException(transactions[flaw.Index].Line, flaw.Message)
            : new(transactions) { Initially = initially, InitialValue = others, IsInTicks = isInTicks };

    /// <summary>One line per transaction, which <see cref="Parse"/> reads back.</summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        if (InitialValue != "0" || Initially.Count > 0)
        {
            var others = InitialValue == "0" ? [] : new[] { Texts.Quoted(InitialValue) };
            text.Append(TransactionOperation.Initially)
                .Append(' ')
                .AppendJoin(
                    ", ", others.Concat(Initially.Select(register => $"{Texts.Quoted(register.Key)} {Texts.Quoted(register.Value)}")))
                .Append('\n');
        }

        foreach (var transaction in Transactions)
        {
            var client = transaction.Client == transaction.Name ? "" : $" {Texts.Quoted(transaction.Client)}";
            text.Append(Texts.Quoted(transaction.Name))
                .Append(client)
                .Append(' ')
                .Append(FormatTime(transaction.Invoked))
                .Append('-')
                .Append(transaction.Returned == Operation.Never ? "" : FormatTime(transaction.Returned))
                .Append(": ")
                .AppendJoin(", ", transaction.Operations)
                .Append(transaction.Ending)
                .Append('\n');
        }

        return text.ToString();

        string FormatTime(long time) => (IsInTicks ? time / (decimal)TimeSpan.TicksPerMillisecond : time)
            .ToString("0.####", CultureInfo.InvariantCulture);
    }
}
