using System.Collections.Immutable;

namespace Workbook.Draw;

/// <summary>A figure inside a larger one, placed by row and column from the upper left.</summary>
internal sealed record Panel(Figure Figure, int Row, int Column, string Heading);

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
    public static Figure Stack(string title, params IReadOnlyList<Figure> figures) => new(title)
    {
        Panels = [.. RequireNoPanels(figures).Select((figure, row) => new Panel(figure, row, 0, ""))],
    };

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

        return new(title)
        {
            Panels = [.. columns.SelectMany((column, at) => column.Panels.IsEmpty
                ? [new Panel(column, 0, at, "")]
                : column.Panels.Select(panel => panel with { Column = at, Heading = column.Title }))],
        };
    }

    private static IReadOnlyList<Figure> RequireNoPanels(IReadOnlyList<Figure> figures) =>
        figures.Count > 0 && figures.All(figure => figure.Panels.IsEmpty)
            ? figures
            : throw new ArgumentException("Give at least one figure, and none that is itself made of figures.");
}
