using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A first notebook is told what it lacks, and nothing that is untrue.</summary>
[Slow]
public sealed class MissingLibraryTests : IDisposable
{
    private const string Line = "#r \"Workbook.dll\"";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_kind_of_name_from_the_library_asks_for_the_line()
    {
        _folder.Write("charts.csx", "using XPlot.Plotly;");

        var run = await RunAsync(
            "using Plotly.NET.CSharp;\nChart.Column([3, 1], [\"salt\", \"rope\"])",
            "using Workbook.Raft;",
            "using static NBitcoin.Money;",
            "Newtonsoft.Json.JsonConvert.SerializeObject(1)",
            "global::Nethereum.Util.Sha3Keccack hash;",
            "new RaftCluster(servers: 3, seed: 1)",
            "5.Milliseconds()",
            "new byte[1].ToHexCompact()",
            "#load \"charts.csx\"");

        Assert.All(run.Cells, cell => Assert.Contains(Line, cell.Reason));
    }

    [Fact]
    public async Task Other_mistakes_do_not_ask_for_the_line()
    {
        var run = await RunAsync(
            "misspelled + 1",
            "using XPlot.GoogleCharts;",
            "Regex.IsMatch(\"a\", \"a\")",
            "class Simulation { int Broken => \"text\"; }",
            "new Simulation()",
            $"{Line}\nusing Workbook.Sim;\nint broken = \"text\";",
            "using Workbook.Sim;",
            $"{Line}\nusing Workbook.Rafft;",
            Line,
            "new RaftCluster(servers: 3, seed: 1)");

        Assert.All(run.Cells, cell => Assert.DoesNotContain(Line, cell.Text()));
        Assert.Contains("cell 6", run.Cells[6].Reason);
        Assert.Contains("using Workbook.Raft;", run.Cells[^1].Reason);
    }

    [Fact]
    public async Task The_older_API_of_XPlot_gets_advice_that_works()
    {
        var run = await RunAsync(
            "#r \"nuget: XPlot.Plotly, 3.0.1\"\nusing XPlot.Plotly;",
            "Chart.Plot(new Graph.Bar { x = new[] { 1 }, y = new[] { 3 } })",
            "new XPlot.Plotly.Graph.Scatter()",
            "using static XPlot.Plotly.Graph;",
            "new List<Graph.Scattergl>()",
            "Graph.Connect(1, 2)",
            "Chart.Plot(new Bar { x = new[] { 1 }, y = new[] { 3 } })");

        Assert.All(run.Cells.Take(1..5), cell => Assert.Contains("XPlot 4", cell.Reason));
        Assert.DoesNotContain("XPlot 4", run.Cells[5].Text());
        Assert.Equal(CellOutcome.Succeeded, run.Cells[6].Outcome);
    }

    [Fact]
    public void A_page_can_run_a_line_for_any_package_of_the_library()
    {
        // A cell process takes Microsoft's packages from ASP.NET, and not from the library.
        var packages = LibraryFiles.WithDependencies(Repository.Library).Select(Path.GetFileNameWithoutExtension)
            .Where(name => !name!.StartsWith("Microsoft.", StringComparison.Ordinal))
            .Append("plotly.net.interactive");

        Assert.All(packages, name => Assert.True(CanRunInPage($"#r \"nuget:{name}, 1.0\"")));
        Assert.False(CanRunInPage("#r \"nuget: Plotly.NET\"\n#r \"nuget: Plotly.NET.ImageExport\""));

        static bool CanRunInPage(string lines) =>
            new CellPlan([$"{lines}\nvar ships = 3;", "ships"]).CanRunInPage(1, runsAllCells: true);
    }

    private Task<NotebookRun> RunAsync(params string[] sources) =>
        Sketch.RunAsync(_folder.Path, new RunOptions { CellTimeout = TimeSpan.FromMinutes(5) }, sources);
}
