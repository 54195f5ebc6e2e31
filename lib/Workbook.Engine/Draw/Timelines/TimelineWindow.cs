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
        var all = timeline.Bars.Count;
        var shown = Enumerable.Range(0, all)
            .OrderBy(bar => timeline.Bars[bar].From)
            .ThenBy(bar => bar)
            .Skip(first)
            .Take(count)
            .ToList();
        var known = shown.ToHashSet();
        var arrows = timeline.Arrows.Where(
            arrow => known.Contains(arrow.From) && known.Contains(arrow.To) && arrow.From != arrow.To).Distinct();
        var note = shown.Count == all ? ""
            : shown.Count == 0 ? $"none of {Words.Number(all)} operations"
            : $"operations {Words.Number(first + 1)}–{Words.Number(first + shown.Count)} of {Words.Number(all)}";
        return new(shown, [.. arrows], note);
    }

    /// <summary>Only the bars that stand out or have an arrow; all if none stands out.</summary>
    public TimelineWindow KeepHighlightedBars(ClientTimeline timeline)
    {
        var linked = Arrows.SelectMany(arrow => (int[])[arrow.From, arrow.To]).ToHashSet();
        var kept = Bars.Where(bar => timeline.Bars[bar] is { StandsOut: true } or { IsFault: true }
            || linked.Contains(bar)).ToList();
        if (kept.Count == Bars.Count || !kept.Exists(bar => timeline.Bars[bar].StandsOut)) return this;
        var few = kept.Count(bar => !timeline.Bars[bar].IsFault);
        var all = timeline.Bars.Count(bar => !bar.IsFault);
        return new(kept, Arrows, $"the {few} of {Words.Number(all)} operations that matter");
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

        moments.Sort(
            (left, right) => (left.Time, left.IsReturn, left.Bar).CompareTo((right.Time, right.IsReturn, right.Bar)));
        return moments;
    }
}
