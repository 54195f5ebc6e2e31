using System.Globalization;
using System.Text;

namespace Workbook.Draw;

/// <summary>Says in words what a client timeline shows.</summary>
internal static class TimelineAlt
{
    private const int MaxListedItems = 30;

    public static string Of(ClientTimeline timeline, TimelineWindow window)
    {
        var calls = window.Bars.Where(index => !timeline.Bars[index].IsFault).ToList();
        var bars = calls.ConvertAll(index => timeline.Bars[index]);
        var clients = calls.Order().Select(index => timeline.Bars[index].Client).Distinct().ToList();
        var text = new StringBuilder($"{timeline.Title}. ");
        text.Append($"Timeline of {Words.Count(clients.Count, "client")} ({Words.List(clients)}), ");

        var openCount = bars.Count(bar => bar.IsOpen);
        text.Append(Words.Count(bars.Count, "operation"));
        text.Append(openCount > 0 ? $", {Words.Number(openCount)} of them without a reply." : ".");
        foreach (var fault in window.Bars.Select(index => timeline.Bars[index]).Where(bar => bar.IsFault))
            text.Append($" Fault: {fault.Client} is {fault.Label}.");

        var orderedBars = bars.Where(bar => bar.Place is not null).OrderBy(bar => bar.Place).ToList();
        if (orderedBars.Count > 0) text.Append($" Order: {ListLabels(orderedBars)}.");

        var highlightedBars = bars.FindAll(bar => bar.StandsOut);
        if (highlightedBars.Count > 0) text.Append($" Highlighted: {ListLabels(highlightedBars)}.");

        foreach (var arrow in window.Arrows.Take(MaxListedItems)) text.Append($" {Of(timeline, arrow)}.");
        if (window.Note.Length > 0) text.Append($" Shown: {window.Note}.");
        if (timeline.Note.Length > 0) text.Append($" {timeline.Note}");
        return text.ToString();
    }

    public static string ListOperations(ClientTimeline timeline, TimelineWindow window)
    {
        var text = new StringBuilder(Of(timeline, window));
        foreach (var bar in window.Bars.Select(index => timeline.Bars[index]))
        {
            var number = bar.Place is { } place ? $"{place}." : "";
            text.Append($"\n{number,6}  {bar.Client}: {bar.Label}, {DescribeInterval(bar)}");
            if (bar.StandsOut) text.Append(" (highlighted)");
            if (bar.Detail.Length > 0) text.Append($"; {bar.Detail}");
        }

        return text.ToString();
    }

    public static string Of(TimelineBar bar)
    {
        var text = $"{bar.Client}: {bar.Label}, {DescribeInterval(bar)}";
        if (bar.Place is { } place) text += $", number {Words.Number(place)} in the order";
        if (bar.Detail.Length > 0) text += $"; {bar.Detail}";
        return text;
    }

    public static string Of(ClientTimeline timeline, TimelineArrow arrow) =>
        $"{timeline.Bars[arrow.From].Label} before {timeline.Bars[arrow.To].Label} ({DescribeReason(arrow)})";

    private static string DescribeReason(TimelineArrow arrow) =>
        arrow.Kind == TimelineArrowKind.Time ? "time" : "value";

    private static string ListLabels(List<TimelineBar> bars)
    {
        var labels = string.Join(", ", bars.Take(MaxListedItems).Select(bar => bar.Label));
        var omittedCount = bars.Count - MaxListedItems;
        return omittedCount > 0 ? $"{labels} and {Words.Number(omittedCount)} more" : labels;
    }

    private static string DescribeInterval(TimelineBar bar)
    {
        if (bar.To is not { } to) return $"from {FormatTime(bar.From)} on, no reply";

        var interval = $"{FormatTime(bar.From)} to {FormatTime(to)}";
        return bar.GaveUp ? $"{interval}, no reply" : interval;
    }

    private static string FormatTime(double time) => time.ToString("#,0.###", CultureInfo.InvariantCulture);
}
