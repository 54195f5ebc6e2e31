using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages.Examples;

/// <summary>The short notebook, in the rendered site that WORKBOOK_SITE names.</summary>
[Slow]
public sealed class FiveExamplesTests(SiteInBrowser site)
{
    [Fact]
    public async Task The_README_shows_the_five_plots()
    {
        await using var open = await site.OpenExampleAsync("examples.html", 500, 900);

        foreach (var example in (string[])["word-count", "raft", "linearizability", "pagerank", "mining"])
        {
            var plot = open.Page.Locator($"#cell-{example}-plot div.plot");
            await plot.ScrollIntoViewIfNeededAsync();
            await Expect(plot.Locator(".trace path").First).ToBeAttachedAsync(new() { Timeout = 120_000 });
            ExamplePage.RecordPicture("README.md", $"{example}-plot.png", await plot.ScreenshotAsync());
        }
    }

    [Fact]
    public async Task The_library_confirms_the_cells()
    {
        await using var open = await site.OpenExampleAsync("examples.html", 1366, 650);

        await Expect(open.Page.Locator("#cell-word-count-agrees .output")).ToHaveTextAsync("True");
        await Expect(open.Page.Locator("#cell-checker .output")).ToHaveTextAsync("False");
        Assert.Contains(
            "1100 of 1100", await open.Page.GetAttributeAsync("#cell-linearizability-plot div.plot", "aria-label"));

        var plot = open.Page.Locator("#cell-pagerank-plot div.plot");
        await plot.ScrollIntoViewIfNeededAsync();
        await Expect(plot.Locator(".trace path").First).ToBeAttachedAsync(new() { Timeout = 120_000 });
        var ours = await plot.EvaluateAsync<double>("plot => Math.max(...plot.data.map(line => line.y.at(-1)))");
        var library = await open.Page.Locator("#cell-pagerank-agrees tbody tr > :last-child").First.InnerTextAsync();
        Assert.Equal(double.Parse(library), ours, tolerance: 0.01);
    }
}
