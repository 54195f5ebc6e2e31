using Workbook.Draw;

namespace Workbook.Spark;

/// <summary>The positions of a lineage's boxes, regions and lines on the page.</summary>
internal sealed class LineageLayout
{
    private const double HeadingHeight = 18;
    private const double RegionFoot = 12;
    private const double LeastUnderHeading = 12;
    private const double LeastGap = 30;
    private const double MostGap = 54;
    private const double PortGap = 14;
    private const double PortRoom = 12;
    private const double TallestColumn = 480;

    private readonly LineageLayers _layers;
    private readonly double[] _tops;
    private readonly double[] _bottoms;

    public LineageLayout(LineageGraph graph, LineageWindow window, int letters, bool mayWrap = false)
    {
        Boxes = [.. window.Nodes.Select(node => LineageBox.Of(node, letters))];
        _layers =
            new(window, node => Boxes[node].Width, group => Heading(graph, window, group).Length * Svg.BoldCharacter);
        LineageSweeps.Sort(_layers);
        _ = new LineageColumns(_layers);
        Width = _layers.Layers.SelectMany(layer => layer).Max(block => LineageColumns.Extent(block).Right);
        (_tops, _bottoms) = (new double[_layers.Rows.Count], new double[_layers.Rows.Count]);
        Height = Stack();
        Places = [.. _layers.Nodes.Select(
            (item, node) => new LabelSpace.Box(item.X - item.Width / 2, Top(node), item.Width, Boxes[node].Height))];
        Regions = [.. _layers.Layers.SelectMany(layer => layer)
            .Where(block => block.Group >= 0)
            .Select(block => Surround(graph, window, block))];
        Lines = Connect();
        if (mayWrap && Height > TallestColumn && _layers.Layers.Count > 1) Wrap();
    }

    /// <summary>A region around all drawn datasets of a group and no others.</summary>
    public readonly record struct Region(int Group, LabelSpace.Box Box, string Heading);

    /// <summary>
    /// A line of a dataset's from a row to the next: from (<c>X1</c>, <c>Y1</c>) straight down to
    /// <c>Bend1</c>, over to <c>X2</c> until <c>Bend2</c>, and straight down to <c>Y2</c>.
    /// <c>End</c> is the dataset whose box it enters, or -1 when it goes on.
    /// </summary>
    public readonly record struct Line(
        int Node, int End, DependencyKind Kind, double X1, double Y1, double Bend1, double Bend2, double X2, double Y2)
    {
        /// <summary>
        /// The x at which the line runs up between two columns; null for most lines.
        /// </summary>
        public double? Gutter { get; init; }
    }

    public IReadOnlyList<LineageBox> Boxes { get; }

    /// <summary>The position of each dataset's box.</summary>
    public IReadOnlyList<LabelSpace.Box> Places { get; private set; }

    public IReadOnlyList<Region> Regions { get; private set; }

    public IReadOnlyList<Line> Lines { get; private set; }

    public double Width { get; private set; }

    public double Height { get; private set; }

    /// <summary>Moves the lower half into a second column, as a newspaper does.</summary>
    private void Wrap()
    {
        var half = Enumerable.Range(1, _layers.Layers.Count - 1)
            .MinBy(layer => Math.Abs(_tops[_layers.Start(layer)] - Height / 2));
        var cut = _tops[_layers.Start(half)];
        var edge =
            _layers.Layers.Take(half).SelectMany(layer => layer).Max(block => LineageColumns.Extent(block).Right);
        var lower = _layers.Layers.Skip(half).SelectMany(layer => layer).Select(LineageColumns.Extent).ToList();
        var crossing = Lines.Where(line => line.Y1 < cut && line.Bend2 >= cut)
            .OrderByDescending(line => (line.X1, line.X2))
            .ToList();
        var gap = PortGap * (crossing.Count + 1);
        var (right, down) = (edge + gap - lower.Min(block => block.Left), gap - cut);
        Places = [.. Places.Select(Moved)];
        Regions = [.. Regions.Select(region => region with { Box = Moved(region.Box) })];
        Lines = [.. Lines.Select(line => line.Y1 >= cut ? Shifted(line) : line.Bend2 >= cut ? Around(line) : line)];
        (Width, Height) = (lower.Max(block => block.Right) + right, Math.Max(cut - LeastGap + gap, Height + down));

        LabelSpace.Box Moved(LabelSpace.Box box) =>
            box.Top < cut ? box : box with { Left = box.Left + right, Top = box.Top + down };

        Line Shifted(Line line) => new(line.Node, line.End, line.Kind,
            line.X1 + right, line.Y1 + down, line.Bend1 + down, line.Bend2 + down, line.X2 + right, line.Y2 + down);

        Line Around(Line line)
        {
            var lane = PortGap * (crossing.IndexOf(line) + 1);
            var start = line with { Bend1 = line.Bend1 + lane, Gutter = edge + lane };
            return start with { Bend2 = lane, X2 = line.X2 + right, Y2 = line.Y2 + down };
        }
    }

    private static string Heading(LineageGraph graph, LineageWindow window, int group) =>
        Short(graph.Groups[group].Heading)
            + (graph.Groups[group].IsSkipped ? " (skipped)" : "") + (window.IsPart(graph, group) ? " (in part)" : "");

    private static string Short(string heading) => heading.Length <= 36 ? heading : heading[..35].TrimEnd() + "…";

    /// <summary>A box is centred vertically in its row.</summary>
    private double Top(int node)
    {
        var row = _layers.Nodes[node].Row;
        return _tops[row] + (_bottoms[row] - _tops[row] - Boxes[node].Height) / 2;
    }

    private double Stack()
    {
        var y = 0.0;
        for (var layer = 0; layer < _layers.Layers.Count; layer++)
        {
            var hasHeading = HasHeading(layer);
            var (start, end) = (_layers.Start(layer), _layers.Start(layer + 1));
            for (var row = start; row < end; row++)
            {
                y += row == 0 ? 0 : row == start + 1 ? UnderHeading(row, hasHeading) : Gap(row);
                _tops[row] = y;
                y += row == start ? hasHeading ? HeadingHeight : 0
                    : _layers.Rows[row].Where(item => item.Node >= 0).Max(item => Boxes[item.Node].Height);
                _bottoms[row] = y;
            }

            y += hasHeading ? RegionFoot : 0;
        }

        return y;
    }

    private bool HasHeading(int layer) => _layers.Layers[layer].Exists(block => block.Group >= 0);

    /// <summary>Room above a row, more of it where lines go far to the side.</summary>
    private double Gap(int row)
    {
        var farthest = _layers.Rows[row].SelectMany(item => item.Above, (item, from) => Math.Abs(item.X - from.X))
            .DefaultIfEmpty()
            .Max();
        return Math.Clamp(farthest / 5, LeastGap, MostGap);
    }

    /// <summary>
    /// The gap below a heading. Lines that run straight down into boxes need no room to bend.
    /// </summary>
    private double UnderHeading(int row, bool hasHeading)
    {
        var isStraight = _layers.Rows[row].TrueForAll(item => item.Above.Count < 2
            && item.Above.TrueForAll(
                from => Math.Abs(from.X - item.X) <= (item.IsLine ? 0.5 : item.Width / 2 - PortRoom)));
        return isStraight
            ? hasHeading ? LeastUnderHeading : 0
            : Math.Max(LeastUnderHeading, Gap(row) - LeastUnderHeading);
    }

    private Region Surround(LineageGraph graph, LineageWindow window, LineageBlock block)
    {
        var (left, right) = LineageColumns.Extent(block);
        var top = _tops[_layers.Start(block.Layer)];
        var bottom = _bottoms[_layers.Start(block.Layer) + block.Height] + RegionFoot;
        return new(block.Group, new(left, top, right - left, bottom - top), Heading(graph, window, block.Group));
    }

    private List<Line> Connect()
    {
        var (starts, ends) = (new double[_layers.Steps.Count], new double[_layers.Steps.Count]);
        foreach (var leaving in Enumerable.Range(0, starts.Length).GroupBy(step => _layers.Steps[step].From))
        {
            Ports(
                leaving.Key,
                [.. leaving.OrderBy(step => _layers.Steps[step].To.Place)],
                step => _layers.Steps[step].To.X,
                starts);
        }

        foreach (var entering in Enumerable.Range(0, ends.Length).GroupBy(step => _layers.Steps[step].To))
        {
            List<int> steps = [.. entering.OrderBy(step => _layers.Steps[step].From.Place)
                .ThenBy(step => starts[step])];
            Ports(entering.Key, steps, step => starts[step], ends);
        }

        return [.. _layers.Steps.Select((step, at) => Between(step, starts[at], ends[at]))];
    }

    /// <summary>
    /// Places the ends of lines along a box's edge: straight above or below their other ends if
    /// possible, and never two at one point.
    /// </summary>
    private static void Ports(LineageItem item, List<int> steps, Func<int, double> other, double[] ports)
    {
        var room = item.IsLine ? 0 : item.Width / 2 - PortRoom;
        var gap = steps.Count > 1 ? Math.Min(PortGap, 2 * room / (steps.Count - 1)) : 0;
        var placed = RowSpacing.Place(
            [.. steps.Select(step => Math.Clamp(other(step), item.X - room, item.X + room))],
            [.. steps.Select(_ => 1.0)],
            [.. steps.Select(_ => gap)]);
        // Ports that hang over the edge move back onto it, and those beside them as far as they
        // must.
        for (var at = 0; at < steps.Count; at++)
            ports[steps[at]] =
                Math.Min(Math.Max(placed[at], item.X - room + at * gap), item.X + room - (steps.Count - 1 - at) * gap);
    }

    /// <summary>Lines bend only between rows, so that they never run through a box.</summary>
    private Line Between((LineageItem From, LineageItem To, int Node, DependencyKind Kind) step, double x1, double x2)
    {
        var (from, to) = (step.From, step.To);
        var y1 = from.Node >= 0 ? Places[from.Node].Top + Places[from.Node].Height : _bottoms[from.Row];
        var y2 = to.Node >= 0 ? Places[to.Node].Top : _bottoms[to.Row];
        var foot = to.Block.Layer > from.Block.Layer && HasHeading(from.Block.Layer) ? RegionFoot : 0;
        return new(step.Node, to.Node, step.Kind, x1, y1, _bottoms[from.Row] + foot, _tops[to.Row], x2, y2);
    }
}
