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
        var sortedValues = ToDoubles(values).Where(double.IsFinite).Order().ToList();
        var ranks = SampleRanks(sortedValues.Count);
        var xs = ranks.Select(rank => sortedValues[rank]);
        var ys = ranks.Select(rank => (rank + 1.0) / sortedValues.Count);
        if (ranks.Count > 0)
        {
            // The line rises from 0 at the smallest value.
            xs = xs.Prepend(sortedValues[0]);
            ys = ys.Prepend(0);
        }

        // The shape "hv" draws stairs: first horizontally, then vertically.
        var members = CreateTraceMembers("scatter", name)
            .With("mode", "lines").With("line.shape", "hv")
            .With("x", xs).With("y", ys);
        var xRange = Extent.Of(sortedValues);
        var yRange = new Extent(0, 1);
        var description = FigureAlt.DescribeDistribution(sortedValues);

        var figure = Y.Title.Length > 0 ? this : YAxis("share of values", range: (0, 1.02));
        return figure.AddTrace(new(SeriesKind.Distribution, name, members, xRange, yRange, description, "line.color"));
    }

    /// <summary>Evenly spaced indexes into the sorted values, from the first to the last.</summary>
    private static List<int> SampleRanks(int valueCount)
    {
        if (valueCount <= MaxSteps) return [.. Enumerable.Range(0, valueCount)];

        long lastRank = valueCount - 1;
        return [.. Enumerable.Range(0, MaxSteps).Select(step => (int)(step * lastRank / (MaxSteps - 1)))];
    }
}
