namespace Workbook.Draw;

/// <summary>
/// The look of all figures, for both light and dark pages. Backgrounds are transparent, and lines
/// are half-transparent gray. The text is a gray that is readable on both, until the page or our
/// script sets <c>font.color</c>.
/// </summary>
internal static class FigureTheme
{
    private const string TextColor = "#808080";
    private const string GridColor = "rgba(128,128,128,0.22)";
    private const string FrameColor = "rgba(128,128,128,0.6)";

    public static readonly JsonMembers Template = JsonMembers.None
        .With("layout.font", JsonMembers.None.With("color", TextColor).With("size", 13)
            .With("family", "Inter, system-ui, -apple-system, 'Segoe UI', Roboto, 'Noto Sans', sans-serif"))
        .With("layout.paper_bgcolor", "rgba(0,0,0,0)")
        .With("layout.plot_bgcolor", "rgba(0,0,0,0)")
        .With("layout.colorway", Enumerable.Range(0, Palette.Count).Select(Palette.Color))
        .With("layout.title", JsonMembers.None.With("x", 0).With("xref", "container").With("xanchor", "left")
            .With("y", 1).With("yref", "container").With("yanchor", "top").With("pad.t", 14).With("pad.l", 12)
            .With("font", JsonMembers.None.With("size", 17)
                .With("family", "'Noto Serif', Charter, Georgia, serif")))
        .With(
            "layout.legend",
            JsonMembers.None.With("orientation", "h").With("traceorder", "normal").With("x", 0).With("xanchor", "left")
                .With("y", 0).With("yref", "container").With("yanchor", "bottom").With("bgcolor", "rgba(0,0,0,0)"))
        .With(
            "layout.modebar",
            JsonMembers.None.With("bgcolor", "rgba(0,0,0,0)").With("color", FrameColor).With("activecolor", TextColor))
        .With("layout.hovermode", "closest")
        .With("layout.xaxis", CreateAxisStyle())
        .With("layout.yaxis", CreateAxisStyle());

    private static JsonMembers CreateAxisStyle() => JsonMembers.None.With("gridcolor", GridColor)
        .With("zerolinecolor", FrameColor)
        .With("linecolor", FrameColor)
        .With("showline", true)
        .With("ticks", "outside")
        .With("tickcolor", FrameColor)
        .With("exponentformat", "SI")
        .With("automargin", true)
        .With("title.standoff", 10)
        .With("title.font.size", 13)
        .With("minor.tickcolor", FrameColor);

    public static JsonMembers CreateNoDataNote(string xAxisName, string yAxisName) => JsonMembers.None.With("text", "no data").With("xref", $"{xAxisName} domain")
        .With("yref", $"{yAxisName} domain")
        .With("x", 0.5).With("y", 0.5).With("showarrow", false).With("font.size", 20);

    /// <summary>Removes the ticks and the grid from an axis without data.</summary>
    public static JsonMembers HideTicksAndGrid(JsonMembers axis) =>
        axis.With("showticklabels", false).With("ticks", "").With("zeroline", false)
            .With("showgrid", false);

    /// <summary>
    /// A panel's own title over it, and over the first row the heading of its column.
    /// </summary>
    public static IEnumerable<JsonMembers> CreateHeadings(Panel panel, string xAxisName, string yAxisName)
    {
        var heading = JsonMembers.None.With("xref", $"{xAxisName} domain").With("yref", $"{yAxisName} domain").With("x", 0).With("y", 1)
            .With("xanchor", "left").With("yanchor", "bottom").With("showarrow", false);
        yield return heading.With("text", PlotlyText.Escape(panel.Figure.Title)).With("yshift", 2);
        if (panel.Row == 0 && panel.Heading.Length > 0)
        {
            yield return heading.With("text", $"<b>{PlotlyText.Escape(panel.Heading)}</b>")
                .With("font.size", 14)
                .With("yshift", 18);
        }
    }
}
