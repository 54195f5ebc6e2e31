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

    /// <summary>The radius of the cross that ends a lost message.</summary>
    private const double CrossRadius = 4.5;

    /// <summary>Arrows wait here for their labels until all of them are drawn.</summary>
    private readonly List<DrawnArrow> _drawnArrows = [];

    private readonly LineSpace _lines = new();

    private sealed record DrawnArrow(Arrow Arrow, Point Start, Point End, int LineId);

    private XElement DrawArrows()
    {
        var group = Svg.Group("wb-st-arrows");
        foreach (var arrow in _window.Arrows) group.Add(arrow.From == arrow.To ? DrawLoop(arrow) : DrawArrow(arrow));
        return group;
    }

    private XElement DrawArrow(Arrow arrow)
    {
        var (start, end) = FindEndpoints(arrow);
        var arrivesInWindow = arrow.Fate == ArrowFate.Received && arrow.Ended <= _window.To;
        var group = Svg.Group(WithAccentClass("wb-st-hit", arrow.Accent), Svg.Hue(arrow.Hue),
            Svg.Title(SpaceTimeAlt.Of(arrow)),
            Svg.Line("wb-st-aim", start.X, start.Y, end.X, end.Y),
            Svg.Line(arrivesInWindow ? "wb-st-arrow" : "wb-st-lost", start.X, start.Y, end.X, end.Y));

        if (arrivesInWindow) group.Add(DrawArrowHead(start, end));
        if (arrow.IsLost && (arrow.Ended ?? arrow.Sent) <= _window.To)
        {
            group.Add(DrawCross(end.X, end.Y, CrossRadius));
            _labels.Reserve(new(end.X - CrossRadius, end.Y - CrossRadius, 2 * CrossRadius, 2 * CrossRadius));
        }

        // A stepwise diagram puts its labels in opaque boxes (tiles), which must not hide an
        // arrow's head.
        if (_diagram.IsStepwise) _labels.Reserve(new(end.X - 7, end.Y - 6, Width: 14, Height: 10));

        var lineId = _lines.Add(start, end);
        group.Add(new XAttribute("data-arrow", lineId));
        _drawnArrows.Add(new(arrow, start, end, lineId));
        return group;
    }

    /// <summary>
    /// From lane to lane; a lost message ends shortly before its receiver, so that it is clear who
    /// misses it. One that leaves the window ends at its edge.
    /// </summary>
    private (Point Start, Point End) FindEndpoints(Arrow arrow)
    {
        var senderX = _laneXByNode[arrow.From];
        var receiverX = _laneXByNode[arrow.To];
        var direction = Math.Sign(receiverX - senderX);
        var start = new Point(senderX + 5 * direction, YAt(arrow.Sent) + MeasureRemarksHeight(arrow.From, arrow.Sent));

        // An arrow without a later end time gets a fixed drop, and stops just short of the
        // receiver.
        if (HasNoDuration(arrow)) return (start, new(receiverX - 20 * direction, start.Y + MinHeightOf(arrow)));

        var gapToReceiver = arrow.Fate switch
        {
            ArrowFate.Received => 5,
            ArrowFate.LostAtReceiver => 14,
            _ => _laneSpacing * (1 - LostArrowReach),
        };
        var endTime = arrow.Ended ?? EstimateEndTime(arrow);
        var end = new Point(receiverX - direction * gapToReceiver, YAt(endTime));
        if (endTime <= arrow.Sent) return (start, end);

        var duration = endTime - arrow.Sent;
        if (endTime > _window.To)
        {
            var visibleShare = (_window.To - arrow.Sent) / duration;
            end = start.MoveTowards(end, visibleShare) with { Y = Bottom - 4 };
        }

        if (arrow.Sent < _window.From)
        {
            var visibleShare = (endTime - _window.From) / duration;
            start = end.MoveTowards(start, visibleShare) with { Y = _top };
        }

        return (start, end);
    }

    private TimeSpan EstimateEndTime(Arrow arrow) =>
        arrow.Fate == ArrowFate.InFlight ? _window.To : arrow.Sent + ComputeMedianLatency() * LostArrowReach;

    /// <summary>The median flight time, for messages whose end is unknown.</summary>
    private TimeSpan ComputeMedianLatency()
    {
        var latencies = _window.Arrows.Where(arrow => arrow.Fate == ArrowFate.Received)
            .Select(arrow => arrow.Ended!.Value - arrow.Sent)
            .Order()
            .ToList();
        return latencies.Count > 0 ? latencies[latencies.Count / 2] : TimeSpan.Zero;
    }

    private static XElement DrawArrowHead(Point start, Point end) => Svg.ArrowHead("wb-st-head", start, end, size: 8);

    /// <summary>A node's message to itself is a small arc to the right of its line.</summary>
    private XElement DrawLoop(Arrow arrow)
    {
        const double minHeight = 14;
        var x = _laneXByNode[arrow.From];
        var start = new Point(x + 5, YAt(arrow.Sent));
        var end = start with { Y = Math.Max(YAt(arrow.Ended ?? arrow.Sent), start.Y + minHeight) };
        var isReceived = arrow.Fate == ArrowFate.Received;

        var arc = Svg.Path(isReceived ? "wb-st-arrow" : "wb-st-lost",
            $"M{start.X} {start.Y}C{x + 34} {start.Y} {x + 34} {end.Y} {end.X} {end.Y}");
        var tip = isReceived ? DrawArrowHead(new(x + 20, end.Y - 3), end) : DrawCross(end.X + 8, end.Y, CrossRadius);
        var middleY = (start.Y + end.Y) / 2;
        var label = DrawLabelBeside(x + 22, middleY, arrow.Label, "wb-st-label", isRequired: IsThick(arrow.Accent));
        var tooltip = Svg.Title(SpaceTimeAlt.Of(arrow));
        return Svg.Group(WithAccentClass("wb-st-hit", arrow.Accent), Svg.Hue(arrow.Hue), tooltip, arc, tip, label);
    }

    /// <summary>Labels lie over all arrows, so that no line runs through a word.</summary>
    private XElement DrawArrowLabels(bool ofThickArrows)
    {
        var arrows = _drawnArrows.Where(
            drawn => drawn.Arrow.Label.Length > 0 && IsThick(drawn.Arrow.Accent) == ofThickArrows);
        if (!_diagram.IsStepwise) return Svg.Group("wb-st-labels", arrows.Select(DrawArrowLabel));

        // A tile lies on its arrow. Flat arrows offer the fewest places, so they choose first.
        var flattestFirst = arrows.OrderBy(drawn => drawn.End.Y - drawn.Start.Y);
        return Svg.Group("wb-st-labels", flattestFirst.Select(DrawMessageTile));
    }

    private XElement? DrawArrowLabel(DrawnArrow drawnArrow)
    {
        var (arrow, start, end, lineId) = drawnArrow;
        var isThick = IsThick(arrow.Accent);
        var arrowWidth = Math.Abs(end.X - start.X);
        var maxWidth = isThick ? _width - 40 : Math.Max(MaxLabelWidth, arrowWidth - 10);
        var text = TruncateToWidth(arrow.Label, maxWidth);
        var width = text.Length * (isThick ? Svg.BoldCharacterWidth : Svg.CharacterWidth);

        // A lost message needs more room for its cross.
        var clearance = arrow.Fate == ArrowFate.Received ? 0 : 5;
        var candidates = ListLabelCandidates(start, end, width, clearance).Select(KeepInside);
        var place = isThick ? PlaceRequiredLabel([.. candidates], lineId) : TryPlaceLabel(candidates, lineId);
        if (place is not { } box)
        {
            _omittedLabelCount++;
            return null;
        }

        var cssClass = WithAccentClass("wb-st-label", arrow.Accent);
        var label = Svg.Text(cssClass, box.Left + box.Width / 2, box.Top + 10, text, "middle");
        label.Add(new XAttribute("data-label", lineId));
        return label;
    }

    /// <summary>The places above and below a flat arrow, or on both sides of a steep one.</summary>
    private IEnumerable<LabelSpace.Box> ListLabelCandidates(Point start, Point end, double width, double clearance)
    {
        const double maxVerticalOffset = 24;
        var arrowWidth = Math.Max(1, Math.Abs(end.X - start.X));
        var slope = Math.Abs(end.Y - start.Y) / arrowWidth;
        var halfWidth = width / 2 + 2;
        var halfHeight = LineHeight / 2;

        // The offset leads from the arrow to a label's center, so that the label's corner is clear.
        var isFlat = halfHeight + slope * halfWidth < maxVerticalOffset;
        var offsetX = isFlat ? 0 : halfWidth + clearance + halfHeight / slope;
        var offsetY = isFlat ? halfHeight + clearance + slope * halfWidth : 0;
        var risesToTheRight = end.X > start.X ? end.Y < start.Y : end.Y >= start.Y;
        if (!risesToTheRight) offsetX = -offsetX;

        int[] sides = [-1, 1];
        foreach (var share in ListLabelPositions(arrowWidth))
        {
            var anchor = start.MoveTowards(end, share);
            foreach (var side in sides)
            {
                var center = new Point(anchor.X + side * offsetX, anchor.Y + side * offsetY);
                yield return new(center.X - halfWidth, center.Y - halfHeight, 2 * halfWidth, LineHeight);
            }
        }
    }

    /// <summary>
    /// A few positions in each gap between two lanes, as shares of the arrow's length. The outer
    /// gaps come first, and the receiver's before the sender's, because messages that were sent
    /// together have spread out there.
    /// </summary>
    private IEnumerable<double> ListLabelPositions(double arrowWidth)
    {
        const int maxGaps = 6;

        // Gaps are ranked by their distance from this share of the arrow. It lies just before the
        // middle, so the receiver's side wins a tie.
        const double worstPosition = 0.45;
        double[] positionsInGap = [0.5, 0.35, 0.65, 0.25, 0.75];

        var gapShare = Math.Min(1, _laneSpacing / arrowWidth);
        var gapCount = Math.Max(1, (int)Math.Round(1 / gapShare));
        var gapStarts = Enumerable.Range(1, gapCount).Select(gapsFromEnd => 1 - gapsFromEnd * gapShare);
        var bestGapStarts = gapStarts.OrderByDescending(start => Math.Abs(start + gapShare / 2 - worstPosition));
        foreach (var gapStart in bestGapStarts.Take(maxGaps))
        {
            foreach (var position in positionsInGap) yield return Math.Clamp(gapStart + position * gapShare, 0, 1);
        }
    }
}
