using System.Xml.Linq;
using Workbook.Draw;

namespace Workbook.Spark;

/// <summary>
/// Draws one lineage graph, from the back to the front: regions, lines, boxes, labels, headings,
/// legend.
/// </summary>
internal sealed class LineageSvg
{
    private const double Margin = 12;

    /// <summary>Letters per line of a box. Wide, flat boxes keep a lineage short.</summary>
    private static readonly int[] LineLengths = [70, 44, 34, 24, 17, 12];

    private readonly LineageGraph _graph;
    private readonly LineageWindow _window;
    private readonly LineageLayout? _layout;
    private readonly double _width;
    private readonly double _left;
    private double _top;

    public LineageSvg(LineageGraph graph, double room)
    {
        _graph = graph;
        _window = LineageWindow.Of(graph);
        var layouts = from mayWrap in (bool[])[true, false]
                      from letters in LineLengths
                      where !mayWrap || (room > Svg.PhoneWidth && letters >= 17)
                      select new LineageLayout(graph, _window, letters, mayWrap);
        _layout = _window.Nodes.Count > 0 ? Fitting.First(layouts, layout => layout.Width + 2 * Margin, room) : null;
        var inside = _layout?.Width ?? 0;
        _width = Fitting.Width(inside + 2 * Margin, graph.Title, room);
        _left = (_width - inside) / 2;
    }

    public override string ToString()
    {
        var parts = new List<object?> { Fitting.Title("wb-ln-title", _graph.Title, _width, out _top) };
        var note = _layout is null ? "No datasets." : _window.Note;
        parts.Add(Fitting.Lines("wb-ln-soft", note, (Margin, _width - Margin), ref _top));
        if (_layout is null) return Whole(parts, _top);
        parts.AddRange([Regions(_layout), Lines(_layout), Boxes(_layout), Labels(_layout), Headings(_layout)]);
        var bottom = _top + _layout.Height;
        parts.AddRange(Legend(ref bottom));
        return Whole(parts, bottom + 12);
    }

    private bool IsSkipped(int? group) => group is { } at && _graph.Groups[at].IsSkipped;

    private XElement Regions(LineageLayout layout) => Svg.Group("wb-ln-regions", layout.Regions.Select(region =>
        Rounded(Svg.Rect(IsSkipped(region.Group) ? "wb-ln-region wb-ln-skipped" : "wb-ln-region",
            _left + region.Box.Left, _top + region.Box.Top, region.Box.Width, region.Box.Height), 10)));

    private XElement Headings(LineageLayout layout) => Svg.Group("wb-ln-headings", layout.Regions.Select(region =>
    {
        var text = Svg.Text(
            "wb-ln-heading",
            _left + region.Box.Left + LineageColumns.Padding,
            _top + region.Box.Top + 17,
            region.Heading);
        text.Add(Svg.Title(_graph.Groups[region.Group].Heading));
        return text;
    }));

    private XElement Boxes(LineageLayout layout) =>
        Svg.Group("wb-ln-boxes", Enumerable.Range(0, _window.Nodes.Count).Select(node => Box(layout, node)));

    private XElement Box(LineageLayout layout, int node)
    {
        var (place, what) = (layout.Places[node], _window.Nodes[node]);
        var (x, y) = (_left + place.Left, _top + place.Top);
        var look = node == _window.Fold ? "wb-ln-fold" : what.Mark switch
        {
            DatasetMark.Cached => "wb-ln-cached",
            DatasetMark.Checkpointed => "wb-ln-checkpointed",
            _ => "wb-ln-usual",
        };
        var group = Svg.Group(
            IsSkipped(what.Group) ? $"{look} wb-ln-faint" : look,
            Svg.Title(LineageAlt.Of(_window, node)),
            Rounded(Svg.Rect("wb-ln-box", x, y, place.Width, place.Height), 7));
        if (what.Mark == DatasetMark.Checkpointed)
            group.Add(Rounded(Svg.Rect("wb-ln-inner", x + 3, y + 3, place.Width - 6, place.Height - 6), 5));
        foreach (var (row, line) in layout.Boxes[node].Lines.Index())
        {
            var left = x + (place.Width - LineageBox.WidthOf(line)) / 2;
            foreach (var part in line)
            {
                group.Add(
                    Svg.Text($"wb-ln-{part.Style}", left + part.Width / 2, y + 18 + 15 * row, part.Text, "middle"));
                left += part.Width + LineageBox.Gap;
            }
        }

        return group;
    }

    /// <summary>The legend lists only the signs that the drawing uses.</summary>
    private List<object?> Legend(ref double y)
    {
        var entries = new List<(object Sample, string Text)>();
        if (_window.Lines.Any(line => line.Kind == DependencyKind.Narrow))
            entries.Add((Sample(DependencyKind.Narrow), "narrow: partition to partition"));
        if (_window.Lines.Any(line => line.Kind == DependencyKind.Wide))
            entries.Add((Sample(DependencyKind.Wide), "wide: needs a shuffle"));
        if (_window.Nodes.Any(node => node.Mark == DatasetMark.Cached))
            entries.Add((Svg.Group("wb-ln-cached", Rounded(Svg.Rect("wb-ln-box", 2, -11, 20, 14), 4)), "cached"));
        if (_window.Nodes.Any(node => node.Mark == DatasetMark.Checkpointed))
            entries.Add((Svg.Group("wb-ln-checkpointed", Rounded(Svg.Rect("wb-ln-box", 2, -11, 20, 14), 4),
                Rounded(Svg.Rect("wb-ln-inner", 5, -8, 14, 8), 2)), "checkpointed"));
        if (_window.Nodes.Any(node => IsSkipped(node.Group)))
            entries.Add((Rounded(Svg.Rect("wb-ln-region wb-ln-skipped", 2, -11, 20, 14), 4), "skipped: not run"));
        if (_window.Fold >= 0)
            entries.Add(
                (Svg.Group("wb-ln-fold", Rounded(Svg.Rect("wb-ln-box", 2, -11, 20, 14), 4)), "not shown"));
        var items = new List<object?>();
        var x = Margin;
        y += 30;
        foreach (var (sample, text) in entries)
        {
            var needed = 30 + text.Length * Svg.Character + 16;
            if (x + needed > _width && x > Margin) (x, y) = (Margin, y + 22);
            items.Add(Svg.Group(
                "wb-ln-legend",
                new XAttribute("transform", FormattableString.Invariant($"translate({x:0.#} {y:0.#})")),
                sample,
                Svg.Text("wb-ln-soft", 30, 0, text)));
            x += needed;
        }

        if (_unlabelled > 0)
            items.Add(Svg.Text(
                "wb-ln-soft", Margin, y += 22, $"No room for {Words.Count(_unlabelled, "label")}."));
        return items;
    }

    private static XElement Rounded(XElement rect, double radius)
    {
        rect.Add(Svg.Attribute("rx", radius));
        return rect;
    }

    private string Whole(List<object?> content, double height) => Svg.Drawing(
        "wb-ln", $"ln-{FigureHtml.Hash(LineageAlt.Lines(_graph, _window))}-{_width:0}", "graph.css",
        (_width, height), _graph.Title, LineageAlt.Of(_graph, _window), content);

    private const double HeadLength = 7;

    /// <summary>Labels that found no room.</summary>
    private int _unlabelled;

    private XElement Lines(LineageLayout layout)
    {
        var together = layout.Lines.GroupBy(line => (line.Node, line.Kind)).Select(lines =>
        {
            var look = lines.Key.Kind == DependencyKind.Wide ? "wb-ln-wide" : "wb-ln-narrow";
            var faint = lines.All(line => line.End >= 0 && IsSkipped(_window.Nodes[line.End].Group))
                ? $"{look} wb-ln-faint"
                : look;
            var group = Svg.Group(faint, Svg.Title(LineageAlt.Of(_window, lines.Key.Node, lines.Key.Kind)));
            var path = string.Concat(lines.Select(Course));
            group.Add(Svg.Path("wb-ln-line", $"{path}"));
            if (lines.Key.Kind == DependencyKind.Wide)
                group.Add(Svg.Path("wb-ln-core", $"{path}"), lines.Where(line => line.End >= 0).Select(Bar));
            group.Add(lines.Where(line => line.End >= 0).Select(line => Head(_left + line.X2, _top + line.Y2)));
            return group;
        });
        return Svg.Group("wb-ln-lines", together);
    }

    private string Course(LineageLayout.Line line)
    {
        var (x1, x2, bend1, bend2) = (_left + line.X1, _left + line.X2, _top + line.Bend1, _top + line.Bend2);
        var end = _top + line.Y2 - (line.End >= 0 ? HeadLength - 1 : 0);
        if (line.Gutter is { } gutter)
        {
            return FormattableString.Invariant(
                $"M{x1:0.#} {_top + line.Y1:0.#}V{bend1:0.#}H{_left + gutter:0.#}V{bend2:0.#}H{x2:0.#}V{end:0.#}");
        }

        bend2 = Math.Min(bend2, end);
        var middle = (bend1 + bend2) / 2;
        return Math.Abs(x1 - x2) < 0.5
            ? FormattableString.Invariant($"M{x1:0.#} {_top + line.Y1:0.#}V{end:0.#}")
            : FormattableString.Invariant(
                $"M{x1:0.#} {_top + line.Y1:0.#}V{bend1:0.#}C{x1:0.#} {middle:0.#} {x2:0.#} {middle:0.#} {x2:0.#} {bend2:0.#}V{end:0.#}");
    }

    private static XElement Head(double x, double y) =>
        Svg.Path("wb-ln-head", $"M{x} {y}L{x - 4.5} {y - HeadLength}L{x + 4.5} {y - HeadLength}Z");

    /// <summary>
    /// A bar across the middle of the bend. It marks a barrier, at which all partitions must
    /// arrive.
    /// </summary>
    private XElement Bar(LineageLayout.Line line)
    {
        var (x, y) = Middle(line);
        var (dx, dy) = (1.5 * (line.X2 - line.X1), 0.75 * (line.Bend2 - line.Bend1));
        var length = Math.Max(1, Math.Sqrt(dx * dx + dy * dy));
        (dx, dy) = (8 * dx / length, 8 * dy / length);
        return length <= 1
            ? Svg.Line("wb-ln-bar", x - 8, y, x + 8, y)
            : Svg.Line("wb-ln-bar", x + dy, y - dx, x - dy, y + dx);
    }

    private (double X, double Y) Middle(LineageLayout.Line line) =>
        (_left + (line.X1 + line.X2) / 2, _top + (line.Bend1 + Math.Min(line.Bend2, line.Y2 - HeadLength)) / 2);

    /// <summary>
    /// Beside the end of its line, where no box, heading, line or other label is.
    /// </summary>
    private XElement Labels(LineageLayout layout)
    {
        var space = new LabelSpace();
        foreach (var box in layout.Places) space.Take(new(_left + box.Left, _top + box.Top, box.Width, box.Height));
        foreach (var region in layout.Regions)
        {
            space.Take(new(
                _left + region.Box.Left,
                _top + region.Box.Top,
                region.Heading.Length * Svg.BoldCharacter + LineageColumns.Padding,
                22));
        }

        var lines = new LineSpace();
        foreach (var line in layout.Lines.Where(line => line.Gutter is null))
        {
            lines.Add(new(_left + line.X1, _top + line.Y1), new(_left + line.X1, _top + line.Bend1));
            lines.Add(new(_left + line.X1, _top + line.Bend1), new(_left + line.X2, _top + line.Bend2));
            lines.Add(new(_left + line.X2, _top + line.Bend2), new(_left + line.X2, _top + line.Y2));
        }

        var labels = new List<XElement>();
        foreach (var line in _window.Lines.Where(line => line.Label.Length > 0))
        {
            var end =
                layout.Lines.First(part => part.Node == line.From && part.End == line.To && part.Kind == line.Kind);
            if (Label(end, Words.Cut(line.Label, 24), space, lines) is { } label) labels.Add(label);
            else _unlabelled++;
        }

        return Svg.Group("wb-ln-labels", labels);
    }

    private XElement? Label(LineageLayout.Line end, string text, LabelSpace space, LineSpace lines)
    {
        var (x, y) = Middle(end);
        var wide = text.Length * Svg.Character;
        List<LabelSpace.Box> places = [.. from down in (double[])[0, 6, -6, 10, -10]
                                          from box in (LabelSpace.Box[])[
                                              new(x + 12, y + down - 7, wide, 14),
                                              new(x - 12 - wide, y + down - 7, wide, 14),
                                          ]
                                          select box];
        foreach (var place in places.OrderBy(place => lines.Through(place, -1)))
        {
            if (place.Left > 0 && place.Left + wide < _width && space.Take(place))
                return Svg.Text("wb-ln-word", place.Left, place.Top + 11, text);
        }

        return null;
    }

    private static XElement Sample(DependencyKind kind) => kind == DependencyKind.Narrow
        ? Svg.Group(
            "wb-ln-narrow", Svg.Path("wb-ln-line", $"M0 -4H18"), Svg.Path("wb-ln-head", $"M24 -4L17 -8.5L17 0.5Z"))
        : Svg.Group(
            "wb-ln-wide",
            Svg.Path("wb-ln-line", $"M0 -4H18"),
            Svg.Path("wb-ln-core", $"M0 -4H18"),
            Svg.Line("wb-ln-bar", 9, -11, 9, 3),
            Svg.Path("wb-ln-head", $"M24 -4L17 -8.5L17 0.5Z"));
}
