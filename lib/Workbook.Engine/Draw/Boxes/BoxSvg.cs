using System.Xml.Linq;
using Point = Workbook.Draw.LineSpace.Point;

namespace Workbook.Draw;

/// <summary>Draws boxes on a grid whose cells and gaps are as large as the texts need.</summary>
internal sealed class BoxSvg
{
    private const double LineHeight = 16;
    private const double SymbolHeight = 44;
    private const double TitleLineHeight = 20;
    private const double LegendLineHeight = 20;
    private const double Margin = 12;
    private const double Padding = 7;

    /// <summary>The gap that the shortest arrow needs.</summary>
    private const double MinArrowLength = 20;

    /// <summary>The distance at which a bent arrow passes a box.</summary>
    private const double Clearance = 17;

    private readonly BoxDiagram _diagram;
    private readonly Dictionary<string, DiagramBox> _boxesByName;
    private readonly IReadOnlyList<string> _titleLines;

    /// <summary>The width and the height of every box.</summary>
    private readonly Point _boxSize;

    /// <summary>The distances from one column to the next, and from one row to the next.</summary>
    private readonly Point _gridStep;

    /// <summary>The center of a box in column 0 and row 0.</summary>
    private readonly Point _origin;

    private BoxSvg(BoxDiagram diagram, IEnumerable<DiagramBox> arrangement, double maxWidth)
    {
        _diagram = diagram;
        _boxesByName = arrangement.ToDictionary(box => box.Name);

        var contentHeight = MaxOverBoxes(box => box.Lines.Length * LineHeight + SymbolHeightOf(box));
        _boxSize = new(MaxOverBoxes(TextWidthOf) + 2 * Padding, contentHeight + 2 * Padding);

        var headingHeight = diagram.Boxes.Any(box => box.Group.Length > 0) ? 22 : 0;
        var gaps = ComputeGaps(headingHeight, maxWidth);
        _gridStep = new(_boxSize.X + gaps.X, _boxSize.Y + gaps.Y);

        var gridWidth = MaxOverBoxes(box => box.Column) * _gridStep.X + _boxSize.X;
        Width = Math.Max(Svg.PhoneWidth, gridWidth + 2 * Margin);
        _titleLines = Words.Wrap(diagram.Title, (int)((Width - 2 * Margin) / Svg.TitleCharacterWidth));

        var loopHeight = diagram.Links.Any(IsLoop) ? 24 : 0;
        var gridTop = 22 + TitleLineHeight * _titleLines.Count + headingHeight + loopHeight;
        _origin = new((Width - gridWidth + _boxSize.X) / 2, gridTop + _boxSize.Y / 2);
    }

    private double Width { get; }

    private double Bottom => Math.Max(_origin.Y, MaxOverBoxes(box => CenterOf(box).Y)) + _boxSize.Y / 2 + 20;

    /// <summary>One sample box for each line of the legend.</summary>
    private IEnumerable<DiagramBox> LegendSamples =>
        _diagram.Boxes.Where(box => box.Meaning.Length > 0).DistinctBy(box => box.Meaning);

    /// <summary>Whether a tree grows from column to column, and not from row to row.</summary>
    private bool GrowsSideways =>
        _diagram.Links.All(link => Math.Abs(_boxesByName[link.From].Column - _boxesByName[link.To].Column) >= 1);

    /// <summary>The first arrangement that fits the width, or else the narrowest.</summary>
    public static BoxSvg For(BoxDiagram diagram, double maxWidth)
    {
        var boxes = diagram.Boxes;
        var isPhone = maxWidth <= Svg.PhoneWidth;
        var transposedBoxes = boxes.Select(box => box with { Column = box.Row, Row = box.Column });
        var arrangements = diagram.Layout switch
        {
            BoxLayout.Pipeline => ListWrappings(isPhone ? ArrangeInOneColumn(boxes) : boxes),
            BoxLayout.Tree => ListWrappings(boxes).Concat(ListWrappings(transposedBoxes)),
            _ => isPhone ? [boxes, transposedBoxes] : [boxes],
        };

        var candidates = arrangements.Select(arrangement => new BoxSvg(diagram, arrangement, maxWidth));
        return Fitting.ChooseLayout(candidates, svg => svg.Width, maxWidth);
    }

    public override string ToString()
    {
        var groups = _boxesByName.Values.Where(box => box.Group.Length > 0).GroupBy(box => box.Group);
        List<object?> parts =
        [
            _titleLines.Select((line, index) => Svg.Text("wb-bx-title", Margin, 24 + TitleLineHeight * index, line)),
            _diagram.Links.Select(DrawArrow),
            groups.Select(DrawGroupFrame),
            _boxesByName.Values.Select(DrawBox),
            _diagram.Links.Where(link => link.Label.Length > 0).Select(DrawArrowLabel),
            LegendSamples.Select(DrawLegendEntry),
        ];

        var hash = FigureHtml.Hash($"{_diagram}{Width}{_gridStep}");
        var height = Bottom + LegendLineHeight * LegendSamples.Count();
        return Svg.Drawing("wb-bx", $"bx-{hash}", "boxes.css", (Width, height), _diagram.Title, $"{_diagram}", parts);
    }

    /// <summary>The same boxes several times, with ever shorter lines.</summary>
    private static IEnumerable<IEnumerable<DiagramBox>> ListWrappings(IEnumerable<DiagramBox> boxes)
    {
        int[] lineLengths = [24, 14, 10, 7];
        foreach (var lineLength in lineLengths) yield return boxes.Select(box => WrapDetail(box, lineLength));
    }

    private static DiagramBox WrapDetail(DiagramBox box, int lineLength)
    {
        var detailLines = box.Lines.Skip(1).SelectMany(line => Fitting.WrapLabel(line, lineLength));
        return box with { Detail = string.Join('\n', detailLines) };
    }

    /// <summary>Each group starts a little lower, to leave room for its heading.</summary>
    private static List<DiagramBox> ArrangeInOneColumn(IEnumerable<DiagramBox> boxes)
    {
        const double rowsPerHeading = 0.75;
        var column = new List<DiagramBox>();
        foreach (var (groupIndex, group) in boxes.GroupBy(box => box.Group).Index())
        {
            foreach (var box in group)
                column.Add(box with { Column = 0, Row = column.Count + rowsPerHeading * groupIndex });
        }

        return column;
    }

    private double TextWidthOf(DiagramBox box)
    {
        var width = Math.Max(MeasureWidth(box.Lines), box.Label.Length * Svg.BoldCharacterWidth);
        if (_diagram.Layout != BoxLayout.Pipeline) return width;

        // A heading must end before the arrow that enters the middle of the box.
        return Math.Max(width, 2 * MeasureWidth([box.Group]));
    }

    /// <summary>The gaps between two columns and between two rows.</summary>
    private Point ComputeGaps(int headingHeight, double maxWidth)
    {
        var wideRowGap = 48 + headingHeight;
        if (_diagram.Layout == BoxLayout.Pipeline)
            return new(MinArrowLength, maxWidth <= Svg.PhoneWidth ? MinArrowLength : wideRowGap);

        if (_diagram.Layout == BoxLayout.Tree)
        {
            var gapCount = Math.Max(1, MaxOverBoxes(box => box.Column));
            var maxColumnStep = (maxWidth - 2 * Margin - _boxSize.X) / gapCount;
            var maxGap = Math.Floor(maxColumnStep - _boxSize.X);
            return GrowsSideways
                ? new(X: Math.Clamp(maxGap, MinArrowLength, 36), Y: 12)
                : new(X: Math.Clamp(maxGap, 4, 24), Y: 26);
        }

        var labelWidths = _diagram.Links.Where(IsHorizontal).Select(link => MeasureWidth(link.Label.Split('\n')));
        var arrowLengths = labelWidths.Select(width => Math.Max(36, width + 16));
        var minColumnGap = 10 + headingHeight / 2;
        return new(arrowLengths.Append(minColumnGap).Max(), wideRowGap);
    }

    private XElement DrawLegendEntry(DiagramBox sample, int index)
    {
        var y = Bottom + LegendLineHeight * index;
        return Svg.Group(Svg.AccentClass("wb-bx", sample.Accent), Svg.Hue(sample.Hue),
            Svg.Rect("wb-bx-box", Margin, y - 4, width: 24, height: 14),
            Svg.Text("wb-bx-label", 44, y + 8, sample.Meaning));
    }

    private XElement DrawGroupFrame(IGrouping<string, DiagramBox> group)
    {
        const double topPadding = 24;
        var centers = group.Select(CenterOf).ToList();
        var left = centers.Min(center => center.X) - _boxSize.X / 2 - Padding;
        var top = centers.Min(center => center.Y) - _boxSize.Y / 2 - topPadding;
        var right = centers.Max(center => center.X) + _boxSize.X / 2 + Padding;
        var bottom = centers.Max(center => center.Y) + _boxSize.Y / 2 + Padding;
        return Svg.Element("g",
            Svg.Rect("wb-bx-group", left, top, right - left, bottom - top),
            Svg.Text("wb-bx-heading", left + Padding, top + LineHeight, group.Key));
    }

    private XElement DrawBox(DiagramBox box)
    {
        var center = CenterOf(box);
        var textCenter = center with { Y = center.Y + SymbolHeightOf(box) / 2 };
        var textTop = textCenter.Y - box.Lines.Length * LineHeight / 2;

        var group = Svg.Group(Svg.AccentClass("wb-bx", box.Accent), Svg.Hue(box.Hue));
        if (box.Hint.Length > 0) group.Add(Svg.Title(box.Hint));
        group.Add(Svg.Rect("wb-bx-box", center.X - _boxSize.X / 2, center.Y - _boxSize.Y / 2, _boxSize.X, _boxSize.Y));
        if (SymbolOf(box) is { } symbol) group.Add(Cast.Draw(symbol, center.X, textTop - 4, scale: 0.42));
        group.Add(DrawCenteredText("wb-bx-text", textCenter, box.Lines));
        return group;
    }

    /// <summary>
    /// Only a sketch draws people and machines. In a tree or a pipeline, a box stands for data,
    /// even if its label is “Alice”.
    /// </summary>
    private string? SymbolOf(DiagramBox box) => _diagram.Layout == BoxLayout.Sketch ? Cast.FindSymbol(box.Label) : null;

    private double SymbolHeightOf(DiagramBox box) => SymbolOf(box) is null ? 0 : SymbolHeight;

    private XElement DrawArrow(DiagramLink link)
    {
        var route = RouteArrow(link);
        var tip = route[^1];
        var cssClass = Svg.AccentClass("wb-bx", link.Accent);
        if (IsLoop(link))
        {
            var loop = Svg.Path("wb-bx-line", $"M{route[0].X} {route[0].Y}c0 -28 24 -28 24 0");
            return Svg.Group(cssClass, loop, Svg.ArrowHead("wb-bx-head", new(tip.X - 2, tip.Y - 10), tip, size: 10));
        }

        var segments = route.Zip(route.Skip(1), (from, to) => Svg.Line("wb-bx-line", from.X, from.Y, to.X, to.Y));
        return Svg.Group(cssClass, segments, Svg.ArrowHead("wb-bx-head", route[^2], tip, size: 10));
    }

    private IEnumerable<XElement> DrawArrowLabel(DiagramLink link)
    {
        var lines = link.Label.Split('\n');
        var halfWidth = MeasureWidth(lines) / 2 + 4;
        var halfHeight = lines.Length * LineHeight / 2 + 3;
        var center = FindLabelCenter(link, halfWidth, halfHeight);
        var clampedX = Math.Max(halfWidth, Math.Min(center.X, Width - halfWidth));
        return DrawCenteredText("wb-bx-label", center with { X = clampedX }, lines);
    }

    /// <summary>
    /// A label is above a flat arrow, and on a steep one. Two opposite arrows have one on each
    /// side. A bent arrow has it in the gap below its first row, where no box can be.
    /// </summary>
    private Point FindLabelCenter(DiagramLink link, double halfWidth, double halfHeight)
    {
        var route = RouteArrow(link);

        // The label belongs to the route's middle segment.
        var start = route[route.Length / 2 - 1];
        var end = route[route.Length / 2];
        if (IsLoop(link)) return new(end.X + halfWidth, end.Y - halfHeight);

        var isBent = route.Length > 2;
        if (isBent && !IsHorizontal(link))
            return new(route[2].X, CenterOf(_boxesByName[link.From]).Y + _gridStep.Y / 2);

        var middle = start.MoveTowards(end, 0.5);
        var isFlat = Math.Abs(end.Y - start.Y) < LineHeight;
        if (isFlat)
        {
            var isBelow = HasOppositeArrow(link) && end.X < start.X;
            return new(middle.X, isBelow ? middle.Y + halfHeight : middle.Y - halfHeight);
        }

        if (HasOppositeArrow(link)) return new(middle.X + Math.Sign(end.Y - start.Y) * halfWidth, middle.Y);
        return middle;
    }

    /// <summary>An arrow's start, its corners, and its end.</summary>
    private Point[] RouteArrow(DiagramLink link)
    {
        var from = CenterOf(_boxesByName[link.From]);
        var to = CenterOf(_boxesByName[link.To]);
        if (from == to)
        {
            var top = from.Y - _boxSize.Y / 2;
            return [new(from.X - 12, top), new(from.X + 12, top)];
        }

        return _diagram.Layout switch
        {
            BoxLayout.Tree => [FindAnchor(from, to, GrowsSideways), FindAnchor(to, from, GrowsSideways)],
            BoxLayout.Pipeline => RoutePipelineArrow(from, to, IsHorizontal(link)),
            _ => RouteSketchArrow(from, to, HasOppositeArrow(link)),
        };
    }

    private Point[] RoutePipelineArrow(Point from, Point to, bool isHorizontal)
    {
        var start = FindAnchor(from, to, isHorizontal);
        var end = FindAnchor(to, from, isHorizontal);
        if (IsBlocked(start, end)) return RouteAroundBoxes(from, to);
        if (isHorizontal || from.X == to.X) return [start, end];

        var cornerY = start.Y + Math.Sign(to.Y - from.Y) * (Clearance - 1);
        return [start, start with { Y = cornerY }, end with { Y = cornerY }, end];
    }

    /// <summary>
    /// The line between two centers, without its parts inside the boxes. Two opposite arrows each
    /// move to one side.
    /// </summary>
    private Point[] RouteSketchArrow(Point from, Point to, bool hasOppositeArrow)
    {
        var dx = to.X - from.X;
        var dy = to.Y - from.Y;
        var shareToSideEdge = (_boxSize.X / 2 + 3) / Math.Abs(dx);
        var shareToTopOrBottom = (_boxSize.Y / 2 + 3) / Math.Abs(dy);
        var shareInsideBox = Math.Min(shareToSideEdge, shareToTopOrBottom);
        var sideShift = hasOppositeArrow ? 6 / double.Hypot(dx, dy) : 0;
        return [PointAt(shareInsideBox), PointAt(1 - shareInsideBox)];

        Point PointAt(double share) => new(from.X + dx * share + dy * sideShift, from.Y + dy * share - dx * sideShift);
    }

    /// <summary>The point where an arrow meets a box, on the side that faces another box.</summary>
    private Point FindAnchor(Point center, Point otherCenter, bool isSideways)
    {
        var directionX = Math.Sign(otherCenter.X - center.X);
        var directionY = Math.Sign(otherCenter.Y - center.Y);
        var offsetX = isSideways ? _boxSize.X / 2 + 1 : _boxSize.X / 5;
        var offsetY = isSideways ? _boxSize.Y / 5 : _boxSize.Y / 2 + 1;
        return new(center.X + directionX * offsetX, center.Y + directionY * offsetY);
    }

    /// <summary>Whether a box reaches into the rectangle between an arrow's ends.</summary>
    private bool IsBlocked(Point start, Point end)
    {
        return _boxesByName.Values.Select(CenterOf).Any(center =>
            Overlaps(center.X, _boxSize.X, start.X, end.X) && Overlaps(center.Y, _boxSize.Y, start.Y, end.Y));

        // Two intervals overlap if twice the distance of their centers is below their total length.
        static bool Overlaps(double center, double length, double from, double to) =>
            Math.Abs(2 * center - from - to) < length + Math.Abs(to - from);
    }

    /// <summary>A route through the gaps: beside a column, or else below the rows.</summary>
    private Point[] RouteAroundBoxes(Point from, Point to)
    {
        var halfWidth = _boxSize.X / 2;
        var halfHeight = _boxSize.Y / 2;
        if (from.X == to.X)
        {
            var right = from.X + halfWidth;
            var startY = from.Y + halfHeight / 2;
            var endY = to.Y - halfHeight / 2;
            return [new(right, startY), new(right + Clearance, startY), new(right + Clearance, endY), new(right, endY)];
        }

        var direction = Math.Sign(to.X - from.X);
        var start = new Point(from.X + direction * _boxSize.X / 5, from.Y + halfHeight);
        var end = new Point(to.X - direction * _boxSize.X / 5, to.Y + halfHeight);
        var gapX = to.X - direction * (halfWidth + MinArrowLength / 2);
        return
        [
            start,
            new(start.X, start.Y + Clearance),
            new(gapX, start.Y + Clearance),
            new(gapX, end.Y + Clearance),
            new(end.X, end.Y + Clearance),
            end,
        ];
    }

    private static bool IsLoop(DiagramLink link) => link.From == link.To;

    private bool IsHorizontal(DiagramLink link) =>
        Math.Abs(_boxesByName[link.From].Row - _boxesByName[link.To].Row) < 1;

    private bool HasOppositeArrow(DiagramLink link) =>
        _diagram.Links.Any(other => other.From == link.To && other.To == link.From);

    private Point CenterOf(DiagramBox box) =>
        new(_origin.X + box.Column * _gridStep.X, _origin.Y + box.Row * _gridStep.Y);

    private double MaxOverBoxes(Func<DiagramBox, double> measure) =>
        _boxesByName.Values.Select(measure).DefaultIfEmpty().Max();

    private static double MeasureWidth(string[] lines) => lines.Max(line => line.Length) * Svg.CharacterWidth;

    private static IEnumerable<XElement> DrawCenteredText(string cssClass, Point center, string[] lines)
    {
        const double baselineOffset = 12;
        foreach (var (index, line) in lines.Index())
        {
            var lineOffset = (index - lines.Length / 2.0) * LineHeight;
            yield return Svg.Text(cssClass, center.X, center.Y + baselineOffset + lineOffset, line, "middle");
        }
    }
}
