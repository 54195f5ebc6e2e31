using Workbook.Cells;
using Workbook.Draw;

namespace Workbook.Kernel.Jupyter;

/// <summary>
/// Draws a cell's own Plotly JSON, or its HTML that awaits plotly.js. Both use the copy that a
/// chart has loaded, or else the public one.
/// </summary>
internal static class EditorFigures
{
    private const string HtmlMimeType = "text/html";

    /// <summary>A value's forms by MIME type, with each figure as HTML that draws itself.</summary>
    internal static Dictionary<string, string> Prepare(Dictionary<string, string> forms)
    {
        var html = forms.GetValueOrDefault(HtmlMimeType, "");
        // The charts of Plotly.NET and XPlot bring their own loader.
        if (html.Contains("window.workbookPlotly ??=", StringComparison.Ordinal)) return forms;
        // A cell's own HTML may await window.workbookPlotly, which the loader defines. Other
        // libraries give only the figure's JSON, so they need all of the HTML.
        if (html.Contains("window.workbookPlotly", StringComparison.Ordinal))
            html = $"<script>{FigureHtml.LoaderScript}</script>{html}";
        else if (forms.TryGetValue(PlotlyJson.MimeType, out var json) && PlotlyJson.Read(json) is { } figure)
            html = FigureHtml.Of(figure.Json, forms.GetValueOrDefault(MimeTypes.Plain, "A figure."));
        else
            return forms;

        // Remove the JSON form. An editor would prefer it to our HTML, and the figure would then
        // ignore the editor's theme.
        return new(forms.Where(form => form.Key != PlotlyJson.MimeType)) { [HtmlMimeType] = html };
    }
}
