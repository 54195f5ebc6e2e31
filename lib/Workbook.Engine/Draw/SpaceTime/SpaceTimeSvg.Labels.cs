using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Places labels greedily. Each label offers candidate boxes, best first, and takes the free one
/// that the fewest lines cross. A placed label never moves, so important labels must come first.
/// </summary>
internal sealed partial class SpaceTimeSvg
{
    /// <summary>
    /// Draws a text of up to three lines to the right or left of a point. If there is no room, only
    /// a required text is drawn.
    /// </summary>
    private XElement? DrawLabelBeside(double x, double y, string text, string cssClass, bool isRequired = false)
    {
        var isRegularFont = cssClass is "wb-st-label" or "wb-st-soft";
        var characterWidth = isRegularFont ? Svg.CharacterWidth : Svg.BoldCharacterWidth;
        var roomOnWiderSide = Math.Max(x, _width - x) - 26;
        var lines = WrapToWidth(text, Math.Min(MaxLabelWidth, roomOnWiderSide), characterWidth);
        if (lines.Count == 0) return null;

        var width = lines.Max(line => line.Length) * characterWidth;
        var candidates = ListCandidatesBeside(x, y, width, height: lines.Count * LineHeight);
        var place = isRequired ? PlaceRequiredLabel([.. candidates]) : TryPlaceLabel(candidates);
        if (place is not { } box)
        {
            _omittedLabelCount++;
            return null;
        }

        var isOnRight = box.Left > x;
        var textX = isOnRight ? box.Left : box.Left + width;
        var anchor = isOnRight ? "start" : "end";
        var texts = lines
            .Select((line, index) => Svg.Text(cssClass, textX, box.Top + 12 + index * LineHeight, line, anchor))
            .ToList();
        return texts.Count == 1 ? texts[0] : Svg.Group("wb-st-lines", texts);
    }

    private IEnumerable<LabelSpace.Box> ListCandidatesBeside(double x, double y, double width, double height)
    {
        // The names of the nodes are right above and below the lanes.
        var minTop = _top - 6;
        var maxTop = Bottom + 7 - height;

        double[] centerYs = [y, y - LineHeight, y + LineHeight];
        foreach (var centerY in centerYs)
        {
            var top = Math.Max(minTop, Math.Min(centerY - height / 2, maxTop));
            foreach (var left in ListLeftEdgesBeside(x, width, distances: [10, 19, 29]))
            {
                if (left > 10 && left + width < _width - 10) yield return new(left, top, width, height);
            }
        }
    }

    /// <summary>At each distance, a label goes to the right of x, then to the left.</summary>
    private static IEnumerable<double> ListLeftEdgesBeside(double x, double width, double[] distances)
    {
        foreach (var distance in distances)
        {
            yield return x + distance;
            yield return x - distance - width;
        }
    }

    /// <summary>Moves a box sideways into the drawing.</summary>
    private LabelSpace.Box KeepInside(LabelSpace.Box box)
    {
        const double margin = 2;
        var maxLeft = _width - margin - box.Width;
        return box with { Left = Math.Max(margin, Math.Min(box.Left, maxLeft)) };
    }

    /// <summary>
    /// Places a label that must not be left out: further away if need be, or at worst on another.
    /// </summary>
    private LabelSpace.Box PlaceRequiredLabel(List<LabelSpace.Box> candidates, int? ownLineId = null) =>
        TryPlaceLabel(candidates, ownLineId)
        ?? TryPlaceLabel(ShiftUpAndDown(candidates), ownLineId)
        ?? candidates[0];

    private IEnumerable<LabelSpace.Box> ShiftUpAndDown(List<LabelSpace.Box> candidates)
    {
        int[] shiftsInLines = [2, -2, 4, -4, 6, -6];
        foreach (var shift in shiftsInLines)
        {
            foreach (var box in candidates)
            {
                var top = box.Top + shift * LineHeight;
                var isBesideLanes = top > _top - 8 && top + box.Height < Bottom + 8;
                if (isBesideLanes) yield return box with { Top = top };
            }
        }
    }

    /// <summary>
    /// Reserves the first free place that no line crosses, or else the free place with the fewest
    /// crossings. The label's own arrow does not count. Returns null if no place is free.
    /// </summary>
    private LabelSpace.Box? TryPlaceLabel(IEnumerable<LabelSpace.Box> candidates, int? ownLineId = null)
    {
        // Later candidates cost a little more.
        const double costPerRank = 0.05;
        var crossedPlaces = new List<(LabelSpace.Box Box, double Cost)>();
        foreach (var box in candidates.Where(box => box.Left >= 0 && box.Left + box.Width <= _width))
        {
            var cost = ComputeCrossingCost(box, ownLineId);
            if (cost > 0) crossedPlaces.Add((box, cost + costPerRank * crossedPlaces.Count));
            else if (_labels.TryReserve(box)) return box;
        }

        foreach (var (box, _) in crossedPlaces.OrderBy(place => place.Cost))
        {
            if (_labels.TryReserve(box)) return box;
        }

        return null;
    }

    /// <summary>The cost of the lanes and arrows through a box. An arrow costs 1.</summary>
    private double ComputeCrossingCost(LabelSpace.Box box, int? ownLineId)
    {
        const double clearance = 5;
        var leftInLanes = (box.Left - clearance - _firstLaneX) / _laneSpacing;
        var rightInLanes = (box.Left + box.Width + clearance - _firstLaneX) / _laneSpacing;
        var firstLane = Math.Ceiling(Math.Max(leftInLanes, 0));
        var lastLane = Math.Floor(Math.Min(rightInLanes, _window.Nodes.Count - 1));
        var laneCount = Math.Max(0, lastLane - firstLane + 1);

        // A stepwise diagram has tiles, which may hide a lane, but should not hide an arrow.
        var costPerLane = _diagram.IsStepwise ? 0.2 : 4;
        return costPerLane * laneCount + _lines.CountLinesThrough(box, ownLineId);
    }
}
