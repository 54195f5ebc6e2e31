using Plotly.NET.CSharp;
using Workbook.Clusters;
using Workbook.Draw;

namespace Workbook.Notebooks;

/// <summary>For each measured load, the share of its requests that were done within some time.</summary>
internal static class LatencyChart
{
    private const int MaxPoints = 200;

    /// <summary><see cref="LoadComparison"/> finds this method by its name.</summary>
    public static MimeBundle Draw(LoadComparison comparison)
    {
        var reports = comparison.Reports.Where(named => named.Report.Count > 0).ToList();
        var (unit, unitName) = ChooseUnit(reports.Max(named => named.Report.Median));
        List<Plotly.NET.GenericChart> lines = [];
        foreach (var (name, report) in reports)
        {
            var line = Chart.Line(ListPoints(report, unit), Name: name);
            lines.Add(line.WithTraceStyle(new { line = new { shape = "hv" } }));
        }

        var chart = Chart.Combine(lines)
            .WithTitle("How long a request takes")
            .WithAxisTitles($"latency ({unitName})", "requests done by then (%)")
            .WithLayoutStyle(new { xaxis = new { rangemode = "tozero" }, showlegend = reports.Count > 1 });
        return ForeignChart.Of(chart)!;
    }

    public static (TimeSpan Unit, string Name) ChooseUnit(TimeSpan typicalTime) => typicalTime.TotalMilliseconds switch
    {
        < 1 => (TimeSpan.FromMicroseconds(1), "µs"),
        < 1000 => (TimeSpan.FromMilliseconds(1), "ms"),
        _ => (TimeSpan.FromSeconds(1), "s"),
    };

    /// <summary>
    /// The line of a load at a rate stays below 100 % if some requests were never done.
    /// </summary>
    private static IEnumerable<(double X, double Y)> ListPoints(LoadReport report, TimeSpan unit)
    {
        var latencies = report.Latencies;
        var pointCount = Math.Min(MaxPoints, latencies.Count);
        return Enumerable.Range(1, pointCount)
            .Select(point => point * latencies.Count / pointCount)
            .Select(count => (X: latencies[count - 1] / unit, Y: Math.Round(PercentDone(count), 1)))
            .Prepend((latencies[0] / unit, 0));

        double PercentDone(int count) => report.OfferedRate is null
            ? 100.0 * count / latencies.Count
            : 100 * report.ShareWithin(latencies[count - 1]);
    }
}
