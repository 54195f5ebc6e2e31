using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// Picks the part of a stuck run that is drawn. Its cause is near the first fault, and its end has
/// only retries and heartbeats.
/// </summary>
internal static class StuckPicture
{
    private const int MaxEvents = 26;
    private const int EventsBeforeFault = 4;
    private const int MaxEventsBeforeFault = 10;

    /// <summary>A kind of event is routine if the run has more than this many of it.</summary>
    private const int RoutineCount = 6;

    /// <param name="whole">The picture of the whole run.</param>
    /// <param name="faults">The times of the faults, in order.</param>
    /// <param name="all">Keeps the repeated events.</param>
    public static SpaceTimeDiagram Focus(SpaceTimeDiagram whole, List<TimeSpan> faults, bool all)
    {
        var from = FindStart(whole, faults.FirstOrDefault());
        List<TimeSpan> turns =
        [
            from,
            .. faults,
            .. whole.Marks.Where(mark => mark.Kind == MarkKind.Repair).Select(mark => mark.At),
            .. whole.StateSpans.Where(span => span.Kind == StateSpanKind.Crashed).Select(span => span.To ?? span.From),
        ];
        var arrows = all ? whole.Arrows : DropRepeats(whole.Arrows, turns, arrow =>
            (arrow.Sent, $"{arrow.From} {arrow.To} {arrow.Label.Split('(')[0]}", arrow.Label));
        arrows = CompleteExchanges(arrows, whole.Arrows);
        var marks = all ? whole.Marks : DropRepeats(whole.Marks, turns, mark =>
            (mark.At, $"{mark.Node} {mark.Label.Split(' ')[0]}", mark.Label));
        var repeats = whole.Arrows.Count - arrows.Count;

        // Only whole arrows are drawn: a piece at the window's edge would have no sender.
        var starts = arrows.Select(arrow => arrow.Sent).Concat(marks.Select(mark => mark.At)).Concat(turns.Distinct())
            .Where(time => time >= from).Order().ToList();
        var last = starts.Take(MaxEvents).Last();
        arrows = [.. arrows.Where(arrow => arrow.Sent >= from && arrow.Sent <= last)];
        marks = [.. marks.Where(mark => mark.At >= from && mark.At <= last)];
        var to = arrows.Select(arrow => arrow.Ended ?? arrow.Sent).Append(last).Max();

        List<string> omitted = [];
        if (from > TimeSpan.Zero) omitted.Add($"the first {Words.Time(from)}");
        if (repeats > 0) omitted.Add(Words.Count(repeats, "repeated message"));
        if (last < starts[^1]) omitted.Add($"the messages sent after {Words.Time(last)}");
        var picture = new SpaceTimeDiagram(whole.Title, whole.Nodes, arrows, whole.StateSpans, marks)
        {
            Subtitle = whole.Subtitle,
            Callouts = whole.Callouts,
            Note = omitted.Count == 0 ? "" : $"The picture leaves out {Words.List(omitted)}.",
            HidesIdle = true,
            IsBroken = true,
            IsStepwise = true,
        };
        return picture.Between(from, to + TimeSpan.FromTicks(1));
    }

    /// <summary>A short prelude stays whole, as does a message in flight at the fault.</summary>
    private static TimeSpan FindStart(SpaceTimeDiagram whole, TimeSpan fault)
    {
        var earlier = whole.Arrows.Where(arrow => arrow.Sent < fault).OrderBy(arrow => arrow.Sent).ToList();
        if (earlier.Count <= MaxEventsBeforeFault) return TimeSpan.Zero;
        var inFlight = earlier.TakeLast(MaxEventsBeforeFault).Where(arrow => arrow.Ended >= fault);
        return inFlight.Append(earlier[^EventsBeforeFault]).Min(arrow => arrow.Sent);
    }

    /// <summary>A request without its immediate reply would look like the cause.</summary>
    private static List<Arrow> CompleteExchanges(IReadOnlyList<Arrow> kept, IReadOnlyList<Arrow> all)
    {
        var arrows = kept.ToHashSet();
        var arrivals = kept.Select(arrow => (arrow.To, arrow.From, arrow.Ended)).ToHashSet();
        var departures = kept.Select(arrow => (arrow.From, arrow.To, (TimeSpan?)arrow.Sent)).ToHashSet();
        return [.. all.Where(arrow => arrows.Contains(arrow)
            || arrivals.Contains((arrow.From, arrow.To, arrow.Sent))
            || departures.Contains((arrow.To, arrow.From, arrow.Ended)))];
    }

    /// <summary>
    /// Between two turns of the run, keeps the first events of each routine kind, and no two that
    /// say the same.
    /// </summary>
    private static List<T> DropRepeats<T>(
        IReadOnlyList<T> events, List<TimeSpan> turns, Func<T, (TimeSpan At, string Kind, string Label)> describe)
    {
        const int variants = 3;
        var kept = events.Select((item, index) => (Index: index, Facts: describe(item)))
            .GroupBy(item => item.Facts.Kind)
            .SelectMany(kind => kind.Count() <= RoutineCount
                ? kind
                : kind.GroupBy(item => turns.Count(turn => turn <= item.Facts.At))
                    .SelectMany(period => period.DistinctBy(item => item.Facts.Label).Take(variants)));
        return [.. kept.Select(item => item.Index).Order().Select(index => events[index])];
    }
}
