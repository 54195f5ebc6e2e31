using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// A verdict as a timeline of the clients: the order if there is one, or else the operations that
/// rule it out.
/// </summary>
internal static class SequentialPicture
{
    public static ClientTimeline Of(SequentialConsistency verdict)
    {
        var all = verdict.History.Operations;
        // In a long history only the core is drawn, because the rest does not explain it.
        var shown = LinearizabilityPicture.SortIntoRows(
            verdict.History,
            (verdict.Core.Count > 0 && all.Count > ClientTimeline.DefaultShown ? verdict.Core : all)
                .OrderBy(operation => operation.Invoked).Take(LinearizabilityPicture.MaxOperations));
        var bars = LinearizabilityPicture.CreateBars(shown, verdict.Order, verdict.Core);
        var (title, note) = verdict.Verdict switch
        {
            Verdict.Yes =>
                ("This history is sequentially consistent", $"Order: {Linearizability.FormatOrder(verdict.Order)}."),
            Verdict.No => ("This history is not sequentially consistent", verdict.Reason),
            _ => ("The checker could not decide", verdict.Reason),
        };
        return new(title, verdict.IsUntimed ? AlignInColumns(bars) : bars)
        {
            Note = shown.Count == all.Count ? note
                : $"{note} Drawn: {Words.Number(shown.Count)} of {Words.Count(all.Count, "operation")}.",
        };
    }

    /// <summary>Sessions have no times, so all first steps share one column.</summary>
    private static IEnumerable<TimelineBar> AlignInColumns(List<TimelineBar> bars) => bars.GroupBy(bar => bar.Client)
        .SelectMany(row => row.Select((bar, column) => bar with { From = 3 * column, To = (3 * column) + 2 }));
}
