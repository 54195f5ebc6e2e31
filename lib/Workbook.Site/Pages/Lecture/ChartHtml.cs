using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Site.Pages;

/// <summary>
/// The HTML that XPlot and Plotly.NET write for a chart. It loads plotly.js from the web, or
/// expects it to be there already, while a page has its own copy and loads that late.
/// </summary>
internal static partial class ChartHtml
{
    /// <summary>Makes such charts wait for the page's plotly.js. Other HTML stays as it is.</summary>
    public static string UseOwnPlotly(string html)
    {
        if (!html.Contains("Plotly.newPlot(", StringComparison.Ordinal)) return html;

        // An author's own script may need plotly.js at once, or another version of it.
        var offlineHtml = WebScriptRegex().Replace(html, "");
        if (OtherUseRegex().IsMatch(ChartScriptRegex().Replace(offlineHtml, ""))) return html;

        // Without scripts, outputs.css fills the note.
        return ChartScriptRegex().Replace(
            offlineHtml,
            "<script>window.workbookPlotly.then(() => {${code}});</script><div class=\"chart-note\"></div>");
    }

    /// <summary>XPlot's script has three lines, and Plotly.NET's declares a function and calls it.</summary>
    [GeneratedRegex(
        """
        <script(?:\ type="text/javascript")?> \s*
        (?<code> var\ data\ =.*\n\s* var\ layout\ =.*\n\s* Plotly\.newPlot\(.*\n | var\ renderPlotly_(?s:.*?) )
        \s* </script>
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex ChartScriptRegex();

    [GeneratedRegex(
        $"""<script src="https://cdn\.plot\.ly/plotly-(latest|{FigureHtml.PlotlyVersion})\.min\.js"[^>]*></script>""")]
    private static partial Regex WebScriptRegex();

    [GeneratedRegex(@"\bPlotly\.[a-z]|<script [^>]*plotly")]
    private static partial Regex OtherUseRegex();
}
