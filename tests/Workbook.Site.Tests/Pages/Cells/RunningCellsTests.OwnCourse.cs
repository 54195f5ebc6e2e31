using Microsoft.Playwright;
using Workbook.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

// An instructor's page gives the same results as the render, or says why not.
public sealed partial class RunningCellsTests
{
    private static readonly Cell[] SameEverywhere =
    [
        Code("read", "using System.IO;\nint servers=5;\nFile.ReadAllText(Path.Combine(\"data\", \"in.txt\"))"),
        Code("write", """File.AppendAllText(".log" + Math.Abs(1), "once"); "written" """),
        Code("reread", """File.ReadAllText(".log" + Math.Abs(1))"""),
        Code("import", "var before = 2;\n#!import ../shared.cs\nTwice(before)"),
        Code("usings", """Regex.Count("aba", "a")"""),
        Code("load", "#load \"../more.csx\"\nvar (u, v) = await Task.FromResult((three, 4));\nu + v"),
        Code("zip", """
            var zip = new MemoryStream();
            System.IO.Compression.ZipFile.CreateFromDirectory("../week-1/data", zip);
            new System.IO.Compression.ZipArchive(zip).Entries[0].Name
            """),
        Code("xml", """System.Xml.Linq.XElement.Parse("<a>text</a>").Value"""),
        Code("throws", "var early = 7;\nthrow new Exception(\"expected\");", CellTag.RaisesException),
        Code("after", "early + servers"),
    ];

    [Fact]
    public async Task An_instructors_page_agrees_with_the_render()
    {
        using var course = new TemporaryFolder();
        var site = await RenderOwnCourseAsync(course.Path);
        await using var open = await chromium.OpenFileAsync(
            Path.Combine(site, "week-2-n.html"), "", 1280, 900, ColorScheme.Light, scripts: true);

        // The first run needs all earlier cells, and the others begin again at the top.
        foreach (var id in SameEverywhere.Where(cell => cell.Tags is []).Select(cell => cell.Id).Prepend("after"))
        {
            var published = await new CellOnPage(open.Page, id).Output.InnerTextAsync();
            Assert.Equal(published, await RunAsync(id));
        }

        Assert.Contains("To publish one", await RunAsync("computed"));
        Assert.Contains("Error in an earlier cell", await RunAsync("blocked"));
        Assert.Equal("6", (await RunAsync("free")).Trim());
        await Assertions.Expect(new CellOnPage(open.Page, "locked").Run).ToHaveCountAsync(0);
        await RunAsync("xml");
        Assert.DoesNotContain("files:", await open.Page.Locator("#cell-xml").InnerTextAsync());

        // None of an instructor's cells starts by itself.
        await new CellOnPage(open.Page, "read").ReplaceAsync("=5", "=3");
        await RunAsync("read");
        await Assertions.Expect(new CellOnPage(open.Page, "after").OutdatedNote).ToBeVisibleAsync();
        await Assertions.Expect(new CellOnPage(open.Page, "free").OutdatedNote).ToBeVisibleAsync();
        await Assertions.Expect(new CellOnPage(open.Page, "usings").OutdatedNote).ToBeHiddenAsync();

        async Task<string> RunAsync(string id)
        {
            var cell = new CellOnPage(open.Page, id);
            await cell.Run.ClickAsync();
            await Assertions.Expect(cell.Run).ToHaveTextAsync("Run", Timeout);
            await Assertions.Expect(cell.Output).ToHaveAttributeAsync("data-ran", "");
            return await cell.Output.InnerTextAsync();
        }
    }

    private static async Task<string> RenderOwnCourseAsync(string course)
    {
        Write("course.yml", "pages: [week-1/n, week-2/n]\nfiles: [week-*/data/in.txt, shared.cs, more.csx]");
        Write("week-1/data/in.txt", "week 1");
        Write("week-2/data/in.txt", "week 2");
        Write("week-2/data/5.txt", "five");
        Write("shared.cs", "using System.Text.RegularExpressions;\nint Twice(int number) => 2 * number;");
        Write("more.csx", "var three = 3;");
        WriteNotebook("week-1/n.ipynb", [SameEverywhere[0]]);
        WriteNotebook("week-2/n.ipynb",
        [
            .. SameEverywhere,
            Code("magic", "#!time\nusing static System.Math;\nvar timed = Twice(servers);"),
            Code("computed", """var text = File.ReadAllText($"data/{1 * servers}.txt");"""),
            Code("blocked", "text"),
            Code("removed", "var key = 42;", CellTag.RemoveCell),
            Code("locked", "key"),
            Code("free", "Abs(servers) + 1"),
        ]);

        var options = new RenderOptions { Root = course, Home = RepositoryRoot.Find(Folder) };
        var result = await new SiteRenderer(options).RenderAsync(null, TestContext.Current.CancellationToken);

        Assert.Empty(result.Failures);
        Assert.Equal(["more.csx", "shared.cs", "week-1/data/in.txt", "week-2/data/in.txt"], result.PublishedFiles);
        return result.Site;

        void WriteNotebook(string path, Cell[] cells) => Write(path, NotebookFile.Format(new Notebook(path, cells)));

        void Write(string path, string text) => AtomicFile.Write(Path.Combine(course, path), text);
    }
}
