using System.Numerics;

namespace Workbook.Draw;

public sealed partial record Figure
{
    /// <summary>
    /// An empirical distribution keeps at most this many steps; more could not be told apart on a
    /// screen.
    /// </summary>
    private const int MaxSteps = 1000;

    /// <summary>
    /// Draws the empirical distribution: for each value, the share of values that are no larger,
    /// from 0 to 1. With more than 1,000 values, it draws 1,000 evenly spaced quantiles, including
    /// the minimum and the maximum.
    /// </summary>
    /// <param name="values">The values; those that are not finite are left out.</param>
    /// <param name="name">Its name in the legend.</param>
    public Figure Distribution<T>(IEnumerable<T> values, string? name = null) where T : INumber<T>
    {
        var sorted = ToDoubles(values).Where(double.IsFinite).Order().ToList();
        var steps = Math.Min(sorted.Count, MaxSteps);
        var ranks = Enumerable.Range(0, steps)
            .Select(i => steps == 1 ? 0 : (int)((long)i * (sorted.Count - 1) / (steps - 1)))
            .ToList();
        var x = ranks.Select(rank => sorted[rank]);
        var y = ranks.Select(rank => (rank + 1.0) / sorted.Count);
        if (steps > 0) (x, y) = (x.Prepend(sorted[0]), y.Prepend(0));
        var members = CreateTraceMembers("scatter", name).With("mode", "lines").With("line.shape", "hv").With("x", x).With("y", y);
        var figure = Y.Title.Length > 0 ? this : YAxis("share of values", range: (0, 1.02));
        var extent = Extent.Of(sorted);
        return figure.AddTrace(
            new(SeriesKind.Distribution, name, members, extent, new(0, 1), FigureAlt.Spread(sorted), "line.color"));
    }
}
