using Microsoft.Playwright;
using Xunit;

namespace Workbook.Site.Tests.Pages;

[Slow]
public sealed class BrowserTests(SiteInBrowser site)
{
    /// <summary>The lecture with every kind of block, figures included.</summary>
    internal const string Everything = "04-everything.html";

    private static readonly string[] PageNames =
    [
        "index.html", "00-start.html", $"{SiteInBrowser.OddName}.html", "03-pictures.html", "03-replays.html",
        Everything,
        "05-studying.html",
    ];

    public static TheoryData<string> AllPages => [.. PageNames];

    [Theory]
    [MemberData(nameof(AllPages))]
    public async Task A_page_fits_a_phone_opens_without_complaint_and_asks_nobody_else_for_anything(string name)
    {
        await using var open = await site.OpenAsync(name, width: 390, height: 844);
        Assert.Equal(0, await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth - innerWidth"));

        await open.Page.EvaluateAsync("scrollTo(0, document.body.scrollHeight)");
        await open.Page.WaitForLoadStateAsync(LoadState.NetworkIdle);

        Assert.Empty(open.Complaints);
        Assert.Empty(open.RequestsElsewhere);
    }

    [Fact]
    public async Task A_figure_fills_its_place_takes_the_colors_of_the_theme_and_shares_its_plotly()
    {
        await using var open = await WithFigureAsync();
        var plot = open.Page.Locator("figure.figure div.plot");
        var lines = await plot.Locator(".scatterlayer .trace").CountAsync();
        var box = await plot.BoundingBoxAsync();

        Assert.Equal(2, lines);
        Assert.Equal(380, box!.Height);
        Assert.Equal(
            "Tasks finished over time, with and without backup tasks.", await plot.GetAttributeAsync("aria-label"));
        Assert.Contains("</script>", await plot.Locator(".legend").TextContentAsync());

        // HTML that draws for itself uses the plotly.js of the page.
        await open.Page.WaitForSelectorAsync(
            "#own-plot .scatterlayer .trace", new() { State = WaitForSelectorState.Attached });
        Assert.Empty(open.RequestsElsewhere);

        var title = open.Page.Locator("div.plot .gtitle");
        var light = await title.EvaluateAsync<string>("text => getComputedStyle(text).fill");
        await open.Page.ClickAsync("#theme");
        await open.Page.WaitForFunctionAsync(
            "before => getComputedStyle(document.querySelector('div.plot .gtitle')).fill !== before", light);
        var background = await open.Page.Locator("div.plot .main-svg").First
            .EvaluateAsync<string>("svg => getComputedStyle(svg).backgroundColor");

        Assert.Equal("rgba(0, 0, 0, 0)", background);
        Assert.Empty(open.Complaints);
    }

    [Theory]
    [InlineData(1400)]
    [InlineData(390)]
    public async Task Nothing_moves_while_a_page_loads(int width)
    {
        // Fonts may come later, and a line may then break elsewhere. Nothing else may move.
        await using var open = await site.OpenAsync(Everything, width, height: 6000);
        await open.Page.RouteAsync("**/*.woff2", route => route.AbortAsync());
        await open.Page.ReloadAsync();
        await open.Page.WaitForSelectorAsync("figure.figure div.plot[data-drawn]");
        var moved = await open.Page.EvaluateAsync<string[]>("""
            () => new Promise(done => {
              const moved = [];
              const name = source => `${source.node?.outerHTML?.slice(0, 120)} from ${source.previousRect.y} to ${source.currentRect.y}`;
              // Below a thousandth lies the rounding of one pixel; a reader begins to notice at a
              // tenth.
              const seen = list => list.getEntries().filter(entry => entry.value > 0.001);
              new PerformanceObserver(list => seen(list).forEach(entry => moved.push(`${entry.value}: ${entry.sources.map(name)}`)))
                .observe({ type: 'layout-shift', buffered: true });
              setTimeout(() => done(moved), 100);
            })
            """);

        Assert.True(moved.Length == 0, string.Join('\n', moved));
    }

    [Fact]
    public async Task The_chosen_theme_is_remembered_on_the_next_page()
    {
        await using var open = await site.OpenAsync("00-start.html");
        var light = await Ground(open.Page);
        await open.Page.ClickAsync("#theme");
        var dark = await Ground(open.Page);
        await open.FollowAsync(".beside [rel=next]");

        Assert.NotEqual(light, dark);
        Assert.Equal("MapReduce · The 6.824 Workbook", await open.Page.TitleAsync());
        Assert.Equal(dark, await Ground(open.Page));
        await open.Page.WaitForSelectorAsync("#theme[aria-pressed=true]");
    }

    [Fact]
    public async Task A_reader_who_goes_back_to_the_colors_of_the_system_follows_the_system_again()
    {
        await using var open = await site.OpenAsync("00-start.html");
        await open.Page.ClickAsync("#theme");
        var dark = await Ground(open.Page);
        await open.Page.ClickAsync("#theme");
        Assert.NotEqual(dark, await Ground(open.Page));

        await open.Page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Dark });

        await open.Page.WaitForSelectorAsync("#theme[aria-pressed=true]");
        Assert.Equal(dark, await Ground(open.Page));
    }

    [Fact]
    public async Task Without_a_choice_the_page_follows_the_system()
    {
        await using var light = await site.OpenAsync("00-start.html");
        await using var dark = await site.OpenAsync("00-start.html", scheme: ColorScheme.Dark);

        Assert.NotEqual(await Ground(light.Page), await Ground(dark.Page));
    }

    [Theory]
    [InlineData(1366)]
    [InlineData(390)]
    public async Task The_lectures_open_and_close_with_the_keyboard(int width)
    {
        await using var open = await site.OpenAsync(width: width);
        var list = open.Page.Locator("#sidebar");
        Assert.False(await list.IsVisibleAsync());

        await open.Page.FocusAsync(".menu");
        await open.Page.Keyboard.PressAsync("Enter");
        await open.Page.WaitForFunctionAsync("document.activeElement.matches('#sidebar [aria-current=page]')");
        await open.Page.Keyboard.PressAsync("Escape");

        await list.WaitForAsync(new() { State = WaitForSelectorState.Hidden });
        Assert.Equal("menu", await open.Page.EvaluateAsync<string>("document.activeElement.className"));
    }

    [Fact]
    public async Task The_first_tab_leads_past_the_lectures_to_the_text()
    {
        await using var open = await site.OpenAsync();
        await open.Page.Keyboard.PressAsync("Tab");
        await open.Page.Keyboard.PressAsync("Enter");

        Assert.Equal("main", await open.Page.EvaluateAsync<string>("document.activeElement.id"));
    }

    [Fact]
    public async Task Only_boxes_that_scroll_can_be_reached_with_the_tab_key()
    {
        await using var wide = await site.OpenAsync();
        await using var phone = await site.OpenAsync(width: 390);

        Assert.Null(await wide.Page.Locator("#cell-words pre.code").GetAttributeAsync("tabindex"));
        await phone.Page.WaitForSelectorAsync("#cell-words pre.code[tabindex='0']");
    }

    [Fact]
    public async Task Code_of_ninety_characters_is_seen_whole_and_on_a_phone_no_button_lies_on_it()
    {
        await using var open = await site.OpenAsync();
        var code = open.Page.Locator("#cell-words pre.code");
        Assert.Equal(90, (await code.TextContentAsync())!.Split('\n').Max(line => line.Length));
        foreach (var width in new[] { 900, 1280, 1920 })
        {
            await open.Page.SetViewportSizeAsync(width, 900);
            Assert.Equal(0, await code.EvaluateAsync<int>("box => box.scrollWidth - box.clientWidth"));
        }

        await open.Page.SetViewportSizeAsync(390, 844);
        // Both are measured in one step, because the page still moves after its width has changed.
        var gap = await code.EvaluateAsync<double>("""
            code => document.querySelector('#cell-words .copy').getBoundingClientRect().top
              - code.getBoundingClientRect().bottom
            """);
        Assert.True(gap >= 0, $"The button covers {-gap} px of the code.");
    }

    [Fact]
    public async Task A_link_into_a_folded_cell_opens_it()
    {
        await using var open = await site.OpenAsync();
        Assert.False(await open.Page.Locator("#cell-solved").IsVisibleAsync());

        await open.Page.EvaluateAsync("location.hash = 'cell-solved'");

        await open.Page.Locator("#cell-solved").WaitForAsync();
    }

    /// <summary>The dialog's script is the last of all: it works when those before it do.</summary>
    [Theory]
    [InlineData("01-mapreduce.html#100%")]
    [InlineData("05-studying.html#%E0%A4%A")]
    public async Task A_link_with_a_stray_percent_sign_takes_nothing_from_its_page(string address)
    {
        await using var open = await site.OpenAsync(address);
        await open.Page.EvaluateAsync("location.hash = '#50%'");
        await open.OpenProgressAsync();

        Assert.True(await open.Page.Locator("#progress").IsVisibleAsync());
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task The_heading_one_reads_is_marked_in_the_contents()
    {
        await using var open = await site.OpenAsync(width: 1600);
        await open.Page.EvaluateAsync(
            "document.getElementById('broken-on-purpose').scrollIntoView({ behavior: 'instant' })");
        await open.Page.EmulateMediaAsync(new() { ReducedMotion = ReducedMotion.Reduce });
        var place = await open.Page.EvaluateAsync<double>("scrollY");

        await open.Page.PressAsync("#contents", "Enter");

        await open.Page.WaitForSelectorAsync(".contents a[aria-current][href='#broken-on-purpose']");
        Assert.Equal(place, await open.Page.EvaluateAsync<double>("scrollY"));
    }

    [Fact]
    public async Task The_contents_close_when_the_reader_follows_a_link_presses_Escape_or_goes_elsewhere()
    {
        await using var open = await site.OpenAsync();
        var list = open.Page.Locator(".contents ol");
        Func<Task>[] waysOut =
        [
            () => open.JumpAsync(".contents a[href='#broken-on-purpose']"),
            () => open.Page.Keyboard.PressAsync("Escape"),
            () => open.Page.FocusAsync("#find"),
            () => open.Page.Mouse.ClickAsync(10, 400),
        ];

        foreach (var leave in waysOut)
        {
            await open.Page.ClickAsync("#contents");
            await Assertions.Expect(list).ToBeVisibleAsync();
            await leave();
            await Assertions.Expect(list).ToBeHiddenAsync();
        }
    }

    [Fact]
    public async Task Without_scripts_the_lectures_follow_the_text()
    {
        await using var open = await site.OpenAsync(scripts: false);

        var (text, lectures) = (
            await open.Page.Locator("main").BoundingBoxAsync(), await open.Page.Locator("#sidebar").BoundingBoxAsync());

        Assert.InRange(lectures!.Y - text!.Y - text.Height, -1, 1);
    }

    [Fact]
    public async Task Text_predictions_and_cells_share_their_edges()
    {
        await using var open = await site.OpenAsync("05-studying.html", 1366);
        await AccessibilityTests.ShowAllAsync(open);

        var edges = await open.Page.EvaluateAsync<string[]>("""
            () => [...document.querySelectorAll('h1, .prose:not(.aside) > p, .aside, .cell, .beside')]
              .filter(block => !block.closest('.solution, .output') && block.checkVisibility())
              .map(block => block.getBoundingClientRect()).map(box => `${box.left} to ${box.right}`)
            """);

        Assert.InRange(edges.Length, 10, int.MaxValue);
        Assert.Single(edges.Distinct());
    }

    [Fact]
    public async Task A_page_that_was_opened_from_a_file_has_its_fonts()
    {
        await using var open = await site.OpenAsync();

        Assert.Equal(["Inter", "Noto Serif"], await open.LoadFontsAsync());
    }

    [Fact]
    public async Task A_guess_is_still_there_when_the_page_is_opened_again()
    {
        await using var open = await site.OpenAsync();
        await open.Page.FillAsync(".prediction textarea", "counted twice");
        await open.Page.ReloadAsync();

        Assert.Equal("counted twice", await open.Page.InputValueAsync(".prediction textarea"));
    }

    [Theory]
    [InlineData(ColorScheme.Light)]
    [InlineData(ColorScheme.Dark)]
    public async Task All_text_has_the_contrast_that_WCAG_AA_asks_for(ColorScheme scheme)
    {
        await using var open = await site.OpenAsync(Everything, scheme: scheme);
        await open.Page.EvaluateAsync("document.querySelectorAll('details').forEach(fold => { fold.open = true })");
        var weak = await open.Page.EvaluateAsync<string[]>(Contrast.Script);

        Assert.Empty(weak);
    }

    private async Task<OpenPage> WithFigureAsync()
    {
        var open = await site.OpenAsync(Everything);
        await open.Page.EvaluateAsync(
            "document.querySelector('figure.figure').scrollIntoView({ behavior: 'instant' })");
        await open.Page.WaitForSelectorAsync("figure.figure div.plot[data-drawn]");
        return open;
    }

    private static Task<string> Ground(IPage page) =>
        page.EvaluateAsync<string>("getComputedStyle(document.body).backgroundColor");
}
