using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>
/// The lines, shaded stretches, notes and headings of a figure, as Plotly's shapes and annotations.
/// </summary>
/// <param name="Shapes">The lines and bands.</param>
/// <param name="Annotations">The texts.</param>
/// <param name="RowsAbove">The number of label rows above the plot.</param>
internal sealed record FigureNotes(ImmutableList<JsonMembers> Shapes, ImmutableList<JsonMembers> Annotations, int RowsAbove)
{
    /// <summary>
    /// The assumed width of the plot in pixels. It only has to keep labels apart on a typical page.
    /// </summary>
    private const double PlotWidth = 560;

    private const double CharacterWidth = 7;

    public static FigureNotes Of(ImmutableArray<Panel> panels, bool isGrid, LineLabels labels)
    {
        var notes = new FigureNotes([], [], 0);
        for (var at = 0; at < panels.Length; at++)
        {
            var x = FigureLayout.AxisNameOf("x", at);
            var y = FigureLayout.AxisNameOf("y", at);
            notes = notes.WithReferences(panels[at].Figure, x, y, isGrid);
            if (panels[at].Figure.Traces.All(trace => trace.IsEmpty))
                notes = notes with { Annotations = notes.Annotations.Add(FigureTheme.CreateNoDataNote(x, y)) };
            if (isGrid)
                notes = notes with { Annotations = notes.Annotations.AddRange(FigureTheme.CreateHeadings(panels[at], x, y)) };
        }

        var names = labels.Labels.Select(label => label.ToAnnotation());
        return notes with { Annotations = notes.Annotations.AddRange(names) };
    }

    public JsonMembers ToMembers()
    {
        var members = Shapes.Count > 0 ? JsonMembers.None.With("shapes", Shapes) : JsonMembers.None;
        return Annotations.Count > 0 ? members.With("annotations", Annotations) : members;
    }

    private FigureNotes WithReferences(Figure figure, string x, string y, bool isGrid)
    {
        var shapes = figure.References.Select(reference => reference.ToShape(x, y));
        var annotations = new List<JsonMembers>();
        var rows = new List<double>();
        var extent = Extent.UnionOf(figure.Traces.Select(trace => trace.X)
            .Append(Extent.Of(figure.References.Where(line => line.HasLabelAtTop).Select(line => line.X))));
        foreach (var reference in figure.References.Where(reference => reference.Label.Length > 0)
            .OrderBy(reference => reference.X))
        {
            var share = ToShareOfWidth(reference.X, extent, figure.X.IsLog);
            var place = reference.HasLabelAtTop ? Row(reference, share, rows) : (Row: 0, Left: share > 0.5);
            annotations.Add(reference.ToAnnotation(x, y, (figure.X, figure.Y), place.Row, place.Left, isGrid));
        }

        return new(
            Shapes.AddRange(shapes), Annotations.AddRange(annotations), isGrid ? 0 : Math.Max(RowsAbove, rows.Count));
    }

    /// <summary>How far to the right a value lies, from 0 to 1.</summary>
    private static double ToShareOfWidth(double x, Extent extent, bool isLog) => extent.Max <= extent.Min ? 0
        : isLog ? Math.Log(x / extent.Min) / Math.Log(extent.Max / extent.Min)
        : (x - extent.Min) / (extent.Max - extent.Min);

    /// <summary>
    /// The lowest row with room for the label, and whether the label goes left of its position
    /// because the right side is too short.
    /// </summary>
    private static (int Row, bool Left) Row(Reference label, double share, List<double> rows)
    {
        var place = share * PlotWidth;
        var width = label.Label.Length * CharacterWidth + 8;
        var left = place + width > PlotWidth + 20 && place > width;
        var (from, to) = left ? (place - width, place) : (place, place + width);
        var row = rows.FindIndex(taken => taken <= from);
        if (row < 0)
        {
            row = rows.Count;
            rows.Add(0);
        }

        rows[row] = to;
        return (row, left);
    }
}
