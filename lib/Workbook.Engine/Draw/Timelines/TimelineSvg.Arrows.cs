using System.Xml.Linq;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Draw;

/// <summary>
/// Draws the ordering constraints: solid gray for time, and dashed red for values. Each arrow has a
/// number, so that a text can explain it. Routing is greedy: each arrow in turn tries a fixed set
/// of curves, and takes the cheapest.
/// </summary>
internal sealed partial class TimelineSvg
{
    /// <summary>Arrows that come closer than this are hard to tell apart.</summary>
    private const double MinArrowDistance = 16;

    /// <summary>
    /// The points along a bar at which an arrow may begin or end, as shares of its width.
    /// </summary>
    private static readonly double[] AnchorShares = [0.2, 0.5, 0.8];

    /// <summary>A quadratic Bézier curve.</summary>
    private readonly record struct Curve(Point Start, Point Control, Point End)
    {
        private const int SegmentCount = 20;

        public Point PointAt(double t) => new(
            (1 - t) * (1 - t) * Start.X + 2 * t * (1 - t) * Control.X + t * t * End.X,
            (1 - t) * (1 - t) * Start.Y + 2 * t * (1 - t) * Control.Y + t * t * End.Y);

        public IEnumerable<Point> SamplePoints()
        {
            for (var step = 0; step <= SegmentCount; step++) yield return PointAt((double)step / SegmentCount);
        }
    }

    private XElement DrawArrows()
    {
        var arrows = new List<XElement>();
        var badges = new List<XElement>();
        var occupiedPoints = new List<Point>();
        foreach (var arrow in _window.Arrows)
        {
            var curve = ListRoutes(arrow).MinBy(route => ComputeCost(route, occupiedPoints));
            occupiedPoints.AddRange(curve.SamplePoints());
            arrows.Add(DrawArrow(arrow, curve));

            var (x, y) = PlaceBadge(curve);
            var number = _timeline.Arrows.ToList().IndexOf(arrow) + 1;
            badges.Add(Svg.Group($"{CssClassOf(arrow.Kind)}-step", DrawBadge(x, y, number)));
        }

        return Svg.Group("wb-tl-arrows", arrows, badges);
    }

    private XElement DrawArrow(TimelineArrow arrow, Curve curve)
    {
        var (start, control, end) = curve;
        var cssClass = CssClassOf(arrow.Kind);
        return Svg.Group(
            "wb-tl-arrow",
            Svg.Title(TimelineAlt.Of(_timeline, arrow)),
            Svg.Path(cssClass, $"M{start.X} {start.Y}Q{control.X} {control.Y} {end.X} {end.Y}"),
            DrawArrowHead(curve, cssClass));
    }

    /// <summary>Reserves a free place near the curve's middle, or else takes the middle.</summary>
    private Point PlaceBadge(Curve curve)
    {
        double[] sharesOfCurve = [0.5, 0.4, 0.6, 0.3, 0.7];
        foreach (var center in sharesOfCurve.Select(curve.PointAt))
        {
            var box = new LabelSpace.Box(center.X - BadgeSize / 2, center.Y - BadgeSize / 2, BadgeSize, BadgeSize);
            if (_labels.TryReserve(box)) return center;
        }

        return curve.PointAt(0.5);
    }

    private static string CssClassOf(TimelineArrowKind kind) =>
        kind == TimelineArrowKind.Time ? "wb-tl-time" : "wb-tl-value";

    /// <summary>
    /// The curves that an arrow may take. If two cost the same, the earlier one wins.
    /// </summary>
    private IEnumerable<Curve> ListRoutes(TimelineArrow arrow) =>
        _rowByBar[arrow.From] == _rowByBar[arrow.To] ? ListRoutesWithinRow(arrow) : ListRoutesBetweenRows(arrow);

    /// <summary>The arcs above and below the row.</summary>
    private IEnumerable<Curve> ListRoutesWithinRow(TimelineArrow arrow)
    {
        const double bulge = 48;
        var top = TopOf(arrow.From);
        var bottom = BottomOf(arrow.From);
        foreach (var startX in ListAnchorXs(arrow.From))
        {
            foreach (var endX in ListAnchorXs(arrow.To))
            {
                var middleX = (startX + endX) / 2;
                yield return new Curve(new(startX, top), new(middleX, top - bulge), new(endX, top));
                yield return new Curve(new(startX, bottom), new(middleX, bottom + bulge), new(endX, bottom));
            }
        }
    }

    /// <summary>The curves around a corner into the target's end, or to its facing edge.</summary>
    private IEnumerable<Curve> ListRoutesBetweenRows(TimelineArrow arrow)
    {
        const double minCornerWidth = 24;
        double[] bulges = [0, 50, -50, 130, -130];
        var target = EdgesOf(arrow.To);
        var targetY = CenterYOf(arrow.To);
        var middleY = (CenterYOf(arrow.From) + targetY) / 2;
        var pointsDown = targetY > middleY;
        var startY = pointsDown ? BottomOf(arrow.From) : TopOf(arrow.From);
        var endY = pointsDown ? TopOf(arrow.To) : BottomOf(arrow.To);

        foreach (var startX in ListAnchorXs(arrow.From))
        {
            var start = new Point(startX, startY);
            var corner = new Point(startX, targetY);
            if (startX < target.Left - minCornerWidth)
                yield return new Curve(start, corner, new(target.Left, targetY));
            else if (startX > target.Right + minCornerWidth)
                yield return new Curve(start, corner, new(target.Right, targetY));

            foreach (var endX in ListAnchorXs(arrow.To))
            {
                var middleX = (startX + endX) / 2;
                foreach (var bulge in bulges)
                    yield return new Curve(start, new(middleX + bulge, middleY), new(endX, endY));
            }
        }
    }

    private IEnumerable<double> ListAnchorXs(int bar)
    {
        var (left, right) = EdgesOf(bar);
        return AnchorShares.Select(share => left + share * (right - left));
    }

    /// <summary>A short route is best, unless it meets a bar, another arrow or the edge.</summary>
    private double ComputeCost(Curve route, List<Point> occupiedPoints)
    {
        const int blockedPenalty = 200;
        const int crowdedPenalty = 40;
        var points = route.SamplePoints().ToList();
        var length = points.Zip(points.Skip(1), (from, to) => double.Hypot(to.X - from.X, to.Y - from.Y)).Sum();
        var blockedCount = points[1..^1].Count(IsBlocked);
        var crowdedCount = points.Count(point => occupiedPoints.Exists(other => AreClose(point, other)));
        return length + blockedPenalty * blockedCount + crowdedPenalty * crowdedCount;
    }

    private bool IsBlocked(Point point)
    {
        var isOutside = point.X < _barsLeft || point.X > _width - Margin;
        return isOutside || _window.Bars.Any(bar => IsOnBar(point, bar));
    }

    private bool IsOnBar(Point point, int bar)
    {
        var isInRow = Math.Abs(CenterYOf(bar) - point.Y) < BarHeight / 2 + 1;
        return isInRow && point.X > EdgesOf(bar).Left - 2 && point.X < EdgesOf(bar).Right + 2;
    }

    private static bool AreClose(Point point, Point other) =>
        Math.Abs(other.X - point.X) < MinArrowDistance && Math.Abs(other.Y - point.Y) < MinArrowDistance;

    private static XElement DrawArrowHead(Curve curve, string cssClass)
    {
        const double headLength = 9;
        const double halfWidth = 4.5;
        var tip = curve.End;
        var dx = tip.X - curve.Control.X;
        var dy = tip.Y - curve.Control.Y;
        var distance = Math.Max(1e-6, Math.Sqrt(dx * dx + dy * dy));
        var direction = new Point(dx / distance, dy / distance);

        var baseCenter = new Point(tip.X - headLength * direction.X, tip.Y - headLength * direction.Y);
        var left = new Point(baseCenter.X + halfWidth * direction.Y, baseCenter.Y - halfWidth * direction.X);
        var right = new Point(baseCenter.X - halfWidth * direction.Y, baseCenter.Y + halfWidth * direction.X);
        return Svg.Path($"{cssClass}-head", $"M{tip.X} {tip.Y}L{left.X} {left.Y}L{right.X} {right.Y}Z");
    }
}
