using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// A verdict as a timeline of the clients: for a yes the order, for a no what makes it impossible,
/// with arrows along the cycle.
/// </summary>
internal static class TransactionPicture
{
    /// <summary>
    /// The most transactions that are passed to the timeline, which draws a window of them.
    /// </summary>
    private const int MaxTransactions = 20_000;

    private const int MaxOperationsPerLabel = 4;

    public static ClientTimeline Of(TransactionVerdict verdict)
    {
        var core = verdict.Core.Select(transaction => transaction.Name).ToHashSet();

        // In a long history only the cycle is drawn, because the rest does not explain it.
        var drawsOnlyCore = core.Count > 0 && verdict.History.Transactions.Count > ClientTimeline.DefaultShown;
        var candidates = drawsOnlyCore ? verdict.Core : verdict.History.Transactions;
        var transactions = candidates.OrderBy(transaction => transaction.Invoked).Take(MaxTransactions).ToList();

        var barByName = transactions.Index().ToDictionary(entry => entry.Item.Name, entry => entry.Index);
        var placeByName = verdict.Order.Index().ToDictionary(entry => entry.Item.Name, entry => entry.Index + 1);
        var origin = transactions.Count > 0 ? transactions[0].Invoked : 0;
        return new(WriteTitle(verdict), transactions.Select(CreateBar), verdict.Cycle.Select(CreateArrow))
        {
            Note = WriteNote(verdict, transactions.Count),
        };

        TimelineArrow CreateArrow(Precedence step)
        {
            var kind = step.Kind == PrecedenceKind.RealTime ? TimelineArrowKind.Time : TimelineArrowKind.Value;
            return new(barByName[step.First.Name], barByName[step.Second.Name], kind);
        }

        // The difference of two times may not fit into a long.
        double ToOffset(long time) => (double)((Int128)time - origin);

        TimelineBar CreateBar(RecordedTransaction transaction) => new(
            transaction.Client,
            ToOffset(transaction.Invoked),
            transaction.Returned == Operation.Never ? null : ToOffset(transaction.Returned),
            WriteLabel(transaction))
        {
            Place = placeByName.TryGetValue(transaction.Name, out var place) ? place : null,
            StandsOut = core.Contains(transaction.Name),
            GaveUp = transaction.Outcome == TransactionOutcome.Unknown,
            Detail = transaction.ToString(),
        };
    }

    /// <summary>
    /// Draws a history that is snapshot-isolated. Each bar runs from a transaction's start to its
    /// commit, in the order found.
    /// </summary>
    public static ClientTimeline OfSteps(SnapshotIsolation verdict)
    {
        var placesByName = verdict.Steps.Index().ToLookup(step => step.Item.Transaction.Name, step => step.Index);
        var bars = verdict.Order.Take(MaxTransactions).Select(CreateBar).OrderBy(bar => bar.From).ToList();
        return new(WriteTitle(verdict), bars)
        {
            Note = "Each bar runs from a transaction's start, where it reads, to its commit, where it writes. "
                + $"These are places in the order found, and not the recorded times. {WriteNote(verdict, bars.Count)}",
        };

        TimelineBar CreateBar(RecordedTransaction transaction)
        {
            var start = placesByName[transaction.Name].First();
            var commit = placesByName[transaction.Name].Last();
            return new(transaction.Client, start, commit, WriteLabel(transaction)) { Detail = transaction.ToString() };
        }
    }

    private static string WriteLabel(RecordedTransaction transaction)
    {
        var operations = string.Join(", ", transaction.Operations.Take(MaxOperationsPerLabel).Select(WriteLabel));
        var ellipsis = transaction.Operations.Count > MaxOperationsPerLabel ? ", …" : "";
        return $"{transaction.Name}: {operations}{ellipsis}{transaction.OutcomeSuffix}";
    }

    private static string WriteLabel(TransactionOperation operation)
    {
        if (operation.Writer != TransactionOperation.Initially) return operation.ToString();
        var withoutWriter = operation with { Writer = null };
        return $"{withoutWriter} (initial)";
    }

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
            : verdict.Reason.Replace(
                string.Join(' ', steps), CycleDescription.NumberSentences(steps), StringComparison.Ordinal);
        var text = verdict.Verdict switch
        {
            Verdict.Yes => $"Order: {verdict.OrderText}.",
            Verdict.No => $"{reason} So the history is not {verdict.Level} (anomaly: {verdict.Anomaly}).",
            _ => verdict.Reason,
        };
        var totalCount = verdict.History.Transactions.Count;
        if (shownCount == totalCount) return text;
        return $"{text} Drawn: {Words.Number(shownCount)} of {Words.Count(totalCount, "transaction")}.";
    }
}
