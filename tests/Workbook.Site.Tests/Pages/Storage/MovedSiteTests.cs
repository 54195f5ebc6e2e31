using System.Text.Json.Nodes;
using Microsoft.Playwright;
using Workbook.Kernel.Files;
using Workbook.Site.Tests.Frozen;
using Workbook.Site.Tests.Publishing;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>A reader's work follows a site to another folder, but never goes to a copy.</summary>
[Slow]
public sealed class MovedSiteTests(SiteInBrowser chromium) : IAsyncLifetime
{
    private readonly SmallRepository _home = new();
    private readonly TemporaryFolder _folder = new();
    private OpenPage _open = null!;

    public async ValueTask InitializeAsync()
    {
        _open = await chromium.OpenAsync("index.html");
        _folder.Write("a/course.yml", "title: Mine\npages: [one.md]");
        _folder.Write("a/one.md", "# One");
        await RenderAsync("a");
        await WorkAsync("a/site", "first");
    }

    public async ValueTask DisposeAsync()
    {
        if (_open is not null) await _open.DisposeAsync();
        _folder.Dispose();
        _home.Dispose();
    }

    [Fact]
    public async Task All_work_follows_a_site_that_is_moved_and_moved_back()
    {
        var work = await _open.Page.EvaluateAsync<string>("progress.toFile()");

        Move("a/site", "renamed #1 100%");
        await VisitAsync("renamed #1 100%");
        Assert.Equal(work, await _open.Page.EvaluateAsync<string>("progress.toFile()"));
        await Assertions.Expect(_open.Page.Locator(".won").First).ToContainTextAsync("1");

        await WorkAsync("renamed #1 100%", "second");
        Move("renamed #1 100%", "a/site");
        Assert.Equal("second", await VisitAsync("a/site"));
    }

    [Fact]
    public async Task A_tab_that_stays_open_while_its_site_is_moved_and_moved_back_loses_nothing()
    {
        var tab = await _open.Page.Context.NewPageAsync();
        await tab.GotoAsync(_open.Page.Url);
        Move("a/site", "moved");
        await VisitAsync("moved");
        Move("moved", "a/site");

        await tab.EvaluateAsync("savedCode.put([[progress.page, 'cell-b', 'second']])");
        await tab.CloseAsync();

        Assert.Equal("first", await VisitAsync("a/site"));
        Assert.Equal("second", await _open.Page.EvaluateAsync<string>("workbookPage.load('cell-b')"));
    }

    [Fact]
    public async Task A_tab_of_a_copy_follows_when_that_copy_gets_the_work_of_its_original()
    {
        Copy("a/site", "copy");
        await VisitAsync("copy");
        var tab = await _open.Page.Context.NewPageAsync();
        await tab.GotoAsync(_open.Page.Url);
        Directory.Delete(PathOf("a/site"), recursive: true);

        await VisitAsync("copy");

        await tab.WaitForFunctionAsync("window.workbookPage?.load('cell-a') === 'first'");
        await tab.CloseAsync();
    }

    [Fact]
    public async Task Work_follows_a_course_that_is_renamed_and_rendered_again()
    {
        Move("a", "b");
        _folder.Write("b/one.md", "# One, with a change");
        await RenderAsync("b");

        Assert.Equal("first", await VisitAsync("b/site"));
    }

    [Fact]
    public async Task Stored_work_follows_a_stored_course()
    {
        Copy("a", "b");
        Directory.Delete(Path.Combine(_folder.Path, "b", ".workbook"), recursive: true);
        FrozenSamples.Copy("2.0/course-state", Path.Combine(_folder.Path, "b", ".workbook"));
        await RenderAsync("b");
        await _open.Page.EvaluateAsync(
            "json => { Object.assign(localStorage, JSON.parse(json)); }", FrozenSamples.Text("2.0/browser/storage.json"));

        await VisitAsync("b/site");

        StoredJson.AssertKept(
            JsonNode.Parse(FrozenSamples.Text("2.0/browser/progress.json"))!["lectures"],
            JsonNode.Parse(await _open.Page.EvaluateAsync<string>("progress.toFile()"))!["lectures"]);
    }

    [Fact]
    public async Task A_copy_of_a_course_takes_no_work_even_when_the_original_has_left()
    {
        Copy("a", "b");
        await RenderAsync("b");
        Move("a", "c");

        Assert.Null(await VisitAsync("b/site"));
        Assert.Equal("first", await VisitAsync("c/site"));
    }

    [Fact]
    public async Task Two_copies_of_a_site_each_keep_their_own_work_through_a_move()
    {
        Copy("a/site", "copy");
        Assert.Null(await VisitAsync("copy"));
        await WorkAsync("copy", "second");

        Move("copy", "moved copy");
        Assert.Equal("second", await VisitAsync("moved copy"));
        Move("a", "c");
        Assert.Equal("second", await VisitAsync("moved copy"));
        Assert.Equal("first", await VisitAsync("c/site"));
    }

    [Fact]
    public async Task A_copy_that_was_only_looked_at_gets_the_work_once_the_original_is_gone()
    {
        Copy("a/site", "copy");
        Assert.Null(await VisitAsync("copy"));

        Directory.Delete(PathOf("a/site"), recursive: true);

        Assert.Equal("first", await VisitAsync("copy"));
    }

    [Fact]
    public async Task Two_courses_that_swap_their_folders_keep_their_own_work()
    {
        Copy("a", "b");
        await RenderAsync("b");
        await WorkAsync("b/site", "second");

        Move("a", "c");
        Move("b", "a");
        Move("c", "b");

        Assert.Equal("second", await VisitAsync("a/site"));
        Assert.Equal("first", await VisitAsync("b/site"));
    }

    [Fact]
    public async Task Work_stays_with_a_course_that_is_built_anew_in_its_place_and_then_follows_it()
    {
        Directory.Delete(PathOf("a/site"), recursive: true);
        Directory.Delete(PathOf("a/.workbook"), recursive: true);
        await RenderAsync("a");
        Assert.Equal("first", await VisitAsync("a/site"));

        Move("a", "b");
        Assert.Equal("first", await VisitAsync("b/site"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_new_build_that_was_tried_elsewhere_keeps_the_work_of_the_site_it_replaces(bool hadIdentity)
    {
        if (!hadIdentity) await _open.Page.EvaluateAsync("localStorage.removeItem('workbook.folders.v1')");
        Copy("a", "b");
        await RenderAsync("b");
        await WorkAsync("b/site", "a trial");

        Directory.Delete(PathOf("a/site"), recursive: true);
        Move("b/site", "a/site");
        Assert.Equal("first", await VisitAsync("a/site"));

        Move("a", "c");
        Assert.Equal("first", await VisitAsync("c/site"));
    }

    [Fact]
    public async Task A_storage_that_is_too_full_for_the_move_loses_nothing()
    {
        await _open.Page.EvaluateAsync("""
            for (let size = 1 << 22, key = 0; size >= 1;)
              try { localStorage.setItem(key++, 'x'.repeat(size)); } catch { size >>= 1; }
            """);
        Move("a/site", "a much longer name");
        await VisitAsync("a much longer name");

        await _open.Page.EvaluateAsync("localStorage.removeItem(0)");

        Assert.Equal("first", await VisitAsync("a much longer name"));
    }

    private string PathOf(string name) => Path.Combine(_folder.Path, name);

    private void Move(string from, string to) => Directory.Move(PathOf(from), PathOf(to));

    private void Copy(string from, string to)
    {
        foreach (var name in WrittenFiles.ListFiles(PathOf(from)))
            _folder.Write($"{to}/{name}", File.ReadAllBytes(PathOf($"{from}/{name}")));
    }

    private async Task RenderAsync(string course) =>
        await _home.RenderAsync(options => options with { Root = PathOf(course), Home = _home.Root });

    /// <summary>Opens a site's page, and returns the code that the reader has there.</summary>
    private async Task<string?> VisitAsync(string site)
    {
        await _open.Page.GotoAsync($"{new Uri(_folder.Path).AbsoluteUri}/{Escape(site)}/one.html");
        return await _open.Page.EvaluateAsync<string?>("workbookPage.load('cell-a')");

        static string Escape(string path) => string.Join('/', path.Split('/').Select(Uri.EscapeDataString));
    }

    private async Task WorkAsync(string site, string code)
    {
        await VisitAsync(site);
        await _open.Page.EvaluateAsync("""
            code => {
              savedCode.put([[progress.page, 'cell-a', code]]);
              codeHistory.update([[progress.page, 'cell-a', { versions: [{ text: `before ${code}` }] }]]);
              workbookPage.noteAnswer({ id: 'question', version: '1 of 2' }, ['1'], true);
              workbookPage.remember(code);
            }
            """, code);
    }
}
