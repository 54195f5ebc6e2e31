using Workbook.Site.Tests.Publishing;
using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>Courses that share a host, and so a browser's storage.</summary>
[Slow]
public sealed class TwoCoursesTests(SiteInBrowser site)
{
    private const string ReadWork = "`${workbookPage.remembers('won')} ${workbookPage.load('cell-a')}`";

    [Fact]
    public async Task Each_course_has_its_own_work_and_ours_keeps_that_of_earlier_versions()
    {
        using var ours = new SmallRepository();
        using var theirs = new SmallRepository();
        ours.Add("01-one", (Samples.Text("# One"), null));
        theirs.Write("own/course.yml", "pages: [01-one.md]");
        var folder = Path.GetDirectoryName(theirs.Write("own/01-one.md", "# One"))!;
        await ours.RenderAsync();
        await theirs.RenderAsync(options => options with { Root = folder, Home = ours.Root, Output = theirs.Site });
        await using var host = await StaticHost.StartAsync(ours.Site, theirs.Site, theirs.Site);
        await using var open = await site.OpenServedAsync(host.Address("index.html"));
        await open.Page.EvaluateAsync("""
            () => {
              localStorage['workbook.progress.v1'] = JSON.stringify({ version: 1, lectures: {}, challenges: ['won'] });
              localStorage['workbook.cells.v1'] = JSON.stringify({ '01-one': { 'cell-a': 'old' } });
            }
            """);

        Assert.Equal("false undefined", await VisitAsync(1));
        await open.Page.EvaluateAsync("() => { workbookPage.remember('won'); workbookPage.save('cell-a', 'new'); }");
        Assert.Equal("false undefined", await VisitAsync(2));
        await open.OpenProgressAsync();
        await open.Page.ClickAsync("#progress .forget");
        await open.Page.ClickAsync("#progress .really");

        Assert.Equal("true new", await VisitAsync(1));
        Assert.Equal("true old", await VisitAsync(0));

        async Task<string> VisitAsync(int course)
        {
            await open.Page.GotoAsync(host.Address("01-one.html", course).AbsoluteUri);
            return await open.Page.EvaluateAsync<string>(ReadWork);
        }
    }
}
