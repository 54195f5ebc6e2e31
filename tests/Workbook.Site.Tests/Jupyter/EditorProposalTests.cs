using Workbook.Site.Tests.Pages;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>"Change one line" in an editor.</summary>
[Slow]
public sealed class EditorProposalTests(SiteInBrowser site) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_proposal_shows_its_answer_but_offers_no_run()
    {
        await using var open = await site.OpenServedAsync(new Uri("about:blank"));
        await using var notebook = await OpenNotebook.StartAsync();
        var html = await notebook.ShowAsync("Workbook.Mutants.Proposals.For(\"05-raft\")");
        var file = _folder.Write("editor.html", $"<!doctype html><meta charset='utf-8'>{html}");
        await open.Page.GotoAsync(new Uri(file).AbsoluteUri);

        await open.Page.ClickAsync(".cl-current button[value=Safe]");
        Assert.True(await open.Page.IsVisibleAsync(".cl-current .cl-answer"));
        Assert.Equal(0, await open.Page.Locator("button:text-is('Run it')").CountAsync());
    }
}
