using Plotly.NET.CSharp;
using Workbook.Draw;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Notebooks;

/// <summary>
/// Draws many lines. Those that run together share a color and an entry in the legend, because one
/// of them would hide the others.
/// </summary>
internal static class LineBundles
{
    /// <summary>Lines run together within this share of the plot's height and width.</summary>
    private const double Tolerance = 0.03;

    /// <summary>One line may follow the other by at most this many points.</summary>
    private const int MaxLag = 3;

    /// <summary>Later bundles are thinner, so that earlier ones show behind them.</summary>
    private static readonly double[] Widths = [6, 3, 2];

    /// <param name="Y">A null is a gap.</param>
    public sealed record Series(string Name, double[] X, double?[] Y);

    public static GenericChart Draw(List<Series> lines)
    {
        if (lines.Count == 0) return Chart.Line(Array.Empty<(double, double)>());

        List<GenericChart> charts = [];
        foreach (var (index, bundle) in FormBundles(lines).Index())
        {
            var legend = Words.List(bundle.Select(series => series.Name));
            foreach (var series in bundle)
            {
                var isFirst = series == bundle[0];
                charts.Add(Chart.Line(series.X, series.Y, isFirst ? legend : series.Name).WithTraceStyle(new
                {
                    meta = ChartText.Escape(series.Name),
                    hovertemplate = "(%{x}, %{y})<extra>%{meta}</extra>",
                    legendgroup = legend,
                    showlegend = isFirst,
                    line = new { color = Palette.Color(index), width = Widths[Math.Min(index, Widths.Length - 1)] },
                }));
            }
        }

        return Chart.Combine(charts);
    }

    private static List<List<Series>> FormBundles(List<Series> lines)
    {
        var values = lines.SelectMany(series => series.Y).ToList();
        var distance = Tolerance * (values.Max() - values.Min() ?? 0);

        List<List<Series>> bundles = [];
        foreach (var series in lines)
        {
            var bundle = bundles.Find(
                bundle => RunsBeside(series, bundle[0], distance) && RunsBeside(bundle[0], series, distance));
            if (bundle is null) bundles.Add([series]);
            else bundle.Add(series);
        }

        return bundles;
    }

    private static bool RunsBeside(Series series, Series other, double distance)
    {
        if (!series.X.SequenceEqual(other.X)) return false;

        var lag = Math.Min(MaxLag, (int)(Tolerance * series.X.Length));
        foreach (var (index, y) in series.Y.Index())
        {
            if (y.HasValue != other.Y[index].HasValue) return false;

            var neighbors = other.Y[Math.Max(0, index - lag)..Math.Min(other.Y.Length, index + lag + 1)];
            if (y < neighbors.Min() - distance || y > neighbors.Max() + distance) return false;
        }

        return true;
    }
}
