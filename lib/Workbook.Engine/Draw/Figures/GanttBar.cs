namespace Workbook.Draw;

/// <summary>One bar of a Gantt chart: something that one worker did for a while.</summary>
/// <param name="Row">The worker. Bars with the same name share a row.</param>
/// <param name="Start">When it began, in seconds.</param>
/// <param name="End">When it ended, in seconds, not before it began.</param>
/// <param name="Kind">The kind of work. Each kind has its own color and legend entry.</param>
/// <param name="Label">The bar's tooltip; the kind when left out.</param>
public sealed record GanttBar(string Row, double Start, double End, string Kind = "task", string? Label = null)
{
    /// <summary>
    /// Whether the bar shows wasted work. A kind is hatched when all its bars are wasted.
    /// </summary>
    public bool IsHatched { get; init; }

    /// <summary>A wait. A kind is drawn pale when all its bars are waits.</summary>
    public bool IsPale { get; init; }

    /// <summary>
    /// A color of the <see cref="Palette"/>, so that a kind looks the same in every chart. The
    /// kind's first bar decides. Without it, kinds get their colors in order of appearance.
    /// </summary>
    public int? Hue { get; init; }

    /// <summary>Creates a bar whose start and end are measured from the start of the run.</summary>
    public GanttBar(string row, TimeSpan start, TimeSpan end, string kind = "task", string? label = null)
        : this(row, start.TotalSeconds, end.TotalSeconds, kind, label)
    {
    }
}

/// <summary>
/// Thousands of bars as one closed outline, which a browser draws as one element. The pen starts at
/// the left of the first row, runs along the row's lower edge, goes round each bar on its way,
/// returns along the same edge and goes down to the next row: what it draws twice encloses nothing,
/// so that only the bars are filled.
/// </summary>
internal static class GanttOutline
{
    public static JsonMembers Of(List<GanttBar> bars, Dictionary<string, int> rowIndexByName)
    {
        var xs = new List<double>(bars.Count * 5);
        var ys = new List<double>(bars.Count * 5);
        var left = RoundToMilliseconds(bars.Min(bar => bar.Start));
        // Rows of less than a few pixels touch each other; a gap between them would only make them
        // gray.
        var halfHeight = rowIndexByName.Count > 100 ? 0.5 : 0.4;
        foreach (var row in bars.GroupBy(bar => rowIndexByName[bar.Row]).OrderBy(row => row.Key))
        {
            var upper = row.Key - halfHeight;
            var lower = row.Key + halfHeight;
            AddPoint(left, lower);
            foreach (var bar in row.OrderBy(bar => bar.Start))
            {
                AddPoint(RoundToMilliseconds(bar.Start), lower);
                AddPoint(RoundToMilliseconds(bar.Start), upper);
                AddPoint(RoundToMilliseconds(bar.End), upper);
                AddPoint(RoundToMilliseconds(bar.End), lower);
            }

            AddPoint(left, lower);
        }

        // Plotly's simplification moves points by less than a pixel, and then the pen no longer
        // returns along the same line.
        return JsonMembers.None.With("mode", "lines").With("fill", "toself")
            .With("line.width", 0).With("line.simplify", false)
            .With("hoverinfo", "skip").With("x", xs).With("y", ys);

        void AddPoint(double time, double rowPosition)
        {
            xs.Add(time);
            ys.Add(rowPosition);
        }
    }

    /// <summary>
    /// An invisible point in the middle of each bar, which carries the bar's tooltip.
    /// </summary>
    public static Trace CreateTooltipTrace(List<GanttBar> bars, Dictionary<string, int> rowIndexByName)
    {
        var members = JsonMembers.None.With("type", "scatter")
            .With("mode", "none")
            .With("showlegend", false)
            .With("hoveron", "points")
            .With("hoverinfo", "text")
            .With("x", bars.Select(bar => RoundToMilliseconds((bar.Start + bar.End) / 2)))
            .With("y", bars.Select(bar => (double)rowIndexByName[bar.Row]))
            .With("text", bars.Select(FormatTooltip));
        return new(SeriesKind.Gantt, Name: null, members, Extent.Empty, Extent.Empty, Description: "", ColorPath: null);
    }

    public static string FormatTooltip(GanttBar bar) =>
        PlotlyText.Escape($"{bar.Label ?? bar.Kind} · {bar.Row}, {Words.Number(bar.Start)}–{Words.Number(bar.End)} s");

    /// <summary>
    /// Rounds to milliseconds. Each bar is only a few pixels wide, so more digits would just make
    /// the page larger.
    /// </summary>
    private static double RoundToMilliseconds(double seconds) => Math.Round(seconds, 3);
}
