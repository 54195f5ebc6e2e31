using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages.Examples;

/// <summary>The short notebook, in the rendered site that WORKBOOK_SITE names.</summary>
[Slow, CourseTest]
public sealed class FiveExamplesTests(SiteInBrowser site)
{
    [Fact]
    public async Task The_README_and_the_notebooks_cover_show_the_five_plots()
    {
        await using var open = await site.OpenExampleAsync("examples.html", 500, 900);

        foreach (var example in (string[])["word-count", "raft", "history", "pagerank", "mining"])
        {
            var plot = open.Page.Locator($"#cell-{example}-plot :is(.output, div.plot)").Last;
            await plot.ScrollIntoViewIfNeededAsync();
            await Expect(plot.Locator(example == "history" ? "svg" : ".trace path").First).ToBeAttachedAsync();
            var picture = await plot.ScreenshotAsync();
            ExamplePage.RecordPicture("README.md", $"{example}-plot.png", picture);
            ExamplePage.RecordPicture("notebooks/examples.ipynb", $"{example}-plot.png", picture);
        }
    }

    [Fact]
    public async Task The_library_confirms_the_cells()
    {
        await using var open = await site.OpenExampleAsync("examples.html", 1366, 650);

        await Expect(open.Page.Locator("#cell-word-count-agrees .output")).ToHaveTextAsync("True");
        await Expect(open.Page.Locator("#cell-checker .output")).ToHaveTextAsync("False");
        await Expect(open.Page.Locator("#cell-history-plot .output")).ToContainTextAsync("not linearizable");

        var plot = open.Page.Locator("#cell-pagerank-plot div.plot");
        await plot.ScrollIntoViewIfNeededAsync();
        await Expect(plot.Locator(".trace path").First).ToBeAttachedAsync(new() { Timeout = 120_000 });
        var ours = await plot.EvaluateAsync<double>(
            "plot => Math.max(...plot.data[0].text.map(label => label.split('<br>')[1]))");
        var library = await open.Page.Locator("#cell-pagerank-agrees tbody tr > :last-child").First.InnerTextAsync();
        Assert.Equal(double.Parse(library), ours, tolerance: 0.01);
    }
}
