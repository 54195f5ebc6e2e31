using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// Draws crashes and partitions as shaded bands on their nodes' lanes. A fault's label stays at its
/// own band, because in any other place it would seem to describe another node.
/// </summary>
internal sealed partial class SpaceTimeSvg
{
    private XElement DrawShading()
    {
        var group = Svg.Group("wb-st-shading");
        foreach (var fault in _window.StateSpans.Where(span => span.IsFault))
        {
            foreach (var x in ListLaneXs(fault)) group.Add(ShadeLane(fault, x));
        }

        return group;
    }

    private XElement ShadeLane(StateSpan fault, double x)
    {
        var isCrash = fault.Kind == StateSpanKind.Crashed;
        var (left, right) = FindBandEdges(x, halfWidth: isCrash ? 13 : _laneSpacing / 2);
        var top = YAt(fault.From);

        var rect = Svg.Rect(isCrash ? "wb-st-dead" : "wb-st-apart", left, top, right - left, BottomOf(fault) - top);
        rect.Add(Svg.Title(SpaceTimeAlt.DescribeSpan(fault)));
        return rect;
    }

    private (double Left, double Right) FindBandEdges(double laneX, double halfWidth) =>
        (Math.Max(_firstLaneX - 30, laneX - halfWidth), Math.Min(LanesRight, laneX + halfWidth));

    private XElement DrawFaultLabels()
    {
        var group = Svg.Group("wb-st-faults");
        foreach (var span in _window.StateSpans)
        {
            if (span.Kind == StateSpanKind.Crashed) group.Add(LabelCrash(span));
            else if (span.Kind == StateSpanKind.Partitioned) group.Add(LabelPartition(span));
        }

        group.Add(_window.Marks.Where(mark => FindBandOf(mark) is not null).Select(DrawMark));
        return group;
    }

    /// <summary>A crash that began before the window is named at the window's top.</summary>
    private IEnumerable<XElement?> LabelCrash(StateSpan crash)
    {
        var y = YAt(crash.From);
        var beginsInWindow = crash.From >= _window.From;
        var defaultLabel = beginsInWindow ? "crash" : "down";
        var label = crash.Label.Length > 0 ? crash.Label : defaultLabel;
        foreach (var x in ListLaneXs(crash))
        {
            if (beginsInWindow) yield return DrawCross(x, y, size: 6);
            yield return DrawLabelBeside(x, y, label, "wb-st-alarm", isRequired: true);
            if (crash.To is not { } restartTime || restartTime > _window.To) continue;

            // The sign of a quick restart must not cover the cross.
            var restartY = Math.Max(YAt(restartTime), y + LineHeight);
            yield return DrawRestartSign(x, restartY);
            yield return DrawLabelBeside(x, restartY, "restart", "wb-st-bold", isRequired: true);
        }
    }

    private XElement? LabelPartition(StateSpan partition)
    {
        if (!ListLaneXs(partition).Any() || partition.To == _window.From) return null;

        var label = partition.Label;
        if (label.Length == 0 && partition.From < _window.From) label = "cut off";
        return DrawBandLabel(partition, label, "wb-st-bold", YAt(partition.From), BottomOf(partition));
    }

    /// <summary>The drawn partition that a mark begins or ends; null for any other mark.</summary>
    private StateSpan? FindBandOf(Mark mark)
    {
        if (mark.Node is not null) return null;
        var bands = _window.StateSpans.Where(span => span.Kind == StateSpanKind.Partitioned && ListLaneXs(span).Any());
        return mark.Kind switch
        {
            MarkKind.Fault => bands.FirstOrDefault(band => band.From == mark.At && IsAbout(mark, band)),
            MarkKind.Repair => bands.FirstOrDefault(band => band.To == mark.At),
            _ => null,
        };

        static bool IsAbout(Mark mark, StateSpan band) => mark.Label.Split(' ', ',').Intersect(band.Nodes).Any();
    }

    /// <summary>A band's start is named inside it, and its end right below it.</summary>
    private XElement? LabelEdgeOfBand(StateSpan band, Mark mark, string cssClass)
    {
        var y = YAt(mark.At);
        if (mark.Kind == MarkKind.Fault) return DrawBandLabel(band, mark.Label, cssClass, y, BottomOf(band));

        // If the next partition begins at once, the network is never whole.
        var isReplaced = _window.StateSpans.Any(span => span.Kind == StateSpanKind.Partitioned && span.From == mark.At);
        return isReplaced ? null : DrawBandLabel(band, mark.Label, cssClass, y, y + 3 * LineHeight);
    }

    /// <summary>Draws a text in a band's columns, as little below the top as it can.</summary>
    private XElement? DrawBandLabel(StateSpan band, string text, string cssClass, double top, double bottom)
    {
        const double minWidth = 110;
        const int maxRowsDown = 3;

        // A band may have several parts. The label goes into the first.
        var lanes = _window.Nodes.SkipWhile(node => !band.Nodes.Contains(node)).TakeWhile(band.Nodes.Contains);
        var laneXs = lanes.Select(node => _laneXByNode[node]).ToList();
        var bandLeft = FindBandEdges(laneXs[0], _laneSpacing / 2).Left;
        var bandRight = FindBandEdges(laneXs[^1], _laneSpacing / 2).Right;

        var lines = WrapToWidth(text, Math.Max(minWidth, bandRight - bandLeft), Svg.BoldCharacterWidth);
        if (lines.Count == 0) return null;
        var width = lines.Max(line => line.Length) * Svg.BoldCharacterWidth;
        var height = lines.Count * LineHeight;

        var leftEdges = laneXs.SelectMany(x => ListLeftEdgesBeside(x, width, distances: [10, 19]))
            .Where(left => left + width / 2 > bandLeft && left + width / 2 < bandRight)
            .Append((bandLeft + bandRight - width) / 2)
            .ToList();
        var tops = Enumerable.Range(0, maxRowsDown + 1)
            .Select(row => top + 2 + row * LineHeight)
            .Where((y, row) => row == 0 || y + height <= bottom);
        var candidates = tops.SelectMany(y => leftEdges.Select(left => KeepInside(new(left, y, width, height))))
            .ToList();

        var box = TryPlaceLabel(candidates) ?? candidates[0];
        _labels.Reserve(box);
        var centerX = box.Left + width / 2;
        return Svg.Group("wb-st-lines",
            lines.Select((line, row) => Svg.Text(cssClass, centerX, box.Top + 12 + row * LineHeight, line, "middle")));
    }

    /// <summary>The sign for a restart: a circular arrow.</summary>
    private static XElement DrawRestartSign(double x, double y) => Svg.Path("wb-st-again",
        $"M{x + 5} {y - 2}A5.5 5.5 0 1 0 {x + 5} {y + 3}M{x + 5.5} {y - 6.5}L{x + 5.5} {y - 1.5}L{x + 0.5} {y - 1.5}");
}
