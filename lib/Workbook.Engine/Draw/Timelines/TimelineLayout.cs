namespace Workbook.Draw;

/// <summary>
/// The positions of all calls, returns and places in the order. Each bar is wide enough for its
/// label, and the places' numbers do not overlap. Otherwise time is roughly to scale. An earlier
/// event is always further left. A call at the same time as a return comes first, so that the two
/// bars visibly overlap.
/// </summary>
internal sealed class TimelineLayout
{
    private const int MaxLabelLength = 60;
    private const double MinGap = 13;
    private const double MaxGap = 120;
    private const double OpenEndWidth = 34;
    private const double MinTailWidth = 14;
    private const double TargetWidth = 640;
    private const double PointSpacing = 21;
    private const double PointInset = 5;

    private readonly ClientTimeline _timeline;
    private readonly int _lineLength;
    private readonly Dictionary<int, (double Left, double Right)> _edgesByBar = [];
    private readonly Dictionary<int, double> _pointXByBar = [];

    private TimelineLayout(ClientTimeline timeline, TimelineWindow window, int letters, double stretch)
    {
        _timeline = timeline;
        Window = window;
        _lineLength = letters;
        var moments = TimelineMoment.Of(timeline, window.Bars);
        var order = new TimelineOrder(timeline, window.Bars, moments);
        Width = PlaceMoments(moments, order, stretch * ChooseScale(moments));
        foreach (var bar in window.Bars.Where(bar => timeline.Bars[bar].To is null))
            _edgesByBar[bar] = (_edgesByBar[bar].Left, Width);
        PlacePoints(order);
    }

    /// <summary>
    /// Fits the room by squeezing time, then by wrapping labels, then by drawing only the bars that
    /// stand out. A long history without such bars has to be scrolled.
    /// </summary>
    public static TimelineLayout Of(ClientTimeline timeline, double room)
    {
        var all = TimelineWindow.Of(timeline);
        // Arrows need room between the bars.
        double[] stretches = all.Arrows.Count > 0 ? [1.8, 1.4, 1, 0.7, 0.4, 0.2, 0] : [1, 0.7, 0.4, 0.2, 0];
        return Fitting.ChooseLayout(
            from window in (TimelineWindow[])[all, all.KeepHighlightedBars(timeline)]
            from letters in (int[])[36, 20, 12, 8]
            from stretch in stretches
            select new TimelineLayout(timeline, window, letters, stretch),
            layout => layout.Width,
            room);
    }

    /// <summary>The operations that are drawn.</summary>
    public TimelineWindow Window { get; }

    /// <summary>From the left edge of the first bar to the right edge of the last.</summary>
    public double Width { get; }

    /// <summary>The left and the right edge of a bar.</summary>
    public (double Left, double Right) this[int bar] => _edgesByBar[bar];

    /// <summary>
    /// The x at which an operation takes effect; null when it has no place in the order.
    /// </summary>
    public double? PointOf(int bar) => _pointXByBar.TryGetValue(bar, out var x) ? x : null;

    /// <summary>The lines of a bar's label. A list breaks at its commas first.</summary>
    public List<string> WrapLabel(TimelineBar bar) => bar.Label.Length <= _lineLength
        ? [bar.Label]
        : [.. Words.Cut(bar.Label, MaxLabelLength).Replace(", ", ",\n").Replace(": ", ":\n").Split('\n')
            .SelectMany(part => Fitting.WrapLabel(part, _lineLength))];

    /// <summary>The width that a bar needs for its label.</summary>
    public double MinWidthOf(TimelineBar bar) =>
        WrapLabel(bar).Select(line => line.Length).Append(2).Max() * (bar.StandsOut ? 8 : Svg.Character) + 16;

    /// <summary>
    /// Places the moments from left to right, each at the first position that all rules allow.
    /// Returns the right edge.
    /// </summary>
    private double PlaceMoments(List<TimelineMoment> moments, TimelineOrder order, double scale)
    {
        var x = 0.0;
        var reach = 0.0;
        for (var at = 0; at < moments.Count; at++)
        {
            var moment = moments[at];
            if (at > 0 && (moment.Time, moment.IsReturn) != (moments[at - 1].Time, moments[at - 1].IsReturn))
                x += Math.Clamp((moment.Time - moments[at - 1].Time) * scale, MinGap, MaxGap);
            var bar = _timeline.Bars[moment.Bar];
            if (moment.IsReturn) x = Math.Max(x, _edgesByBar[moment.Bar].Left + MinWidthOf(bar) + (bar.GaveUp ? MinTailWidth : 0));
            if (order.Until(at) is { } last) x = Math.Max(x, last + PointInset + 4);
            _edgesByBar[moment.Bar] = moment.IsReturn ? (_edgesByBar[moment.Bar].Left, x) : (x, x);
            order.Pass(at, x + PointInset, PointSpacing);
            if (bar.To is null) reach = Math.Max(reach, x + MinWidthOf(bar) + OpenEndWidth);
        }

        return Math.Max(Math.Max(x, reach), order.Last is { } end ? end + OpenEndWidth : 0);
    }

    /// <summary>
    /// The pixels per unit of time. A typical bar becomes a little wider than its label, unless the
    /// drawing would then be much wider than a page. Long silences do not count.
    /// </summary>
    private double ChooseScale(List<TimelineMoment> moments)
    {
        var lengths = moments.Where(moment => moment.IsReturn)
            .Select(moment =>
                MinWidthOf(_timeline.Bars[moment.Bar]) / Math.Max(1e-12, moment.Time - _timeline.Bars[moment.Bar].From))
            .Order()
            .ToList();
        var gaps = moments.Zip(moments.Skip(1), (before, after) => after.Time - before.Time)
            .Where(gap => gap > 0)
            .Order()
            .ToList();
        if (lengths.Count == 0 || gaps.Count == 0) return 1;
        return Math.Min(
            1.6 * lengths[lengths.Count * 2 / 3], TargetWidth / gaps.Sum(gap => Math.Min(gap, 4 * gaps[gaps.Count / 2])));
    }

    /// <summary>
    /// Each place goes midway between its leftmost and rightmost possible positions.
    /// </summary>
    private void PlacePoints(TimelineOrder order)
    {
        var latest = Width;
        foreach (var (bar, earliest, end) in order.Backwards())
        {
            var right = end is { } returned ? _edgesByBar[returned].Right - PointInset : Width - PointInset;
            latest = Math.Min(latest - PointSpacing, right);
            var (left, until) = _edgesByBar[bar];
            var point = (earliest + Math.Max(earliest, latest)) / 2;
            // An operation whose client gave up may take effect at any later time, so its bar is
            // extended.
            if (_timeline.Bars[bar].GaveUp) _edgesByBar[bar] = (left, until = Math.Max(until, point + OpenEndWidth));
            _pointXByBar[bar] = Math.Clamp(point, left, Math.Max(left, until));
        }
    }
}
