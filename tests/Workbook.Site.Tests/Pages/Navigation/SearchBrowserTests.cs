using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Xunit;

namespace Workbook.Site.Tests.Pages;

[Slow]
public sealed class SearchBrowserTests(SiteInBrowser site)
{
    [Theory]
    [InlineData("side effects", "MapReduce", "text")]
    [InlineData("TwoWorkers", "What a wrong answer looks like", "code")]
    [InlineData("wrong answer", "What a wrong answer looks like", "text")]
    [InlineData("RaftRules", "record RaftRules", "text")]
    public async Task Text_code_headings_and_sources_are_found(string words, string section, string kind)
    {
        await using var open = await SearchAsync(words);
        var mark = open.Page.Locator(".search-kind");
        var wanted = kind == "code"
            ? new LocatorFilterOptions { Has = mark }
            : new LocatorFilterOptions { HasNot = mark };
        var found = open.Page.Locator("#search [role=option]", new() { HasText = section }).Filter(wanted).First;
        await found.WaitForAsync();

        Assert.NotEqual(0, await found.Locator("mark").CountAsync());
        Assert.Empty(open.Complaints);
        Assert.Empty(open.RequestsElsewhere);
    }

    [Theory]
    [InlineData("RunUntilLeader", " RunUntilLeader(")]
    [InlineData("rununtilleader", " RunUntilLeader(")]
    [InlineData("cluster.start()", " Start(")]
    [InlineData("raftcluster", "class RaftCluster")]
    [InlineData("RAFTCLUSTER", "class RaftCluster")]
    public async Task A_name_in_any_letter_case_leads_to_its_declaration_first(string words, string declaration)
    {
        await using var open = await SearchAsync(words);

        await open.FollowAsync("#search-option-0");

        Assert.Contains(declaration, await open.Page.InnerTextAsync(".listing :target"));
        Assert.NotEmpty(await ReadMarksInSightAsync(open.Page));
    }

    [Fact]
    public async Task The_name_of_our_language_is_a_word_and_no_prefix()
    {
        await using var open = await SearchAsync("C#");
        await open.Page.WaitForSelectorAsync("#search [role=option]");

        Assert.Equal(["C#"], (await open.Page.Locator("#search mark").AllInnerTextsAsync()).Distinct());
    }

    [Fact]
    public async Task The_keyboard_goes_on_from_the_words_that_were_found()
    {
        await using var open = await site.OpenAsync("04-distant-figure.html");
        await TypeAsync(open.Page, "paragraph 29 tells");
        await open.FollowAsync("#search [role=option][href*='04-distant-figure']");
        await ReadMarksInSightAsync(open.Page);

        await open.Page.Keyboard.PressAsync("Tab");

        await Assertions.Expect(open.Page.Locator("#cell-guess input").First).ToBeFocusedAsync();
        Assert.Contains("29", await ReadMarksInSightAsync(open.Page));
    }

    [Fact]
    public async Task Lectures_come_before_the_types_of_the_library()
    {
        await using var open = await SearchAsync("raft");
        await open.Page.WaitForSelectorAsync("#search [role=option]");

        var areSources = await open.Page.Locator("#search [role=option]")
            .EvaluateAllAsync<bool[]>("links => links.map(link => link.href.includes('/source/'))");

        Assert.Equal([false, true], areSources.Distinct());
        Assert.Equal(areSources.Order(), areSources);
    }

    [Theory]
    [InlineData("lease")]
    [InlineData("Leases")]
    [InlineData("what is a lease?")]
    public async Task The_entry_of_the_glossary_comes_first(string words)
    {
        await using var open = await SearchAsync(words);

        Assert.Matches(@"/glossary\.html.*#lease$", await open.Page.GetAttributeAsync("#search-option-0", "href"));
    }

    [Fact]
    public async Task Prose_on_any_page_comes_before_code()
    {
        await using var open = await SearchAsync("count");
        await open.Page.WaitForSelectorAsync("#search [role=option]");

        var areCode = await open.Page.Locator("#search [role=option]:not([href*='/source/'])")
            .EvaluateAllAsync<bool[]>("links => links.map(link => link.querySelector('.search-code') !== null)");

        Assert.Equal([false, true], areCode.Distinct());
        Assert.Equal(areCode.Order(), areCode);
    }

    [Fact]
    public async Task The_title_of_a_page_finds_none_of_its_places_that_lack_the_word()
    {
        await using var open = await SearchAsync("studying");
        await open.Page.WaitForSelectorAsync("#search [role=option]");

        Assert.Empty(await open.Page.Locator("#search [role=option]:not(:has(mark))").AllInnerTextsAsync());
    }

    [Theory]
    [InlineData("01-mapreduce.html", 1366, 650)]
    [InlineData("01-mapreduce.html", 390, 664)]
    [InlineData("04-distant-figure.html", 1366, 650)]
    public async Task A_result_leads_to_its_words_far_down_in_their_section(string from, int width, int height)
    {
        await using var open = await site.OpenAsync(from, width, height);
        await open.Page.EvaluateAsync("window.isSamePage = true");
        await TypeAsync(open.Page, "paragraph 29 tells");

        await open.FollowAsync("#search [role=option][href*='04-distant-figure']");

        Assert.Contains("29", await ReadMarksInSightAsync(open.Page));
        Assert.EndsWith("04-distant-figure.html#choices", open.Page.Url);
        Assert.Equal(from == "04-distant-figure.html", await open.Page.EvaluateAsync<bool>("'isSamePage' in window"));
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task A_result_in_code_marks_the_name_in_its_cell()
    {
        await using var open = await SearchAsync("rules.Missing");

        await open.FollowAsync("#search [role=option]:has(.search-code)");

        Assert.Equal(["rules", "Missing"], await ReadMarksInSightAsync(open.Page));
    }

    [Fact]
    public async Task Words_in_a_solution_are_not_marked_and_do_not_open_it()
    {
        await using var open = await site.OpenAsync("05-studying.html");

        await open.Page.GotoAsync(open.Page.Url + "?mark=emit&mark=each&mark=line#exercises");

        Assert.Equal(["line"], await ReadMarksInSightAsync(open.Page));
        Assert.Equal(0, await open.Page.Locator(".solution[open]").CountAsync());
    }

    [Fact]
    public async Task A_misspelled_word_and_a_part_of_a_name_are_found()
    {
        await using var open = await SearchAsync("progamer");
        Assert.SkipUnless(
            site.HasMiniSearch, "npm could not fetch MiniSearch; the pages look for whole words themselves.");
        await open.Page.WaitForSelectorAsync("#search [role=option]");
        await open.Page.FillAsync("#search input", "workers");

        await open.Page.Locator("#search [role=option] mark", new() { HasText = "Workers" }).First.WaitForAsync();
    }

    [Fact]
    public async Task Without_its_engine_the_search_still_finds()
    {
        await using var open = await site.OpenAsync();
        await open.Page.RouteAsync("**/minisearch*", route => route.AbortAsync());
        await TypeAsync(open.Page, "two workers");

        await open.Page.WaitForSelectorAsync("#search [role=option]");
        Assert.Contains("place", await open.Page.TextContentAsync("#search [role=status]"));
    }

    [Fact]
    public async Task The_arrow_keys_choose_and_Enter_leads_to_the_place()
    {
        await using var open = await SearchAsync("reduce");
        await open.Page.WaitForSelectorAsync("#search-option-1");
        var first = await open.Page.GetAttributeAsync("#search input", "aria-activedescendant");
        await open.Page.Keyboard.PressAsync("ArrowDown");
        var second = await open.Page.GetAttributeAsync("#search input", "aria-activedescendant");
        var href = await open.Page.EvaluateAsync<string>("id => document.getElementById(id).href", second);
        await open.Page.Keyboard.PressAsync("Enter");
        await Assertions.Expect(open.Page).ToHaveURLAsync(Regex.Replace(href, @"\?[^#]*", ""));

        Assert.Equal("search-option-0", first);
        Assert.Equal("search-option-1", second);
        Assert.False(await open.Page.Locator("#search").IsVisibleAsync());
    }

    [Fact]
    public async Task The_number_of_places_is_announced_and_so_is_that_there_are_none()
    {
        await using var open = await SearchAsync("zzqx");
        var status = open.Page.Locator("#search [role=status]");
        await status.Filter(new() { HasText = "No results" }).WaitForAsync();
        await open.Page.FillAsync("#search input", "reduce");

        await status.Filter(new() { HasTextRegex = new(@"^\d+ places? on \d+ pages?") }).WaitForAsync();
        Assert.Equal("true", await open.Page.GetAttributeAsync("#search input", "aria-expanded"));
    }

    [Fact]
    public async Task Escape_closes_it_and_the_reader_is_where_they_were()
    {
        await using var open = await site.OpenAsync();
        await open.Page.FocusAsync(".brand");
        await open.Page.Keyboard.PressAsync("ControlOrMeta+k");
        await open.Page.FillAsync("#search input", "reduce");
        await open.Page.Keyboard.PressAsync("Escape");

        Assert.False(await open.Page.Locator("#search").IsVisibleAsync());
        Assert.Equal("brand", await open.Page.EvaluateAsync<string>("document.activeElement.className"));
    }

    [Fact]
    public async Task A_key_alone_does_nothing_where_text_is_written_or_when_the_reader_does_not_want_it()
    {
        await using var open = await site.OpenAsync();
        await open.Page.FocusAsync(".prediction textarea");
        await open.Page.Keyboard.PressAsync("/");
        Assert.Equal("/", await open.Page.InputValueAsync(".prediction textarea"));

        await open.Page.EvaluateAsync("document.activeElement.blur()");
        await open.Page.Keyboard.PressAsync("?");
        await open.Page.UncheckAsync("#keys input");
        await open.Page.Keyboard.PressAsync("Escape");
        await open.Page.Keyboard.PressAsync("/");
        Assert.Equal(0, await open.Page.Locator("#search").CountAsync());
        await open.Page.Keyboard.PressAsync("ControlOrMeta+k");

        await open.Page.Locator("#search").WaitForAsync();
    }

    [Fact]
    public async Task A_key_turns_the_page()
    {
        await using var open = await site.OpenAsync();
        await open.Page.Keyboard.PressAsync("[");

        await Assertions.Expect(open.Page).ToHaveURLAsync(new Regex(@"/00-start\.html$"));
    }

    [Fact]
    public async Task On_a_phone_it_fills_the_window()
    {
        await using var open = await SearchAsync("reduce", width: 390);
        await open.Page.WaitForSelectorAsync("#search [role=option]");
        var box = await open.Page.Locator("#search").BoundingBoxAsync();

        Assert.Equal(390, box!.Width);
        Assert.Equal(0, await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth - innerWidth"));
    }

    [Theory]
    [InlineData(ColorScheme.Light)]
    [InlineData(ColorScheme.Dark)]
    public async Task Its_text_has_the_contrast_that_WCAG_AA_asks_for(ColorScheme scheme)
    {
        await using var open = await SearchAsync("reduce", scheme: scheme);
        await open.Page.WaitForSelectorAsync("#search [role=option]");

        Assert.Empty(await open.Page.EvaluateAsync<string[]>(Contrast.Script));
    }

    /// <summary>Waits until the page has marks and rests, and gives those below its bar.</summary>
    internal static async Task<string[]> ReadMarksInSightAsync(IPage page)
    {
        await page.WaitForFunctionAsync("document.readyState === 'complete'");
        return await page.EvaluateAsync<string[]>("""
            async () => {
              await document.fonts.ready;
              for (let top; top !== scrollY;) {
                top = scrollY;
                await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
              }
              const edge = document.querySelector('.bar').getBoundingClientRect().bottom;
              return [...CSS.highlights.get('found') ?? []].filter(range => {
                const { top, bottom, left, width } = range.getBoundingClientRect();
                return width > 0 && top >= edge && bottom <= innerHeight && left < innerWidth;
              }).map(String);
            }
            """);
    }

    private async Task<OpenPage> SearchAsync(string words, int width = 1280, ColorScheme scheme = ColorScheme.Light)
    {
        var open = await site.OpenAsync(width: width, scheme: scheme);
        await TypeAsync(open.Page, words);
        return open;
    }

    private static async Task TypeAsync(IPage page, string words)
    {
        await page.Keyboard.PressAsync("/");
        await page.FillAsync("#search input", words);
    }
}
