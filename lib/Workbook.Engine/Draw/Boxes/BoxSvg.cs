using System.Xml.Linq;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Draw;

/// <summary>Draws boxes on a grid whose cells and gaps are as large as the texts need.</summary>
internal sealed class BoxSvg
{
    private const double LineHeight = 16, SymbolHeight = 44;

    /// <summary>The gap that the shortest arrow needs.</summary>
    private const double MinArrowLength = 20;

    /// <summary>The distance at which a bent arrow passes a box.</summary>
    private const double Clearance = 17;

    private readonly BoxDiagram _diagram;
    private readonly Dictionary<string, DiagramBox> _boxesByName;
    private readonly IReadOnlyList<string> _titleLines;
    private readonly Point _boxSize, _gridStep, _origin;

    private BoxSvg(BoxDiagram diagram, IEnumerable<DiagramBox> placed, double room)
    {
        (_diagram, _boxesByName) = (diagram, placed.ToDictionary(box => box.Name));
        var heading = diagram.Boxes.Any(box => box.Group.Length > 0) ? 22 : 0;
        var loop = diagram.Links.Any(link => link.From == link.To) ? 24 : 0;
        _boxSize = new(MaxOverBoxes(TextWidthOf) + 14, MaxOverBoxes(box => box.Lines.Length * LineHeight + SymbolHeightOf(box)) + 14);
        var gap = ComputeGaps(heading, room);
        _gridStep = new(_boxSize.X + gap.X, _boxSize.Y + gap.Y);
        var drawn = MaxOverBoxes(box => box.Column) * _gridStep.X + _boxSize.X;
        Width = Math.Max(Svg.PhoneWidth, drawn + 24);
        _titleLines = Words.Wrap(diagram.Title, (int)((Width - 24) / Svg.TitleCharacterWidth));
        _origin = new((Width - drawn + _boxSize.X) / 2, 22 + 20 * _titleLines.Count + heading + loop + _boxSize.Y / 2);
    }

    private double Width { get; }

    private double Bottom => Math.Max(_origin.Y, MaxOverBoxes(box => CenterOf(box).Y)) + _boxSize.Y / 2 + 20;

    /// <summary>One sample box for each line of the legend.</summary>
    private IEnumerable<DiagramBox> LegendSamples =>
        _diagram.Boxes.Where(box => box.Meaning.Length > 0).DistinctBy(box => box.Meaning);

    /// <summary>Whether a tree grows from column to column, and not from row to row.</summary>
    private bool GrowsSideways =>
        _diagram.Links.All(link => Math.Abs(_boxesByName[link.From].Column - _boxesByName[link.To].Column) >= 1);

    /// <summary>The first arrangement that fits the room, or else the narrowest.</summary>
    public static BoxSvg For(BoxDiagram diagram, double room)
    {
        var boxes = diagram.Boxes;
        var isPhone = room <= Svg.PhoneWidth;
        var turned = boxes.Select(box => box with { Column = box.Row, Row = box.Column });
        var arrangements = diagram.Layout switch
        {
            BoxLayout.Pipeline => WrapDetails(isPhone ? ArrangeInOneColumn(boxes) : boxes),
            BoxLayout.Tree => WrapDetails(boxes).Concat(WrapDetails(turned)),
            _ => isPhone ? [boxes, turned] : [boxes],
        };
        return Fitting.ChooseLayout(arrangements.Select(placed => new BoxSvg(diagram, placed, room)), svg => svg.Width, room);
    }

    public override string ToString() => Svg.Drawing(
        "wb-bx", $"bx-{FigureHtml.Hash($"{_diagram}{Width}{_gridStep}")}", "boxes.css",
        (Width, Bottom + 20 * LegendSamples.Count()), _diagram.Title, $"{_diagram}",
        [
            _titleLines.Select((line, index) => Svg.Text("wb-bx-title", 12, 24 + 20 * index, line)),
            _diagram.Links.Select(DrawArrow),
            _boxesByName.Values.Where(box => box.Group.Length > 0).GroupBy(box => box.Group).Select(DrawGroupFrame),
            _boxesByName.Values.Select(DrawBox),
            _diagram.Links.Where(link => link.Label.Length > 0).Select(DrawArrowLabel),
            LegendSamples.Select((box, index) => Svg.Group(Svg.AccentClass("wb-bx", box.Accent), Svg.Hue(box.Hue),
                Svg.Rect("wb-bx-box", 12, Bottom + 20 * index - 4, 24, 14),
                Svg.Text("wb-bx-label", 44, Bottom + 20 * index + 8, box.Meaning))),
        ]);

    /// <summary>The same boxes several times, with ever shorter lines.</summary>
    private static IEnumerable<IEnumerable<DiagramBox>> WrapDetails(IEnumerable<DiagramBox> boxes) =>
        from letters in (int[])[24, 14, 10, 7]
        select boxes.Select(box => box with
        {
            Detail = string.Join('\n', box.Lines.Skip(1).SelectMany(line => Fitting.WrapLabel(line, letters))),
        });

    /// <summary>Each group starts a little lower, to leave room for its heading.</summary>
    private static IEnumerable<DiagramBox> ArrangeInOneColumn(IEnumerable<DiagramBox> boxes) => boxes
        .GroupBy(box => box.Group)
        .SelectMany((group, before) => group.Select(box => (Box: box, Headings: before)))
        .Select((entry, row) => entry.Box with { Column = 0, Row = row + 0.75 * entry.Headings });

    /// <summary>In a pipeline, a heading must end before the arrow that enters a box.</summary>
    private double TextWidthOf(DiagramBox box) => Math.Max(
        Math.Max(MeasureWidth(box.Lines), box.Label.Length * Svg.BoldCharacterWidth),
        _diagram.Layout == BoxLayout.Pipeline ? 2 * MeasureWidth([box.Group]) : 0);

    /// <summary>The gaps between two columns and between two rows.</summary>
    private Point ComputeGaps(int heading, double room)
    {
        if (_diagram.Layout == BoxLayout.Pipeline)
            return new(MinArrowLength, room <= Svg.PhoneWidth ? MinArrowLength : 48 + heading);
        if (_diagram.Layout == BoxLayout.Tree)
        {
            var spare = Math.Floor((room - 24 - _boxSize.X) / Math.Max(1, MaxOverBoxes(box => box.Column)) - _boxSize.X);
            return GrowsSideways ? new(Math.Clamp(spare, MinArrowLength, 36), 12) : new(Math.Clamp(spare, 4, 24), 26);
        }

        var arrows = _diagram.Links.Where(IsHorizontal).Select(link => Math.Max(36, MeasureWidth(link.Label.Split('\n')) + 16));
        return new(arrows.Append(10 + heading / 2).Max(), 48 + heading);
    }

    private XElement DrawGroupFrame(IGrouping<string, DiagramBox> group)
    {
        var centers = group.Select(CenterOf).ToList();
        var left = centers.Min(at => at.X) - _boxSize.X / 2 - 7;
        var top = centers.Min(at => at.Y) - _boxSize.Y / 2 - 24;
        var right = centers.Max(at => at.X) + _boxSize.X / 2 + 7;
        var bottom = centers.Max(at => at.Y) + _boxSize.Y / 2 + 7;
        return Svg.Element("g",
            Svg.Rect("wb-bx-group", left, top, right - left, bottom - top),
            Svg.Text("wb-bx-heading", left + 7, top + 16, group.Key));
    }

    private XElement DrawBox(DiagramBox box)
    {
        var center = CenterOf(box);
        var words = center with { Y = center.Y + SymbolHeightOf(box) / 2 };
        return Svg.Group(Svg.AccentClass("wb-bx", box.Accent), Svg.Hue(box.Hue),
            box.Hint.Length > 0 ? Svg.Title(box.Hint) : null,
            Svg.Rect("wb-bx-box", center.X - _boxSize.X / 2, center.Y - _boxSize.Y / 2, _boxSize.X, _boxSize.Y),
            SymbolOf(box) is { } symbol
                ? Cast.Draw(symbol, words.X, words.Y - box.Lines.Length * LineHeight / 2 - 4, 0.42)
                : null,
            DrawCenteredText("wb-bx-text", words, box.Lines));
    }

    /// <summary>The boxes of trees and pipelines are data, whatever their names are.</summary>
    private string? SymbolOf(DiagramBox box) => _diagram.Layout == BoxLayout.Sketch ? Cast.For(box.Label) : null;

    private double SymbolHeightOf(DiagramBox box) => SymbolOf(box) is null ? 0 : SymbolHeight;

    private XElement DrawArrow(DiagramLink link)
    {
        var route = RouteArrow(link);
        var start = route[^2];
        var end = route[^1];
        var isLoop = link.From == link.To;
        return Svg.Group(Svg.AccentClass("wb-bx", link.Accent),
            isLoop
                ? [Svg.Path("wb-bx-line", $"M{start.X} {start.Y}c0 -28 24 -28 24 0")]
                : route.Zip(route.Skip(1), (from, to) => Svg.Line("wb-bx-line", from.X, from.Y, to.X, to.Y)),
            Svg.ArrowHead("wb-bx-head", isLoop ? new(end.X - 2, end.Y - 10) : start, end, 10));
    }

    /// <summary>
    /// A label is above a level arrow, and on a steep one. A pair has one on each side. A bent
    /// arrow has it in the gap below its first row, where no box can be.
    /// </summary>
    private IEnumerable<XElement> DrawArrowLabel(DiagramLink link)
    {
        var route = RouteArrow(link);
        var start = route[route.Length / 2 - 1];
        var end = route[route.Length / 2];
        var middle = start.MoveTowards(end, 0.5);
        var lines = link.Label.Split('\n');
        var across = MeasureWidth(lines) / 2 + 4;
        var down = lines.Length * LineHeight / 2 + 3;
        var at = link.From == link.To ? new(end.X + across, end.Y - down)
            : route.Length > 2 && !IsHorizontal(link) ? new(route[2].X, CenterOf(_boxesByName[link.From]).Y + _gridStep.Y / 2)
            : Math.Abs(end.Y - start.Y) < LineHeight
                ? new(middle.X, middle.Y + (HasOppositeArrow(link) && end.X < start.X ? down : -down))
            : HasOppositeArrow(link) ? new(middle.X + Math.Sign(end.Y - start.Y) * across, middle.Y)
            : middle;
        return DrawCenteredText("wb-bx-label", at with { X = Math.Max(across, Math.Min(at.X, Width - across)) }, lines);
    }

    /// <summary>An arrow's ends and corners. Two opposite arrows of a sketch keep apart.</summary>
    private Point[] RouteArrow(DiagramLink link)
    {
        var from = CenterOf(_boxesByName[link.From]);
        var to = CenterOf(_boxesByName[link.To]);
        if (from == to) return [new(from.X - 12, from.Y - _boxSize.Y / 2), new(from.X + 12, from.Y - _boxSize.Y / 2)];
        if (_diagram.Layout == BoxLayout.Tree) return [FindPortFacing(from, to, GrowsSideways), FindPortFacing(to, from, GrowsSideways)];
        if (_diagram.Layout == BoxLayout.Pipeline)
        {
            var start = FindPortFacing(from, to, IsHorizontal(link));
            var end = FindPortFacing(to, from, IsHorizontal(link));
            if (IsBlocked(start, end)) return RouteAroundBoxes(from, to);
            var corner = start.Y + Math.Sign(to.Y - from.Y) * (Clearance - 1);
            return IsHorizontal(link) || from.X == to.X
                ? [start, end]
                : [start, start with { Y = corner }, end with { Y = corner }, end];
        }

        var dx = to.X - from.X;
        var dy = to.Y - from.Y;
        var inside = Math.Min((_boxSize.X / 2 + 3) / Math.Abs(dx), (_boxSize.Y / 2 + 3) / Math.Abs(dy));
        var aside = HasOppositeArrow(link) ? 6 / double.Hypot(dx, dy) : 0;
        return [At(inside), At(1 - inside)];

        Point At(double share) => new(from.X + dx * share + dy * aside, from.Y + dy * share - dx * aside);
    }

    /// <summary>A point on the side of a box that faces another box.</summary>
    private Point FindPortFacing(Point box, Point other, bool isSideways)
    {
        var across = Math.Sign(other.X - box.X);
        var down = Math.Sign(other.Y - box.Y);
        return isSideways
            ? new(box.X + across * (_boxSize.X / 2 + 1), box.Y + down * _boxSize.Y / 5)
            : new(box.X + across * _boxSize.X / 5, box.Y + down * (_boxSize.Y / 2 + 1));
    }

    /// <summary>Whether a box reaches into the rectangle between an arrow's ends.</summary>
    private bool IsBlocked(Point start, Point end) => _boxesByName.Values.Select(CenterOf).Any(box =>
        Math.Abs(2 * box.X - start.X - end.X) < _boxSize.X + Math.Abs(end.X - start.X)
        && Math.Abs(2 * box.Y - start.Y - end.Y) < _boxSize.Y + Math.Abs(end.Y - start.Y));

    /// <summary>A way through the gaps: beside a column, or else below the rows.</summary>
    private Point[] RouteAroundBoxes(Point from, Point to)
    {
        var across = _boxSize.X / 2;
        var down = _boxSize.Y / 2;
        if (from.X == to.X)
        {
            var edge = from.X + across;
            var leave = from.Y + down / 2;
            var enter = to.Y - down / 2;
            return [new(edge, leave), new(edge + Clearance, leave), new(edge + Clearance, enter), new(edge, enter)];
        }

        var direction = Math.Sign(to.X - from.X);
        var first = from.X + direction * _boxSize.X / 5;
        var last = to.X - direction * _boxSize.X / 5;
        var lane = to.X - direction * (across + MinArrowLength / 2);
        return
        [
            new(first, from.Y + down), new(first, from.Y + down + Clearance), new(lane, from.Y + down + Clearance),
            new(lane, to.Y + down + Clearance), new(last, to.Y + down + Clearance), new(last, to.Y + down),
        ];
    }

    private bool IsHorizontal(DiagramLink link) => Math.Abs(_boxesByName[link.From].Row - _boxesByName[link.To].Row) < 1;

    private bool HasOppositeArrow(DiagramLink link) => _diagram.Links.Any(back => (back.To, back.From) == (link.From, link.To));

    private Point CenterOf(DiagramBox box) => new(_origin.X + box.Column * _gridStep.X, _origin.Y + box.Row * _gridStep.Y);

    private double MaxOverBoxes(Func<DiagramBox, double> measure) => _boxesByName.Values.Select(measure).DefaultIfEmpty().Max();

    private static double MeasureWidth(string[] lines) => lines.Max(line => line.Length) * Svg.Character;

    private static IEnumerable<XElement> DrawCenteredText(string cssClass, Point center, string[] lines) =>
        lines.Select((line, index) =>
            Svg.Text(cssClass, center.X, center.Y + 12 + (index - lines.Length / 2.0) * LineHeight, line, "middle"));
}
