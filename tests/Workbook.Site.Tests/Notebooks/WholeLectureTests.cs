using System.Text.Json.Nodes;
using Workbook.Site.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Tests.Exporting;
using Workbook.Site.Tests.House;
using Workbook.Site.Tests.Jupyter;
using Workbook.Site.Tests.Running;
using Workbook.Site.Tests.Running.Polyglot;
using Xunit;

namespace Workbook.Site.Tests.Notebooks;

/// <summary>
/// The course's own lectures outside the site: in Jupyter, in the second engine, and as programs.
/// </summary>
public sealed class WholeLectureTests
{
    public WholeLectureTests() => Assert.SkipUnless(
        Pages.RenderedSite.Exists,
        "Whole lectures run with the tests of the rendered site, and WORKBOOK_SITE names none.");

    [Theory]
    [InlineData("00-start.ipynb")]
    [InlineData("05-raft.ipynb")]
    [InlineData("16-memcache.ipynb")]
    public async Task A_lecture_runs_to_its_end_in_nbconvert_and_draws(string name)
    {
        using var jupyter = new JupyterFolder();

        var (exitCode, executed, report) = await jupyter.PythonAsync(
            "nbconvert", "-m", "nbconvert", "--execute", "--to", "notebook", "--stdout", PathOf(name));

        Assert.True(exitCode == 0, report);
        var cells = JsonNode.Parse(executed)!["cells"]!.AsArray().Where(cell => cell!["outputs"] is not null).ToList();
        Assert.Equal(Enumerable.Range(1, cells.Count), cells.Select(cell => (int)cell!["execution_count"]!));
        Assert.Contains("<svg class=", executed);
        Assert.DoesNotContain("\"application/vnd.workbook", executed);
    }

    [Fact]
    public async Task A_lecture_and_a_mutant_show_the_same_in_both_engines()
    {
        const string mutant = """
            Workbook.Mutants.Mutant.Of("Seats/SeatServer.cs", "rules.LearnFromVoters", "false").Judge()
            """;
        var lecture = NotebookFile.Read(PathOf("04-virtual-machine-ft.ipynb"));
        var notebook = lecture with { Cells = [.. lecture.Cells, new("mutant", CellKind.Code, mutant, [])] };
        var options = BothEnginesTests.Options;
        var polyglot = await BothEnginesTests.PolyglotAsync();

        var ours = await NotebookEngine.Own.Run(notebook, options, null, TestContext.Current.CancellationToken);
        var theirs = await polyglot.Run(notebook, options, null, TestContext.Current.CancellationToken);

        Assert.Equal(ours.Cells.Select(Shown), theirs.Cells.Select(Shown));
        Assert.Equal(0, ours.Failed);
        Assert.Contains("Unsafe", Shown(theirs.Cells[^1]));
    }

    [Theory]
    [MemberData(nameof(NotebookTests.Notebooks), MemberType = typeof(NotebookTests))]
    public async Task Every_notebook_of_the_course_is_a_program_that_compiles(string name)
    {
        using var folder = new TemporaryFolder();
        var notebook = NotebookFile.Read(PathOf(name));

        var program = await Exports.ExportAsync(folder, withEcosystem: false, notebook);

        // The exporter compiles the program, and each error leads to a notice.
        Assert.All(program.Notices, notice => Assert.Matches("--ecosystem keeps it|add --own-machine", notice));
        Assert.Equal(notebook.Cells.Count(cell => cell.Has("ecosystem", "own-machine")), program.Notices.Count);
    }

    private static string PathOf(string name) => Path.Combine(Exports.Root, "notebooks", name);

    /// <summary>All that a cell shows, in all its forms.</summary>
    private static string Shown(CellRun cell) =>
        string.Join('\n', cell.Outputs.Select(output => output is DisplayOutput display
            ? string.Join('\n', display.Data.OrderBy(form => form.Key, StringComparer.Ordinal)
                .Select(form => $"{form.Key}: {form.Value}"))
            : output.ToString()));
}
