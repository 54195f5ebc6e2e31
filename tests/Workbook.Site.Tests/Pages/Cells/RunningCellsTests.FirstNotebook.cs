using Microsoft.Playwright;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

// A notebook that follows examples from the web gives the same results when a reader runs it.
public sealed partial class RunningCellsTests
{
    [Fact]
    public async Task A_package_line_a_picture_and_a_formula_work_after_Run()
    {
        using var course = new TemporaryFolder();
        course.Write("course.yml", "pages: [notes.ipynb]");
        course.Write("log.svg", "<svg xmlns='http://www.w3.org/2000/svg' width='70' height='9'/>");
        course.Write("notes.ipynb", NotebookFile.Format(new Notebook("notes.ipynb",
        [
            Code("early", "1 + 1"),
            Code("package", "#r \"nuget: Plotly.NET.CSharp\"\nusing Plotly.NET.CSharp;\nvar ships = new[] { 3, 1 };"),
            Code("chart", """Chart.Column(ships, ["salt", "rope"])"""),
            Code("picture", """HTML("<img src='log.svg'>")"""),
            Code("formula", """ "x^2".DisplayAs("text/latex");"""),
        ])));
        var options = new RenderOptions { Root = course.Path, Home = RepositoryRoot.Find(Folder) };
        var result = await new SiteRenderer(options).RenderAsync(null, TestContext.Current.CancellationToken);
        Assert.Empty(result.Failures);
        await using var open = await chromium.OpenFileAsync(
            Path.Combine(result.Site, "notes.html"), "", 1280, 900, ColorScheme.Light, scripts: true);

        await Assertions.Expect((await RunAsync("chart")).Locator(".bars .point")).ToHaveCountAsync(2);
        await Assertions.Expect((await RunAsync("picture")).Locator("img")).ToHaveJSPropertyAsync("naturalWidth", 70);
        await Assertions.Expect((await RunAsync("formula")).Locator("svg")).ToBeVisibleAsync();
        await new CellOnPage(open.Page, "early").ReplaceAsync("1 + 1", "Workbook.Sim.Message message;");
        await Assertions.Expect(await RunAsync("early")).ToContainTextAsync("#r \"Workbook.dll\"");

        async Task<ILocator> RunAsync(string id)
        {
            var cell = new CellOnPage(open.Page, id);
            await cell.Run.ClickAsync();
            await Assertions.Expect(cell.Output).ToHaveAttributeAsync("data-ran", "", new() { Timeout = 120_000 });
            await Assertions.Expect(cell.Run).ToHaveTextAsync("Run", Timeout);
            return cell.Output;
        }
    }
}
