using System.Xml.Linq;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Draw;

/// <summary>
/// A stepwise diagram reads like a handler: a message arrives, the node's remarks follow on its
/// line, and its own messages leave below them. Each message is a tile on its arrow.
/// </summary>
internal sealed partial class SpaceTimeSvg
{
    private (double Above, double Below) MeasureRoomAt(TimeSpan time)
    {
        var sent = _window.Arrows.Where(arrow => arrow.Sent == time).ToList();
        var above = _window.Arrows.Where(arrow => arrow.Ended == time && !HasNoDuration(arrow))
            .Select(arrow => MinHeightOf(arrow) + (IsInLineWithSibling(arrow) ? 30 : 0))
            .Concat(_window.Marks.Where(mark => mark.At == time).Select(mark => IsRemark(mark) ? 8.0 : 26))
            .Append(sent.Count > 0 || _window.StateSpans.Any(span => span.From == time || span.To == time) ? 20 : 0);
        var remarks = _window.Nodes.Select(node => MeasureRemarksHeight(node, time));
        return (above.Max(), remarks.Append(0).Max() + sent.Where(HasNoDuration).Select(MinHeightOf).Append(0).Max());
    }

    /// <summary>Whether a message has no moment at which it ends, apart from its start.</summary>
    private bool HasNoDuration(Arrow arrow) => _diagram.IsStepwise && (arrow.Ended ?? arrow.Sent) == arrow.Sent;

    private bool IsRemark(Mark mark) => _diagram.IsStepwise && mark is { Node: not null, Kind: <= MarkKind.Change };

    /// <summary>A short arrow must fall further, or its tile would hide its head.</summary>
    private double MinHeightOf(Arrow arrow) =>
        MeasureTile(WrapLabel(arrow)).Y + (MeasureTile(WrapLabel(arrow)).X > WidthOf(arrow) - (HasNoDuration(arrow) ? 60 : 36) ? 26 : 9);

    /// <summary>With equal steps, such a pair would look like one message, forwarded.</summary>
    private bool IsInLineWithSibling(Arrow arrow) => _window.Arrows.Any(other =>
        (other.From, other.Sent) == (arrow.From, arrow.Sent) && (other.Ended ?? other.Sent) < arrow.Ended
        && Math.Abs(2 * _laneXByNode[other.To] - _laneXByNode[arrow.From] - _laneXByNode[arrow.To]) < 1);

    private double WidthOf(Arrow arrow) => Math.Abs(_laneXByNode[arrow.To] - _laneXByNode[arrow.From]);

    /// <summary>The height of a node's remarks at one moment.</summary>
    private double MeasureRemarksHeight(string node, TimeSpan time) => _window.Marks
        .Where(mark => IsRemark(mark) && mark.Node == node && mark.At == time).Sum(mark => MeasureTile(WrapLabel(mark)).Y + 10);

    private List<string> WrapLabel(Mark remark) => WrapToWidth(remark.Label, _isNarrow ? 170 : 230);

    /// <summary>A long record has its name on top, and breaks between its fields.</summary>
    private List<string> WrapLabel(Arrow arrow)
    {
        var room = Math.Clamp(WidthOf(arrow) - 50, 125, 300);
        if (MeasureWidth(arrow.Label) <= room || arrow.Label.Split('(', 2) is not [var name, [.. var fields, ')']])
            return WrapToWidth(arrow.Label, room);
        room = Math.Clamp(MeasureWidth(fields) / 2, room, 300);
        var whole = fields.Split(", ").Select(field => MeasureWidth($"{field},") < room ? field.Replace(' ', '\u00A0') : field);
        return [TruncateToWidth(name, 300), .. WrapToWidth(string.Join(", ", whole), room)];
    }

    /// <summary>A message to several nodes needs room for only one of its tiles.</summary>
    private XElement? DrawMessageTile(Arrow arrow, Point start, Point end, int line)
    {
        var size = MeasureTile(WrapLabel(arrow));
        var places = (from share in (double[])[0.5, 0.6, 0.4, 0.7, 0.3, 0.78, 0.22, 0.86, 0.14]
                      let at = start.MoveTowards(end, share)
                      select KeepInside(new(at.X - size.X / 2, at.Y - size.Y / 2, size.X, size.Y))).ToList();
        var isCopy = !IsThick(arrow.Accent) && _window.Arrows.OrderBy(HasNoDuration)
            .First(other => (other.From, other.Sent, other.Label) == (arrow.From, arrow.Sent, arrow.Label)) != arrow;
        if (isCopy) places.RemoveAll(place => _lines.CountLinesThrough(place, line) > 0);
        if ((isCopy ? TryPlaceLabel(places, line) : PlaceRequiredLabel(places, line)) is not { } box) return null;
        return Svg.Group(WithAccentClass("wb-st-letter", arrow.Accent), Svg.Hue(arrow.Hue), new XAttribute("data-label", line),
            DrawTile(WrapLabel(arrow), box, arrow.Fate == ArrowFate.Received ? "wb-st-arrived" : "wb-st-open"));
    }

    private IEnumerable<XElement> DrawRemarks()
    {
        foreach (var moment in _window.Marks.Where(IsRemark).GroupBy(mark => (mark.Node, mark.At)))
        {
            var top = YAt(moment.Key.At) + 6;
            foreach (var mark in moment)
            {
                var (wide, high) = MeasureTile(WrapLabel(mark));
                var box = KeepInside(new(Math.Max(_laneXByNode[mark.Node!] - wide / 2, _isNarrow ? 0 : 64), top, wide, high));
                _labels.Reserve(box);
                yield return Svg.Group(WithAccentClass("wb-st-hit", mark.Accent), Svg.Title(SpaceTimeAlt.Of(mark)),
                    DrawTile(WrapLabel(mark), box, IsThick(mark.Accent) ? "wb-st-firm" : "wb-st-words"));
                top += high + 10;
            }
        }
    }

    private static Point MeasureTile(List<string> lines) => new(lines.Append("").Max(MeasureWidth) + 14, lines.Count * LineHeight + 6);

    private static IEnumerable<XElement> DrawTile(List<string> lines, LabelSpace.Box box, string look) => lines
        .Select((line, at) =>
            Svg.Text("wb-st-said", box.Left + box.Width / 2, box.Top + (at + 1) * LineHeight, line, "middle"))
        .Prepend(Svg.Rect($"wb-st-tile {look}", box.Left, box.Top, box.Width, box.Height));
}
