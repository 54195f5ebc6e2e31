using System.Globalization;
using System.Text;

namespace Workbook.Draw;

/// <summary>Says in words what a client timeline shows.</summary>
internal static class TimelineAlt
{
    private const int MaxListedItems = 30;

    public static string Of(ClientTimeline timeline, TimelineWindow window)
    {
        var bars = window.Bars.Select(bar => timeline.Bars[bar]).ToList();
        var clients = window.Bars.Order().Select(bar => timeline.Bars[bar].Client).Distinct().ToList();
        var open = bars.Count(bar => bar.IsOpen);
        var text = new StringBuilder(
            $"{timeline.Title}. Timeline of {Words.Count(clients.Count, "client")} ({Words.List(clients)}), "
                + Words.Count(bars.Count, "operation")
                + (open > 0 ? $", {Words.Number(open)} of them without a reply." : "."));
        var placed = bars.Where(bar => bar.Place is not null).OrderBy(bar => bar.Place).ToList();
        if (placed.Count > 0) text.Append($" Order: {ListLabels(placed)}.");
        var highlighted = bars.FindAll(bar => bar.StandsOut);
        if (highlighted.Count > 0) text.Append($" Highlighted: {ListLabels(highlighted)}.");
        foreach (var arrow in window.Arrows.Take(MaxListedItems)) text.Append($" {Of(timeline, arrow)}.");
        if (window.Note.Length > 0) text.Append($" Shown: {window.Note}.");
        if (timeline.Note.Length > 0) text.Append($" {timeline.Note}");
        return text.ToString();
    }

    public static string ListOperations(ClientTimeline timeline, TimelineWindow window)
    {
        var text = new StringBuilder(Of(timeline, window));
        foreach (var bar in window.Bars.Select(bar => timeline.Bars[bar]))
        {
            text.Append(CultureInfo.InvariantCulture,
                $"\n{(bar.Place is { } place ? $"{place}." : ""),6}  {bar.Client}: {bar.Label}, ");
            text.Append(DescribeInterval(bar))
                .Append(bar.StandsOut ? " (highlighted)" : "")
                .Append(bar.Detail.Length > 0 ? $"; {bar.Detail}" : "");
        }

        return text.ToString();
    }

    public static string Of(TimelineBar bar) =>
        $"{bar.Client}: {bar.Label}, {DescribeInterval(bar)}"
        + (bar.Place is { } place ? $", number {Words.Number(place)} in the order" : "")
        + (bar.Detail.Length > 0 ? $"; {bar.Detail}" : "");

    public static string Of(ClientTimeline timeline, TimelineArrow arrow) =>
        $"{timeline.Bars[arrow.From].Label} before {timeline.Bars[arrow.To].Label} ({DescribeReason(arrow)})";

    private static string DescribeReason(TimelineArrow arrow) => arrow.Kind == TimelineArrowKind.Time ? "time" : "value";

    private static string ListLabels(List<TimelineBar> bars) => bars.Count <= MaxListedItems
        ? string.Join(", ", bars.Select(bar => bar.Label))
        : $"{string.Join(", ", bars.Take(MaxListedItems).Select(bar => bar.Label))} "
            + $"and {Words.Number(bars.Count - MaxListedItems)} more";

    private static string DescribeInterval(TimelineBar bar) => bar.To is { } to
        ? $"{FormatTime(bar.From)} to {FormatTime(to)}{(bar.GaveUp ? ", no reply" : "")}"
        : $"from {FormatTime(bar.From)} on, no reply";

    private static string FormatTime(double time) => time.ToString("#,0.###", CultureInfo.InvariantCulture);
}
