using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>An author's removed code runs, but is in no file of a site.</summary>
public sealed class RemovedCodeTests : IDisposable
{
    private const string Secret = "Xyzzy";

    private readonly SmallRepository _workbook = new();
    private readonly TemporaryFolder _course = new();
    private readonly List<CellRun> _results = [];
    private readonly List<Cell> _cellsThatRan = [];

    private string Site => Path.Combine(_course.Path, "site");

    public void Dispose()
    {
        _workbook.Dispose();
        _course.Dispose();
    }

    [Theory]
    [InlineData("remove-cell", "var key = \"Xyzzy\";")]
    [InlineData("Remove_Cell", "using Xyzzy = System.Text;\nvar key = 1;")]
    [InlineData("remove-input", "\"Xyzzy\".Length")]
    [InlineData("remove-input", "#!html\n<p data-key='Xyzzy'>")]
    [InlineData("remove-cell", "#r \"Workbook.dll\"\n// Xyzzy\nusing Workbook.Sim;")]
    public async Task Removed_code_runs_but_no_byte_of_a_site_has_it(string tag, string code)
    {
        var result = await RenderAsync(
            Code("a", code, tag),
            Code("b", "class Server : Process { int Plugh() => key; }", CellTag.Protocol),
            Code("c", "Explore.Runs(1, run => new Server()).Play()"));

        Assert.Empty(result.Failures);
        Assert.Contains(_cellsThatRan, cell => cell.Source == code);
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
        Assert.Contains("sheet.ipynb", SiteBytes.FindFiles(Site, "Plugh"));
        // A download puts the reader's edits into the cells by their order.
        Assert.Equal(Regex.Count(ReadPage(), "<section class=\"cell"), ReadDownload().Count(cell => cell.IsFilledCode));
    }

    [Fact]
    public async Task No_error_and_no_removed_output_brings_the_secret_back()
    {
        _results.Add(Ran("a", Shown(("text/html", $"<p>{Secret}</p>"))));
        _results.Add(Failed("b", $"The name '{Secret}' does not exist"));
        _results.Add(Ran("c", new ErrorOutput("Exception", "Plugh", $"at Find{Secret} in cell 1, line 1")));

        var result = await RenderAsync(
            Code("a", $"int Find{Secret}() => 1;", CellTag.RemoveCell, CellTag.FirstPage),
            Code("b", Secret, CellTag.RemoveInput),
            Code("c", "Run();", CellTag.RaisesException));

        Assert.Contains(Secret, Assert.Single(result.Failures));
        Assert.Contains("Plugh", ReadPage());
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
    }

    [Theory]
    [InlineData("var key = 1;", "key + 1", false)]
    [InlineData("sizes.Add(2);", "sizes.Count", false)]
    [InlineData("using System.IO;\nvar key = 1;", "Path.GetTempPath()", false)]
    [InlineData("#load \"keys.csx\"", "Find()", false)]
    [InlineData("using Plotly.NET.CSharp;\nChart.Ranking()", "Chart.Ranking()", false)]
    [InlineData("using Plotly.NET.CSharp;\nChart.Ranking()", "sizes.Count", true)]
    [InlineData("var key = sizes.Count;", "sizes.Count", true)]
    [InlineData("#r \"Workbook.dll\"\nusing Workbook.Raft;\nNotebookSetup.Run();\n", "new ElectionStage()", true)]
    public async Task Only_a_cell_that_needs_removed_code_loses_Run(string removed, string code, bool canRun)
    {
        var result = await RenderAsync(
            Code("a", "List<int> sizes = [];"), Code("b", removed, CellTag.RemoveCell), Code("c", code));

        Assert.Contains("run-bar", ReadCell("a"));
        Assert.Equal(canRun, ReadCell("c").Contains("run-bar"));
        Assert.Equal(canRun, !result.Notes.Any(note => note.Contains(CellTag.HideCell)));
        Assert.Empty(result.Warnings);
    }

    [Fact]
    public async Task A_page_skips_a_cell_without_Run_and_so_do_the_cells_that_need_that_one()
    {
        await RenderAsync(
            Code("a", "var key = 1;", CellTag.RemoveCell),
            Code("b", "var twice = 2 * key;"),
            Code("c", "1"),
            Code("d", "using System.IO;\ntwice"),
            Code("e", "Path.GetTempPath()"));

        Assert.Equal("bde", string.Concat("bcde".Where(id => ReadCell($"{id}").Contains("data-inert"))));
    }

    [Fact]
    public async Task Code_from_our_lectures_still_serves_Run()
    {
        const string ours = "var plugh = 5;";
        _workbook.Add("05-raft", (Code("a", ours), Ran("a")));

        await RenderAsync(Code("a", ours, CellTag.RemoveCell), Code("b", "plugh"));

        Assert.Contains("run-bar", ReadCell("b"));
        Assert.Equal(ours, ReadDownload()[0].Source);
    }

    [Fact]
    public async Task A_stage_keeps_its_library_even_if_only_removed_code_names_it()
    {
        await RenderAsync(Code("a", $"#r \"{Secret}/Workbook.dll\"\nnew ElectionStage()", CellTag.RemoveInput));

        Assert.True(CellSyntax.Parse(ReadDownload()[0].Source).NamesLibrary());
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
    }

    [Theory]
    [InlineData("//| include: false\nXyzzy")]
    [InlineData("//| label: key\n// | echo: FALSE\nXyzzy")]
    [InlineData("#| echo: false\nXyzzy")]
    [InlineData("//| output: false\nXyzzy")]
    [InlineData("//| tags:\n//|   - remove-cell\nXyzzy")]
    [InlineData("Xyzzy", "---\nexecute:\n  echo: false\n---")]
    [InlineData("", "```{csharp}\n//| echo: false\nXyzzy\n```")]
    [InlineData("", "```{r, echo=FALSE}\nXyzzy\n```")]
    [InlineData("", "```{code-cell}\n:tags: [remove-input]\nXyzzy\n```")]
    public async Task A_page_with_another_tools_option_for_hiding_is_refused(string code, string text = "# Sheet")
    {
        var result = await RenderAsync(Text(text), Code("a", code));

        Assert.Contains(CellTag.RemoveInput, Assert.Single(result.Failures));
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
    }

    [Theory]
    [InlineData("//| echo: true\n//| warning: false\n1", "# Sheet")]
    [InlineData("Serve(echo: false);", "In Quarto, write:\n\n```cs\n//| echo: false\n```")]
    public async Task An_option_that_hides_nothing_is_not_refused(string code, string text) =>
        Assert.Empty((await RenderAsync(Text(text), Code("a", code))).Failures);

    [Theory]
    [InlineData("// Solutions")]
    [InlineData("/* Solution */")]
    [InlineData("/**\n * Solutions to part 2\n */")]
    [InlineData("// --- SOLUTION ---")]
    public async Task Any_comment_can_mark_a_solution(string comment)
    {
        var result = await RenderAsync(Code("a", $"{comment}\n{Secret}"), Code("b", "1"));

        Assert.Empty(result.Failures);
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
    }

    [Theory]
    [InlineData("// Solutions of x * x = 4\nPlugh")]
    [InlineData("// ----------\nsolutions.Add(Plugh);")]
    [InlineData("var Plugh = 0; // solutions")]
    public async Task Code_about_solutions_is_no_solution(string code)
    {
        Assert.Empty((await RenderAsync(Code("a", code))).Failures);
        Assert.Contains("Plugh", ReadPage());
    }

    [Theory]
    [InlineData("#!csharp\n/* remove-cell */")]
    [InlineData("#!csharp\n// remove-input: the answer key")]
    [InlineData("#!markdown\n<!-- remove-cell -->")]
    [InlineData("#!markdown\n<!-- solution -->")]
    public async Task A_dib_files_comment_may_have_any_form(string start)
    {
        _course.Write("sheet.dib", $"#!markdown\n# Sheet\n{start}\n{Secret}");

        Assert.Empty((await RenderAsync()).Failures);
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
    }

    [Theory]
    [InlineData("The name 'Solve' does not exist in the current context", true)]
    [InlineData("'Bank' does not contain a definition for 'Pay'", true)]
    [InlineData("'Bank' does not contain a definition for 'Summ'", false)]
    [InlineData("The name 'total' does not exist in the current context", false)]
    [InlineData("Attempted to divide by zero.", false)]
    public async Task A_solution_is_blamed_only_for_a_name_that_it_declares(string message, bool isBlamed)
    {
        _results.Add(Failed("b", message));

        var result = await RenderAsync(
            Code("a", "// Solution\nvoid Solve() { var total = 0; }\nclass Bank { void Pay() { } }"), Code("b", "1"));

        Assert.Equal(isBlamed, Assert.Single(result.Failures).Contains("solution"));
    }

    [Theory]
    [InlineData("using System.Text;")]
    [InlineData("#r \"nuget: XPlot.Plotly\"")]
    public async Task An_authors_cell_with_only_setup_lines_is_shown(string code)
    {
        _workbook.Add("05-raft", (Code("a", code), Ran("a")));

        await RenderAsync(Code("a", code));

        Assert.Contains("<div class=\"input\">", ReadCell("a"));
    }

    [Fact]
    public async Task In_a_dib_file_a_comment_stands_for_a_tag()
    {
        var notebook = $"""
            #!csharp
            // remove-cell
            using System.IO;
            #!csharp
            // remove-input
            "{Secret}".Length
            #!csharp
            Path.GetTempPath()
            #!mermaid
            sequenceDiagram
            """;
        _course.Write("sheet.dib", notebook);
        var advice = Regex.Match(Assert.Single((await RenderAsync()).Warnings), "“(.*)”").Groups[1].Value;
        _course.Write("sheet.dib", $"{notebook}\n{advice}");

        var result = await RenderAsync();

        Assert.Empty(result.Warnings.Concat(result.Notes));
        Assert.Empty(SiteBytes.FindFiles(Site, Secret));
    }

    private static CellRun Failed(string id, string message) =>
        new(id, CellOutcome.Failed, message, [new ErrorOutput("Error", message, "")], TimeSpan.Zero);

    private string ReadPage() => File.ReadAllText(Path.Combine(Site, "sheet.html"));

    private string ReadCell(string id) => ReadPage().Split($"id=\"cell-{id}\"")[1].Split("</section>")[0];

    private IReadOnlyList<Cell> ReadDownload() => NotebookFile.Read(Path.Combine(Site, "sheet.ipynb")).Cells;

    private Task<RenderResult> RenderAsync(params Cell[] cells)
    {
        _course.Write("course.yml", "pages: [sheet]");
        if (cells.Length > 0) _course.Write("sheet.ipynb", NotebookFile.Format(new Notebook("sheet.ipynb", cells)));
        var options = new RenderOptions { Root = _course.Path, Home = _workbook.Root, Scripts = _workbook.Scripts };
        return new SiteRenderer(options, (notebook, _, _, _) =>
        {
            _cellsThatRan.AddRange(notebook.Cells);
            var results = notebook.ListCellsToRun()
                .Select(cell => _results.Find(result => result.CellId == cell.Id) ?? Ran(cell.Id));
            return Task.FromResult(new NotebookRun([.. results], TimeSpan.Zero));
        }).RenderAsync();
    }
}
