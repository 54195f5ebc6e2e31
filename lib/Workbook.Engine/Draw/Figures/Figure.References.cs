namespace Workbook.Draw;

public sealed partial record Figure
{
    /// <summary>A dashed line from bottom to top, with a label at its upper end.</summary>
    /// <exception cref="ArgumentException">A coordinate is not finite.</exception>
    public Figure VerticalLine(double x, string label = "") =>
        AddReference(new(ReferenceKind.Vertical, RequireFinite(x), Y: 0, label));

    /// <summary>A dashed line from left to right, with a label at its right end.</summary>
    /// <exception cref="ArgumentException">A coordinate is not finite.</exception>
    public Figure HorizontalLine(double y, string label = "") =>
        AddReference(new(ReferenceKind.Horizontal, X: 0, RequireFinite(y), label));

    /// <summary>
    /// Marks the point that a text discusses, with a ring and a few words. The words stand above
    /// the point, on the side that has more room.
    /// </summary>
    /// <exception cref="ArgumentException">A coordinate is not finite.</exception>
    public Figure Note(double x, double y, string text) =>
        AddReference(new(ReferenceKind.Note, RequireFinite(x), RequireFinite(y), RequireText(text, "a note")));

    private Figure AddReference(Reference reference) => Panels.IsEmpty
        ? this with { References = References.Add(reference) }
        : throw new InvalidOperationException("This figure is made of figures; "
            + "draw the line or the note on one of those before you put them together.");

    private static double RequireFinite(double value) => double.IsFinite(value)
        ? value
        : throw new ArgumentException($"A line or a note cannot be placed at {value}; give a finite number.");
}

internal enum ReferenceKind
{
    Vertical,
    Horizontal,
    Note,
}

/// <summary>
/// A part of a figure that is not data: a reference line, or a note at a point.
/// </summary>
internal sealed record Reference(ReferenceKind Kind, double X, double Y, string Label)
{
    public const int RowHeight = 16;
    private const int RingRadius = 7;
    private const int NoteLineLength = 16;
    private const string LineColor = "#808080";

    /// <summary>Whether its label goes at the upper edge of the figure.</summary>
    public bool HasLabelAtTop => Kind == ReferenceKind.Vertical;

    public string Describe(Axis x, Axis y) => Kind switch
    {
        ReferenceKind.Vertical => $"{Label} at {Words.Number(X, x.Unit)}",
        ReferenceKind.Horizontal => $"{Label} at {Words.Number(Y, y.Unit)}",
        _ => $"{Label} at ({Words.Number(X, x.Unit)}, {Words.Number(Y, y.Unit)})",
    };

    /// <summary>
    /// The shape. Plotly wants a shape's coordinates in data units, even on logarithmic axes.
    /// </summary>
    public JsonMembers ToShape(string xAxisName, string yAxisName)
    {
        var shape = JsonMembers.None.With("layer", "below").With("xref", xAxisName).With("yref", yAxisName);

        // In Plotly's "domain" coordinates, the plot runs from 0 to 1.
        if (Kind == ReferenceKind.Vertical)
            return CreateDashedLine(shape.With("yref", $"{yAxisName} domain"), x: (X, X), y: (0, 1));
        if (Kind == ReferenceKind.Horizontal)
            return CreateDashedLine(shape.With("xref", $"{xAxisName} domain"), x: (0, 1), y: (Y, Y));

        return shape.With("layer", "above").With("type", "circle")
            .With("line.color", LineColor).With("line.width", 2)
            .With("xsizemode", "pixel").With("xanchor", X).With("x0", -RingRadius).With("x1", RingRadius)
            .With("ysizemode", "pixel").With("yanchor", Y).With("y0", -RingRadius).With("y1", RingRadius);
    }

    /// <summary>
    /// The label. Plotly wants an annotation's coordinates as exponents on logarithmic axes.
    /// </summary>
    /// <param name="xAxisName">Plotly's name of the horizontal axis.</param>
    /// <param name="yAxisName">Plotly's name of the vertical axis.</param>
    /// <param name="axes">The axes themselves.</param>
    /// <param name="row">The label's row, if it belongs to a vertical line.</param>
    /// <param name="isLeft">Whether the label lies to the left of its line or point.</param>
    /// <param name="isInsidePlot">Whether the rows go down from the upper edge, and not up.</param>
    public JsonMembers ToAnnotation(
        string xAxisName, string yAxisName, (Axis X, Axis Y) axes, int row, bool isLeft, bool isInsidePlot)
    {
        var x = axes.X.PositionOf(X);
        var y = axes.Y.PositionOf(Y);
        var xAnchor = isLeft ? "right" : "left";
        var annotation = JsonMembers.None
            .With("text", PlotlyText.Escape(Label))
            .With("xref", xAxisName)
            .With("yref", yAxisName)
            .With("showarrow", false);

        if (Kind == ReferenceKind.Horizontal)
        {
            return annotation.With("xref", $"{xAxisName} domain")
                .With("x", 1).With("xanchor", "right")
                .With("y", y).With("yanchor", "bottom");
        }

        if (Kind == ReferenceKind.Vertical)
        {
            var rowOffset = RowHeight * row;
            return annotation.With("yref", $"{yAxisName} domain")
                .With("x", x).With("xanchor", xAnchor)
                .With("y", 1).With("yanchor", isInsidePlot ? "top" : "bottom")
                .With("yshift", isInsidePlot ? -rowOffset : rowOffset);
        }

        var lines = PlotlyText.Wrap(Label, NoteLineLength).Select(PlotlyText.Escape);

        // "ax" and "ay" are the text's offset from the point, in pixels.
        var pointer = JsonMembers.None
            .With("showarrow", true).With("arrowhead", 0).With("arrowwidth", 1.5).With("arrowcolor", LineColor)
            .With("standoff", RingRadius).With("ax", isLeft ? -14 : 14).With("ay", -24);
        return annotation.With("text", string.Join("<br>", lines)).With("align", xAnchor)
            .With("x", x).With("xanchor", xAnchor)
            .With("y", y).With("yanchor", "bottom")
            .With(pointer);
    }

    private static JsonMembers CreateDashedLine(
        JsonMembers shape, (double From, double To) x, (double From, double To) y) =>
        shape.With("type", "line")
            .With("x0", x.From).With("x1", x.To).With("y0", y.From).With("y1", y.To)
            .With("line.color", LineColor).With("line.width", 1.5).With("line.dash", "dash");
}
