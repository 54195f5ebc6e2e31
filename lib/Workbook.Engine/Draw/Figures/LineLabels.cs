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
    public const double Padding = 0.05;

    private static readonly LineLabels None = new([]);

    /// <summary>An author who sets one of these has taken over the layout.</summary>
    private static readonly string[] OverridingPaths =
        ["annotations", "showlegend", "xaxis.range", "yaxis.range", "yaxis.autorange"];

    /// <summary>The pixels that the names need to the right of the plot.</summary>
    public int Width => Labels.Select(label => label.Width).DefaultIfEmpty().Max();

    /// <summary>
    /// Labels all named lines or none. They stay in the legend if the figure has columns,
    /// if a line ends early, or if the names are together higher than the plot.
    /// </summary>
    /// <param name="figure">The whole figure.</param>
    /// <param name="tracesByPanel">The members of each panel's traces, with their colors.</param>
    public static LineLabels Of(Figure figure, ImmutableArray<Panel> panels, List<List<JsonMembers>> tracesByPanel)
    {
        var frame = FigureFrame.Of(figure, panels, None);
        var settings = panels.Select(panel => panel.Figure.LayoutMembers).Append(figure.LayoutMembers);

        // Labels replace the legend, so a figure that would have no legend needs none.
        if (!frame.HasLegend || panels.Any(panel => panel.Column > 0)) return None;
        if (settings.Any(layout => OverridingPaths.Any(layout.Has))) return None;

        var height = frame.ComputePanelHeight(panels.Length);
        var labels = ImmutableList<LineLabel>.Empty;
        foreach (var (index, panel) in panels.Index())
        {
            var panelLabels = PlaceLabels(panel.Figure, index, tracesByPanel[index], height);
            if (panelLabels is null) return None;
            labels = labels.AddRange(panelLabels);
        }

        return new(labels);
    }

    /// <summary>Whether a panel's trace has a label.</summary>
    public bool HasLabel(int panel, int trace) => Labels.Any(label => label.Panel == panel && label.Trace == trace);

    /// <summary>The labels of one panel; null if they don't fit.</summary>
    private static List<LineLabel>? PlaceLabels(Figure figure, int panel, List<JsonMembers> traceMembers, double height)
    {
        var xRange = FindXRange(figure);
        var yRange = FindYRange(figure);
        var labels = new List<LineLabel>();
        foreach (var (index, trace) in figure.Traces.Index())
        {
            if (!NeedsLabel(trace)) continue;

            var visiblePoints = PointsOf(figure, trace).Where(point => ToShareOfRange(point.X, xRange) <= 1).ToList();
            if (visiblePoints.Count == 0) return null;

            var lineEnd = visiblePoints[^1];
            if (ToShareOfRange(lineEnd.X, xRange) < MinCoverage) return null;

            var y = Math.Clamp(lineEnd.Y, Math.Min(yRange.From, yRange.To), Math.Max(yRange.From, yRange.To));
            var color = traceMembers[index]["line.color"];
            labels.Add(new(panel, index, trace.Name!, color, y, PixelY: ToShareOfRange(y, yRange) * height));
        }

        var hasRoom = labels.Sum(label => label.Height) <= height && labels.All(label => label.IsNarrow);
        return hasRoom ? SpreadLabels([.. labels.OrderBy(label => label.PixelY)], height) : null;
    }

    private static bool NeedsLabel(Trace trace) =>
        trace is { Kind: SeriesKind.Line or SeriesKind.Distribution, Name: not null, IsEmpty: false }
        && !trace.Members.Has("showlegend");

    /// <summary>
    /// Moves labels apart. Those that would overlap form a pile, centered on their lines' ends.
    /// Each label starts a new pile, which merges with the pile below for as long as they overlap.
    /// </summary>
    /// <param name="labels">The labels, from the lowest.</param>
    /// <param name="height">The plot's height in pixels.</param>
    private static List<LineLabel> SpreadLabels(List<LineLabel> labels, double height)
    {
        var piles = new List<List<LineLabel>>();
        foreach (var label in labels)
        {
            piles.Add([label]);
            while (piles.Count >= 2 && TopOf(piles[^2]) > BottomOf(piles[^1]))
            {
                piles[^2].AddRange(piles[^1]);
                piles.RemoveAt(piles.Count - 1);
            }
        }

        var shiftedLabels = new List<LineLabel>();
        foreach (var pile in piles)
        {
            var heightBelow = 0;
            foreach (var label in pile)
            {
                var center = BottomOf(pile) + heightBelow + label.Height / 2.0;
                shiftedLabels.Add(label with { Shift = center - label.PixelY });
                heightBelow += label.Height;
            }
        }

        return shiftedLabels;

        static double HeightOf(List<LineLabel> pile) => pile.Sum(label => label.Height);

        double TopOf(List<LineLabel> pile) => BottomOf(pile) + HeightOf(pile);

        double BottomOf(List<LineLabel> pile)
        {
            var center = pile.Average(label => label.PixelY);
            return Math.Clamp(center - HeightOf(pile) / 2, 0, height - HeightOf(pile));
        }
    }

    /// <summary>The ends of the horizontal axis.</summary>
    public static (double From, double To) FindXRange(Figure figure) => FindRange(
        figure.X, figure.Traces.SelectMany(trace => NumbersAt(trace, "x")), padding: 0);

    /// <summary>The ends of the vertical axis, as Plotly will choose them.</summary>
    public static (double From, double To) FindYRange(Figure figure)
    {
        var referenceYs = figure.References.Where(reference => !reference.HasLabelAtTop)
            .Select(reference => reference.Y);
        var values = figure.Traces.SelectMany(trace => NumbersAt(trace, "y")).Concat(referenceYs);
        var showsZero = figure.LayoutMembers["yaxis.rangemode"] is "tozero"
            || figure.Traces.Any(trace => trace.Kind == SeriesKind.Bar);
        return FindRange(figure.Y, showsZero ? values.Append(0) : values, Padding);
    }

    private static (double From, double To) FindRange(Axis axis, IEnumerable<double> values, double padding)
    {
        if (axis.Range is { } range) return (axis.PositionOf(range.From), axis.PositionOf(range.To));
        var (min, max) = Extent.Of(values.Select(axis.PositionOf));
        // The padding is a share of the whole axis, which includes both margins.
        var margin = max > min ? (max - min) * padding / (1 - 2 * padding) : 1;
        return (min - margin, max + margin);
    }

    public static double ToShareOfRange(double position, (double From, double To) range) =>
        (position - range.From) / (range.To - range.From);

    /// <summary>The places of a line's points on the axes, without its gaps.</summary>
    public static IEnumerable<(double X, double Y)> PointsOf(Figure figure, Trace trace)
    {
        var xs = NumbersAt(trace, "x").Select(figure.X.PositionOf);
        var ys = NumbersAt(trace, "y").Select(figure.Y.PositionOf);
        return xs.Zip(ys).Where(point => double.IsFinite(point.First) && double.IsFinite(point.Second));
    }

    private static IEnumerable<double> NumbersAt(Trace trace, string path) =>
        trace.Members[path] is ImmutableArray<double?> numbers ? numbers.Select(number => number ?? double.NaN) : [];
}

/// <summary>A line's name, in its color. A pointer would look like a part of the line.</summary>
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

    private const int MaxWordLength = 18;
    private const int LetterWidth = 7;
    private const int RowHeight = 17;
    private const int Gap = 6;

    /// <summary>The pixels by which the name stands higher than the line's end.</summary>
    public double Shift { get; init; }

    public bool IsNarrow => Rows.All(row => row.Length <= MaxWordLength);

    public int Height => Rows.Count * RowHeight + Gap;

    public int Width => 2 * Gap + LetterWidth * Rows.Select(row => row.Length).DefaultIfEmpty().Max();

    private List<string> Rows { get; } = PlotlyText.Wrap(Name, LineLength);

    public JsonMembers ToAnnotation()
    {
        var text = string.Join("<br>", Rows.Select(PlotlyText.Escape));
        var xAxisName = FigureLayout.AxisNameOf("x", Panel);
        var yAxisName = FigureLayout.AxisNameOf("y", Panel);
        return JsonMembers.None
            .With("text", UsePageColor(text)).With("font.color", Color).With("align", "left").With("showarrow", false)
            .With("xref", $"{xAxisName} domain").With("x", 1).With("xanchor", "left").With("xshift", Gap)
            .With("yref", yAxisName).With("y", Y).With("yanchor", "middle").With("yshift", (int)Math.Round(Shift));
    }

    /// <summary>
    /// Text needs more contrast than a line, and no one color has that on both light and dark. So a
    /// name takes the page's shade of its hue, if the page has <c>kit.css</c>.
    /// </summary>
    private string UsePageColor(string text)
    {
        var hue = Enumerable.Range(0, Palette.Count).FirstOrDefault(index => Palette.Color(index).Equals(Color), -1);
        if (hue < 0) return text;

        var variable = Palette.Name(hue) == "gray" ? "soft" : Palette.Name(hue);
        return $"<span style=\"fill:var(--{variable},{Color})\">{text}</span>";
    }
}
