using System.Text.Json.Nodes;

namespace Workbook.Draw;

/// <summary>
/// The look of all charts, for both light and dark pages. Backgrounds are transparent, and lines
/// are half-transparent gray. The text is a gray that is readable on both, until the page or our
/// script sets <c>font.color</c>.
/// </summary>
internal static class ChartTheme
{
    private const string TextColor = "#808080";
    private const string GridColor = "rgba(128,128,128,0.22)";
    private const string FrameColor = "rgba(128,128,128,0.6)";
    private const string Transparent = "rgba(0,0,0,0)";

    private const string Axis = $$"""
        {
          "automargin": true, "exponentformat": "SI", "showline": true, "ticks": "outside",
          "gridcolor": "{{GridColor}}", "linecolor": "{{FrameColor}}", "zerolinecolor": "{{FrameColor}}",
          "tickcolor": "{{FrameColor}}", "minor": { "tickcolor": "{{FrameColor}}" },
          "title": { "standoff": 10, "font": { "size": 13 } }
        }
        """;

    private const string Layout = $$"""
        {
          "font": {
            "color": "{{TextColor}}", "size": 13,
            "family": "Inter, system-ui, -apple-system, 'Segoe UI', Roboto, 'Noto Sans', sans-serif"
          },
          "paper_bgcolor": "{{Transparent}}", "plot_bgcolor": "{{Transparent}}",
          "title": {
            "x": 0, "xref": "container", "xanchor": "left",
            "y": 1, "yref": "container", "yanchor": "top",
            "pad": { "t": 14, "l": 12 },
            "font": { "size": 17, "family": "'Noto Serif', Charter, Georgia, serif" }
          },
          "legend": {
            "orientation": "h", "traceorder": "normal", "bgcolor": "{{Transparent}}",
            "x": 0, "xanchor": "left",
            "y": 0, "yref": "container", "yanchor": "bottom"
          },
          "modebar": { "bgcolor": "{{Transparent}}", "color": "{{FrameColor}}", "activecolor": "{{TextColor}}" },
          "hovermode": "closest",
          "xaxis": {{Axis}},
          "yaxis": {{Axis}}
        }
        """;

    /// <summary>Gives a chart our look wherever it has chosen nothing else.</summary>
    /// <param name="chart">Plotly's JSON, which this method changes.</param>
    public static void Apply(JsonObject chart)
    {
        var layout = chart["layout"] ??= new JsonObject();
        layout["template"] ??= CreateTemplate();

        // Plotly's default margins would leave a phone little room.
        var top = layout["title"] is null ? 28 : 52;
        layout["margin"] ??= new JsonObject { ["l"] = 56, ["r"] = 16, ["t"] = top, ["b"] = 72 };

        var config = chart["config"] ??= new JsonObject();
        config["responsive"] ??= true;
        config["displaylogo"] ??= false;
        // The first of these buttons would send the reader's data to a public service.
        config["modeBarButtonsToRemove"] ??= new JsonArray("sendChartToCloud", "select2d", "lasso2d", "autoScale2d");
    }

    private static JsonObject CreateTemplate()
    {
        var layout = JsonNode.Parse(Layout)!;
        layout["colorway"] = new JsonArray([.. Enumerable.Range(0, Palette.Count).Select(Palette.Color)]);
        return new JsonObject { ["layout"] = layout };
    }
}
