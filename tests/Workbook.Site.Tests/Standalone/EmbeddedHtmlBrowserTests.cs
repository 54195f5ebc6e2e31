using Microsoft.Playwright;
using Workbook.Site.Tests.Pages;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Standalone;

/// <summary>HTML that other tools have written, inside a page that is one file.</summary>
[Slow]
public sealed class EmbeddedHtmlBrowserTests(SiteInBrowser site) : IDisposable
{
    private static readonly LocatorAssertionsToHaveCountOptions Patient = new() { Timeout = 60_000 };

    private readonly NotebookFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_HTML_of_both_chart_packages_is_drawn_with_the_files_own_plotly()
    {
        var xplot = XPlot.Plotly.Chart.Plot(new XPlot.Plotly.Scatter { x = (int[])[1, 2], y = (int[])[3, 4] });
        var plotlyNet = Plotly.NET.CSharp.Chart.Line<int, int, string>([1, 2], [3, 4]);
        string[] charts =
        [
            xplot.GetHtml(),
            Plotly.NET.GenericChart.toEmbeddedHTML(plotlyNet),
            Plotly.NET.GenericChart.toChartHTML(plotlyNet),
        ];
        _folder.Results.Add(Ran("a", [.. charts.Select(html => Shown(("text/html", html)))]));

        var result = await _folder.RenderAsync(_folder.Write("mine.ipynb", Code("a", "1")));

        Assert.DoesNotContain("src=\"http", File.ReadAllText(result.Page));
        await using var open = await site.OpenFileAsync(result.Page, "", 900, 900, ColorScheme.Light, scripts: true);
        await Assertions.Expect(open.Page.Locator(".scatterlayer .js-line")).ToHaveCountAsync(charts.Length, Patient);
        Assert.Empty(open.Complaints);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3_000_000)]
    public async Task A_frame_shows_its_page_with_its_script_and_its_style(int padding)
    {
        _folder.Write("demo/a.js", "document.querySelector('p').id = 'ran';");
        _folder.Write("demo/a.css", "#ran { color: rgb(1, 2, 3) }");
        _folder.Write(
            "demo/a.html",
            $"<link rel=stylesheet href=a.css><p>Zoë</p><script src=a.js></script>{new string(' ', padding)}");

        var result = await _folder.RenderAsync(_folder.Write("mine.md", "<iframe src='demo/a.html'></iframe>"));

        Assert.NotEmpty(result.EmbeddedFiles);
        Directory.Delete(_folder.PathOf("demo"), recursive: true);
        await using var open = await site.OpenFileAsync(result.Page, "", 900, 900, ColorScheme.Light, scripts: true);
        var text = open.Page.FrameLocator("iframe").GetByText("Zoë");
        await Assertions.Expect(text).ToHaveCountAsync(1, Patient);
        await Assertions.Expect(text).ToHaveCSSAsync("color", "rgb(1, 2, 3)");
    }
}
