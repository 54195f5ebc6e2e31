namespace Workbook.Draw;

public sealed partial record Figure
{
    /// <summary>
    /// Up to this many bars are drawn as Plotly bars, with one page element each. 20,000 of those
    /// took 2.3 s to draw and 2.7 s to zoom. With one outline per kind, they take 0.8 s and 0.3 s.
    /// </summary>
    internal const int MaxRectangles = 2500;

    private const int MaxRowNames = 30;

    /// <summary>
    /// A bar's share of its row's height. By default Plotly sizes a kind's bars by the distance
    /// between that kind's rows, so they would cover the rows in between.
    /// </summary>
    private const double BarHeight = 0.85;

    /// <summary>
    /// Draws a Gantt chart: one row per worker, one bar per piece of work, and one color per kind
    /// of work.
    /// </summary>
    /// <param name="bars">The bars, in any order.</param>
    /// <param name="rows">The rows from the top; without it they are those of the bars, in natural
    /// order (<c>w2</c> before <c>w10</c>).</param>
    /// <exception cref="ArgumentException">A bar ends before it starts, has no finite time, or lies
    /// in a row that <paramref name="rows"/> lacks.</exception>
    public Figure Gantt(IEnumerable<GanttBar> bars, IEnumerable<string>? rows = null)
    {
        var all = bars.ToList();
        var names = rows?.ToList()
            ?? all.Select(bar => bar.Row).Distinct().Order(Comparer<string>.Create(Words.CompareNaturally)).ToList();
        var rowIndexByName = names.Index().ToDictionary(row => row.Item, row => row.Index);
        foreach (var bar in all) ValidateBar(bar, rowIndexByName);
        var figure = (X.Title.Length > 0 ? this : XAxis("time", "s")) with
        {
            Y = CreateRowAxis(Y, names),
            HeightInPixels = HeightInPixels ?? Math.Clamp(130 + 22 * names.Count, 260, 720),
        };
        figure = figure.Layout("barmode", "overlay").Layout("hovermode", "closest");
        if (all.Count == 0)
            figure = figure.AddTrace(
                new(SeriesKind.Gantt, null, JsonMembers.None.With("type", "bar"), Extent.Empty, Extent.Empty, null, null));
        foreach (var kind in all.GroupBy(bar => bar.Kind))
            figure = figure.AddTrace(CreateGanttTrace(kind.Key, [.. kind], rowIndexByName, asOutline: all.Count > MaxRectangles));
        if (all.Count > MaxRectangles) figure = figure.AddTrace(GanttOutline.CreateTooltipTrace(all, rowIndexByName));
        return figure;
    }

    private static void ValidateBar(GanttBar bar, Dictionary<string, int> rowIndexByName)
    {
        if (!double.IsFinite(bar.Start) || !double.IsFinite(bar.End) || bar.End < bar.Start)
            throw new ArgumentException(
                $"The bar '{bar.Label ?? bar.Kind}' of {bar.Row} runs from {bar.Start} s to {bar.End} s; "
                    + "its end must not be before its start.");
        if (!rowIndexByName.ContainsKey(bar.Row))
            throw new ArgumentException(
                $"The bar '{bar.Label ?? bar.Kind}' is in row '{bar.Row}', which is not among the rows given; "
                    + "add that row.");
    }

    private static Trace CreateGanttTrace(string kind, List<GanttBar> bars, Dictionary<string, int> rowIndexByName, bool asOutline)
    {
        var members = asOutline
            ? CreateTraceMembers("scatter", kind).With(GanttOutline.Of(bars, rowIndexByName))
            : CreateTraceMembers("bar", kind).With("orientation", "h")
                .With("base", bars.Select(bar => bar.Start))
                .With("x", bars.Select(bar => bar.End - bar.Start))
                .With("y", bars.Select(bar => (double)rowIndexByName[bar.Row]))
                .With("hovertext", bars.Select(GanttOutline.FormatTooltip))
                .With("hoverinfo", "text")
                .With("width", BarHeight);
        if (bars.TrueForAll(bar => bar.IsHatched))
            members = members.With(asOutline ? "fillpattern.shape" : "marker.pattern.shape", "/");
        if (bars.TrueForAll(bar => bar.IsPale)) members = members.With("opacity", 0.3);
        var colorPath = asOutline ? "fillcolor" : "marker.color";
        if (bars[0].Hue is { } hue) members = members.With(colorPath, Palette.Color(hue));
        var time = Extent.Of(bars.SelectMany(bar => new[] { bar.Start, bar.End }));
        var rows = bars.Select(bar => bar.Row).Distinct().Count();
        var text = $"{Words.Count(bars.Count, "bar")} in {Words.Count(rows, "row")}, "
            + $"from {Words.Number(time.Min)} to {Words.Number(time.Max)} s, "
            + $"{Words.Number(bars.Average(bar => bar.End - bar.Start))} s on average";
        return new(SeriesKind.Gantt, kind, members, time, Extent.Empty, text, colorPath);
    }

    /// <summary>
    /// Uses a numeric axis with the names as tick labels, because a category axis with 1,746 names
    /// draws slowly. With many rows, only every n-th name is shown.
    /// </summary>
    private static Axis CreateRowAxis(Axis axis, List<string> names)
    {
        int[] steps = [1, 2, 5, 10, 20, 50, 100, 200, 500, 1000];
        var every = steps.FirstOrDefault(step => names.Count <= step * MaxRowNames, names.Count);
        var shown = names.Index().Where(row => every < 2 || row.Index % every == 0).ToList();
        var members = axis.Members.With("tickmode", "array")
            .With("tickvals", shown.Select(row => (double)row.Index))
            .With("ticktext", shown.Select(row => PlotlyText.Escape(row.Item)))
            .With("showgrid", false)
            .With("zeroline", false)
            .With("range", new[] { names.Count - 0.4, -0.6 });
        return axis with
        {
            Members = members,
            Title = axis.Title.Length == 0 && every > 1 ? Words.Count(names.Count, "row") : axis.Title,
        };
    }
}
