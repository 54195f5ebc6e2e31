using System.Xml.Linq;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Draw;

/// <summary>Draws boxes on a grid whose cells and gaps are as large as the texts need.</summary>
internal sealed class BoxSvg
{
    private const double Line = 16;

    private readonly BoxDiagram _diagram;
    private readonly bool _isTurned;
    private readonly Dictionary<string, DiagramBox> _boxes;
    private readonly IReadOnlyList<string> _title;
    private readonly Point _size, _step, _origin;

    public BoxSvg(BoxDiagram diagram, bool isTurned)
    {
        (_diagram, _isTurned) = (diagram, isTurned);
        _boxes = diagram.Boxes.ToDictionary(
            box => box.Name, box => isTurned ? box with { Column = box.Row, Row = box.Column } : box);
        var heading = diagram.Boxes.Any(box => box.Group.Length > 0) ? 22 : 0;
        var loop = diagram.Links.Any(link => link.From == link.To) ? 24 : 0;
        var level = diagram.Links.Where(link => Math.Abs(_boxes[link.From].Row - _boxes[link.To].Row) < 1);
        var gap = level.Select(link => Math.Max(36, Wide(link.Label.Split('\n')) + 16)).Append(10 + heading / 2).Max();
        _size = new(
            Most(box => Math.Max(Wide(box.Lines), box.Label.Length * Svg.BoldCharacter)) + 14,
            Most(box => box.Lines.Length) * Line + 14);
        _step = new(_size.X + gap, _size.Y + 48 + heading);
        var drawn = Most(box => box.Column) * _step.X + _size.X;
        Width = Math.Max(Svg.PhoneWidth, drawn + 24);
        _title = Words.Wrap(diagram.Title, (int)((Width - 24) / Svg.TitleCharacter));
        _origin = new((Width - drawn + _size.X) / 2, 22 + 20 * _title.Count + heading + loop + _size.Y / 2);
    }

    public double Width { get; }

    public override string ToString() => Svg.Drawing(
        "wb-bx", $"bx-{FigureHtml.Hash($"{_diagram}{_isTurned}")}", "boxes.css",
        (Width, Math.Max(_origin.Y, Most(box => Centre(box).Y)) + _size.Y / 2 + 16), _diagram.Title, $"{_diagram}",
        [
            _title.Select((line, index) => Svg.Text("wb-bx-title", 12, 24 + 20 * index, line)),
            _diagram.Links.Select(Draw),
            _boxes.Values.Where(box => box.Group.Length > 0).GroupBy(box => box.Group).Select(Frame),
            _boxes.Values.Select(Draw),
            _diagram.Links.Where(link => link.Label.Length > 0).Select(Label),
        ]);

    private XElement Frame(IGrouping<string, DiagramBox> group)
    {
        var centres = group.Select(Centre).ToList();
        var (left, top) = (centres.Min(at => at.X) - _size.X / 2 - 7, centres.Min(at => at.Y) - _size.Y / 2 - 24);
        var (right, bottom) = (centres.Max(at => at.X) + _size.X / 2 + 7, centres.Max(at => at.Y) + _size.Y / 2 + 7);
        return Svg.Element("g",
            Svg.Rect("wb-bx-group", left, top, right - left, bottom - top),
            Svg.Text("wb-bx-heading", left + 7, top + 16, group.Key));
    }

    private XElement Draw(DiagramBox box)
    {
        var centre = Centre(box);
        return Svg.Group(Svg.Class("wb-bx", box.Accent), Svg.Hue(box.Hue),
            Svg.Rect("wb-bx-box", centre.X - _size.X / 2, centre.Y - _size.Y / 2, _size.X, _size.Y),
            Texts("wb-bx-text", centre, box.Lines));
    }

    private XElement Draw(DiagramLink link)
    {
        var (start, end) = Ends(link);
        var isLoop = link.From == link.To;
        return Svg.Group(Svg.Class("wb-bx", link.Accent),
            isLoop
                ? Svg.Path("wb-bx-line", $"M{start.X} {start.Y}c0 -28 24 -28 24 0")
                : Svg.Line("wb-bx-line", start.X, start.Y, end.X, end.Y),
            Svg.ArrowHead("wb-bx-head", isLoop ? new(end.X - 2, end.Y - 10) : start, end, 10));
    }

    /// <summary>
    /// A label is above a level arrow, and on a steep one. A pair has one on each side.
    /// </summary>
    private IEnumerable<XElement> Label(DiagramLink link)
    {
        var (start, end) = Ends(link);
        var (middle, lines) = (start.Towards(end, 0.5), link.Label.Split('\n'));
        var (across, down) = (Wide(lines) / 2 + 4, lines.Length * Line / 2 + 3);
        var at = link.From == link.To ? new(end.X + across, end.Y - down)
            : Math.Abs(end.Y - start.Y) < Line
                ? new(middle.X, middle.Y + (IsPair(link) && end.X < start.X ? down : -down))
            : IsPair(link) ? new(middle.X + Math.Sign(end.Y - start.Y) * across, middle.Y)
            : middle;
        return Texts("wb-bx-label", at with { X = Math.Max(across, Math.Min(at.X, Width - across)) }, lines);
    }

    /// <summary>An arrow runs from edge to edge. Two opposite arrows keep apart.</summary>
    private (Point Start, Point End) Ends(DiagramLink link)
    {
        var (from, to) = (Centre(_boxes[link.From]), Centre(_boxes[link.To]));
        if (from == to) return (new(from.X - 12, from.Y - _size.Y / 2), new(from.X + 12, from.Y - _size.Y / 2));
        var (dx, dy) = (to.X - from.X, to.Y - from.Y);
        var inside = Math.Min((_size.X / 2 + 3) / Math.Abs(dx), (_size.Y / 2 + 3) / Math.Abs(dy));
        var aside = IsPair(link) ? 6 / double.Hypot(dx, dy) : 0;
        return (At(inside), At(1 - inside));

        Point At(double share) => new(from.X + dx * share + dy * aside, from.Y + dy * share - dx * aside);
    }

    private bool IsPair(DiagramLink link) => _diagram.Links.Any(back => (back.To, back.From) == (link.From, link.To));

    private Point Centre(DiagramBox box) => new(_origin.X + box.Column * _step.X, _origin.Y + box.Row * _step.Y);

    private double Most(Func<DiagramBox, double> measure) => _boxes.Values.Select(measure).DefaultIfEmpty().Max();

    private static double Wide(string[] lines) => lines.Max(line => line.Length) * Svg.Character;

    private static IEnumerable<XElement> Texts(string cssClass, Point centre, string[] lines) =>
        lines.Select((line, index) =>
            Svg.Text(cssClass, centre.X, centre.Y + 12 + (index - lines.Length / 2.0) * Line, line, "middle"));
}
