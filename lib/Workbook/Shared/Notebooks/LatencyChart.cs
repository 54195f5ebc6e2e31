using System.Net;
using Plotly.NET.CSharp;
using Workbook.Clusters;
using Workbook.Draw;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Notebooks;

/// <summary>For each measured load, the share of its requests that were done within some time.</summary>
internal static class LatencyChart
{
    private const int MaxPoints = 200;

    /// <summary><see cref="LoadComparison"/> finds this method by its name.</summary>
    public static MimeBundle Draw(LoadComparison comparison)
    {
        var reports = comparison.Reports.Where(named => named.Report.Count > 0).ToList();
        var (unit, unitName) = reports.Max(named => named.Report.Median).TotalMilliseconds switch
        {
            < 1 => (TimeSpan.FromMicroseconds(1), "µs"),
            < 1000 => (TimeSpan.FromMilliseconds(1), "ms"),
            _ => (TimeSpan.FromSeconds(1), "s"),
        };
        var chart = Chart.Combine(reports.Select(named => DrawLine(named.Name, named.Report.Latencies, unit)))
            .WithTitle("How long a request takes")
            .WithAxisTitles($"latency ({unitName})", "requests done by then (%)")
            .WithLayoutStyle(new { xaxis = new { rangemode = "tozero" }, showlegend = reports.Count > 1 });
        return ForeignChart.Of(chart)!;
    }

    private static GenericChart DrawLine(string name, List<TimeSpan> latencies, TimeSpan unit)
    {
        var pointCount = Math.Min(MaxPoints, latencies.Count);
        var points = Enumerable.Range(1, pointCount)
            .Select(point => point * latencies.Count / pointCount)
            .Select(count => (X: latencies[count - 1] / unit, Y: Math.Round(100.0 * count / latencies.Count, 1)))
            .Prepend((latencies[0] / unit, 0));
        return Chart.Line(points, Name: WebUtility.HtmlEncode(name)).WithTraceStyle(new { line = new { shape = "hv" } });
    }
}
