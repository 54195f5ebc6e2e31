using Plotly.NET.CSharp;
using Workbook.Draw;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Notebooks;

/// <summary>Draws work over time as horizontal bars, with one trace per kind of work.</summary>
internal static class GanttChart
{
    // These lengths are in pixels.
    private const int RowHeight = 22;
    private const int FrameHeight = 200;
    private const int MinHeight = 300;
    private const int MaxHeight = 600;

    /// <summary>With more bars in a row, their outlines would cover their colors.</summary>
    private const int MaxOutlinedBars = 100;

    public static GenericChart Draw(List<GanttBar> bars, IEnumerable<string> firstRows)
    {
        bars.ForEach(Validate);
        var naturalOrder = Comparer<string>.Create(Words.CompareNaturally);
        string[] rows = [.. firstRows.Union(bars.Select(bar => bar.Row).Distinct().Order(naturalOrder))];

        // The range shows rows without bars too, and puts the first row at the top.
        var categoryarray = Array.ConvertAll(rows, ChartText.Escape);
        var yaxis = new { type = "category", categoryarray, range = new[] { rows.Length - 0.4, -0.6 } };
        var height = Math.Clamp(FrameHeight + RowHeight * rows.Length, MinHeight, MaxHeight);
        var isCrowded = bars.CountBy(bar => bar.Row).Any(row => row.Value > MaxOutlinedBars);
        var kinds = bars.GroupBy(bar => bar.Kind)
            .Select((kind, index) => DrawKind(kind, index, outlineWidth: isCrowded ? 0 : 0.5))
            .DefaultIfEmpty(Chart.Bar<double, string>([], []));
        return Chart.Combine(kinds)
            .WithAxisTitles("time (s)", "")
            .WithLayoutStyle(new { barmode = "overlay", yaxis, height });
    }

    private static void Validate(GanttBar bar)
    {
        if (double.IsFinite(bar.End - bar.Start) && bar.Start <= bar.End) return;
        throw new ArgumentException(
            $"The bar '{bar.Label ?? bar.Kind}' of {bar.Row} runs from {bar.Start} s to {bar.End} s; "
                + "give two finite times, with the earlier one first.");
    }

    private static GenericChart DrawKind(IGrouping<string, GanttBar> kind, int index, double outlineWidth)
    {
        var lengths = kind.Select(bar => bar.End - bar.Start);
        return Chart.Bar(lengths, kind.Select(bar => bar.Row), kind.Key).WithTraceStyle(new
        {
            @base = kind.Select(bar => bar.Start).ToArray(),
            hovertext = kind.Select(bar => ChartText.Escape(bar.Label ?? bar.Kind)).ToArray(),
            hovertemplate = "%{y}: %{hovertext}, %{base:.4~g} to %{x:.4~g} s<extra></extra>",
            // Left alone, the bars of a kind would cover the rows between its own.
            width = 0.85,
            opacity = kind.All(bar => bar.IsPale) ? 0.3 : 1,
            marker = new
            {
                color = Palette.Color(kind.First().Hue ?? index),
                pattern = new { shape = kind.All(bar => bar.IsHatched) ? "/" : "" },
                line = new { color = "rgba(0,0,0,0.5)", width = outlineWidth },
            },
        });
    }
}
