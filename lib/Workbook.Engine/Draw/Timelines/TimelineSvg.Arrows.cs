using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws the ordering constraints: solid gray for time, and dashed red for values. Each arrow has a
/// number, so that a text can explain it.
/// </summary>
internal sealed partial class TimelineSvg
{
    /// <summary>Arrows that come closer than this are hard to tell apart.</summary>
    private const double MinArrowDistance = 16;

    /// <summary>
    /// The points along a bar at which an arrow may begin or end, as shares of its width.
    /// </summary>
    private static readonly double[] Ports = [0.2, 0.5, 0.8];

    private readonly record struct Curve(double X1, double Y1, double ControlX, double ControlY, double X2, double Y2)
    {
        public (double X, double Y) PointAt(double t) => (
            (1 - t) * (1 - t) * X1 + 2 * t * (1 - t) * ControlX + t * t * X2,
            (1 - t) * (1 - t) * Y1 + 2 * t * (1 - t) * ControlY + t * t * Y2);

        public IEnumerable<(double X, double Y)> SamplePoints(int steps)
        {
            for (var step = 0; step <= steps; step++) yield return PointAt((double)step / steps);
        }
    }

    private XElement DrawArrows()
    {
        var lines = new List<object?>();
        var numbers = new List<object?>();
        var drawn = new List<(double X, double Y)>();
        foreach (var arrow in _window.Arrows)
        {
            var curve = ListRoutes(arrow).MinBy(route => ComputeCost(route, drawn));
            drawn.AddRange(curve.SamplePoints(20));
            var line = CssClassOf(arrow.Kind);
            lines.Add(Svg.Group(
                "wb-tl-arrow",
                Svg.Title(TimelineAlt.Of(_timeline, arrow)),
                Svg.Path(line, $"M{curve.X1} {curve.Y1}Q{curve.ControlX} {curve.ControlY} {curve.X2} {curve.Y2}"),
                DrawArrowHead(curve, line)));
            var (x, y) = ((double[])[0.5, 0.4, 0.6, 0.3, 0.7]).Select(curve.PointAt)
                .FirstOrDefault(at => _labels.TryReserve(new(at.X - 9, at.Y - 9, 18, 18)), curve.PointAt(0.5));
            var number = _timeline.Arrows.TakeWhile(other => other != arrow).Count() + 1;
            numbers.Add(Svg.Group($"{line}-step", DrawBadge(x, y, number)));
        }

        return Svg.Group("wb-tl-arrows", lines, numbers);
    }

    private static string CssClassOf(TimelineArrowKind kind) => kind == TimelineArrowKind.Time ? "wb-tl-time" : "wb-tl-value";

    /// <summary>
    /// The ways that an arrow may take: in a bow above or below its own row, straight or bent to
    /// the facing edge of a bar in another row, or round a corner into that bar's end.
    /// </summary>
    private IEnumerable<Curve> ListRoutes(TimelineArrow arrow)
    {
        var from = EdgesOf(arrow.From);
        var to = EdgesOf(arrow.To);
        var y1 = CenterYOf(arrow.From);
        var y2 = CenterYOf(arrow.To);
        var half = BarHeight / 2;
        var side = Math.Sign(y2 - y1);
        foreach (var x1 in Ports.Select(share => from.Left + share * (from.Right - from.Left)))
        {
            if (side != 0 && (x1 < to.Left - 24 || x1 > to.Right + 24))
                yield return new(x1, y1 + side * half, x1, y2, x1 < to.Left ? to.Left : to.Right, y2);
            foreach (var x2 in Ports.Select(share => to.Left + share * (to.Right - to.Left)))
            {
                var middle = (x1 + x2) / 2;
                if (side == 0)
                {
                    yield return new(x1, y1 - half, middle, y1 - half - 48, x2, y1 - half);
                    yield return new(x1, y1 + half, middle, y1 + half + 48, x2, y1 + half);
                    continue;
                }

                foreach (var swing in (double[])[0, 50, -50, 130, -130])
                    yield return new(x1, y1 + side * half, middle + swing, (y1 + y2) / 2, x2, y2 - side * half);
            }
        }
    }

    /// <summary>A short way is best, unless it meets a bar, another arrow or the edge.</summary>
    private double ComputeCost(Curve route, List<(double X, double Y)> drawn)
    {
        var points = route.SamplePoints(20).ToList();
        var length = points.Zip(points.Skip(1), (from, to) => double.Hypot(to.X - from.X, to.Y - from.Y)).Sum();
        return length
            + 200 * points[1..^1].Count(point => point.X < _barsLeft || point.X > _width - Margin || IsOnBar(point))
            + 40 * points.Count(point => drawn.Exists(
                other => Math.Abs(other.X - point.X) < MinArrowDistance && Math.Abs(other.Y - point.Y) < MinArrowDistance));

        bool IsOnBar((double X, double Y) point) => _window.Bars.Any(bar =>
            Math.Abs(CenterYOf(bar) - point.Y) < BarHeight / 2 + 1 && point.X > EdgesOf(bar).Left - 2 && point.X < EdgesOf(bar).Right + 2);
    }

    private static XElement DrawArrowHead(Curve curve, string line)
    {
        var dx = curve.X2 - curve.ControlX;
        var dy = curve.Y2 - curve.ControlY;
        var length = Math.Max(1e-6, Math.Sqrt(dx * dx + dy * dy));
        (dx, dy) = (dx / length, dy / length);
        var x = curve.X2;
        var y = curve.Y2;
        return Svg.Path(
            $"{line}-head",
            $"M{x} {y}L{x - 9 * dx + 4.5 * dy} {y - 9 * dy - 4.5 * dx}L{x - 9 * dx - 4.5 * dy} {y - 9 * dy + 4.5 * dx}Z");
    }
}
