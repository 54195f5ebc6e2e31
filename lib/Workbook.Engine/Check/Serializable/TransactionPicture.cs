using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// A verdict as a timeline of the clients: for a yes the order, for a no what makes it impossible,
/// with arrows round the circle.
/// </summary>
internal static class TransactionPicture
{
    /// <summary>
    /// The most transactions that are passed to the timeline, which draws a window of them.
    /// </summary>
    private const int MaxTransactions = 20_000;

    public static ClientTimeline Of(TransactionVerdict verdict)
    {
        var core = verdict.Core.Select(transaction => transaction.Name).ToHashSet();
        var all = verdict.History.Transactions;
        // In a long history only the cycle is drawn, because the rest does not explain it.
        var shown = (core.Count > 0 && all.Count > ClientTimeline.DefaultShown ? verdict.Core : all)
            .OrderBy(transaction => transaction.Invoked).Take(MaxTransactions).ToList();
        var numbers = shown.Index().ToDictionary(indexed => indexed.Item.Name, indexed => indexed.Index);
        var places = verdict.Order.Index().ToDictionary(indexed => indexed.Item.Name, indexed => indexed.Index + 1);
        var origin = shown.Count > 0 ? shown[0].Invoked : 0;
        var arrows = verdict.Cycle.Select(step => new TimelineArrow(numbers[step.First.Name], numbers[step.Second.Name],
            step.Kind == PrecedenceKind.RealTime ? TimelineArrowKind.Time : TimelineArrowKind.Value));
        return new(WriteTitle(verdict), shown.Select(CreateBar), arrows) { Note = WriteNote(verdict, shown.Count) };

        TimelineBar CreateBar(RecordedTransaction transaction) => new(
            transaction.Client,
            (double)((Int128)transaction.Invoked - origin),
            transaction.Returned == Operation.Never ? null : (double)((Int128)transaction.Returned - origin),
            WriteLabel(transaction))
        {
            Place = places.TryGetValue(transaction.Name, out var place) ? place : null,
            StandsOut = core.Contains(transaction.Name),
            GaveUp = transaction.Outcome == TransactionOutcome.Unknown,
            Detail = transaction.ToString(),
        };
    }

    /// <summary>
    /// A yes of snapshot isolation: each bar runs from a start to a commit of the order found.
    /// </summary>
    public static ClientTimeline OfSteps(SnapshotIsolation verdict)
    {
        var moments = verdict.Steps.Index().ToLookup(step => step.Item.Transaction.Name, step => step.Index);
        var bars = verdict.Order.Take(MaxTransactions).Select(transaction => new TimelineBar(
            transaction.Client, moments[transaction.Name].First(), moments[transaction.Name].Last(), WriteLabel(transaction))
        {
            Detail = transaction.ToString(),
        }).OrderBy(bar => bar.From).ToList();
        return new(WriteTitle(verdict), bars)
        {
            Note = "Each bar runs from a transaction's start, where it reads, to its commit, where it writes. "
                + $"These are places in the order found, and not the recorded times. {WriteNote(verdict, bars.Count)}",
        };
    }

    private static string WriteLabel(RecordedTransaction transaction) =>
        $"{transaction.Name}: {string.Join(", ", transaction.Operations.Take(4).Select(WriteLabel))}{(transaction.Operations.Count > 4 ? ", …" : "")}{transaction.Ending}";

    private static string WriteLabel(TransactionOperation operation) => operation.Writer == TransactionOperation.Initially
        ? $"{operation with { Writer = null }} (initial)"
        : $"{operation}";

    private static string WriteTitle(TransactionVerdict verdict) => verdict.Verdict switch
    {
        Verdict.Yes => $"This history is {verdict.Level}",
        Verdict.No => verdict.Headline,
        _ => "The checker could not decide",
    };

    private static string WriteNote(TransactionVerdict verdict, int shownCount)
    {
        // The steps get the numbers of their arrows.
        var steps = verdict.Cycle.Select(step => step.Reason).ToList();
        var reason = steps.Count == 0
            ? verdict.Reason
            : verdict.Reason.Replace(string.Join(' ', steps), CycleWords.Numbered(steps), StringComparison.Ordinal);
        var text = verdict.Verdict switch
        {
            Verdict.Yes => $"Order: {verdict.Evidence}.",
            Verdict.No => $"{reason} So the history is not {verdict.Level} (anomaly: {verdict.Anomaly}).",
            _ => verdict.Reason,
        };
        var totalCount = verdict.History.Transactions.Count;
        return shownCount == totalCount ? text : $"{text} Drawn: {Words.Number(shownCount)} of {Words.Count(totalCount, "transaction")}.";
    }
}
