using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Notebooks;

/// <summary>
/// Shades a chart with a run's faults. A band that has room for its words is gray. Any other band
/// gets a color, and an entry in the legend.
/// </summary>
internal static class FaultBands
{
    /// <summary>This many letters fit across a plot on a phone.</summary>
    private const int LettersPerPlot = 42;
    private const int MaxLabelLines = 2;
    private const int MaxLegendEntries = 6;

    /// <summary>As the last two digits of a color, this makes it one fifth opaque.</summary>
    private const string FillAlpha = "33";

    public static GenericChart Draw(GenericChart chart, Simulation run, TimeSpan unit)
    {
        List<object> bands = [];
        List<string> legend = [];
        foreach (var period in FaultPeriod.ListAll(run))
        {
            var (from, to) = (period.From / unit, period.To / unit);
            if (FitLabel(period, run.Now.SinceStart) is { } label)
            {
                bands.Add(CreateBand(from, to, period.Text, "#808080", isInLegend: false));
                chart = chart.WithAnnotation(CreateLabel(label, (from + to) / 2));
                continue;
            }

            var name = string.Join("<br>", Words.Wrap(period.Text, LettersPerPlot));
            if (!legend.Contains(name) && legend.Count >= MaxLegendEntries - 1) name = "other faults";
            var isNew = !legend.Contains(name);
            if (isNew) legend.Add(name);

            // The lines take their colors from the palette's other end.
            var color = Palette.Color(MaxLegendEntries - 1 - legend.IndexOf(name));
            bands.Add(CreateBand(from, to, name, color, isInLegend: isNew));
        }

        return chart.WithShapes(bands).WithLayoutStyle(new { margin = new { l = 56, r = 16, t = 76, b = 72 } });
    }

    /// <summary>The period's text in lines as wide as its band; null if it does not fit.</summary>
    private static string? FitLabel(FaultPeriod period, TimeSpan runLength)
    {
        if (period.To == period.From) return null;

        var letters = (int)(LettersPerPlot * ((period.To - period.From) / runLength));
        if (period.Text.Split(' ').Any(word => word.Length > letters)) return null;
        var lines = Words.Wrap(period.Text, letters).ToList();
        return lines.Count <= MaxLabelLines ? string.Join("<br>", lines) : null;
    }

    /// <summary>With yref = "paper", y runs from 0 at the plot's bottom to 1 at its top.</summary>
    private static object CreateBand(double from, double to, string name, string color, bool isInLegend) => new
    {
        name,
        showlegend = isInLegend,
        x0 = from,
        x1 = to,
        yref = "paper",
        y0 = 0,
        y1 = 1,
        layer = "below",
        fillcolor = color + FillAlpha,
        line = new { width = 1, color, dash = "dot" },
    };

    /// <summary>The label stands above the plot, where no line can cross it.</summary>
    private static object CreateLabel(string text, double x) =>
        new { text, x, yref = "paper", y = 1, yanchor = "bottom", showarrow = false };
}
