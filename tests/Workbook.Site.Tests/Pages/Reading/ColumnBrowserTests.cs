using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>An author's bare HTML stays in the column of the text.</summary>
[Slow]
public sealed class ColumnBrowserTests(SiteInBrowser site)
{
    private static readonly string[] BareHtml =
    [
        "<img src='wide.svg'>",
        "<img src='wide.svg' width='80' align='right'>",
        "<iframe src='wide.svg' width='2000'></iframe>",
        "<br>\nWords after a break.",
        "<video controls></video>",
        "<svg width='50' height='9'></svg>\n<button>Press</button>",
        "<div style='width: 2000px'>A box</div>\nWords after it.",
    ];

    [Theory]
    [InlineData(1400)]
    [InlineData(360)]
    public async Task Bare_HTML_stays_in_the_column(int width)
    {
        using var course = new OnePageCourse();
        course.Write("week/wide.svg", "<svg xmlns='http://www.w3.org/2000/svg' width='2000' height='9'/>");
        var cells = BareHtml.Select(html => Text(html)).Append(Text($"More.\n\n{BareHtml[0]}", "hide-cell"));
        await course.RenderAsync([.. cells.Prepend(Text("# Ships")).Select(cell => (cell, (CellRun?)null))]);

        await using var open = await site.OpenFileAsync(course.Page, "", width, 900, ColorScheme.Light, scripts: true);
        var strays = await open.Page.EvaluateAsync<string[]>("""
            () => {
              for (const fold of document.querySelectorAll("article details")) fold.open = true;
              const column = document.querySelector("h1").getBoundingClientRect();
              return [...document.querySelectorAll("article .prose")].filter(text => {
                const range = document.createRange();
                range.selectNodeContents(text);
                const boxes = [...range.getClientRects()];
                return boxes.some(box => box.left < column.left - 1 || box.right > column.right + 1);
              }).map(text => text.innerHTML);
            }
            """);

        Assert.Empty(strays);
    }
}
