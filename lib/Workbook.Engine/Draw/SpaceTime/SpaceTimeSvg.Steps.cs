using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>
/// A stepwise diagram spaces events by their labels, and not by time. A message arrives, the node's
/// notes and state changes (its remarks) follow on its line, and its own messages leave below them.
/// Each label is a tile: a small box with text.
/// </summary>
internal sealed partial class SpaceTimeSvg
{
    private const double RemarkGap = 10;
    private const double MinMessageWidth = 125;
    private const double MaxMessageWidth = 300;
    private const char NoBreakSpace = '\u00A0';

    private (double Above, double Below) MeasureRoomAt(TimeSpan time) =>
        (MeasureRoomAbove(time), MeasureRoomBelow(time));

    /// <summary>The greatest height that any event at this time needs above itself.</summary>
    private double MeasureRoomAbove(TimeSpan time)
    {
        var hasSend = _window.Arrows.Any(arrow => arrow.Sent == time);
        var hasStateChange = _window.StateSpans.Any(span => span.From == time || span.To == time);
        var height = hasSend || hasStateChange ? 20.0 : 0;

        foreach (var arrow in _window.Arrows.Where(arrow => arrow.Ended == time && !HasNoDuration(arrow)))
        {
            var extraHeight = CouldLookForwarded(arrow) ? 30 : 0;
            height = Math.Max(height, MinHeightOf(arrow) + extraHeight);
        }

        foreach (var mark in _window.Marks.Where(mark => mark.At == time))
            height = Math.Max(height, IsRemark(mark) ? 8 : 26);
        return height;
    }

    private double MeasureRoomBelow(TimeSpan time)
    {
        var remarksHeight = _window.Nodes.Select(node => MeasureRemarksHeight(node, time)).DefaultIfEmpty().Max();
        var instantArrows = _window.Arrows.Where(arrow => arrow.Sent == time && HasNoDuration(arrow));
        return remarksHeight + instantArrows.Select(MinHeightOf).DefaultIfEmpty().Max();
    }

    /// <summary>Whether a stepwise diagram has no later step at which the arrow can end.</summary>
    private bool HasNoDuration(Arrow arrow) =>
        _diagram.IsStepwise && (arrow.Ended is null || arrow.Ended == arrow.Sent);

    private bool IsRemark(Mark mark) =>
        _diagram.IsStepwise && mark is { Node: not null, Kind: MarkKind.Note or MarkKind.Change };

    /// <summary>A short arrow must fall further, or its tile would hide its head.</summary>
    private double MinHeightOf(Arrow arrow)
    {
        var tile = MeasureTile(WrapLabel(arrow));
        var roomForEnds = HasNoDuration(arrow) ? 60 : 36;
        var isShort = tile.Width > WidthOf(arrow) - roomForEnds;
        return tile.Height + (isShort ? 26 : 9);
    }

    /// <summary>
    /// Whether a message that was sent with this one ends earlier, on the lane halfway along it.
    /// With equal steps, the two would look like one message that was forwarded.
    /// </summary>
    private bool CouldLookForwarded(Arrow arrow)
    {
        var midpointX = (_laneXByNode[arrow.From] + _laneXByNode[arrow.To]) / 2;
        return ListArrowsSentWith(arrow)
            .Where(other => (other.Ended ?? other.Sent) < arrow.Ended)
            .Any(other => Math.Abs(_laneXByNode[other.To] - midpointX) < 0.5);
    }

    /// <summary>All arrows with the same sender and the same start, including this one.</summary>
    private IEnumerable<Arrow> ListArrowsSentWith(Arrow arrow) =>
        _window.Arrows.Where(other => other.From == arrow.From && other.Sent == arrow.Sent);

    private double WidthOf(Arrow arrow) => Math.Abs(_laneXByNode[arrow.To] - _laneXByNode[arrow.From]);

    private double MeasureRemarksHeight(string node, TimeSpan time) => _window.Marks
        .Where(mark => IsRemark(mark) && mark.Node == node && mark.At == time)
        .Sum(remark => MeasureTile(WrapLabel(remark)).Height + RemarkGap);

    private List<string> WrapLabel(Mark remark) => WrapToWidth(remark.Label, _isNarrow ? 170 : 230);

    /// <summary>A long <c>Name(a, b)</c> has its name on top, and breaks between fields.</summary>
    private List<string> WrapLabel(Arrow arrow)
    {
        var label = arrow.Label;
        var maxWidth = Math.Clamp(WidthOf(arrow) - 50, MinMessageWidth, MaxMessageWidth);
        var parenthesisIndex = label.IndexOf('(');
        var isRecord = parenthesisIndex >= 0 && label.EndsWith(')');
        if (!isRecord || MeasureWidth(label) <= maxWidth) return WrapToWidth(label, maxWidth);

        var name = label[..parenthesisIndex];
        var fields = label[(parenthesisIndex + 1)..^1];
        var fieldsWidth = Math.Clamp(MeasureWidth(fields) / 2, maxWidth, MaxMessageWidth);
        var unbreakableFields = string.Join(", ", fields.Split(", ").Select(KeepOnOneLine));
        return [TruncateToWidth(name, MaxMessageWidth), .. WrapToWidth(unbreakableFields, fieldsWidth)];

        string KeepOnOneLine(string field) =>
            MeasureWidth($"{field},") < fieldsWidth ? field.Replace(' ', NoBreakSpace) : field;
    }

    private XElement? DrawMessageTile(DrawnArrow drawnArrow)
    {
        var (arrow, start, end, lineId) = drawnArrow;
        var lines = WrapLabel(arrow);
        var (width, height) = MeasureTile(lines);
        double[] sharesOfArrow = [0.5, 0.6, 0.4, 0.7, 0.3, 0.78, 0.22, 0.86, 0.14];
        var candidates = sharesOfArrow
            .Select(share => start.MoveTowards(end, share))
            .Select(center => KeepInside(new(center.X - width / 2, center.Y - height / 2, width, height)))
            .ToList();

        var isRequired = IsThick(arrow.Accent) || IsMainCopy(arrow);
        if (!isRequired) candidates.RemoveAll(candidate => _lines.CountLinesThrough(candidate, lineId) > 0);
        var place = isRequired ? PlaceRequiredLabel(candidates, lineId) : TryPlaceLabel(candidates, lineId);
        if (place is not { } box) return null;

        var tile = DrawTile(lines, box, arrow.Fate == ArrowFate.Received ? "wb-st-arrived" : "wb-st-open");
        var cssClass = WithAccentClass("wb-st-letter", arrow.Accent);
        return Svg.Group(cssClass, Svg.Hue(arrow.Hue), new XAttribute("data-label", lineId), tile);
    }

    /// <summary>A message to several nodes needs a tile on only one of its arrows.</summary>
    private bool IsMainCopy(Arrow arrow)
    {
        var copies = ListArrowsSentWith(arrow).Where(other => other.Label == arrow.Label).ToList();
        var mainCopy = copies.Find(copy => !HasNoDuration(copy)) ?? copies[0];
        return arrow == mainCopy;
    }

    private List<XElement> DrawRemarks()
    {
        var tiles = new List<XElement>();
        var rulerWidth = _isNarrow ? 0 : 64;
        foreach (var remarks in _window.Marks.Where(IsRemark).GroupBy(mark => (mark.Node, mark.At)))
        {
            var top = YAt(remarks.Key.At) + 6;
            foreach (var remark in remarks)
            {
                var lines = WrapLabel(remark);
                var (width, height) = MeasureTile(lines);
                var left = Math.Max(_laneXByNode[remark.Node!] - width / 2, rulerWidth);
                var box = KeepInside(new(left, top, width, height));
                _labels.Reserve(box);

                var tooltip = Svg.Title(SpaceTimeAlt.Of(remark));
                var tile = DrawTile(lines, box, IsThick(remark.Accent) ? "wb-st-firm" : "wb-st-words");
                tiles.Add(Svg.Group(WithAccentClass("wb-st-hit", remark.Accent), tooltip, tile));
                top += height + RemarkGap;
            }
        }

        return tiles;
    }

    private static (double Width, double Height) MeasureTile(List<string> lines)
    {
        var textWidth = lines.Select(MeasureWidth).DefaultIfEmpty().Max();
        return (textWidth + 14, lines.Count * LineHeight + 6);
    }

    private static IEnumerable<XElement> DrawTile(List<string> lines, LabelSpace.Box box, string cssClass)
    {
        yield return Svg.Rect($"wb-st-tile {cssClass}", box.Left, box.Top, box.Width, box.Height);

        var centerX = box.Left + box.Width / 2;
        foreach (var (index, line) in lines.Index())
            yield return Svg.Text("wb-st-said", centerX, box.Top + (index + 1) * LineHeight, line, "middle");
    }
}
