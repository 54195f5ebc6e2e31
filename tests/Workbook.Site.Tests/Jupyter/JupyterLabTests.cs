using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Pages;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>A reader in the real JupyterLab, with the kernel that its command installs.</summary>
[Slow]
public sealed class JupyterLabTests(SiteInBrowser site)
{
    private const string Panel = "window.jupyterapp?.shell.currentWidget";

    [Fact]
    public async Task A_reader_wins_a_challenge_with_clicks_that_no_recording_has()
    {
        var program = DrivenBrowser.Installed("jupyter-lab");
        await using var open = await site.OpenServedAsync(new Uri("about:blank"));
        using var jupyter = new JupyterFolder();
        var notebook = new Notebook(
            "raft.ipynb", [Samples.Code("setup", OpenNotebook.Setup), Samples.Code("stage", OpenNotebook.Election)]);
        var page = open.Page;
        await page.SetViewportSizeAsync(1200, 1100);
        await page.GotoAsync(await jupyter.OpenInLabAsync(program, NotebookFile.Format(notebook)));
        await page.WaitForFunctionAsync($"{Panel}?.sessionContext?.session?.kernel?.status === 'idle'");
        await page.EvaluateAsync("jupyterapp.commands.execute('notebook:run-all-cells').then(() => {})");

        // The story crashes s3, and the challenge's solution lets s1 and s3 time out.
        await page.ChooseChallengeAsync("get two leaders into one term");
        await page.StageSaysAsync("Time is paused");
        await page.ClickAsync("[data-move='s2 time out']");
        await page.ClickAsync("[data-move='s4 time out']");
        await page.PressOnStageAsync("let it run");
        await page.PressOnStageAsync("Switch it off");
        await page.StageSaysAsync("You did it. s2 and s4 both lead term 1");

        await page.PressOnStageAsync("More");
        await page.PressOnStageAsync("Share this run");
        Assert.Matches(
            "^new Workbook.Raft.ElectionStage .*without OneVotePerTerm.*s2 time out.*s4 time out",
            await page.InputValueAsync(".sg-drawer input"));
        await page.PressOnStageAsync("Replay step by step");
        await Assertions.Expect(page.Locator(".wb-stage .rp-name"))
            .ToHaveTextAsync(["without OneVotePerTerm", "all rules on"], new() { Timeout = StagePage.Timeout });

        // For JupyterLab, "a" adds a cell above, and "b" one below. Only the second key is its own.
        await page.ClickAsync(".sg-sentence");
        await page.Keyboard.PressAsync("a");
        await page.PressAsync(".jp-Cell.jp-mod-active", "b");
        await page.WaitForFunctionAsync($"{Panel}.content.widgets.at(-1).model.sharedModel.source === ''");
        Assert.Equal(3, await page.EvaluateAsync<int>($"{Panel}.content.widgets.length"));

        await page.EvaluateAsync($"{Panel}.sessionContext.restartKernel()");
        await page.PressOnStageAsync("Another seed");
        await page.StageSaysAsync("back at its recording, because its kernel has ended");
    }
}
