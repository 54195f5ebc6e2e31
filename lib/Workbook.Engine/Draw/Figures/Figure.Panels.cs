using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>A figure inside a larger one, placed by row and column from the upper left.</summary>
internal sealed record Panel(Figure Figure, int Row, int Column, string Heading)
{
    public bool IsEmpty => Figure.Traces.All(trace => trace.IsEmpty);
}

public sealed partial record Figure
{
    internal ImmutableArray<Panel> Panels { get; private init; } = [];

    /// <summary>
    /// Stacks figures vertically. Figures whose horizontal axes have the same name and unit share
    /// that axis: they zoom together, and only the lowest shows numbers. Series with the same name
    /// share a color and a legend entry.
    /// </summary>
    /// <param name="title">
    /// The title above all figures. It becomes the column's heading in <see cref="Columns"/>.
    /// </param>
    /// <param name="figures">The figures, from the top. Each keeps its own title.</param>
    /// <exception cref="ArgumentException">There is no figure, or one is itself made of
    /// figures.</exception>
    public static Figure Stack(string title, params IReadOnlyList<Figure> figures)
    {
        var stack = new Figure(title);
        if (figures.Count == 0 || figures.Any(figure => !figure.Panels.IsEmpty))
            throw new ArgumentException("Give at least one figure, and none that is itself made of figures.");

        var panels = figures.Select((figure, row) => new Panel(figure, row, Column: 0, Heading: ""));
        return stack with { Panels = [.. panels] };
    }

    /// <summary>
    /// Puts figures or stacks side by side. Axes with the same name and unit are shared, so that
    /// the columns are easy to compare: vertical axes within a row, and horizontal axes everywhere.
    /// </summary>
    /// <param name="title">The title above all columns.</param>
    /// <param name="columns">
    /// Figures, or results of <see cref="Stack"/>. Each title becomes its column's heading.
    /// </param>
    /// <exception cref="ArgumentException">
    /// There is no column, or one has columns itself.
    /// </exception>
    public static Figure Columns(string title, params IReadOnlyList<Figure> columns)
    {
        if (columns.Count == 0 || columns.Any(column => column.Panels.Any(panel => panel.Column > 0)))
        {
            throw new ArgumentException("Columns are made of figures or of stacks of figures, at least one; "
                + "other columns cannot go in them.");
        }

        return new(title) { Panels = [.. columns.SelectMany(PlaceInColumn)] };
    }

    private static IEnumerable<Panel> PlaceInColumn(Figure figure, int column)
    {
        if (figure.Panels.IsEmpty) return [new Panel(figure, Row: 0, column, Heading: "")];
        return figure.Panels.Select(panel => panel with { Column = column, Heading = figure.Title });
    }
}
