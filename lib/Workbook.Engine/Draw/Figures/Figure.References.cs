namespace Workbook.Draw;

public sealed partial record Figure
{
    /// <summary>A dashed line from bottom to top, with a label at its upper end.</summary>
    /// <exception cref="ArgumentException">A coordinate is not finite.</exception>
    public Figure VerticalLine(double x, string label = "") => AddReference(new(ReferenceKind.Vertical, RequireFinite(x), 0, label));

    /// <summary>A dashed line from left to right, with a label at its right end.</summary>
    /// <exception cref="ArgumentException">A coordinate is not finite.</exception>
    public Figure HorizontalLine(double y, string label = "") =>
        AddReference(new(ReferenceKind.Horizontal, 0, RequireFinite(y), label));

    /// <summary>
    /// Marks the point that a text discusses, with a ring and a few words. The words stand above
    /// the point, on the side that has more room.
    /// </summary>
    /// <exception cref="ArgumentException">A coordinate is not finite.</exception>
    public Figure Note(double x, double y, string text) =>
        AddReference(new(ReferenceKind.Note, RequireFinite(x), RequireFinite(y), Wanted(text, "a note")));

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
    private const int RingRadius = 7, NoteLineLength = 16;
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
    public JsonMembers ToShape(string x, string y)
    {
        var line = JsonMembers.None.With("layer", "below").With("xref", x).With("yref", y);
        return Kind switch
        {
            ReferenceKind.Vertical => CreateDashedLine(line.With("yref", $"{y} domain"), (X, X), (0, 1)),
            ReferenceKind.Horizontal => CreateDashedLine(line.With("xref", $"{x} domain"), (0, 1), (Y, Y)),
            _ => line.With("layer", "above").With("type", "circle").With("line.color", LineColor).With("line.width", 2)
                .With("xsizemode", "pixel").With("xanchor", X).With("x0", -RingRadius).With("x1", RingRadius)
                .With("ysizemode", "pixel").With("yanchor", Y).With("y0", -RingRadius).With("y1", RingRadius),
        };
    }

    /// <summary>
    /// The label. Plotly wants an annotation's coordinates as exponents on logarithmic axes.
    /// </summary>
    /// <param name="x">Plotly's name of the horizontal axis.</param>
    /// <param name="y">Plotly's name of the vertical axis.</param>
    /// <param name="on">The axes themselves.</param>
    /// <param name="row">The label's row, for the kinds whose labels are arranged in rows.</param>
    /// <param name="left">Whether it lies to the left of its place.</param>
    /// <param name="inside">Whether the rows go down from the upper edge; otherwise they go up from
    /// it.</param>
    public JsonMembers ToAnnotation(string x, string y, (Axis X, Axis Y) on, int row, bool left, bool inside)
    {
        var atX = on.X.PositionOf(X);
        var atY = on.Y.PositionOf(Y);
        var note = JsonMembers.None.With("text", PlotlyText.Escape(Label))
            .With("xref", x)
            .With("yref", y)
            .With("showarrow", false)
            ;
        return Kind switch
        {
            ReferenceKind.Horizontal =>
                note.With("xref", $"{x} domain").With("x", 1).With("y", atY).With("xanchor", "right")
                    .With("yanchor", "bottom"),
            ReferenceKind.Note =>
                note.With("text", string.Join("<br>", PlotlyText.Wrap(Label, NoteLineLength).Select(PlotlyText.Escape)))
                    .With("x", atX).With("y", atY).With("showarrow", true).With("arrowhead", 0).With("arrowwidth", 1.5)
                    .With("arrowcolor", LineColor).With("standoff", RingRadius).With("ax", left ? -14 : 14).With("ay", -24)
                    .With("xanchor", left ? "right" : "left").With("yanchor", "bottom")
                    .With("align", left ? "right" : "left"),
            _ => note.With("yref", $"{y} domain").With("x", atX).With("y", 1).With("xanchor", left ? "right" : "left")
                .With("yanchor", inside ? "top" : "bottom").With("yshift", (inside ? -1 : 1) * RowHeight * row),
        };
    }

    private static JsonMembers CreateDashedLine(JsonMembers shape, (double From, double To) x, (double From, double To) y) =>
        shape.With("type", "line")
            .With("x0", x.From).With("x1", x.To).With("y0", y.From).With("y1", y.To)
            .With("line.color", LineColor).With("line.width", 1.5).With("line.dash", "dash");
}
