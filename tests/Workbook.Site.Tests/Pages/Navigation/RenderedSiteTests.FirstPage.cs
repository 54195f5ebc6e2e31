using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;
using Workbook.Site.Tests.Pages.Examples;
using Xunit;

namespace Workbook.Site.Tests.Pages;

// The first page: its story, the five examples, and the ways into the course.
public sealed partial class RenderedSiteTests
{
    /// <summary>Each example's name, its address, and the words that a reader looks for.</summary>
    private static readonly (string Name, string Href, string Words)[] Five =
    [
        ("Word count", "01-mapreduce.html#word-count", "word count"),
        ("Raft scenarios", "07-raft-logs.html#raft-scenarios", "raft scenarios"),
        ("Linearizability", "07-linearizability.html#linearizability-examples", "linearizability"),
        ("PageRank", "15-spark.html#pagerank", "pagerank"),
        ("Bitcoin mining", "19-bitcoin.html#bitcoin-mining", "mining"),
    ];

    [Theory]
    [InlineData(1366, 650)]
    [InlineData(390, 750)]
    public async Task The_first_screen_has_the_whole_story_and_needs_no_dotnet(int width, int height)
    {
        await using var open = await VisitFirstPageAsync(width, height);

        foreach (var part in (string[])["h1", ".opening .sg-board", ".opening .sg-offers > :first-child"])
            await Assertions.Expect(open.Page.Locator(part)).ToBeInViewportAsync(new() { Ratio = 1 });
        if (width > 1000) await Assertions.Expect(open.Page.Locator(".showcase .thumb").Last).ToBeInViewportAsync();
        Assert.Equal(0, await open.Page.Locator("script[src*='assets/run/']").CountAsync());
        Assert.Empty(open.Page.Workers);
        Assert.Empty(open.Complaints);
    }

    [Theory]
    [InlineData(320)]
    [InlineData(390)]
    [InlineData(768)]
    [InlineData(1024)]
    [InlineData(1366)]
    public async Task The_first_page_fits_its_window_and_cuts_off_no_words(int width)
    {
        await using var open = await VisitFirstPageAsync(width, 700);

        Assert.Equal(0, await open.Page.EvaluateAsync<int>("document.documentElement.scrollWidth - innerWidth"));
        Assert.Empty(await open.Page.Locator("h1, .tile-name, .tile-line, .map header").EvaluateAllAsync<string[]>(
            "boxes => boxes.filter(box => box.scrollWidth > box.clientWidth).map(box => box.innerText)"));
    }

    [Theory]
    [InlineData(390)]
    [InlineData(860)]
    [InlineData(1366)]
    public async Task The_heading_covers_no_step_of_the_story_and_nothing_in_free_play(int width)
    {
        await using var open = await VisitFirstPageAsync(width, 650, ReducedMotion.Reduce);
        var steps = await open.Page.Locator(".sg-steps i").CountAsync();
        Assert.InRange(steps, 2, 12);

        for (var step = 0; step <= steps; step++)
        {
            if (step == steps) await PressAsync(open, "Free play");
            else if (step > 0) await open.Page.ClickAsync(".sg-offers > :first-child");
            await open.Page.GuessIfAskedAsync();
            Assert.Empty(await open.Page.EvaluateAsync<string[]>("""
                async () => {
                  await document.fonts.ready;
                  const heading = document.querySelector('.opening header').getBoundingClientRect();
                  return [...document.querySelectorAll('.sg-board, .sg-words > *')].filter(part => {
                    const box = part.getBoundingClientRect();
                    return box.height > 0 && box.top < heading.bottom && box.left < heading.right;
                  }).map(part => part.className);
                }
                """));
        }
    }

    [Theory]
    [InlineData(1366, 650, ".showcase")]
    [InlineData(1366, 650, ".bar")]
    [InlineData(390, 750, ".showcase")]
    public async Task Each_of_the_five_examples_is_one_click_away_and_lands_on_its_stage(
        int width, int height, string place)
    {
        foreach (var (name, href, _) in Five)
        {
            await using var open = await VisitFirstPageAsync(width, height);

            await open.FollowAsync($"{place} a:has-text('{name}')");

            Assert.EndsWith(href, open.Page.Url);
            await Assertions.Expect(open.Page.Locator(":target").Locator("xpath=following::*[@class='sg-board'][1]"))
                .ToBeInViewportAsync(new() { Ratio = 0.5f, Timeout = Timeout });
        }
    }

    [Fact]
    public async Task The_keyboard_passes_the_story_and_reaches_the_five_examples_in_order()
    {
        await using var open = await VisitFirstPageAsync(1366, 650);
        await open.Page.FocusAsync(".opening .sg-offers > :first-child");
        var first = open.Page.Locator(".showcase a:focus");
        for (var presses = 0; presses < 30 && await first.CountAsync() == 0; presses++)
            await open.Page.Keyboard.PressAsync("Tab");

        foreach (var (_, href, _) in Five)
        {
            Assert.Equal(href, await open.Page.EvaluateAsync<string>("document.activeElement.getAttribute('href')"));
            await open.Page.Keyboard.PressAsync("Tab");
        }
    }

    [Fact]
    public async Task The_search_finds_each_of_the_five_examples_first_and_answers_questions()
    {
        await using var open = await VisitFirstPageAsync(1366, 650);
        await open.Page.ClickAsync("#find");

        foreach (var (_, href, words) in Five)
        {
            await open.Page.FillAsync("#search input", words);

            // A lecture that has the example's name comes before its sections.
            var wanted = href.Contains($"-{words}.html") ? href.Split('#')[0] : href.Replace("#", ".*#") + "$";
            await Assertions.Expect(FirstResultAfterGlossary(open))
                .ToHaveAttributeAsync("href", new Regex(wanted), new() { Timeout = Timeout });
        }

        (string Question, string Section)[] answers =
        [
            ("Raft vs Paxos", "Paxos or Raft?"), ("difference between Raft and Paxos", "Paxos or Raft?"),
            ("Why does PBFT need 3f+1 replicas?", "Why 3f + 1?"), ("what can happen", "What can happen?"),
        ];
        foreach (var (question, section) in answers)
        {
            await open.Page.FillAsync("#search input", question);
            await Assertions.Expect(open.Page.Locator("#search-option-0 .search-section")).ToHaveTextAsync(section);
        }

        await open.Page.FillAsync("#search input", "Raft vs zzqx");
        await Assertions.Expect(open.Page.Locator(".search-count")).ToContainTextAsync("No results");
    }

    [Fact]
    public async Task A_result_marks_the_word_that_its_title_lacks()
    {
        await using var open = await VisitFirstPageAsync(1366, 650);
        await open.Page.ClickAsync("#find");

        await open.Page.FillAsync("#search input", "GFS lease");

        var results = open.Page.Locator("#search [role=option][href*='/03-gfs.html']");
        await results.First.WaitForAsync(new() { Timeout = Timeout });
        var addresses = await results.EvaluateAllAsync<string[]>("links => links.map(link => link.href)");
        Assert.All(addresses, address => Assert.Contains("mark=lease", address, StringComparison.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task The_search_finds_the_lecture_first_for_a_term_or_a_pasted_test_name()
    {
        await using var open = await VisitFirstPageAsync(1366, 650);
        await open.Page.ClickAsync("#find");

        (string Words, string Lecture)[] answers =
        [
            ("election restriction", "07-raft-logs"), ("TestFigure8Unreliable2C", "08-questions"),
            ("straggler", "01-mapreduce"), ("TestFigure83C", "08-questions"),
            ("commit wait", "13-spanner"), ("--- FAIL: TestFigure82C (31.2s)", "08-questions"),
            ("cache coherence lock revocation", "12-frangipani"), ("running out of gas", "21-ethereum"),
        ];
        foreach (var (words, lecture) in answers)
        {
            await open.Page.FillAsync("#search input", words);
            await Assertions.Expect(FirstResultAfterGlossary(open))
                .ToHaveAttributeAsync("href", new Regex($"/{lecture}"), new() { Timeout = Timeout });
        }
    }

    [Fact]
    public async Task The_search_counts_all_places_with_a_word_and_all_their_pages()
    {
        var records = SearchIndex.Read(Path.Combine(Rendered, SearchIndex.File));
        var places = records
            .Where(place => Regex.IsMatch($"{place.Section} {place.Text} {place.Code}", @"\bnever|Never"))
            .Concat(records.Where(type => Regex.IsMatch(type.Members, @"\bNever:")))
            .ToList();
        await using var open = await VisitFirstPageAsync(1366, 650);
        await open.Page.ClickAsync("#find");

        await open.Page.FillAsync("#search input", "never");

        await open.Page.WaitForSelectorAsync("#search-option-59");
        var status = await open.Page.InnerTextAsync(".search-count");
        var counts = Regex.Matches(status, @"\d+").Select(count => count.Value);
        Assert.Equal([$"{places.Count}", $"{places.DistinctBy(place => place.Page).Count()}", "60"], counts);
    }

    [Theory]
    [InlineData(1366, 650)]
    [InlineData(390, 664)]
    public async Task The_links_of_a_term_in_the_glossary_land_on_that_term(int width, int height)
    {
        await using var open = await OpenStillAsync("glossary.html", width, height, ColorScheme.Light);
        var links = await open.Page.Locator("#split-brain .where a[href*='#']")
            .EvaluateAllAsync<string[]>("links => links.map(link => link.href)");
        Assert.NotEmpty(links);

        foreach (var link in links)
        {
            await open.Page.GotoAsync(link);
            Assert.Contains(await SearchBrowserTests.ReadMarksInSightAsync(open.Page), mark => mark.EndsWith("brain"));
        }
    }

    [Fact]
    public async Task A_reader_who_changes_the_votes_at_the_end_of_the_story_can_still_read_on()
    {
        await using var open = await VisitLiveAsync("index.html");
        await open.Page.Locator(".opening .wb-stage").EvaluateAsync(
            "({ stage: { guide } }) => guide.go(guide.scenario, guide.scenario.steps.length - 1)");

        await open.Page.GetByRole(AriaRole.Slider, new() { Name = "Votes" }).PressAsync("ArrowLeft");
        await open.Page.WaitForFunctionAsync($"{TheStage}.isLive");

        Assert.Contains("Read on", await OnStage(open, ".sg-offers button").AllInnerTextsAsync());
        await open.LeaveAsync(() => PressAsync(open, "Read on"));
        Assert.EndsWith("00-start.html#read-on", open.Page.Url);
    }

    [Fact]
    public async Task The_search_leads_from_each_Chinese_term_to_a_lecture_about_it()
    {
        var file = Path.Combine(RepositoryRoot.Find(AppContext.BaseDirectory), Glossary.File);
        var asked = Glossary.Of(CourseText.Parse(File.ReadAllText(file))).Terms
            .SelectMany(term => term.Chinese, (term, name) => (Words: name, term.Notebooks))
            .Append((Words: "什么是Raft算法", Notebooks: ["05-raft"])).ToList();
        await using var open = await VisitFirstPageAsync(1366, 650);
        await open.Page.ClickAsync("#find");
        await open.Page.FillAsync("#search input", "拜占庭");
        await Assertions.Expect(open.Page.Locator("#search-results a[href$='#byzantine-fault'][href*=glossary]"))
            .ToContainTextAsync("拜占庭故障", new() { Timeout = Timeout });

        var firsts = await open.Page.EvaluateAsync<string[]>("""
            asked => asked.map(words => {
              const input = document.querySelector("#search input");
              input.value = words;
              input.dispatchEvent(new Event("input"));
              return document.querySelector("#search-option-0")?.href.match(/([^/]+)\.html/)[1] ?? "";
            })
            """, asked.Select(question => question.Words).ToArray());

        Assert.All(asked.Zip(firsts), pair => Assert.Contains(pair.Second, pair.First.Notebooks));
    }

    [Theory]
    [InlineData("key-line.png", ColorScheme.Light)]
    [InlineData("key-line-dark.png", ColorScheme.Dark)]
    public async Task The_protocol_on_the_first_page_fails_without_its_key_line_and_leads_to_its_lecture(
        string picture, ColorScheme scheme)
    {
        await using var open = await VisitFirstPageAsync(1280, 900, ReducedMotion.Reduce);
        await open.Page.EmulateMediaAsync(new() { ColorScheme = scheme });
        await open.Page.AddStyleTagAsync(new() { Content = "html, body { background: none } .bar { opacity: 0 }" });
        var code = await open.Page.TextContentAsync(".protocol .code");

        await open.Page.UncheckAsync(".key-switch input");
        await open.Page.Locator(".wb-check[data-passed=false] .wb-stage")
            .EvaluateAsync("({ stage }) => stage.playback.seek(stage.recording.end)");

        var shown = await open.Page.Locator(".protocol").ScreenshotAsync(new() { OmitBackground = true });
        ExamplePage.RecordPicture("README.md", picture, shown);
        Assert.Empty(open.Page.Workers);
        await open.FollowAsync(".protocol .onward");
        await Assertions.Expect(open.Page.Locator(":target .code")).ToHaveTextAsync(code!);
    }

    [Theory]
    [InlineData("Test your Go Raft", "your Go Raft")]
    [InlineData("Studying", "Studying")]
    [InlineData("Teaching", "Teaching")]
    [InlineData("Testing your own protocol", "Testing your own protocol")]
    [InlineData("Architecture", "Architecture")]
    [InlineData("中文简介", "中文简介")]
    public async Task Each_kind_of_reader_has_a_link_to_begin_with(string reader, string heading)
    {
        await using var open = await VisitFirstPageAsync(1366, 650);

        await open.FollowAsync($".more-links a:has-text('{reader}')");

        await Assertions.Expect(open.Page.Locator($"main :is(h1, h2):has-text('{heading}')").First)
            .ToBeInViewportAsync();
    }

    private static ILocator FirstResultAfterGlossary(OpenPage open) =>
        open.Page.Locator("#search [role=option]:not(#search-option-0[href*='glossary.html'])").First;

    private Task<OpenPage> VisitFirstPageAsync(int width, int height, ReducedMotion motion = ReducedMotion.Null) =>
        site.OpenFileAsync(
            Path.Combine(Rendered, "index.html"), "", width, height, ColorScheme.Light, scripts: true, motion);
}
