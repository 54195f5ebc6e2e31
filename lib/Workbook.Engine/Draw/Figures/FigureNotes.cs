using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>
/// The lines, shaded stretches, notes and headings of a figure, as Plotly's shapes and annotations.
/// </summary>
/// <param name="Shapes">The lines and bands.</param>
/// <param name="Annotations">The texts.</param>
/// <param name="RowsAbove">The number of label rows above the plot.</param>
internal sealed record FigureNotes(ImmutableList<Members> Shapes, ImmutableList<Members> Annotations, int RowsAbove)
{
    /// <summary>
    /// The assumed width of the plot in pixels. It only has to keep labels apart on a typical page.
    /// </summary>
    private const double Width = 560;

    private const double CharacterWidth = 7;

    public static FigureNotes Of(ImmutableArray<Panel> panels, bool isGrid, LineLabels labels)
    {
        var notes = new FigureNotes([], [], 0);
        for (var at = 0; at < panels.Length; at++)
        {
            var (x, y) = (FigureLayout.Id("x", at), FigureLayout.Id("y", at));
            notes = notes.With(panels[at].Figure, x, y, isGrid);
            if (panels[at].Figure.Traces.All(trace => trace.IsEmpty))
                notes = notes with { Annotations = notes.Annotations.Add(FigureTheme.NoData(x, y)) };
            if (isGrid)
                notes = notes with { Annotations = notes.Annotations.AddRange(FigureTheme.Headings(panels[at], x, y)) };
        }

        var names = labels.Labels.Select(label => label.Annotation());
        return notes with { Annotations = notes.Annotations.AddRange(names) };
    }

    public Members ToMembers()
    {
        var members = Shapes.Count > 0 ? Members.None.With("shapes", Shapes) : Members.None;
        return Annotations.Count > 0 ? members.With("annotations", Annotations) : members;
    }

    private FigureNotes With(Figure figure, string x, string y, bool isGrid)
    {
        var shapes = figure.References.Select(reference => reference.Shape(x, y));
        var (annotations, rows) = (new List<Members>(), new List<double>());
        var extent = Extent.Around(figure.Traces.Select(trace => trace.X)
            .Append(Extent.Of(figure.References.Where(line => line.StandsAtTop).Select(line => line.X))));
        foreach (var reference in figure.References.Where(reference => reference.Label.Length > 0)
            .OrderBy(reference => reference.X))
        {
            var share = Share(reference.X, extent, figure.X.IsLog);
            var place = reference.StandsAtTop ? Row(reference, share, rows) : (Row: 0, Left: share > 0.5);
            annotations.Add(reference.Annotation(x, y, (figure.X, figure.Y), place.Row, place.Left, isGrid));
        }

        return new(
            Shapes.AddRange(shapes), Annotations.AddRange(annotations), isGrid ? 0 : Math.Max(RowsAbove, rows.Count));
    }

    /// <summary>How far to the right a value lies, from 0 to 1.</summary>
    private static double Share(double x, Extent extent, bool isLog) => extent.Max <= extent.Min ? 0
        : isLog ? Math.Log(x / extent.Min) / Math.Log(extent.Max / extent.Min)
        : (x - extent.Min) / (extent.Max - extent.Min);

    /// <summary>
    /// The lowest row with room for the label, and whether the label goes left of its position
    /// because the right side is too short.
    /// </summary>
    private static (int Row, bool Left) Row(Reference label, double share, List<double> rows)
    {
        var (place, width) = (share * Width, label.Label.Length * CharacterWidth + 8);
        var left = place + width > Width + 20 && place > width;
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
