namespace Workbook.Draw;

/// <summary>The operations of a timeline that are drawn, by the time of their call.</summary>
/// <param name="Bars">The numbers of their bars.</param>
/// <param name="Arrows">The arrows between them.</param>
/// <param name="Note">A note that says which part is drawn; empty for the whole record.</param>
internal sealed record TimelineWindow(IReadOnlyList<int> Bars, IReadOnlyList<TimelineArrow> Arrows, string Note)
{
    public static TimelineWindow Of(ClientTimeline timeline)
    {
        var (first, count) = timeline.OperationRange;
        var shownBars = Enumerable.Range(0, timeline.Bars.Count)
            .OrderBy(bar => timeline.Bars[bar].From)
            .ThenBy(bar => bar)
            .Skip(first)
            .Take(count)
            .ToList();

        var barSet = shownBars.ToHashSet();
        var arrows = timeline.Arrows
            .Where(arrow => barSet.Contains(arrow.From) && barSet.Contains(arrow.To) && arrow.From != arrow.To)
            .Distinct();
        return new(shownBars, [.. arrows], DescribeShownPart(first, shownBars.Count, timeline.Bars.Count));
    }

    /// <summary>
    /// Keeps only the bars that stand out, show a fault or have an arrow; all if none stands out.
    /// </summary>
    public TimelineWindow KeepHighlightedBars(ClientTimeline timeline)
    {
        if (!Bars.Any(bar => timeline.Bars[bar].StandsOut)) return this;

        var barsWithArrows = Arrows.SelectMany(arrow => new[] { arrow.From, arrow.To }).ToHashSet();
        var keptBars = Bars
            .Where(bar => timeline.Bars[bar].StandsOut || timeline.Bars[bar].IsFault || barsWithArrows.Contains(bar))
            .ToList();
        if (keptBars.Count == Bars.Count) return this;

        var keptCount = keptBars.Count(bar => !timeline.Bars[bar].IsFault);
        var totalCount = timeline.Bars.Count(bar => !bar.IsFault);
        return new(keptBars, Arrows, $"the {keptCount} of {Words.Number(totalCount)} operations that matter");
    }

    private static string DescribeShownPart(int firstIndex, int shownCount, int totalCount)
    {
        if (shownCount == totalCount) return "";

        var total = Words.Number(totalCount);
        if (shownCount == 0) return $"none of {total} operations";
        return $"operations {Words.Number(firstIndex + 1)}–{Words.Number(firstIndex + shownCount)} of {total}";
    }
}

/// <summary>
/// A call or a return. At one time all calls come before all returns, so that bars whose ends meet
/// are seen to overlap.
/// </summary>
internal readonly record struct TimelineMoment(double Time, bool IsReturn, int Bar)
{
    /// <summary>The moments of some bars, from left to right.</summary>
    public static List<TimelineMoment> Of(ClientTimeline timeline, IReadOnlyList<int> bars)
    {
        var moments = new List<TimelineMoment>();
        foreach (var number in bars)
        {
            moments.Add(new(timeline.Bars[number].From, IsReturn: false, number));
            if (timeline.Bars[number].To is { } to) moments.Add(new(to, IsReturn: true, number));
        }

        return [.. moments.OrderBy(moment => (moment.Time, moment.IsReturn, moment.Bar))];
    }
}
