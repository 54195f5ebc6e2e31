using System.Xml.Linq;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Draw;

/// <summary>The messages.</summary>
internal sealed partial class SpaceTimeSvg
{
    /// <summary>
    /// A message that does not arrive stops at this share of the last gap between lanes.
    /// </summary>
    private const double LostArrowReach = 0.55;

    /// <summary>
    /// Labels wait here until all arrows are drawn, each with the number of its arrow's line.
    /// </summary>
    private readonly List<(Arrow Arrow, Point Start, Point End, int Line)> _waiting = [];

    private readonly LineSpace _lines = new();

    private XElement DrawArrows() => Svg.Group("wb-st-arrows", _window.Arrows.Select(arrow =>
        arrow.From == arrow.To ? DrawLoop(arrow) : DrawArrow(arrow)));

    private XElement DrawArrow(Arrow arrow)
    {
        var (start, end) = FindEndpoints(arrow);
        var isLost = arrow.Fate is ArrowFate.LostAtReceiver or ArrowFate.LostInFlight;
        var isWhole = arrow.Fate == ArrowFate.Received && arrow.Ended <= _window.To;
        var flight = Svg.Group(WithAccentClass("wb-st-hit", arrow.Accent), Svg.Hue(arrow.Hue),
            Svg.Title(SpaceTimeAlt.Of(arrow)),
            Svg.Line("wb-st-aim", start.X, start.Y, end.X, end.Y),
            Svg.Line(isWhole ? "wb-st-arrow" : "wb-st-lost", start.X, start.Y, end.X, end.Y));
        if (isWhole) flight.Add(DrawArrowHead(start, end));
        if (isLost && (arrow.Ended ?? arrow.Sent) <= _window.To)
        {
            flight.Add(DrawCross(end.X, end.Y, 4.5));
            _labels.Reserve(new(end.X - 4.5, end.Y - 4.5, 9, 9));
        }

        if (_diagram.IsStepwise) _labels.Reserve(new(end.X - 7, end.Y - 6, 14, 10));
        var line = _lines.Add(start, end);
        flight.Add(new XAttribute("data-arrow", line));
        _waiting.Add((arrow, start, end, line));
        return flight;
    }

    /// <summary>
    /// From lane to lane; a lost message ends shortly before its receiver, so that it is clear who
    /// misses it. One that leaves the window ends at its edge.
    /// </summary>
    private (Point Start, Point End) FindEndpoints(Arrow arrow)
    {
        var from = _laneXByNode[arrow.From];
        var to = _laneXByNode[arrow.To];
        var away = Math.Sign(to - from);
        var start = new Point(from + 5 * away, YAt(arrow.Sent) + MeasureRemarksHeight(arrow.From, arrow.Sent));
        var ended = arrow.Ended ?? (arrow.Fate == ArrowFate.InFlight ? _window.To : arrow.Sent + ComputeMedianLatency() * LostArrowReach);
        var reach = arrow.Fate switch
        {
            ArrowFate.Received => to - 5 * away,
            ArrowFate.LostAtReceiver => to - 14 * away,
            _ => to - away * _laneSpacing * (1 - LostArrowReach),
        };
        if (HasNoDuration(arrow)) return (start, new(to - 20 * away, start.Y + MinHeightOf(arrow)));
        var end = new Point(reach, YAt(ended));
        if (ended > _window.To && ended > arrow.Sent)
            end =
                new Point(start.X + (reach - start.X) * ((_window.To - arrow.Sent) / (ended - arrow.Sent)), Bottom - 4);
        if (arrow.Sent < _window.From && ended > arrow.Sent)
            start = new Point(end.X + (start.X - end.X) * ((ended - _window.From) / (ended - arrow.Sent)), _top);
        return (start, end);
    }

    /// <summary>The median flight time, for messages whose end is unknown.</summary>
    private TimeSpan ComputeMedianLatency()
    {
        var latencies = _window.Arrows.Where(arrow => arrow.Fate == ArrowFate.Received)
            .Select(arrow => arrow.Ended!.Value - arrow.Sent)
            .Order()
            .ToList();
        return latencies.Count > 0 ? latencies[latencies.Count / 2] : TimeSpan.Zero;
    }

    private static XElement DrawArrowHead(Point start, Point end) => Svg.ArrowHead("wb-st-head", start, end, 8);

    /// <summary>A message of a node to itself: a small bow to the right of its line.</summary>
    private XElement DrawLoop(Arrow arrow)
    {
        var x = _laneXByNode[arrow.From];
        var from = YAt(arrow.Sent);
        var to = YAt(arrow.Ended ?? arrow.Sent);
        var start = new Point(x + 5, from);
        var end = new Point(x + 5, Math.Max(to, from + 14));
        return Svg.Group(WithAccentClass("wb-st-hit", arrow.Accent), Svg.Hue(arrow.Hue),
            Svg.Title(SpaceTimeAlt.Of(arrow)),
            Svg.Path(arrow.Fate == ArrowFate.Received ? "wb-st-arrow" : "wb-st-lost",
                $"M{start.X} {start.Y}C{x + 34} {start.Y} {x + 34} {end.Y} {end.X} {end.Y}"),
            arrow.Fate == ArrowFate.Received ? DrawArrowHead(new(x + 20, end.Y - 3), end) : DrawCross(end.X + 8, end.Y, 4.5),
            DrawLabelBeside(x + 22, (start.Y + end.Y) / 2, arrow.Label, "wb-st-label", IsThick(arrow.Accent)));
    }

    /// <summary>Labels lie over all arrows, so that no line runs through a word.</summary>
    private XElement DrawArrowLabels(bool thick)
    {
        var texts = new List<object?>();
        // A tile lies on its arrow, so those with the least choice go first.
        var waiting = _waiting.OrderBy(flight => _diagram.IsStepwise ? flight.End.Y - flight.Start.Y : 0);
        foreach (var (arrow, start, end, line) in waiting)
        {
            if (arrow.Label.Length == 0 || IsThick(arrow.Accent) != thick) continue;
            if (_diagram.IsStepwise)
            {
                texts.Add(DrawMessageTile(arrow, start, end, line));
                continue;
            }

            var text = TruncateToWidth(arrow.Label, thick ? _width - 40 : Math.Max(MaxLabelWidth, Math.Abs(end.X - start.X) - 10));
            var wide = text.Length * (thick ? Svg.BoldCharacterWidth : Svg.Character);
            var places = ListLabelCandidates(start, end, wide, clear: arrow.Fate == ArrowFate.Received ? 0 : 5).Select(KeepInside);
            if ((thick ? PlaceRequiredLabel([.. places], line) : TryPlaceLabel(places, line)) is not { } box)
            {
                _omittedLabelCount++;
                continue;
            }

            var label =
                Svg.Text(WithAccentClass("wb-st-label", arrow.Accent), box.Left + box.Width / 2, box.Top + 10, text, "middle");
            label.Add(new XAttribute("data-label", line));
            texts.Add(label);
        }

        return Svg.Group("wb-st-labels", texts);
    }

    private LabelSpace.Box KeepInside(LabelSpace.Box box) =>
        box with { Left = Math.Max(2, Math.Min(box.Left, _width - 2 - box.Width)) };

    /// <summary>
    /// Places a text that must not be left out: further away, or at worst on another.
    /// </summary>
    private LabelSpace.Box PlaceRequiredLabel(List<LabelSpace.Box> places, int line = -1) => TryPlaceLabel(places, line)
        ?? TryPlaceLabel(from rows in (int[])[2, -2, 4, -4, 6, -6]
                 from box in places
                 let top = box.Top + rows * LineHeight
                 where top > _top - 8 && top + box.Height < Bottom + 8
                 select box with { Top = top }, line)
        ?? places[0];

    /// <summary>
    /// Takes the first free place that no line crosses, or else the free place with the fewest
    /// crossings.
    /// </summary>
    private LabelSpace.Box? TryPlaceLabel(IEnumerable<LabelSpace.Box> places, int line)
    {
        var crossed = new List<(LabelSpace.Box Box, double Cost)>();
        foreach (var box in places.Where(box => box.Left >= 0 && box.Left + box.Width <= _width))
        {
            var cost = ComputeCrossingCost(box, line);
            if (cost == 0 && _labels.TryReserve(box)) return box;
            if (cost > 0) crossed.Add((box, cost + 0.05 * crossed.Count));
        }

        foreach (var (box, _) in crossed.OrderBy(place => place.Cost))
        {
            if (_labels.TryReserve(box)) return box;
        }

        return null;
    }

    /// <summary>
    /// The candidate places for an arrow's label: above or below a flat arrow, and beside a steep
    /// one. The receiver's end comes first, because messages that were sent together have spread
    /// out there. A lost message needs more room for its cross.
    /// </summary>
    private IEnumerable<LabelSpace.Box> ListLabelCandidates(Point start, Point end, double wide, double clear)
    {
        var across = Math.Abs(end.X - start.X);
        var down = Math.Abs(end.Y - start.Y);
        var slope = down / Math.Max(1, across);
        var half = wide / 2 + 2;
        var low = LineHeight / 2;
        var isFlat = low + slope * half < 24;
        var rises = (end.Y < start.Y) == (end.X > start.X);
        var gap = Math.Min(1, _laneSpacing / Math.Max(1, across));
        double[] within = [0.5, 0.35, 0.65, 0.25, 0.75];
        var gaps = Enumerable.Range(0, Math.Max(1, (int)Math.Round(1 / gap))).Select(i => 1 - (i + 1) * gap);
        foreach (var from in gaps.OrderByDescending(from => Math.Abs(from + gap / 2 - 0.45)).Take(6))
        {
            foreach (var share in within.Select(share => Math.Clamp(from + share * gap, 0, 1)))
            {
                var at = start.MoveTowards(end, share);
                foreach (var side in (int[])[-1, 1])
                {
                    var (x, y) = isFlat ? (at.X, at.Y + side * (low + clear + slope * half))
                        : (at.X + (rises ? side : -side) * (half + clear + low / slope), at.Y);
                    yield return new(x - half, y - low, 2 * half, LineHeight);
                }
            }
        }
    }

    /// <summary>The cost of the lines through a place. A lane costs more than an arrow.</summary>
    private double ComputeCrossingCost(LabelSpace.Box box, int own = -1)
    {
        var first = (box.Left - 5 - _firstLaneX) / _laneSpacing;
        var last = (box.Left + box.Width + 5 - _firstLaneX) / _laneSpacing;
        var crossing = Math.Floor(Math.Min(last, _window.Nodes.Count - 1)) - Math.Ceiling(Math.Max(first, 0)) + 1;
        // A tile may hide a lane, but should not hide an arrow.
        return (_diagram.IsStepwise ? 0.2 : 4) * Math.Max(0, crossing) + _lines.CountLinesThrough(box, own);
    }
}
