using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>
/// In an editor, "Change one line" hands out a cell, and the channel runs no code.
/// </summary>
[Slow]
public sealed class LiveEditTests(SiteInBrowser site) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_edit_runs_in_the_cell_that_the_output_copies_and_never_through_the_channel()
    {
        await using var open = await site.OpenServedAsync(new Uri("about:blank"));
        await using var notebook = await OpenNotebook.StartAsync();
        var html = await notebook.ShowAsync("Workbook.Mutants.Proposals.For(\"05-raft\", \"Seats\")");
        var file = _folder.Write("editor.html", $"<!doctype html><meta charset='utf-8'>{html}");
        await open.Page.GotoAsync(new Uri(file).AbsoluteUri);
        await open.Page.Context.GrantPermissionsAsync(["clipboard-read", "clipboard-write"]);

        await open.Page.ClickAsync(".cl-current button[value=Safe]");
        Assert.True(await open.Page.IsVisibleAsync(".cl-current .cl-answer"));
        Assert.Equal(0, await open.Page.Locator("button:text-is('Run it')").CountAsync());

        await open.Page.ClickAsync(".cl-own > summary");
        await open.Page.GetByText("Edit these lines in a cell").First.ClickAsync();

        await open.Page.GetByText("This code is copied").WaitForAsync();
        var cell = await open.Page.InputValueAsync(".cl-cell");
        Assert.Contains("change something", $"{await notebook.RunAsync(cell.ReplaceLineEndings("\r\n"))}");
        Assert.Matches("(?s)Unsafe.*<svg", await notebook.ShowAsync(cell.Replace("rules.LearnFromVoters", "false")));

        // A thief has all that the notebook saves.
        Assert.StartsWith(
            "refusal\nThe library does not know",
            await new ShownStage(html).AskAsync("judge", "Seats 0\n1\nSystem.Environment.Exit(1);", Stop));
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;
}
