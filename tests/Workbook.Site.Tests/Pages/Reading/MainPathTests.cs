using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Tests.Publishing;
using Xunit;
using static Microsoft.Playwright.Assertions;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>The end of a lecture's main path, and the folded sections after it.</summary>
[Slow]
public sealed class MainPathTests(SiteInBrowser browser, MainPathTests.FoldedLecture lecture)
    : IClassFixture<MainPathTests.FoldedLecture>
{
    private static readonly Cell Extras = Text("## Going further");

    [Fact]
    public void Each_extra_is_one_fold_under_its_heading()
    {
        var page = Page(
            Text("### Idea"), Extras,
            Text("### Exercises\n\nCount.", "exercise"), Code("count", "0", "exercise"),
            Text("### [More](https://example.org)"), Text("#### Inside"),
            Text("## Homework"), Text("### Monday"));

        Assert.True(page.Blocks is [TextBlock, TextBlock, DeeperBlock, DeeperBlock, TextBlock, TextBlock]);
        var folds = page.Blocks.OfType<DeeperBlock>().ToList();
        Assert.Equal("1 exercise", folds[0].ContentSummary);
        Assert.True(folds[0].Blocks is [TextBlock { Html: "<p>Count.</p>\n" }, CodeCellBlock]);
        Assert.True(folds[1] is { Heading: "<h3 id=\"more\">More</h3>\n", Blocks: [TextBlock { Level: 4 }] });
        Assert.Equal(7, page.Contents.Count);
        Assert.Single(page.Cells);
    }

    [Fact]
    public void A_folds_heading_keeps_a_handwritten_anchor()
    {
        var page = Page(Extras, Text("### More<a id=\"old\"></a>"));

        Assert.Contains("<a id=\"old\"></a>", Assert.IsType<DeeperBlock>(page.Blocks[1]).Heading);
    }

    [Fact]
    public void A_notebook_without_extras_has_no_such_fold() => Assert.All(
        Page(Text("## What you now know"), Text("```\n## Going further\n```"), Text("### One"), Text("## Two")).Blocks,
        block => Assert.IsType<TextBlock>(block));

    [Fact]
    public void A_section_with_a_failed_cell_is_open() => Assert.True(
        Page(Extras, Text("### Good"), Code("works", "1"), Text("### Bad"), Code("fails", "1")).Blocks is
            [_, DeeperBlock { HasFailure: false }, DeeperBlock { HasFailure: true }]);

    [Fact]
    public async Task The_contents_open_a_section_every_time()
    {
        await using var open = await OpenAsync();
        var fold = open.Page.Locator(".deeper:has(#own-words)");

        for (var time = 0; time < 2; time++)
        {
            await open.Page.ClickAsync("#contents");
            await open.Page.ClickAsync(".contents a[href='#own-words']");

            await Expect(fold.Locator(".prediction")).ToBeVisibleAsync();
            await Expect(open.Page.Locator(".deeper[open]")).ToHaveCountAsync(1);
            await fold.Locator("#own-words").ClickAsync();
            await Expect(fold.Locator(".prediction")).ToBeHiddenAsync();
        }
    }

    [Fact]
    public async Task A_link_leads_to_a_cell_in_a_fold_and_its_figure_follows_the_window()
    {
        await using var open = await OpenAsync("#cell-result");
        await Expect(open.Page.Locator("#cell-result")).ToBeInViewportAsync();
        await open.Page.WaitForSelectorAsync("div.plot[data-drawn]");

        await open.Page.ClickAsync("#choices");
        await open.Page.SetViewportSizeAsync(600, 900);
        await open.Page.ClickAsync("#choices");

        await open.Page.WaitForFunctionAsync("""
            Math.abs(document.querySelector('.main-svg').clientWidth - document.querySelector('div.plot').clientWidth) < 2
            """);
        Assert.Empty(open.Complaints);
    }

    [Theory]
    [InlineData("reload")]
    [InlineData("another page")]
    [InlineData("another section")]
    public async Task The_reader_returns_to_their_place_and_not_to_the_section_in_the_address(string detour)
    {
        await using var open = await OpenAsync("#own-words");
        var page = open.Page;
        await page.EvaluateAsync("history.scrollRestoration = 'auto'");
        await page.ClickAsync("#the-end");
        var paragraph = page.GetByText("Paragraph 11 tells").Last;
        await paragraph.EvaluateAsync("text => text.scrollIntoView({ behavior: 'instant', block: 'center' })");
        var place = await MeasureAsync();

        if (detour == "reload")
        {
            await page.ReloadAsync();
        }
        else
        {
            var address = detour == "another page" ? "index.html" : "#going-further";
            await open.LeaveAsync(() => page.EvaluateAsync("address => location.assign(address)", address));
            await Expect(paragraph).Not.ToBeInViewportAsync();
            await open.LeaveAsync(() => page.EvaluateAsync("history.back()"));
        }

        await Expect(paragraph).ToBeInViewportAsync();
        Assert.InRange(await MeasureAsync(), place - 3, place + 3);

        Task<double> MeasureAsync() => paragraph.EvaluateAsync<double>("""
            async text => {
              await document.fonts.ready;
              for (let top; top !== scrollY;) {
                top = scrollY;
                await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
              }
              return text.getBoundingClientRect().top;
            }
            """);
    }

    [Fact]
    public async Task Without_scripts_a_click_opens_a_section_and_paper_has_them_all()
    {
        await using var open = await OpenAsync(scripts: false);
        await Expect(open.Page.Locator("#cell-missing")).ToBeHiddenAsync();

        await open.Page.ClickAsync("#own-words");
        await Expect(open.Page.Locator("#cell-missing")).ToBeVisibleAsync();

        Assert.DoesNotContain("Paragraph 12", await open.Page.InnerTextAsync("article"));
        await open.Page.EmulateMediaAsync(new() { Media = Media.Print });
        Assert.Contains("Paragraph 12", await open.Page.InnerTextAsync("article"));
    }

    [Fact]
    public async Task Closed_and_open_folds_break_no_rule_of_axe()
    {
        await using var open = await OpenAsync("#exercises");

        Assert.Empty(await PageAccess.ViolationsAsync(open.Page));
        Assert.Empty(await PageAccess.ViolationsInAsync(ColorScheme.Dark, open.Page));
    }

    private static LecturePage Page(params Cell[] cells)
    {
        var notebook = new Notebook("01-n.ipynb", cells);
        var run = new NotebookRun([Ran("works"), Ran("fails") with { Outcome = CellOutcome.Failed }], TimeSpan.Zero);
        return LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []);
    }

    private Task<OpenPage> OpenAsync(string place = "", bool scripts = true) =>
        browser.OpenFileAsync(lecture.File, place, 1280, 900, ColorScheme.Light, scripts);

    /// <summary>The lecture to study, with all its sections after the main path.</summary>
    public sealed class FoldedLecture : IAsyncLifetime
    {
        private readonly SmallRepository _repository = new();

        public string File => Path.Combine(_repository.Site, "01-folded.html");

        public async ValueTask InitializeAsync()
        {
            var cells = StudySample.Page();
            foreach (var (index, (cell, run)) in cells.Index())
                cells[index] = (cell with { Source = cell.Source.Replace("## ", "### ") }, run);
            _repository.Add("01-folded", [cells[0], (Extras, null), .. cells[1..]]);
            await _repository.RenderAsync();
        }

        public ValueTask DisposeAsync()
        {
            _repository.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
