using Workbook.Site.Pages;

namespace Workbook.Site.Jupyter;

/// <summary>
/// Makes Plotly figures work in editors without a network. From the first figure on, the kernel
/// serves plotly.js on 127.0.0.1, and each figure tries that copy before the public one.
/// </summary>
/// <param name="server">The kernel's web server.</param>
/// <param name="plotlyFile">This machine's copy of plotly.js, which may be missing.</param>
internal sealed class EditorFigures(LoopbackServer server, string plotlyFile)
{
    private const string Html = "text/html";
    private const string Plotly = "application/vnd.plotly.v1+json";

    private string? _address;

    /// <summary>A value's forms by MIME type, with each figure as HTML that draws itself.</summary>
    internal Dictionary<string, string> Prepare(Dictionary<string, string> forms)
    {
        var html = forms.GetValueOrDefault(Html, "");
        // The library's figures wait for this promise. Other libraries hand over only JSON.
        if (!html.Contains("window.workbookPlotly", StringComparison.Ordinal))
        {
            if (!forms.TryGetValue(Plotly, out var json) || PlotlyJson.Read(json) is not { } figure) return forms;
            html = Drawing(figure.Json, figure.Height);
        }

        // An editor that can draw the JSON would prefer it, and ignore its own theme.
        return new(forms.Where(form => form.Key != Plotly)) { [Html] = Loader() + html };
    }

    private static string Drawing(string json, int height)
    {
        var name = $"wb-plot-{Guid.NewGuid():N}";
        return $$"""
            <div class="{{name}}" style="height:{{height}}px"></div>
            <script>
            document.querySelectorAll('.{{name}}:empty').forEach(place => window.workbookPlotly.then(
              () => window.Plotly.newPlot(place, {{json}}),
              () => place.append('This figure needs plotly.js: run `workbook jupyter install` with a network.')));
            </script>
            """;
    }

    /// <summary>
    /// A saved notebook names a port that another program may have by then. The browser checks the
    /// script's hash, so that program can't slip in code.
    /// </summary>
    private string Loader()
    {
        if (File.Exists(plotlyFile)) _address ??= Serve(File.ReadAllBytes(plotlyFile));
        var (remote, integrity) = PlotlyScript.Remote;
        var nearest = _address ?? remote;
        return $$"""
            <script>
            (load => window.workbookPlotly ??= load('{{nearest}}').catch(() => load('{{remote}}'))
              .catch(error => { delete window.workbookPlotly; throw error; })
            )(src => new Promise((onload, onerror) => document.head.append(Object.assign(
              document.createElement('script'),
              { integrity: '{{integrity}}', crossOrigin: 'anonymous', onload, onerror, src }))));
            </script>

            """;
    }

    /// <summary>The script is public, so a request for it needs no secret.</summary>
    private string Serve(byte[] script) => server.Offer($"/{PinnedScript.Plotly.Name}", async context =>
    {
        context.Response.ContentType = "text/javascript; charset=utf-8";
        await context.Response.Body.WriteAsync(script, context.RequestAborted);
    });
}
