using Workbook.Draw;

namespace Workbook.Spark;

/// <summary>
/// Chooses each item's horizontal position, below its parents, so that lines are short and long
/// lines are straight. Items first move within their block, row by row. Then whole blocks move
/// within their layer.
/// </summary>
internal sealed class LineageColumns
{
    /// <summary>Room between the edge of a group's region and what is in it.</summary>
    public const double Padding = 12;

    /// <summary>Room between neighbouring blocks.</summary>
    public const double BlockGap = 18;

    private const double BoxGap = 18;
    private const double LineGap = 10;
    private const int Rounds = 30;

    private readonly Dictionary<LineageBlock, List<List<LineageItem>>> _rows = [];

    /// <summary>
    /// Sets <see cref="LineageItem.X"/> of every item; the leftmost edge is at 0.
    /// </summary>
    public LineageColumns(LineageLayers layers)
    {
        foreach (var block in layers.Layers.SelectMany(layer => layer))
        {
            _rows[block] = [.. block.Items.GroupBy(item => item.Row).OrderBy(row => row.Key)
                .Select(row => row.OrderBy(item => item.Place).ToList())];
            foreach (var row in _rows[block]) Set(row, [.. row.Select(_ => 0.0)], [.. row.Select(_ => 1.0)]);
        }

        for (var round = 0; round < Rounds; round++)
        {
            // Rounds alternate between pulling from above and from below. The last rounds pull from
            // both.
            var (above, below) = round > Rounds - 8 ? (true, true) : (round % 2 == 0, round % 2 == 1);
            foreach (var layer in above ? layers.Layers : Enumerable.Reverse(layers.Layers))
            {
                foreach (var block in layer) Arrange(block, above, below);
                Separate(layer, above, below);
            }
        }

        Confine(layers);
        LineageStraightener.Straighten(layers);
        var left = layers.Layers.SelectMany(layer => layer).Min(block => Extent(block).Left);
        foreach (var item in layers.Rows.SelectMany(row => row)) item.X -= left;
    }

    /// <summary>From the left to the right edge of a block, padding included.</summary>
    public static (double Left, double Right) Extent(LineageBlock block)
    {
        var padding = block.Group >= 0 ? Padding : 0;
        return (block.Items.Min(item => item.X - item.Width / 2) - padding,
            block.Items.Max(item => item.X + item.Width / 2) + padding);
    }

    /// <summary>Pulls back layers that drift sideways, so that the whole can fit a phone.</summary>
    private static void Confine(LineageLayers layers)
    {
        var spans = layers.Layers
            .Select(layer =>
                (Left: layer.Min(block => Extent(block).Left), Right: layer.Max(block => Extent(block).Right)))
            .ToList();
        var width = Math.Max(Svg.PhoneWidth - 3 * Padding, spans.Max(span => span.Right - span.Left));
        var left = (spans.Average(span => span.Left + span.Right) - width) / 2;
        foreach (var (layer, span) in layers.Layers.Zip(spans))
        {
            var shift = Math.Max(0, left - span.Left) - Math.Max(0, span.Right - left - width);
            foreach (var item in layer.SelectMany(block => block.Items)) item.X += shift;
        }
    }

    private void Arrange(LineageBlock block, bool above, bool below)
    {
        var boxes = block.Items.Where(item => item.Node >= 0).ToList();
        if (boxes.Count == 0)
        {
            // A line that only passes by is straight.
            var x = block.Items.Average(item => item.X);
            foreach (var item in block.Items) item.X = x;
            return;
        }

        var edges =
            (Left: boxes.Min(item => item.X - item.Width / 2), Right: boxes.Max(item => item.X + item.Width / 2));
        foreach (var row in above ? _rows[block] : Enumerable.Reverse(_rows[block]))
        {
            var wishes = row.Select(item => Wish(item, above, below, edges)).ToList();
            Set(row, [.. wishes.Select(wish => wish.X)], [.. wishes.Select(wish => wish.Weight)]);
        }
    }

    /// <summary>
    /// An item's preferred position. Items outside the block pull only as far as the block's boxes
    /// reach, or the region would grow wide.
    /// </summary>
    private static (double X, double Weight) Wish(
        LineageItem item, bool above, bool below, (double Left, double Right) edges)
    {
        if (item.IsHeading) return (edges.Left + item.Width / 2, 0.01);
        var (sum, weight) = (0.0, 0.0);
        foreach (var other in (above ? item.Above : []).Concat(below ? item.Below : []))
        {
            var pull = Pull(item, other);
            sum += pull * (other.Block == item.Block ? other.X : Math.Clamp(other.X, edges.Left, edges.Right));
            weight += pull;
        }

        if (weight > 0) return (sum / weight, weight);
        // An item without lines goes to the middle, so that it does not widen the region.
        return item.Above.Count + item.Below.Count == 0 ? ((edges.Left + edges.Right) / 2, 0.1) : (item.X, 0.1);
    }

    /// <summary>
    /// The force that aligns the two ends of a line. Long lines pull harder than short ones. A
    /// branch into a group pulls weakly, or every group would drift towards the main line.
    /// </summary>
    private static double Pull(LineageItem item, LineageItem other)
    {
        var (upper, lower) = item.Row < other.Row ? (item, other) : (other, item);
        if (upper is { IsLine: true, Below.Count: > 1 } && lower.Block.Group >= 0 && lower.Block != upper.Block)
            return 0.3;
        return item.IsLine && other.IsLine ? 8 : 3;
    }

    /// <summary>
    /// The least distance between the middles of neighbours in a row of one block.
    /// </summary>
    public static double Apart(LineageItem left, LineageItem right) =>
        (left.Width + right.Width) / 2 + (left.IsLine && right.IsLine ? LineGap : BoxGap);

    private static void Set(List<LineageItem> row, double[] wanted, double[] weights)
    {
        var apart = row.Select((item, at) => at == 0 ? 0 : Apart(row[at - 1], item)).ToList();
        var placed = RowSpacing.Place(wanted, weights, apart);
        for (var at = 0; at < row.Count; at++) row[at].X = placed[at];
    }

    private static void Separate(List<LineageBlock> layer, bool above, bool below)
    {
        var (wanted, weights, apart) = (new List<double>(), new List<double>(), new List<double>());
        var middles = new List<double>();
        for (var at = 0; at < layer.Count; at++)
        {
            var (left, right) = Extent(layer[at]);
            var (sum, weight) = (0.0, 0.0);
            foreach (var item in layer[at].Items)
            {
                foreach (var other in (above ? item.Above : [])
                    .Concat(below ? item.Below : [])
                    .Where(other => other.Block != item.Block))
                {
                    sum += Pull(item, other) * (other.X - item.X);
                    weight += Pull(item, other);
                }
            }

            middles.Add((left + right) / 2);
            wanted.Add(middles[at] + (weight > 0 ? sum / weight : 0));
            weights.Add(weight > 0 ? weight : 0.1);
            apart.Add(at == 0 ? 0 : (Extent(layer[at - 1]) is var before
                ? (before.Right - before.Left + right - left) / 2
                : 0) + BlockGap);
        }

        var placed = RowSpacing.Place(wanted, weights, apart);
        for (var at = 0; at < layer.Count; at++)
        {
            foreach (var item in layer[at].Items) item.X += placed[at] - middles[at];
        }
    }
}
