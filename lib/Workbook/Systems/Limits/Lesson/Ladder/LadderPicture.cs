using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Limits;

/// <summary>
/// Draws a history with one lane per client. An arrow leads from a write to each other client that
/// read it. A verdict adds the numbers of its order, or rings around the steps that clash.
/// </summary>
internal sealed class LadderPicture
{
    /// <summary>The least length of a bar, and the distance between two calls or returns.</summary>
    private const double Length = 10, Gap = 1.5;

    private readonly LadderHistory _history;
    private readonly IReadOnlyList<RecordedTransaction> _bars;
    private readonly Dictionary<(long Time, bool IsReturn), double> _moments = [];

    public LadderPicture(LadderHistory history)
    {
        (_history, _bars) = (history, history.Transactions.Transactions);

        // Only the order of the times matters. Bars whose ends meet must be seen to overlap.
        var at = -Gap;
        var wasReturn = true;
        foreach (var (time, isReturn) in _bars
            .SelectMany(bar => new[] { (bar.Invoked, false), (bar.Returned, true) }).Distinct().Order())
        {
            _moments[(time, isReturn)] = at += isReturn && !wasReturn ? Length : Gap;
            wasReturn = isReturn;
        }
    }

    /// <param name="verdict">The verdict of one rung.</param>
    /// <param name="asTransactions">Whether that verdict calls the bars T1, T2 and so on.</param>
    public TimelineView Of(RungVerdict verdict, bool asTransactions)
    {
        var lanes = _bars.Index().GroupBy(bar => bar.Item.Client).Select((lane, place) =>
            new TimeLane(lane.Key, place == 0 ? "person" : $"person-{place + 1}")
            {
                Bands = [.. lane.Select(bar => Band(bar.Index, asTransactions, verdict.Clash.Contains(bar.Index)))],
            });
        var numbers = verdict.Order.Select((bar, place) =>
            new TimePoint(_bars[bar].Client, At(_bars[bar], 0.2)) { Text = $"{place + 1}", Hue = Hue.Good });
        return new(_moments.Values.Max(), [.. lanes])
        {
            Marks = [.. Arrows(), .. numbers],
            Description = _history.Sessions is null ? $"{_history.Transactions}" : $"{_history.Sessions}",
        };
    }

    private TimeBand Band(int place, bool asTransaction, bool isRinged)
    {
        var bar = _bars[place];
        var steps = _history.Sessions is { } sessions
            ? LadderHistory.Written(sessions.Operations[place])
            : $"{string.Join(", ", bar.Operations)}{bar.Ending}";
        var isNamed = asTransaction && bar.Name != bar.Client;
        return new(At(bar, 0), At(bar, 1), isNamed ? $"{bar.Name}: {steps}" : steps, asTransaction ? bar.Name : steps)
        {
            Finality = bar.Outcome switch
            {
                TransactionOutcome.Aborted => Finality.Lost,
                TransactionOutcome.Unknown => Finality.Tentative,
                _ => Writes(bar).Any() ? Finality.Final : Finality.Plain,
            },
            Hue = HueOf(Writes(bar).Concat(bar.Operations).FirstOrDefault()?.Key),
            IsRinged = isRinged,
        };
    }

    private IEnumerable<TimeArrow> Arrows() =>
        from reader in _bars
        from read in reader.Operations
        where read.Function == TransactionFunction.Read
        from numbered in _bars.Index()
        let writer = numbered.Item
        where writer.Client != reader.Client
        where Writes(writer).Any(write => (write.Key, write.Value) == (read.Key, read.Value))
        // The arrows of neighboring writers keep apart, and all keep off the labels.
        let share = numbered.Index % 2 == 0 ? 0.9 : 0.75
        select new TimeArrow((writer.Client, At(writer, share)), (reader.Client, At(reader, share)), "")
        {
            Hue = HueOf(read.Key),
        };

    /// <summary>Each key has its own color.</summary>
    private Hue HueOf(string? key) =>
        _bars.SelectMany(bar => bar.Operations).Select(step => step.Key).Distinct().Order(StringComparer.Ordinal)
            .ToList().FindIndex(other => other == key);

    private double At(RecordedTransaction bar, double share) =>
        double.Lerp(_moments[(bar.Invoked, false)], _moments[(bar.Returned, true)], share);

    private static IEnumerable<TransactionOperation> Writes(RecordedTransaction bar) =>
        bar.Operations.Where(step => step.Function != TransactionFunction.Read);
}
