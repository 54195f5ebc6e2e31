using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>
/// The names of lines, in the margin beside their right ends. Only heights decide their places, so
/// they stay apart at any width, and no script has to move them.
/// </summary>
/// <param name="Labels">One for each line that needs no entry in the legend.</param>
internal sealed record LineLabels(ImmutableList<LineLabel> Labels)
{
    /// <summary>A line must cover this share of the horizontal axis to reach its name.</summary>
    private const double MinCoverage = 0.85;

    /// <summary>The share that Plotly leaves free at each end of an automatic range.</summary>
    private const double Padding = 0.05;

    private static readonly LineLabels None = new([]);

    /// <summary>An author who sets one of these has taken over the layout.</summary>
    private static readonly string[] OverridingPaths =
        ["annotations", "showlegend", "xaxis.range", "yaxis.range", "yaxis.autorange"];

    /// <summary>The pixels that the names need to the right of the plot.</summary>
    public int Width => Labels.Select(label => label.Width).DefaultIfEmpty().Max();

    /// <summary>
    /// Labels all named lines or none. They stay in the legend if the figure moves or has columns,
    /// if a line ends early, or if the names are together higher than the plot.
    /// </summary>
    /// <param name="figure">The whole figure.</param>
    /// <param name="data">The members of each panel's traces, with their colors.</param>
    public static LineLabels Of(Figure figure, ImmutableArray<Panel> panels, List<List<JsonMembers>> data)
    {
        var frame = FigureFrame.Of(figure, panels, None);
        var settings = panels.Select(panel => panel.Figure.LayoutMembers).Append(figure.LayoutMembers);
        if (!frame.HasLegend || panels.Any(panel => panel.Column > 0)) return None;
        if (settings.Any(layout => OverridingPaths.Any(layout.Has))) return None;

        var height = frame.ComputePanelHeight(panels.Length);
        var labels = ImmutableList<LineLabel>.Empty;
        foreach (var (at, panel) in panels.Index())
        {
            if (PlaceLabels(panel.Figure, at, data[at], height) is not { } own) return None;
            labels = labels.AddRange(own);
        }

        return new(labels);
    }

    /// <summary>Whether a panel's trace has a label.</summary>
    public bool HasLabel(int panel, int trace) => Labels.Any(label => label.Panel == panel && label.Trace == trace);

    /// <summary>The labels of one panel; null if they don't fit.</summary>
    private static List<LineLabel>? PlaceLabels(Figure figure, int panel, List<JsonMembers> data, double height)
    {
        var xs = FindXRange(figure);
        var ys = FindYRange(figure);
        var labels = new List<LineLabel>();
        foreach (var (index, trace) in figure.Traces.Index().Where(each => NeedsLabel(each.Item)))
        {
            var (x, y) = PointsOf(figure, trace).LastOrDefault(point => ToShareOfRange(point.X, xs) <= 1, (double.NaN, 0));
            if (ToShareOfRange(x, xs) is not >= MinCoverage) return null;
            y = Math.Clamp(y, Math.Min(ys.From, ys.To), Math.Max(ys.From, ys.To));
            labels.Add(new(panel, index, trace.Name!, data[index]["line.color"], y, ToShareOfRange(y, ys) * height));
        }

        var fits = labels.Sum(label => label.Height) <= height && labels.All(label => label.IsNarrow);
        return fits ? SpreadLabels([.. labels.OrderBy(label => label.PixelY)], height) : null;
    }

    private static bool NeedsLabel(Trace trace) =>
        trace is { Kind: SeriesKind.Line or SeriesKind.Distribution, Name: not null, IsEmpty: false }
        && !trace.Members.Has("showlegend");

    /// <summary>
    /// Moves labels apart. Those that would overlap form a pile, centered on their lines' ends.
    /// </summary>
    /// <param name="labels">The labels, from the lowest.</param>
    /// <param name="height">The plot's height in pixels.</param>
    private static List<LineLabel> SpreadLabels(List<LineLabel> labels, double height)
    {
        var piles = new List<List<LineLabel>>();
        foreach (var label in labels)
        {
            piles.Add([label]);
            while (piles is [.., var lower, var upper] && Bottom(lower) + Size(lower) > Bottom(upper))
            {
                lower.AddRange(upper);
                piles.RemoveAt(piles.Count - 1);
            }
        }

        return [.. piles.SelectMany(pile => pile.Select((label, below) => label with
        {
            Shift = Bottom(pile) + Size(pile.Take(below)) + label.Height / 2.0 - label.PixelY,
        }))];

        static double Size(IEnumerable<LineLabel> pile) => pile.Sum(label => label.Height);

        double Bottom(List<LineLabel> pile) =>
            Math.Clamp(pile.Average(label => label.PixelY) - Size(pile) / 2, 0, height - Size(pile));
    }

    /// <summary>The ends of the horizontal axis.</summary>
    private static (double From, double To) FindXRange(Figure figure) => FindRange(
        figure.X, figure.Traces.SelectMany(trace => NumbersAt(trace, "x")), padding: 0);

    /// <summary>The ends of the vertical axis, as Plotly will choose them.</summary>
    private static (double From, double To) FindYRange(Figure figure)
    {
        var referenceYs = figure.References.Where(reference => !reference.HasLabelAtTop).Select(reference => reference.Y);
        var values = figure.Traces.SelectMany(trace => NumbersAt(trace, "y")).Concat(referenceYs);
        var showsZero = figure.LayoutMembers["yaxis.rangemode"] is "tozero"
            || figure.Traces.Any(trace => trace.Kind == SeriesKind.Bar);
        return FindRange(figure.Y, showsZero ? values.Append(0) : values, Padding);
    }

    private static (double From, double To) FindRange(Axis axis, IEnumerable<double> values, double padding)
    {
        if (axis.Range is { } range) return (axis.PositionOf(range.From), axis.PositionOf(range.To));
        var (min, max) = Extent.Of(values.Select(axis.PositionOf));
        var margin = max > min ? (max - min) * padding / (1 - 2 * padding) : 1;
        return (min - margin, max + margin);
    }

    private static double ToShareOfRange(double position, (double From, double To) range) =>
        (position - range.From) / (range.To - range.From);

    /// <summary>The places of a line's points on the axes, without its gaps.</summary>
    private static IEnumerable<(double X, double Y)> PointsOf(Figure figure, Trace trace) =>
        NumbersAt(trace, "x").Zip(NumbersAt(trace, "y"), (x, y) => (X: figure.X.PositionOf(x), Y: figure.Y.PositionOf(y)))
            .Where(point => double.IsFinite(point.X) && double.IsFinite(point.Y));

    private static IEnumerable<double> NumbersAt(Trace trace, string path) =>
        trace.Members[path] is ImmutableArray<double?> numbers ? numbers.Select(number => number ?? double.NaN) : [];
}

/// <summary>A line's name. A stroke in the line's color leads from the line to it.</summary>
/// <param name="Panel">The number of the line's panel.</param>
/// <param name="Trace">The line's number in that panel.</param>
/// <param name="Name">The line's name.</param>
/// <param name="Color">The line's color.</param>
/// <param name="Y">The place of the line's end on the vertical axis.</param>
/// <param name="PixelY">The same, in pixels above the plot's lower edge.</param>
internal sealed record LineLabel(int Panel, int Trace, string Name, object? Color, double Y, double PixelY)
{
    /// <summary>Longer rows would leave a phone too little room for the plot.</summary>
    private const int LineLength = 13;

    private const int MaxWordLength = 18, LetterWidth = 7, RowHeight = 17, Gap = 6, StrokeLength = 18;

    /// <summary>The pixels by which the name stands higher than the line's end.</summary>
    public double Shift { get; init; }

    public bool IsNarrow => Rows.All(row => row.Length <= MaxWordLength);

    public int Height => Rows.Count * RowHeight + Gap;

    public int Width => StrokeLength + Gap + LetterWidth * Rows.Select(row => row.Length).DefaultIfEmpty().Max();

    private List<string> Rows { get; } = PlotlyText.Wrap(Name, LineLength);

    public JsonMembers ToAnnotation() => JsonMembers.None
        .With("text", string.Join("<br>", Rows.Select(PlotlyText.Escape))).With("align", "left")
        .With("xref", $"{FigureLayout.AxisNameOf("x", Panel)} domain").With("x", 1).With("xanchor", "left")
        .With("yref", FigureLayout.AxisNameOf("y", Panel)).With("y", Y).With("yanchor", "middle")
        .With("ax", StrokeLength).With("ay", (int)Math.Round(-Shift))
        .With("showarrow", true).With("arrowhead", 0).With("arrowcolor", Color)
        // The stroke is thin and begins after a gap, so that nobody takes it for data.
        .With("arrowwidth", 1.2).With("standoff", 5);
}
