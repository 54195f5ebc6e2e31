namespace Workbook.Draw;

/// <summary>
/// The positions of all calls, returns and linearization points. Each bar is wide enough for its
/// label, and the points' numbers do not overlap. Otherwise time is roughly to scale. An earlier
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

    private TimelineLayout(ClientTimeline timeline, TimelineWindow window, int lineLength, double zoom)
    {
        _timeline = timeline;
        Window = window;
        _lineLength = lineLength;
        var moments = TimelineMoment.Of(timeline, window.Bars);
        var order = new TimelineOrder(timeline, window.Bars, moments);
        Width = PlaceMoments(moments, order, zoom * ChooseScale(moments));
        foreach (var bar in window.Bars.Where(bar => timeline.Bars[bar].To is null))
            _edgesByBar[bar] = (_edgesByBar[bar].Left, Width);
        PlacePoints(order);
    }

    /// <summary>
    /// Fits the width by squeezing time, then by wrapping labels, then by drawing only bars that
    /// stand out. A long history without such bars scrolls, and a short one is stretched.
    /// </summary>
    public static TimelineLayout Of(ClientTimeline timeline, double maxWidth)
    {
        var layout = Fitting.ChooseLayout(ListCandidates(timeline), candidate => candidate.Width, maxWidth);
        if (layout.Width > 0 && layout.Width < maxWidth) layout.StretchTo(maxWidth);
        return layout;
    }

    /// <summary>The operations that are drawn.</summary>
    public TimelineWindow Window { get; }

    /// <summary>From the left edge of the first bar to the right edge of the last.</summary>
    public double Width { get; private set; }

    /// <summary>The left and the right edge of a bar.</summary>
    public (double Left, double Right) this[int bar] => _edgesByBar[bar];

    /// <summary>
    /// The x at which an operation takes effect; null when it has no place in the order.
    /// </summary>
    public double? PointXOf(int bar) => _pointXByBar.TryGetValue(bar, out var x) ? x : null;

    /// <summary>The lines of a bar's label. A list breaks at its commas first.</summary>
    public List<string> WrapLabel(TimelineBar bar)
    {
        if (bar.Label.Length <= _lineLength) return [bar.Label];

        var label = Words.Cut(bar.Label, MaxLabelLength);
        var parts = label.Replace(", ", ",\n").Replace(": ", ":\n").Split('\n');
        return [.. parts.SelectMany(part => Fitting.WrapLabel(part, _lineLength))];
    }

    /// <summary>The width that a bar needs for its label.</summary>
    public double MinWidthOf(TimelineBar bar)
    {
        const double padding = 12;
        var longestLineLength = WrapLabel(bar).Select(line => line.Length).DefaultIfEmpty().Max();
        return Math.Max(2, longestLineLength) * Svg.BoldCharacterWidth + padding;
    }

    private void StretchTo(double width)
    {
        var factor = width / Width;
        foreach (var (bar, (left, right)) in _edgesByBar.ToList()) _edgesByBar[bar] = (factor * left, factor * right);
        foreach (var (bar, x) in _pointXByBar.ToList()) _pointXByBar[bar] = factor * x;
        Width = width;
    }

    private static IEnumerable<TimelineLayout> ListCandidates(ClientTimeline timeline)
    {
        var fullWindow = TimelineWindow.Of(timeline);
        TimelineWindow[] windows = [fullWindow, fullWindow.KeepHighlightedBars(timeline)];
        int[] lineLengths = [36, 20, 12, 8, 5];
        double[] zooms = [1.8, 1.4, 1, 0.7, 0.4, 0.2, 0];
        return from window in windows
               from lineLength in lineLengths
               from zoom in zooms
               select new TimelineLayout(timeline, window, lineLength, zoom);
    }

    /// <summary>
    /// Places the moments from left to right, each at the first position that all rules allow.
    /// Returns the right edge.
    /// </summary>
    private double PlaceMoments(List<TimelineMoment> moments, TimelineOrder order, double scale)
    {
        var x = 0.0;
        var rightEdge = 0.0;
        foreach (var (index, moment) in moments.Index())
        {
            var bar = _timeline.Bars[moment.Bar];
            if (index > 0) x += MeasureGap(moments[index - 1], moment, scale);
            if (order.FindLastPointBefore(index) is { } pointX) x = Math.Max(x, pointX + PointInset + 4);

            if (moment.IsReturn)
            {
                var left = _edgesByBar[moment.Bar].Left;
                var tailWidth = bar.GaveUp ? MinTailWidth : 0;
                x = Math.Max(x, left + MinWidthOf(bar) + tailWidth);
                _edgesByBar[moment.Bar] = (left, x);
            }
            else
            {
                _edgesByBar[moment.Bar] = (x, x);
            }

            order.PlacePointsAfter(index, x + PointInset, PointSpacing);
            if (bar.To is null) rightEdge = Math.Max(rightEdge, x + MinWidthOf(bar) + OpenEndWidth);
        }

        if (order.LastPointX is { } lastPointX) rightEdge = Math.Max(rightEdge, lastPointX + OpenEndWidth);
        return Math.Max(rightEdge, x);
    }

    private static double MeasureGap(TimelineMoment previous, TimelineMoment next, double scale)
    {
        if (previous.Time == next.Time && previous.IsReturn == next.IsReturn) return 0;
        return Math.Clamp((next.Time - previous.Time) * scale, MinGap, MaxGap);
    }

    /// <summary>
    /// The pixels per unit of time. A typical bar becomes a little wider than its label, unless the
    /// drawing would then be much wider than a page. Long silences do not count.
    /// </summary>
    private double ChooseScale(List<TimelineMoment> moments)
    {
        var minScales = moments.Where(moment => moment.IsReturn).Select(ComputeScaleForLabel).Order().ToList();
        var gaps = moments.Zip(moments.Skip(1), (before, after) => after.Time - before.Time)
            .Where(gap => gap > 0)
            .Order()
            .ToList();
        if (minScales.Count == 0 || gaps.Count == 0) return 1;

        var scaleForMostLabels = minScales[minScales.Count * 2 / 3];
        var medianGap = gaps[gaps.Count / 2];
        var longestCountedGap = 4 * medianGap;
        var busyTime = gaps.Sum(gap => Math.Min(gap, longestCountedGap));

        const double barWidthPerLabelWidth = 1.6;
        return Math.Min(barWidthPerLabelWidth * scaleForMostLabels, TargetWidth / busyTime);
    }

    /// <summary>The scale at which the bar that ends here is just as wide as its label.</summary>
    private double ComputeScaleForLabel(TimelineMoment returnMoment)
    {
        var bar = _timeline.Bars[returnMoment.Bar];
        var duration = Math.Max(1e-12, returnMoment.Time - bar.From);
        return MinWidthOf(bar) / duration;
    }

    /// <summary>
    /// Each point goes midway between its leftmost and rightmost possible positions.
    /// </summary>
    private void PlacePoints(TimelineOrder order)
    {
        var maxX = Width;
        foreach (var point in order.PointsFromLast)
        {
            var limit = point.LimitingBar is { } limitingBar ? _edgesByBar[limitingBar].Right : Width;
            maxX = Math.Min(maxX - PointSpacing, limit - PointInset);
            var x = (point.MinX + Math.Max(point.MinX, maxX)) / 2;

            var (left, right) = _edgesByBar[point.Bar];
            if (_timeline.Bars[point.Bar].GaveUp)
            {
                // The operation may take effect at any later time, so its bar is extended.
                right = Math.Max(right, x + OpenEndWidth);
                _edgesByBar[point.Bar] = (left, right);
            }

            _pointXByBar[point.Bar] = Math.Clamp(x, left, Math.Max(left, right));
        }
    }
}
