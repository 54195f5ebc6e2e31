using System.Text.Json.Nodes;
using Workbook.Site.Tests.Exporting;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>Whole lectures through <c>nbconvert --execute</c>.</summary>
public sealed class NbconvertTests
{
    [Theory]
    [InlineData("00-start")]
    [InlineData("05-raft")]
    [InlineData("16-memcache")]
    public async Task A_lecture_runs_to_its_end_and_draws(string name)
    {
        Assert.SkipWhen(
            Environment.GetEnvironmentVariable("WORKBOOK_SITE") is null,
            "Whole lectures run with the tests of the rendered site, and WORKBOOK_SITE names none.");
        using var jupyter = new JupyterFolder();
        var notebook = Path.Combine(Exports.Root, "notebooks", $"{name}.ipynb");

        var (exitCode, executed, report) = await jupyter.PythonAsync(
            "nbconvert", "-m", "nbconvert", "--execute", "--to", "notebook", "--stdout", notebook);

        Assert.True(exitCode == 0, report);
        var cells = JsonNode.Parse(executed)!["cells"]!.AsArray().Where(cell => cell!["outputs"] is not null).ToList();
        Assert.Equal(Enumerable.Range(1, cells.Count), cells.Select(cell => (int)cell!["execution_count"]!));
        Assert.Contains("<svg class=", executed);
        Assert.DoesNotContain("\"application/vnd.workbook", executed);
    }
}
