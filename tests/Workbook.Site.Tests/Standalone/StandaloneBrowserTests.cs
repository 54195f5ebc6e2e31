using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Standalone;

/// <summary>A real notebook's file, alone in its folder, in browsers.</summary>
[Slow]
public sealed class StandaloneBrowserTests(SiteInBrowser site, StandaloneBrowserTests.RenderedFile file)
    : IClassFixture<StandaloneBrowserTests.RenderedFile>
{
    private const string StoryButton = ".wb-stage .sg-offers button";
    private const string StoryPlace = "document.querySelector('.wb-stage').stage.guide.place";
    private const string HasPicture = "document.querySelector('.prose img').naturalWidth > 0";

    private static readonly LocatorAssertionsToHaveCountOptions Patient = new() { Timeout = 60_000 };

    [Fact]
    public async Task In_Chromium_everything_works_offline_and_fits_a_phone()
    {
        await using var open = await site.OpenFileAsync(
            file.Page, place: "", width: 390, height: 800, ColorScheme.Dark, scripts: true, ReducedMotion.Reduce);
        var page = open.Page;
        List<string> requests = [];
        page.Request += HearRequest;
        await page.ReloadAsync();

        await page.Locator("mjx-container svg").WaitForAsync();
        await page.WaitForFunctionAsync(HasPicture);
        var download = await page.RunAndWaitForDownloadAsync(() => page.ClickAsync(".prose a[href^='data:']"));
        await page.ClickAsync(".prediction .choice");
        await page.Locator(".prediction.answered").WaitForAsync();
        await page.Locator("#cell-chart").ScrollIntoViewIfNeededAsync();
        await page.Locator(".main-svg").First.WaitForAsync();
        await page.Locator(StoryButton).First.ClickAsync();
        page.Request -= HearRequest;

        Assert.Equal("my paper.pdf", download.SuggestedFilename);
        Assert.True(await page.EvaluateAsync<bool>(
            $"{StoryPlace} > 0 || document.querySelector('.wb-stage').stage.guide.isAsking"));
        Assert.True(await page.EvaluateAsync<bool>("""
            [document.documentElement, ...document.querySelectorAll('pre.code')]
              .every(box => box.scrollWidth <= box.clientWidth)
            """));
        Assert.Equal([page.Url], requests.Where(url => url.Split(':')[0] is not ("data" or "blob")));
        Assert.Empty(open.Complaints);

        void HearRequest(object? sender, IRequest request) => requests.Add(request.Url);
    }

    [Fact]
    public async Task A_chart_far_below_the_window_is_drawn_for_a_print_without_any_scrolling()
    {
        await using var open = await site.OpenFileAsync(
            file.Page, place: "", width: 900, height: 300, ColorScheme.Light, scripts: true, ReducedMotion.Reduce);

        await Assertions.Expect(open.Page.Locator("#cell-far .plot[data-drawn]")).ToHaveCountAsync(1, Patient);
    }

    [Fact]
    public void In_Firefox_everything_works_without_another_file()
    {
        using var browser = new DrivenBrowser(Engine.Firefox);
        browser.Open(new Uri(file.Page).AbsoluteUri);

        browser.Until("document.querySelector('mjx-container svg')");
        browser.Until(HasPicture);
        browser.Click(".prediction .choice");
        browser.Show(".prediction.answered");
        browser.Show("#cell-chart");
        browser.Show(".main-svg");
        browser.Click(StoryButton);
        browser.Until($"{StoryPlace} > 0 || document.querySelector('.wb-stage').stage.guide.isAsking");

        Assert.Null(browser.Value("document.querySelector('iframe, .notice')"));
        Assert.Equal(true, browser.Value(
            "performance.getEntriesByType('resource').every(entry => /^(data|blob):/.test(entry.name))"));
    }

    public sealed class RenderedFile : IAsyncLifetime
    {
        private const string Question = $"""
            Which?

            <details><summary>This</summary>

            {Prediction.Right} Yes.

            </details>
            <details><summary>That</summary>

            {Prediction.Wrong} No.

            </details>
            """;

        private readonly NotebookFolder _folder = new();

        public string Page => _folder.PathOf("out/mine.html");

        public async ValueTask InitializeAsync()
        {
            _folder.Write("dot.svg", """<svg xmlns="http://www.w3.org/2000/svg" width="9" height="9"/>""");
            _folder.Write("notes/my paper.pdf", "%PDF");
            _folder.Write(
                "notes/mine.ipynb",
                Text("# Mine\n\n$\\cancel{x^2}$ ![dot](../dot.svg) [paper](<my paper.pdf>)"),
                Text(Question, CellTag.Prediction),
                Code("setup", "#r \"Workbook.dll\"\nusing Plotly.NET.CSharp;", CellTag.RemoveCell),
                Code("chart", $"// {new string('x', 300)}\nChart.Line<int, int, string>([1, 2], [3, 4])"),
                Code("stage", "new Workbook.Raft.ElectionStage()"),
                Text("<div style='height: 5000px'></div>"),
                Code("far", "Chart.Line<int, int, string>([1, 2], [4, 3])"));

            var (exitCode, _, errors) =
                await CommandLine.RunAsync(_folder.Root, "render", "notes/mine.ipynb", "--output", "out", "--strict");
            Assert.Equal((0, ""), (exitCode, errors));
        }

        public ValueTask DisposeAsync()
        {
            _folder.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
