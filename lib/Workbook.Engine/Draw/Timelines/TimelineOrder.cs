namespace Workbook.Draw;

/// <summary>
/// The bounds of a timeline's linearization points. Each operation with a place in the order has
/// one point. It must lie after the calls of this and all earlier operations, and before the
/// returns of this and all later ones. So a forward pass finds the lower bounds, and a backward
/// pass finds the upper ones. A bound is an index into the timeline's sorted moments.
/// </summary>
internal sealed class TimelineOrder
{
    /// <summary>The points in their order. Neither bound ever decreases along this list.</summary>
    private readonly List<LinearizationPoint> _points = [];

    /// <summary>The number of leading points whose leftmost position is known.</summary>
    private int _placedCount;

    /// <summary>The number of placed points whose upper bound the layout has reached.</summary>
    private int _dueCount;

    public TimelineOrder(ClientTimeline timeline, IReadOnlyList<int> bars, List<TimelineMoment> moments)
    {
        var callByBar = new Dictionary<int, int>();
        var returnByBar = new Dictionary<int, int>();
        foreach (var (index, moment) in moments.Index())
        {
            if (!moment.IsReturn) callByBar[moment.Bar] = index;
            else if (!timeline.Bars[moment.Bar].GaveUp) returnByBar[moment.Bar] = index;
        }

        var orderedBars = bars.Where(bar => timeline.Bars[bar].Place is not null)
            .OrderBy(bar => timeline.Bars[bar].Place)
            .ThenBy(bar => bar);
        var latestCall = 0;
        foreach (var bar in orderedBars)
        {
            latestCall = Math.Max(latestCall, callByBar[bar]);
            _points.Add(new() { Bar = bar, LowerBound = latestCall });
        }

        var earliestReturn = int.MaxValue;
        foreach (var point in PointsFromLast)
        {
            if (returnByBar.TryGetValue(point.Bar, out var ownReturn))
                earliestReturn = Math.Min(earliestReturn, ownReturn);
            point.UpperBound = earliestReturn;
            if (earliestReturn != int.MaxValue) point.LimitingBar = moments[earliestReturn].Bar;
        }
    }

    public IEnumerable<LinearizationPoint> PointsFromLast => Enumerable.Reverse(_points);

    /// <summary>The leftmost position of the last point placed; null before the first.</summary>
    public double? LastPointX => _placedCount > 0 ? _points[_placedCount - 1].MinX : null;

    /// <summary>
    /// The leftmost position of the last point that must lie before a moment; null if none must.
    /// The caller asks for the moments from left to right.
    /// </summary>
    public double? FindLastPointBefore(int moment)
    {
        while (_dueCount < _placedCount && _points[_dueCount].UpperBound <= moment) _dueCount++;
        return _dueCount > 0 ? _points[_dueCount - 1].MinX : null;
    }

    /// <summary>Gives all points that may follow this moment their leftmost positions.</summary>
    public void PlacePointsAfter(int moment, double minX, double spacing)
    {
        while (_placedCount < _points.Count && _points[_placedCount].LowerBound <= moment)
        {
            _points[_placedCount].MinX = LastPointX is { } previousX ? Math.Max(previousX + spacing, minX) : minX;
            _placedCount++;
        }
    }

    /// <summary>The instant at which one operation takes effect.</summary>
    public sealed class LinearizationPoint
    {
        /// <summary>The index of the operation's bar.</summary>
        public required int Bar { get; init; }

        /// <summary>The call after which the point must lie.</summary>
        public required int LowerBound { get; init; }

        /// <summary>The return before which it must lie, or <see cref="int.MaxValue"/>.</summary>
        public int UpperBound { get; set; }

        /// <summary>The bar whose return is the upper bound; null if there is none.</summary>
        public int? LimitingBar { get; set; }

        /// <summary>The point's leftmost possible position, in pixels.</summary>
        public double MinX { get; set; }
    }
}
