using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Limits;

/// <summary>
/// Draws a history with one lane per client. An arrow leads from a write to each other client that
/// read it. A verdict adds the numbers of its order, or rings around the steps that clash.
/// </summary>
internal sealed class LadderPicture
{
    private const double MinBarLength = 10;

    /// <summary>The distance between two calls or returns.</summary>
    private const double EndpointGap = 1.5;

    private readonly LadderHistory _history;
    private readonly IReadOnlyList<RecordedTransaction> _transactions;
    private readonly Dictionary<(long Time, bool IsReturn), double> _positionByEndpoint = [];

    public LadderPicture(LadderHistory history)
    {
        _history = history;
        _transactions = history.Transactions.Transactions;

        // The axis shows only the order of the times. At equal times, calls sort before returns, so
        // a bar that begins just when another ends is drawn as overlapping it.
        var calls = _transactions.Select(transaction => (Time: transaction.Invoked, IsReturn: false));
        var returns = _transactions.Select(transaction => (Time: transaction.Returned, IsReturn: true));
        var position = -EndpointGap;
        var wasReturn = true;
        foreach (var (time, isReturn) in calls.Union(returns).Order())
        {
            var isReturnAfterCall = isReturn && !wasReturn;
            position += isReturnAfterCall ? MinBarLength : EndpointGap;
            _positionByEndpoint[(time, isReturn)] = position;
            wasReturn = isReturn;
        }
    }

    /// <param name="verdict">The verdict of one rung.</param>
    /// <param name="asTransactions">Whether that verdict calls the bars T1, T2 and so on.</param>
    public TimelineView Draw(RungVerdict verdict, bool asTransactions)
    {
        var lanes = new List<TimeLane>();
        var indexesByClient = Enumerable.Range(0, _transactions.Count).GroupBy(index => _transactions[index].Client);
        foreach (var indexes in indexesByClient)
        {
            var icon = lanes.Count == 0 ? "person" : $"person-{lanes.Count + 1}";
            var bands = indexes.Select(index => DrawBar(index, asTransactions, verdict.ClashingSteps.Contains(index)));
            lanes.Add(new TimeLane(indexes.Key, icon) { Bands = [.. bands] });
        }

        var numbers = verdict.Order.Select((index, rank) => DrawOrderNumber(_transactions[index], rank + 1));
        return new(_positionByEndpoint.Values.Max(), [.. lanes])
        {
            Marks = [.. DrawArrows(), .. numbers],
            Description = _history.Sessions is null ? $"{_history.Transactions}" : $"{_history.Sessions}",
        };
    }

    private TimePoint DrawOrderNumber(RecordedTransaction transaction, int number) =>
        new(transaction.Client, PositionOn(transaction, fraction: 0.2)) { Text = $"{number}", Hue = Hue.Good };

    private TimeBand DrawBar(int index, bool asTransaction, bool isRinged)
    {
        var transaction = _transactions[index];
        var steps = _history.Sessions is { } sessions
            ? LadderHistory.FormatStep(sessions.Operations[index])
            : $"{string.Join(", ", transaction.Operations)}{transaction.OutcomeSuffix}";
        var isNamed = asTransaction && transaction.Name != transaction.Client;
        var text = isNamed ? $"{transaction.Name}: {steps}" : steps;
        var shortText = asTransaction ? transaction.Name : steps;
        var mainOperation = WritesOf(transaction).FirstOrDefault() ?? transaction.Operations.FirstOrDefault();
        return new(PositionOn(transaction, fraction: 0), PositionOn(transaction, fraction: 1), text, shortText)
        {
            Finality = transaction.Outcome switch
            {
                TransactionOutcome.Aborted => Finality.Lost,
                TransactionOutcome.Unknown => Finality.Tentative,
                _ => WritesOf(transaction).Any() ? Finality.Final : Finality.Plain,
            },
            Hue = HueOf(mainOperation?.Key),
            IsRinged = isRinged,
        };
    }

    private List<TimeArrow> DrawArrows()
    {
        var arrows = new List<TimeArrow>();
        foreach (var reader in _transactions)
        {
            foreach (var read in reader.Operations.Where(step => step.Function == TransactionFunction.Read))
                arrows.AddRange(DrawArrowsTo(reader, read));
        }

        return arrows;
    }

    private IEnumerable<TimeArrow> DrawArrowsTo(RecordedTransaction reader, TransactionOperation read)
    {
        foreach (var (index, writer) in _transactions.Index())
        {
            if (writer.Client == reader.Client) continue;
            if (!WritesOf(writer).Any(write => write.Key == read.Key && write.Value == read.Value)) continue;

            // Arrows attach near the right end of a bar, clear of its label. They alternate between
            // two places, so that the arrows of neighboring writers don't cover each other.
            var fraction = index % 2 == 0 ? 0.9 : 0.75;
            var start = (writer.Client, PositionOn(writer, fraction));
            var end = (reader.Client, PositionOn(reader, fraction));
            yield return new TimeArrow(start, end, "") { Hue = HueOf(read.Key) };
        }
    }

    /// <summary>Each key has its own color.</summary>
    private Hue HueOf(string? key)
    {
        var keys = _transactions.SelectMany(transaction => transaction.Operations).Select(step => step.Key).Distinct();
        var sortedKeys = keys.Order(StringComparer.Ordinal).ToList();
        return sortedKeys.FindIndex(other => other == key);
    }

    /// <summary>A position on a bar, from its call at 0 to its return at 1.</summary>
    private double PositionOn(RecordedTransaction transaction, double fraction)
    {
        var start = _positionByEndpoint[(transaction.Invoked, IsReturn: false)];
        var end = _positionByEndpoint[(transaction.Returned, IsReturn: true)];
        return double.Lerp(start, end, fraction);
    }

    private static IEnumerable<TransactionOperation> WritesOf(RecordedTransaction transaction) =>
        transaction.Operations.Where(step => step.Function != TransactionFunction.Read);
}
