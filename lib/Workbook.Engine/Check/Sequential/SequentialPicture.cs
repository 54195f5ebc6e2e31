using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// A verdict as a timeline of the clients: the order if there is one, or else the operations that
/// rule it out.
/// </summary>
internal static class SequentialPicture
{
    private const int ColumnWidth = 3;
    private const int BarWidth = 2;

    public static ClientTimeline Of(SequentialConsistency verdict)
    {
        // In a long history, we draw only the core: the operations that rule out every order.
        var totalCount = verdict.History.Operations.Count;
        var drawsOnlyCore = verdict.Core.Count > 0 && totalCount > ClientTimeline.DefaultShown;
        var candidates = drawsOnlyCore ? verdict.Core : verdict.History.Operations;
        var operations = candidates.OrderBy(operation => operation.Invoked).Take(LinearizabilityPicture.MaxOperations);
        var operationsByRow = LinearizabilityPicture.SortIntoRows(verdict.History, operations);
        var style = new OperationStyle(verdict.History);
        var bars = LinearizabilityPicture.CreateBars(operationsByRow, style, verdict.Order, verdict.Core);
        var order = Linearizability.FormatOrder(verdict.Order, style.WriteLabel);

        var (title, note) = verdict.Verdict switch
        {
            Verdict.Yes => ("This history is sequentially consistent", $"Order: {order}."),
            Verdict.No => ("This history is not sequentially consistent", verdict.Reason),
            _ => ("The checker could not decide", verdict.Reason),
        };
        if (bars.Count != totalCount)
            note += $" Drawn: {Words.Number(bars.Count)} of {Words.Count(totalCount, "operation")}.";
        return new(title, verdict.IsUntimed ? AlignInColumns(bars) : bars) { Note = note };
    }

    /// <summary>Sessions have no times, so all first steps share one column.</summary>
    private static IEnumerable<TimelineBar> AlignInColumns(List<TimelineBar> bars) =>
        bars.GroupBy(bar => bar.Client).SelectMany(row => row.Select(MoveToColumn));

    private static TimelineBar MoveToColumn(TimelineBar bar, int column) =>
        bar with { From = ColumnWidth * column, To = (ColumnWidth * column) + BarWidth };
}
