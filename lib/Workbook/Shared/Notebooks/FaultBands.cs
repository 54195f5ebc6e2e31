using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Notebooks;

/// <summary>
/// Shades a chart with a run's faults. Their words stand above the plot, where no line can cross
/// them: over their bands if all of them fit, and otherwise as a list.
/// </summary>
internal static class FaultBands
{
    /// <summary>This many letters fit across a plot on a phone.</summary>
    private const int LettersPerPlot = 42;
    private const int MaxLabelLines = 2;
    private const int MaxListedPeriods = 6;

    // These lengths are in pixels.
    private const int LineHeight = 17;
    private const int TitleHeight = 48;
    private const int HeightBelowLabels = 380;

    public static GenericChart Draw(GenericChart chart, Simulation run, TimeSpan unit) =>
        Draw(chart, FaultPeriod.ListAll(run), run.Now.SinceStart, unit);

    /// <param name="length">The stretch of time that the chart shows.</param>
    public static GenericChart Draw(
        GenericChart chart, IReadOnlyList<FaultPeriod> periods, TimeSpan length, TimeSpan unit)
    {
        if (periods.Count == 0) return chart;

        var labels = periods.Select(period => FitLabel(period, length)).ToList();
        var lineCount = MaxLabelLines;
        if (labels.Contains(null))
        {
            var lines = ListPeriods(periods, unit).ToList();
            lineCount = lines.Count;
            chart = chart.WithAnnotation(CreateLabel(string.Join("<br>", lines), x: 0, xref: "paper", align: "left"));
        }
        else
        {
            foreach (var (period, label) in periods.Zip(labels))
            {
                var middle = (period.From + period.To) / 2 / unit;
                chart = chart.WithAnnotation(CreateLabel(label!, middle, xref: "x", align: "center"));
            }
        }

        var margin = new { l = 56, r = 16, t = TitleHeight + LineHeight * lineCount, b = 72 };
        return chart.WithShapes(periods.Select(period => CreateBand(period, unit)))
            .WithLayoutStyle(new { margin, height = margin.t + HeightBelowLabels });
    }

    private static IEnumerable<string> ListPeriods(IReadOnlyList<FaultPeriod> periods, TimeSpan unit)
    {
        foreach (var period in periods.Take(MaxListedPeriods))
        {
            var start = Words.Number(period.From / unit);
            var time = period.From == period.To ? $"At {start}" : $"{start} to {Words.Number(period.To / unit)}";
            var heading = $"<b>{time}:</b>";
            foreach (var (index, line) in Words.Wrap($"{heading} {period.Text}", LettersPerPlot).Index())
            {
                var hasHeading = index == 0 && line.StartsWith(heading, StringComparison.Ordinal);
                yield return hasHeading ? heading + ChartText.Escape(line[heading.Length..]) : ChartText.Escape(line);
            }
        }

        if (periods.Count > MaxListedPeriods) yield return $"and {periods.Count - MaxListedPeriods} more";
    }

    /// <summary>The period's text in lines as wide as its band; null if it does not fit.</summary>
    private static string? FitLabel(FaultPeriod period, TimeSpan runLength)
    {
        if (period.To == period.From) return null;

        var letters = (int)(LettersPerPlot * ((period.To - period.From) / runLength));
        if (period.Text.Split(' ').Any(word => word.Length > letters)) return null;
        var lines = Words.Wrap(period.Text, letters).ToList();
        return lines.Count <= MaxLabelLines ? string.Join("<br>", lines.Select(ChartText.Escape)) : null;
    }

    /// <summary>With yref = "paper", y runs from 0 at the plot's bottom to 1 at its top.</summary>
    private static object CreateBand(FaultPeriod period, TimeSpan unit) => new
    {
        name = ChartText.Escape(period.Text),
        x0 = period.From / unit,
        x1 = period.To / unit,
        yref = "paper",
        y0 = 0,
        y1 = 1,
        layer = "below",
        fillcolor = "rgba(128,128,128,0.16)",
        line = new { width = 1, color = "gray", dash = "dot" },
    };

    private static object CreateLabel(string text, double x, string xref, string align) =>
        new { text, x, xref, xanchor = align, align, yref = "paper", y = 1, yanchor = "bottom", showarrow = false };
}
