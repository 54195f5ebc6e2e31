using System.Text;
using Microsoft.Playwright;
using Workbook.Site.Notebooks;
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
        var (raft, _) = await LabCellsAsync(open.Page);
        await raft.WriteAsync(Mine);
        await raft.Button("Restore").ClickAsync();
        await raft.Button("Bring my code back").ClickAsync();

        var download = await open.Page.RunAndWaitForDownloadAsync(() => open.Page.ClickAsync(".colophon [download]"));

        Assert.Equal("lab-2-raft.ipynb", download.SuggestedFilename);
        Assert.Equal(
            NotebookFile.Read(Path.Combine(Folder!, "lab-2-raft.ipynb")).Cells
                .Select(cell => (cell.Id, cell.Id == raft.Id ? Mine : cell.Source)),
            NotebookFile.Read(await download.PathAsync()).Cells.Select(cell => (cell.Id, cell.Source)));
    }

    /// <summary>It may come from a stranger's file, and later cells would run it.</summary>
    [Fact]
    public async Task Saved_code_hides_neither_in_a_solution_nor_behind_a_prediction()
    {
        SkipWithoutProgram();
        await using var open = await chromium.OpenFileAsync(
            Path.Combine(Folder!, "05-raft.html"), "", 1280, 900, ColorScheme.Light, scripts: true);

        foreach (var hiding in new[] { "details.solution", ".covered" })
        {
            var cell = open.Page.Locator($"{hiding} section.cell:has(.run-bar)").First;
            await Expect(cell).ToBeHiddenAsync();
            await cell.EvaluateAsync("cell => keptCode.put([[progress.page, cell.id, 'Steal();']])");
            await Expect(cell.GetByText("Steal").First).ToBeVisibleAsync();
        }
    }

    [Fact]
    public async Task Code_from_a_progress_file_is_added_but_neither_runs_nor_overwrites_unasked()
    {
        await using var open = await OpenLabAsync();
        var page = open.Page;
        var (raft, tests) = await LabCellsAsync(page);
        // Typing would start .NET for the editor, which this test does not need.
        await page.EvaluateAsync("Object.defineProperty(navigator.connection, 'saveData', { value: true })");
        await raft.WriteAsync("// saved class");
        await tests.WriteAsync("// saved tests");
        await open.OpenProgressAsync();
        var download = await page.RunAndWaitForDownloadAsync(() => page.ClickAsync("#progress .save"));
        var saved = await File.ReadAllTextAsync(await download.PathAsync());
        await page.ClickAsync("#progress .forget");
        await page.ClickAsync("#progress .really");
        await page.ClickAsync("#progress .close");
        await Expect(raft.Code).ToContainTextAsync("class MyRaft(");

        await raft.WriteAsync("// newer class");
        await open.OpenProgressAsync();
        await AddAsync("Keep my code");
        await Expect(tests.Code).ToHaveTextAsync("// saved tests");
        await Expect(raft.Code).ToHaveTextAsync("// newer class");

        await AddAsync("Replace it with the file's code");
        await Expect(raft.Code).ToHaveTextAsync("// saved class");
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
}
