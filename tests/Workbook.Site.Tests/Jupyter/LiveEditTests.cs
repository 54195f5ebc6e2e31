using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Running;
using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>
/// In an editor, "Change one line" sends code to the kernel, and nobody else can.
/// </summary>
public sealed class LiveEditTests(SiteInBrowser site) : IDisposable
{
    private static readonly LocatorAssertionsToContainTextOptions Soon = new() { Timeout = StagePage.Patience };

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_edit_runs_after_the_reader_has_allowed_it_and_a_saved_notebook_does_not_give_that_away()
    {
        await using var open = await site.OpenServedAsync(new Uri("about:blank"));
        await using var notebook = await OpenNotebook.StartAsync();
        var html = await notebook.ShowAsync("Workbook.Mutants.Proposals.For(\"Seats\")");
        var file = _folder.Write("editor.html", $"<!doctype html><meta charset='utf-8'>{html}");
        await open.Page.GotoAsync(new Uri(file).AbsoluteUri);
        var edit = await EditOnPage.OpenAsync(open.Page);

        await edit.JudgeAsync("rules.LearnFromVoters", "false");
        await Expect(edit.Result).ToContainTextAsync("run this line in a new cell", Soon);
        var permission = await edit.Result.Locator("code").InnerTextAsync();
        await notebook.ShowAsync(permission);
        await edit.PressAsync("Judge");
        await edit.KeepLookingUntilAsync("Unsafe");
        await Expect(edit.Result.Locator("svg:visible").First).ToBeVisibleAsync();

        // A thief has all that the notebook saves: the channel's secret, and the cell with the
        // hash.
        var (thief, hash) = (new ShownStage(html), Regex.Match(permission, "[0-9a-f]{32}").Value);
        var question = $"Seats 0\n{hash}\n1\nSystem.Environment.Exit(1);";
        Assert.Contains("needs your permission", await thief.AskAsync("judge", question, Stop));

        await open.Page.ReloadAsync();
        await Expect(edit.Field).Not.ToHaveValueAsync(edit.Original);
        await Expect(edit.Result).ToBeEmptyAsync();
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;
}
