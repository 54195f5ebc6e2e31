using System.Text;
using System.Text.Json;
using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

/// <summary>A student's code is not lost.</summary>
public sealed partial class RunningCellsTests
{
    [Fact]
    public async Task The_downloaded_notebook_has_the_code_of_its_reader()
    {
        const string Mine = "class MyRaft\n{\n    // “mine” </script>\n}";
        await using var open = await OpenLabAsync();
        var raft = await QuietClassAsync(open.Page);
        await raft.WriteAsync(Mine);
        await raft.Button("Restore").ClickAsync();
        await raft.Button("Bring my code back").ClickAsync();

        var download = await open.Page.RunAndWaitForDownloadAsync(() => open.Page.ClickAsync(".colophon [download]"));

        Assert.Equal("lab-2-raft.ipynb", download.SuggestedFilename);
        Assert.Equal(
            NotebookFile.Read(Path.Combine(Folder, "lab-2-raft.ipynb")).Cells
                .Select(cell => (cell.Id, cell.Id == raft.Id ? Mine : cell.Source)),
            NotebookFile.Read(await download.PathAsync()).Cells.Select(cell => (cell.Id, cell.Source)));
    }

    [Fact]
    public async Task A_page_on_disk_saves_its_notebook_even_if_no_cell_has_changed()
    {
        await using var open = await OpenLabAsync();

        var download = await open.Page.RunAndWaitForDownloadAsync(() => open.Page.ClickAsync(".colophon [download]"));

        Assert.StartsWith("blob:", download.Url, StringComparison.Ordinal);
        Assert.Equal("lab-2-raft.ipynb", download.SuggestedFilename);
    }

    /// <summary>It may come from a stranger's file, and later cells would run it.</summary>
    [Fact]
    public async Task Saved_code_hides_neither_in_a_solution_nor_in_a_folded_section()
    {
        await using var open = await chromium.OpenFileAsync(
            Path.Combine(Folder, "05-raft.html"), "", 1280, 900, ColorScheme.Light, scripts: true);

        foreach (var hiding in new[] { "details.solution", ".deeper:not([open])" })
        {
            var id = await open.Page.Locator($"{hiding} section.cell:has(.run-bar)").First.GetAttributeAsync("id");
            var cell = open.Page.Locator($"#{id}");
            await Expect(cell).ToBeHiddenAsync();
            await cell.EvaluateAsync("cell => savedCode.put([[progress.page, cell.id, 'Steal();']])");
            await Expect(cell.Locator(".cm-line", new() { HasTextString = "Steal" })).ToBeVisibleAsync();
        }
    }

    [Fact]
    public async Task Code_from_a_progress_file_is_added_but_neither_runs_nor_overwrites_unasked()
    {
        await using var open = await OpenLabAsync();
        var page = open.Page;
        var (raft, tests) = await LabCellsAsync(page);
        await page.EvaluateAsync(CellOnPage.WithoutCompiler);
        await raft.WriteAsync("// the first attempt");
        await raft.WriteAsync("// saved class");
        await tests.WriteAsync("// saved tests");
        await open.OpenProgressAsync();
        var download = await page.RunAndWaitForDownloadAsync(() => page.ClickAsync("#progress .save"));
        var saved = await File.ReadAllTextAsync(await download.PathAsync());
        await page.ClickAsync("#progress .forget");
        await page.ClickAsync("#progress .really");
        await page.ClickAsync("#progress .close");
        await Expect(raft.Code).ToContainTextAsync("class MyRaft(");
        Assert.Empty(await VersionsAsync(raft));

        await raft.WriteAsync("// newer class");
        await open.OpenProgressAsync();
        await AddAsync("Keep my code");
        await Expect(tests.Code).ToHaveTextAsync("// saved tests");
        await Expect(raft.Code).ToHaveTextAsync("// newer class");

        await AddAsync("Replace it with the file's code");
        await Expect(raft.Code).ToHaveTextAsync("// saved class");
        Assert.Equal(
            ["// newer class", "// saved class", "// the first attempt"], (await VersionsAsync(raft)).Order());
        Assert.False(await page.EvaluateAsync<bool>("runner.hasStarted()"));
        await page.ReloadAsync();
        await Expect(raft.Code).ToHaveTextAsync("// saved class");
        Assert.False(await page.EvaluateAsync<bool>("runner.hasStarted()"));

        async Task AddAsync(string choice)
        {
            await page.SetInputFilesAsync("#progress input[type=file]", new FilePayload
            {
                Name = "progress.json",
                MimeType = "application/json",
                Buffer = Encoding.UTF8.GetBytes(saved),
            });
            await page.GetByRole(AriaRole.Button, new() { Name = choice, Exact = true }).ClickAsync();
        }
    }

    [Fact]
    public async Task Code_that_was_deleted_by_mistake_comes_back_after_a_reload()
    {
        await using var open = await OpenLabAsync();
        var (page, raft) = (open.Page, await QuietClassAsync(open.Page));
        await raft.WriteAsync(Lines(3));
        await raft.WriteAsync("x");
        await page.ReloadAsync();
        await Expect(raft.Code).ToHaveTextAsync("x");

        await raft.Button("Earlier versions").ClickAsync();
        await Expect(page.Locator(".comparison ins")).ToHaveTextAsync(Lines(3).Split('\n'));
        await Expect(page.Locator(".comparison del")).ToHaveTextAsync("x");
        Assert.Empty(await PageAccess.ViolationsAsync(page));
        await page.ClickAsync("text=Bring this version back");

        Assert.Equal(Lines(3), await raft.Code.TextContentAsync());
        Assert.Contains("x", await VersionsAsync(raft));
    }

    [Fact]
    public async Task Many_small_versions_do_not_push_out_a_large_one()
    {
        await using var open = await OpenLabAsync();
        var raft = await QuietClassAsync(open.Page);
        string[] texts = [Lines(2), Lines(100, "precious"), .. Enumerable.Range(3, 50).Select(count => Lines(count))];

        await raft.CallAsync("""
            (cell, texts) => texts.forEach((text, minute) =>
              codeHistory.update([[progress.page, cell.id, { versions: [{ at: 60_000 * minute, text }] }]]))
            """, texts);

        var kept = await VersionsAsync(raft);
        Assert.Equal(20, kept.Length);
        Assert.Equal(texts.Reverse().Take(3), kept.Take(3));
        Assert.Contains(texts[1], kept);
    }

    [Fact]
    public async Task A_huge_text_pushes_out_no_earlier_version()
    {
        await using var open = await OpenLabAsync();
        var raft = await QuietClassAsync(open.Page);

        await raft.CallAsync("""
            (cell, mine) => [mine, 'x'.repeat(900_000)].forEach(text =>
              codeHistory.update([[progress.page, cell.id, { versions: [{ text }], filed: text }]]))
            """, "// mine");

        Assert.Equal(["// mine"], await VersionsAsync(raft));
    }

    [Fact]
    public async Task Versions_keep_their_order_when_the_clock_is_set_back()
    {
        await using var open = await OpenLabAsync();
        var raft = await QuietClassAsync(open.Page);

        await raft.CallAsync("""
            cell => {
              for (const text of 'abc') cellText.write(cell, text);
              let time = Date.now() - 3_600_000;
              Date.now = () => time++;
              cellText.write(cell, 'd');
            }
            """);

        Assert.Equal(["c", "b", "a"], await VersionsAsync(raft));
    }

    [Fact]
    public async Task A_full_storage_drops_old_versions_first_and_then_says_so()
    {
        await using var open = await OpenLabAsync();
        var (page, raft) = (open.Page, await QuietClassAsync(open.Page));
        const string Write = "(cell, text) => cellText.write(cell, text)";
        foreach (var name in "abcdef") await raft.CallAsync(Write, Lines(100, $"{name}"));
        await page.EvaluateAsync("""
            for (let size = 1 << 22, key = 0; size >= 1;)
              try { localStorage.setItem(key++, 'x'.repeat(size)); } catch { size >>= 1; }
            """);

        await raft.CallAsync(Write, Lines(200));
        await page.ReloadAsync();
        Assert.Equal(Lines(200), await raft.Code.TextContentAsync());
        var kept = await VersionsAsync(raft);
        Assert.InRange(kept.Length, 1, 4);
        Assert.Equal(Lines(100, "f"), kept[0]);

        await raft.CallAsync(Write, Lines(1000));
        await Expect(raft.Notes).ToContainTextAsync("This browser can't store your code");
        Assert.False(await page.EvaluateAsync<bool>("dispatchEvent(new Event('beforeunload', { cancelable: true }))"));
        await raft.CallAsync(Write, "// small");
        await Expect(raft.Notes).ToBeEmptyAsync();
    }

    [Fact]
    public async Task Code_of_a_cell_with_a_new_id_and_a_new_starter_is_offered_and_nothing_hides()
    {
        const string Mine = "class MyRaft(IReadOnlyList<NodeId> servers) : RaftPeer { /* mine */ }";
        await using var open = await OpenLabAsync();
        var (page, raft) = (open.Page, await QuietClassAsync(open.Page));
        await raft.CallAsync("""
            (cell, mine) => {
              const starter = cellText.published(cell).replace('bool isLeader;', 'bool leads;');
              savedCode.put([[progress.page, 'cell-of-last-year', mine]]);
              codeHistory.update([[progress.page, 'cell-of-last-year', { starter, versions: [{ text: '// older' }] }]]);
            }
            """, Mine);
        await page.ReloadAsync();
        await Expect(page.Locator(".stray-code pre")).ToHaveTextAsync(Mine);
        var download = await page.RunAndWaitForDownloadAsync(() => page.ClickAsync(".colophon [download]"));
        Assert.Contains(Mine, NotebookFile.Read(await download.PathAsync()).Cells[^1].Source);

        await raft.Button("Look at it").ClickAsync();
        await page.ClickAsync("dialog >> text=Put it into this cell");

        await Expect(raft.Code).ToHaveTextAsync(Mine);
        await Expect(page.Locator(".stray-code")).ToHaveCountAsync(0);
        Assert.Equal(["// older"], await VersionsAsync(raft));
        await raft.Button("See what changed").ClickAsync();
        await Expect(page.Locator(".comparison :is(del, ins)")).ToHaveTextAsync(["bool leads;", "bool isLeader;"]);
        await page.Keyboard.PressAsync("Escape");
        await raft.Button("OK").ClickAsync();
        await Expect(raft.Notes).ToBeEmptyAsync();
    }

    [Fact]
    public async Task Two_tabs_follow_each_other_and_a_tab_that_missed_a_change_keeps_both_texts()
    {
        await using var host = await StaticHost.StartAsync(RenderedSite.WithProgram());
        await using var open = await chromium.OpenServedAsync(host.Address("lab-2-raft.html"));
        var second = await open.Page.Context.NewPageAsync();
        await second.GotoAsync(open.Page.Url);
        var (here, there) = (await QuietClassAsync(open.Page), await QuietClassAsync(second));

        await there.WriteAsync("// there");
        await Expect(here.Editor).ToHaveTextAsync("// there");
        await Expect(here.Status).ToContainTextAsync("Another tab");

        // A page hears nothing of its own writes, like a sleeping tab of another's.
        await here.CallAsync("""
            cell => localStorage.setItem(
              'workbook.cells.v1', JSON.stringify({ [progress.page]: { [cell.id]: '// missed' } }))
            """);
        await here.WriteAsync("// here");

        await Expect(here.Notes).ToContainTextAsync("Another tab has changed this cell, too.");
        await Expect(there.Code).ToHaveTextAsync("// here");
        Assert.Equal(["// missed", "// there"], (await VersionsAsync(here)).Order());
    }

    [Fact]
    public async Task Programs_and_old_edits_of_the_library_from_a_file_or_another_tab_appear_at_once()
    {
        await using var open = await OpenAsync("09-zookeeper.html");

        await open.Page.EvaluateAsync("""
            () => {
              const system = document.querySelector('.oc-system');
              const form = { system: system.value, rules: ['no', 'such', 'rule'], programs: ['put x 7'] };
              savedCode.put([
                [progress.page, 'lines of ZooKeeper/Server.cs: A read', '// mine'],
                [progress.page, `programs in ${system.closest('.cell').id}`, JSON.stringify(form)]]);
            }
            """);

        await Expect(open.Page.Locator(".stray-code pre")).ToContainTextAsync("// mine", Soon);
        await Expect(open.Page.Locator(".oc-program textarea").First).ToHaveValueAsync("put x 7");
        await Expect(open.Page.Locator(".cell:has(.oc-system)").First.Locator(".oc-rule")).ToHaveCountAsync(1);
    }

    [Fact]
    public async Task Much_work_brings_a_reminder_and_the_saved_notebook_brings_the_code_back()
    {
        await using var open = await OpenLabAsync();
        var (page, raft) = (open.Page, await QuietClassAsync(open.Page));
        await raft.CallAsync("(cell, text) => cellText.write(cell, text)", Lines(10));
        await Expect(raft.Notes).ToBeEmptyAsync();
        await raft.CallAsync("(cell, text) => cellText.write(cell, text)", Lines(40));

        var download = await page.RunAndWaitForDownloadAsync(() => raft.Button("Download my notebook").ClickAsync());
        await Expect(raft.Notes).ToBeEmptyAsync();

        await page.EvaluateAsync("progress.forget()");
        await open.OpenProgressAsync();
        await page.SetInputFilesAsync("#progress input[type=file]", Path.Combine(Folder, "05-raft.ipynb"));
        await Expect(page.Locator("#progress .said")).ToContainTextAsync("This notebook belongs to another page.");
        await page.SetInputFilesAsync("#progress input[type=file]", await download.PathAsync());
        await Expect(raft.Code).ToHaveTextAsync(Lines(40));
        await Expect(page.Locator(".written, .stray-code")).ToHaveCountAsync(1);
    }

    [Fact]
    public async Task A_flood_in_a_file_pushes_out_none_of_the_readers_work()
    {
        await using var open = await OpenLabAsync();
        var (page, raft) = (open.Page, await QuietClassAsync(open.Page));
        await raft.CallAsync(
            "(cell, text) => codeHistory.update([[progress.page, cell.id, { versions: [{ text }] }]])", "mine");
        var junk = Enumerable.Range(0, 70).Select(number => new { at = long.MaxValue, text = $"junk {number}" });
        Dictionary<string, object> history = new() { [$"cell-{raft.Id}"] = new { versions = junk } };
        for (var cell = 0; cell < 30_000; cell++) history[$"c{cell}"] = new { filed = new string('x', 100) };

        await AddAsync("history", history, "Added");
        await AddAsync("code", new { book = new string('x', 6_000_000) }, "book");
        await AddAsync("code", Enumerable.Range(0, 5000).ToDictionary(cell => $"cell-{cell}", _ => "x"), "run a cell");
        Assert.InRange(await page.Locator(".stray-code").CountAsync(), 1, 100);
        await raft.CallAsync(
            "(cell, text) => codeHistory.update([[progress.page, 'later', { versions: [{ text }, { text: 'b' }] }]])",
            new string('a', 100_000));

        Assert.Contains("mine", await VersionsAsync(raft));
        Assert.Equal(2, await page.EvaluateAsync<int>("codeHistory.of(progress.page, 'later').versions.length"));
        Assert.InRange(await page.EvaluateAsync<int>("JSON.stringify(localStorage).length"), 0, 2_000_000);

        async Task AddAsync(string part, object cells, string words)
        {
            var json = JsonSerializer.Serialize(cells);
            var file = $$"""{"kind": "workbook progress", "version": 1, "{{part}}": {"lab-2-raft": {{json}} } }""";
            await page.EvaluateAsync("document.querySelector('#progress .said').textContent = ''");
            await page.SetInputFilesAsync(
                "#progress input[type=file]",
                new FilePayload { Name = "a.json", MimeType = "text/plain", Buffer = Encoding.UTF8.GetBytes(file) });
            await Expect(page.Locator("#progress .said"))
                .ToContainTextAsync(words, new() { Timeout = Timeout.Timeout });
        }
    }

    private static Task<string[]> VersionsAsync(CellOnPage cell) => cell.Page.EvaluateAsync<string[]>(
        "id => codeHistory.of(progress.page, `cell-${id}`).versions.map(version => version.text)", cell.Id);
}
