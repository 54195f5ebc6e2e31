using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Publishing;
using Workbook.Tests.Conventions;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Frozen;

/// <summary>Today's pages open the work and the links of earlier releases' readers.</summary>
[Slow]
public sealed class FrozenBrowserTests(SiteInBrowser chromium)
{
    /// <summary>A page corrects times in its future, so its clock must not be behind.</summary>
    private const string SetClock = "Date.now = () => Date.UTC(2040, 0)";

    private const string FillStorage = "json => { Object.assign(localStorage, JSON.parse(json)); }";

    [Theory]
    [InlineData("our-course", 0)]
    [InlineData("own-course", 1)]
    public async Task A_browsers_storage_comes_back_whole(string course, int siteNumber)
    {
        using var own = new SmallRepository();
        own.WriteAsReader("own/course.yml", "pages: [one.md]");
        var folder = Path.GetDirectoryName(own.WriteAsReader("own/one.md", "# One"))!;
        await own.RenderAsync(options => options with { Root = folder, Home = own.Root, Output = own.Site });
        await using var host = await StaticHost.StartAsync(await chromium.FolderAsync(), own.Site);

        await using var open = await OpenWithStorageAsync(host.Address("index.html", siteNumber), course);

        var stored = JsonNode.Parse(FrozenSamples.Text($"1.6/browser/{course}-storage.json"))!.AsObject();
        var read = await ReadWorkAsync(open.Page);
        Assert.All(stored, entry =>
        {
            var (name, text) = (entry.Key.Split('.')[1], (string)entry.Value!);
            if (name == "theme") return;
            var part = name switch { "progress" => read, "cells" => read["code"], _ => read[name] };
            StoredJson.AssertKept(JsonNode.Parse(text), part);
        });
        Assert.Equal((string?)stored["workbook.theme"], await open.Page.GetAttributeAsync("html", "data-theme"));
    }

    [Theory]
    [InlineData("1.6/browser/our-course-progress.json")]
    [InlineData("1.6/browser/own-course-progress.json")]
    [InlineData("2.0/browser/progress.json")]
    [InlineData("3.0/browser/progress.json")]
    public async Task A_progress_file_comes_back_whole(string sample)
    {
        await using var open = await chromium.OpenAsync("index.html");
        await open.BeforeEachPageAsync(SetClock);
        await open.Page.ReloadAsync();

        await open.Page.SetInputFilesAsync("#progress input[type=file]", FrozenSamples.PathOf(sample));
        await Expect(open.Page.Locator("#progress .said")).Not.ToBeEmptyAsync();
        await open.Page.ReloadAsync();

        StoredJson.AssertKept(JsonNode.Parse(FrozenSamples.Text(sample)), await ReadWorkAsync(open.Page));
    }

    [Fact]
    public async Task A_course_that_has_moved_shows_its_readers_pick_and_programs()
    {
        using var home = new SmallRepository();
        using var course = new TemporaryFolder();
        FrozenSamples.Copy("3.0/course", course.Path);
        FrozenSamples.Copy("2.0/course-state", Path.Combine(course.Path, ".workbook"));
        var options = new RenderOptions { Root = course.Path, Home = home.Root, Scripts = home.Scripts };
        var result = await new SiteRenderer(options).RenderAsync(null, TestContext.Current.CancellationToken);
        Assert.Empty(result.Failures);
        await using var open = await chromium.OpenAsync("index.html");
        await open.BeforeEachPageAsync(SetClock);
        await open.Page.EvaluateAsync(FillStorage, FrozenSamples.Text("3.0/browser/storage.json"));

        await open.Page.GotoAsync(new Uri(Path.Combine(result.Site, "election.html")).AbsoluteUri);

        await Expect(open.Page.Locator("#cell-guess .choice.right input")).ToBeCheckedAsync();
        await Expect(open.Page.Locator(".oc-program textarea").First).ToHaveValueAsync("put x 7");
        await Expect(open.Page.Locator(".oc-setup textarea").First).ToHaveValueAsync("x=6");
        await Expect(open.Page.Locator(".oc-setup textarea").Last).ToHaveValueAsync("c2");
        var stored = JsonNode.Parse(FrozenSamples.Text("3.0/browser/progress.json"))!;
        var read = await ReadWorkAsync(open.Page);
        Assert.All(["answers", "code"], part => StoredJson.AssertKept(stored[part], read[part]));
    }

    [Fact, Step("browsers")]
    public async Task Firefoxs_storage_for_files_comes_back_whole()
    {
        var site = await chromium.FolderAsync();
        using var firefox = new DrivenBrowser(Engine.Firefox);
        firefox.Open(new Uri(Path.Combine(site, "assets", "storage.html")).AbsoluteUri);
        firefox.Value($"({FillStorage})(arguments[0])", FrozenSamples.Text("1.6/browser/firefox-storage.json"));

        firefox.Open(new Uri(Path.Combine(site, "index.html")).AbsoluteUri);
        firefox.Until("window.eval('progress.read().last')");

        // The event makes the page read its history again, with the new clock.
        var work = firefox.Value("window.eval(arguments[0])",
            $"{SetClock}; dispatchEvent(new StorageEvent('storage')); progress.toFile()");
        StoredJson.AssertKept(
            JsonNode.Parse(FrozenSamples.Text("1.6/browser/our-course-progress.json")), JsonNode.Parse($"{work}"));
    }

    [Fact, Step("pages")]
    public async Task An_own_courses_page_shows_its_readers_code_and_answers()
    {
        using var course = new TemporaryFolder();
        var home = RepositoryRoot.Find(RenderedSite.WithProgram());
        var options = new RenderOptions { Root = FrozenSamples.Copy("1.6/course", course.Path), Home = home };
        var result = await new SiteRenderer(options).RenderAsync(null, TestContext.Current.CancellationToken);
        Assert.Empty(result.Failures);
        await using var host = await StaticHost.StartAsync(RenderedSite.Folder, result.Site);

        await using var open = await OpenWithStorageAsync(host.Address("election.html", 1), "own-course");

        await Expect(new CellOnPage(open.Page, "majority").Code).ToContainTextAsync("var servers = 9; // “mine”");
        await Expect(open.Page.Locator("#cell-guess .choice.right input")).ToBeCheckedAsync();
        await Expect(open.Page.Locator("#cell-why textarea")).ToHaveValueAsync("Any two majorities overlap.\n课");
    }

    [Fact, Step("pages")]
    public async Task Our_pages_show_their_readers_code_and_answers()
    {
        await using var host = await StaticHost.StartAsync(RenderedSite.WithProgram());
        await using var open = await OpenWithStorageAsync(host.Address("10-chain-replication.html"), "our-course");
        await Expect(open.Page.Locator("#cell-how-slow-a-link .choice.wrong input")).ToBeCheckedAsync();
        await Expect(open.Page.Locator("[data-exercise=build-task]:not([hidden])").First).ToBeAttachedAsync();

        await open.Page.GotoAsync(host.Address("09-zookeeper.html").AbsoluteUri);
        await Expect(open.Page.Locator("#cell-can-happen-ask textarea").First).ToHaveValueAsync("put x 7");

        await open.Page.GotoAsync(host.Address("lab-2-raft.html").AbsoluteUri);
        await Expect(new CellOnPage(open.Page, "7aed48f7").Code).ToContainTextAsync("“mine”");
    }

    [Fact, Step("pages")]
    public async Task A_stage_link_plays_the_same_moves_to_the_same_end()
    {
        await using var open = await FollowLinkAsync("1.6/browser/stage-link.txt");
        var stage = open.Page.Locator(".wb-stage").First;

        await stage.GetByText("Play that run").ClickAsync();
        await Expect(stage.Locator(".sg-words")).ToContainTextAsync("Broken property");

        await stage.Locator(".sg-controls >> text=More").ClickAsync();
        await stage.Locator(".sg-more >> text=Share this run").ClickAsync();
        Assert.EndsWith(
            FrozenSamples.Text("1.6/browser/stage-link.txt"),
            await stage.Locator(".sg-drawer input").First.InputValueAsync());
    }

    [Theory, Step("pages")]
    [InlineData("2.0/browser/farm-link.txt", 9)]
    [InlineData("2.0/browser/paxos-link.txt", 7)]
    public async Task A_stage_link_opens_with_all_its_moves(string sample, int moveCount)
    {
        await using var open = await FollowLinkAsync(sample);

        await open.Page.ClickAsync("text=Play that run");

        await open.Page.WaitForFunctionAsync(
            "count => { const { stage } = document.querySelector('.wb-stage'); "
            + "return stage.isLive && stage.script.moves.length === count; }",
            moveCount);
    }

    [Fact, Step("pages")]
    public async Task A_stages_address_leads_to_the_same_scenario_and_step()
    {
        var rows = FrozenSamples.Text("2.0/browser/stage-addresses.tsv").TrimEnd().Split('\n');
        foreach (var row in rows.Select(row => row.Split('\t')))
        {
            var address = row[0].Split('?');
            var page = Path.Combine(RenderedSite.Folder, address[0]);
            await using var open =
                await chromium.OpenFileAsync(page, $"?{address[1]}", 1280, 900, ColorScheme.Light, scripts: true);

            await open.Page.WaitForSelectorAsync(".slide .sg-sentence");

            Assert.Equal(row[1], await open.Page.EvaluateAsync<string>("location.search"));
            await Expect(open.Page.Locator(".slide .notice")).ToHaveCountAsync(0);
        }
    }

    [Fact, Step("pages")]
    public async Task A_code_link_shows_all_its_code_and_plays_its_moves()
    {
        var work = JsonNode.Parse(FrozenSamples.Text("1.6/browser/our-course-progress.json"))!;
        var code = (string)work["code"]!["lab-2-raft"]!["cell-7aed48f7"]!;
        await using var open = await FollowLinkAsync("1.6/browser/code-link.txt");

        await Expect(open.Page.Locator("dialog[open] pre")).ToHaveTextAsync(code);
        await open.Page.ClickAsync("text=Run this code");
        await open.Page.ClickAsync("text=Play that run");

        await open.Page.WaitForFunctionAsync(
            "document.querySelector('.wb-stage').stage.script.moves.some(([, move]) => move === 'crash s2')");
    }

    private static async Task<JsonNode> ReadWorkAsync(IPage page) =>
        JsonNode.Parse(await page.EvaluateAsync<string>("progress.toFile()"))!;

    private Task<OpenPage> FollowLinkAsync(string sample)
    {
        var link = FrozenSamples.Text(sample).Split('#');
        var file = Path.Combine(RenderedSite.WithProgram(), link[0]);
        return chromium.OpenFileAsync(file, $"#{link[1]}", 1280, 900, ColorScheme.Light, scripts: true);
    }

    private async Task<OpenPage> OpenWithStorageAsync(Uri address, string course)
    {
        var open = await chromium.OpenServedAsync(address);
        await open.BeforeEachPageAsync(SetClock);
        await open.Page.EvaluateAsync(FillStorage, FrozenSamples.Text($"1.6/browser/{course}-storage.json"));
        await open.Page.ReloadAsync();
        return open;
    }
}
