using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Tests.Jupyter;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Advice appears only where its cause is, and following it helps.</summary>
[Slow]
public sealed class AdviceTests : IDisposable
{
    private const string Library = "#r \"Workbook.dll\"";
    private const string Charts = $"{Library}\nusing Plotly.NET.CSharp;\nint[] x = [1];\nList<double> y = [2];";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_chart_that_lacks_its_type_arguments_is_told_those_that_compile()
    {
        string[] calls =
        [
            "Chart.Line(x, y, ShowMarkers: true)",
            "Chart.Line(y: [\"a\"], x: y.Select(value => value / 2), ShowMarkers: true)",
            "Chart.Pie(x, Labels: new[] { \"a\" })",
            "Chart.Line(x, y).WithXAxisStyle(TitleText: \"day\")",
        ];

        var errors = await RunAsync(Charts, calls);
        var corrected = await RunAsync(Charts, [.. calls.Zip(errors, FollowAdvice)]);

        Assert.All(errors, cell => Assert.DoesNotContain("version 5", cell.Error().Message));
        Assert.All(corrected, cell => Assert.True(cell.Outcome == CellOutcome.Succeeded, cell.Text()));

        static string FollowAdvice(string call, CellRun cell)
        {
            var advice = Regex.Match(cell.Text(), @"write ((\w+)<.+>)\(").Groups;
            return call.Replace($".{advice[2]}(", $".{advice[1]}(", StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task An_ordinary_mistake_in_a_chart_blames_no_version()
    {
        var cells = await RunAsync(
            Charts,
            "Chart.Lin(x, y)",
            "Chart.Line(x)",
            "Chart.Line(1, 2)",
            "Chart.Line(x, y, ShowMarker: true)",
            "Chart.Line<int, double, string>(x, y, ShowMarkers: \"yes\")",
            "Chart.Line(x, y).WithTitel(\"a\")",
            "Chart.Column(new Dictionary<string, int>())",
            "Plotly.NET.Color.fromHex()",
            "ChartMap.Count");

        Assert.All(cells.Select(cell => cell.Error().Message), message =>
        {
            Assert.DoesNotMatch("version 5|write ", message);
            Assert.InRange(message.Length, 1, 500);
        });
    }

    [Fact]
    public async Task A_name_of_the_reader_is_not_taken_for_that_of_another_program()
    {
        var cells = await RunAsync(
            $"{Library}\nusing XPlot.Plotly;\nclass Graph {{ public static void Line(int from) {{ }} }}",
            "new Graph.Bar()",
            "Graph.Line(\"a\")",
            "Kernel.CreateBuilder()",
            "new Kernel()",
            "CSS.Length");

        Assert.All(cells, cell => Assert.DoesNotMatch("XPlot 4|Interactive", cell.Error().Message));
    }

    [Fact]
    public async Task A_using_line_is_suggested_only_for_a_type_that_fits()
    {
        string[] others = ["Path + 1", "File(\"a\")", "Path.Hops", "new Stopwatch(1, 2)", "Regex<int> pattern;"];
        string[] fitting = ["Path.GetTempPath()", "new Stopwatch()", "List<Regex> all;", "new object() is FileInfo"];

        var cells = await RunAsync("", [.. others, .. fitting]);

        Assert.All(cells.Take(others.Length), cell => Assert.DoesNotContain("`using", cell.Error().Message));
        Assert.All(cells.Skip(others.Length), cell => Assert.Contains("`using System.", cell.Error().Message));
    }

    [Fact]
    public async Task A_class_that_has_failed_to_compile_lacks_no_using_line()
    {
        var cells = await RunAsync("class Stopwatch { int Broken => \"text\"; }", "new Stopwatch()");

        Assert.DoesNotContain("`using", cells[0].Error().Message);
    }

    [Fact]
    public async Task A_using_line_that_a_failed_cell_has_is_not_called_missing()
    {
        var cells = await RunAsync("using System.IO;\nnew[] { 1 }.Summ()", "Path.GetTempPath()", "new Stopwatch()");

        Assert.DoesNotContain("`using", cells[0].Error().Message);
        Assert.Contains("`using System.Diagnostics;`", cells[1].Error().Message);
    }

    [Theory]
    [InlineData(Library)]
    [InlineData("#r \"nuget: Plotly.NET.CSharp\"")]
    [InlineData("#load \"shared.csx\"")]
    public async Task A_directive_below_other_code_is_told_to_move_up(string line)
    {
        _folder.Write("shared.csx", "var shared = 1;");

        var cells = await RunAsync("", $"using System.Linq;\n{line}", $"{line}\nusing System.Linq;");

        Assert.Contains("to the top", cells[0].Error().Message);
        Assert.Equal(CellOutcome.Succeeded, cells[1].Outcome);
    }

    [Fact]
    public async Task A_reference_that_fails_is_told_its_own_cause()
    {
        _folder.Write("shared.csx", "#r \"nuget: Some.Package\"");

        var cells = await RunAsync("", "#load \"shared.csx\"", "#r \"Some.Package\"");

        Assert.DoesNotContain("page", cells[0].Error().Message);
        Assert.DoesNotContain("build", cells[1].Error().Message);
    }

    [Fact]
    public async Task An_array_that_is_too_long_for_NET_does_not_ask_for_more_memory()
    {
        var cells = await RunAsync("", "new byte[int.MaxValue].Length");

        Assert.DoesNotContain(CellErrors.MemoryAdvice, cells[0].Error().Message);
    }

    [Fact]
    public async Task An_editor_blames_the_cells_above_only_if_they_can_be_the_cause()
    {
        await using var notebook = new OpenNotebook();

        Assert.True(await HasHintAsync("cluster.Crash(leader)"));
        Assert.True(await HasHintAsync("new RaftCluster(3)"));
        await notebook.ShowAsync("var term = 1;");
        Assert.False(await HasHintAsync("tern"));
        await notebook.ShowAsync(OpenNotebook.Setup);
        Assert.False(await HasHintAsync("new GfsCluster()"));

        async Task<bool> HasHintAsync(string code) => (string?)(await notebook.RunAsync(code))["ename"] == "Hint";
    }

    /// <summary>Runs a first cell, and returns the results of those after it.</summary>
    private async Task<IReadOnlyList<CellRun>> RunAsync(string first, params string[] sources)
    {
        var options = new RunOptions { CellTimeout = TimeSpan.FromMinutes(5) };
        return [.. (await Sketch.RunAsync(_folder.Path, options, [first, .. sources])).Cells.Skip(1)];
    }
}
