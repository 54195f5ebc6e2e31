using System.Diagnostics;
using System.Text.Json.Nodes;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Pages;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>The program <c>workbook run</c>, started as a reader starts it.</summary>
[Slow]
public sealed class RunCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_notebook_whose_cells_succeed_is_printed_with_its_later_updates_and_exits_with_0()
    {
        var file = Write(
            "1 + 1",
            "Console.WriteLine(\"[red]not markup[/]\");",
            "var shown = display(1); display(2);",
            "shown.Update(3);");

        var (exitCode, output, _) = await RunAsync("run", file);

        Assert.Equal(0, exitCode);
        Assert.Matches(
            @"^✓ 1 \d+\.\d\d s  1 \+ 1\n    2\n✓ 2 \d+\.\d\d s  Console.*\n    \[red\]not markup\[/\]\n✓ 3 ", output);
        Assert.Contains("shown.Update(3);\n↻ 3 updated later\n    3\nodd", output);
        Assert.Matches(@"\nodd “name”: 4 cells, 0 failed, \d+\.\d\d s\n$", output);
    }

    [Fact]
    public async Task A_blocked_call_gives_its_sentences_once_and_the_kernel_also_gives_its_picture()
    {
        const string code = """
            #r "Workbook.dll"
            new Workbook.Raft.RaftCluster(servers: 3).Crash("s1").Crash("s2").RunUntilLeader()
            """;

        var (exitCode, output, _) = await RunAsync("run", Write(code));
        var outputs = (await Sketch.RunAsync(_folder.Path, code)).Cells[0].Outputs;

        Assert.Equal(1, exitCode);
        Assert.Equal(2, output.Split("s1 and s2 are down.").Length);
        Assert.Contains("s3 keeps sending", output);
        Assert.Contains("<svg", Assert.IsType<DisplayOutput>(outputs[0]).Data["text/html"]);
        Assert.IsType<ErrorOutput>(outputs[1]);
    }

    [Fact]
    public async Task A_notebook_is_found_by_its_name_and_shows_its_headings_and_charts_in_80_columns()
    {
        Cell[] cells =
        [
            Samples.Code("setup", "#r \"Workbook.dll\"\nusing Plotly.NET.CSharp;"),
            Samples.Text("## The *count*\n\n```sh\n# no heading\n```"),
            Samples.Code("bars", """Chart.Ranking([("[salt]", 900), ("rope", 300)])"""),
            Samples.Code("dip", "Chart.Line(Enumerable.Range(0, 500).Select(x => (x, x == 123 ? -7 : x)))"),
            Samples.Code("wide", """Workbook.Draw.Table.Of("Wide", [99], ("text", size => new string('a', size)))"""),
        ];
        _folder.Write("course.yml", "title: Mine");
        _folder.Write("week/count.ipynb", NotebookFile.Format(new Notebook("count.ipynb", cells)));

        var (exitCode, output, _) = await RunAsync("run", "week-count");

        Assert.Equal(0, exitCode);
        Assert.StartsWith("## The count\n✓ 2", output.TrimStart());
        Assert.Matches(@"\[salt\] +900 +█{60,66}\n +rope +300 +█{20,22}\n", output);
        Assert.Matches(@"\n +123 +-7\n", output);
        Assert.InRange(output.Split('\n').Length, 20, 40);
        Assert.All(output.Split('\n'), line => Assert.InRange(line.Length, 0, 80));
    }

    [Fact]
    public async Task Hints_and_solutions_are_printed_only_on_request()
    {
        Cell[] cells =
        [
            Samples.Code("setup", "#r \"Workbook.dll\"\nusing Workbook.Notebooks;"),
            Samples.Code("try", "// Try it.\nExerciseResult.NotYet(\"Too few.\")") with { Tags = [CellTag.Exercise] },
            Samples.Code("solved", "// Solution\n\"Three servers.\"") with { Tags = [CellTag.Solution] },
            Samples.Code("change", "Workbook.Mutants.Proposals.For(\"05-raft\")"),
        ];
        var file = _folder.Write("quiz.ipynb", NotebookFile.Format(new Notebook("quiz.ipynb", cells)));

        var (_, unasked, _) = await RunAsync("run", file);
        var (_, asked, _) = await RunAsync("run", file, "--hints", "--solutions");

        Assert.Contains("Not yet. Add --hints", unasked);
        Assert.DoesNotMatch("Too few|Three servers", unasked);
        Assert.Contains("Not yet. Too few.", asked);
        Assert.Contains("Three servers.", asked);
        Assert.Contains("Add --solutions for the answers.", unasked);
        Assert.DoesNotMatch(@"\d\. (Unsafe|Stuck|Safe)\.", unasked);
        Assert.Matches(@"\d\. (Unsafe|Stuck|Safe)\.", asked);
    }

    [Fact]
    public async Task The_notebooks_time_limit_holds_although_its_cells_have_none()
    {
        var (exitCode, output, _) = await RunAsync("run", Write("await Task.Delay(-1);"), "--notebook-timeout", "1");

        Assert.Equal(1, exitCode);
        Assert.Contains("--notebook-timeout", output);
    }

    [Fact]
    public async Task A_part_of_a_name_finds_its_notebook_unless_it_fits_several()
    {
        _folder.Write("course.yml", "title: Mine");
        _folder.Write("01-red-fox.ipynb", NotebookFile.Format(Sketch.Of(_folder.Path, "1")));
        _folder.Write("02-red-hen.ipynb", NotebookFile.Format(Sketch.Of(_folder.Path, "2")));

        Assert.Contains("01-red-fox: 1 cell, 0 failed", (await RunAsync("run", "Fox")).Output);
        Assert.EndsWith(": 01-red-fox, 02-red-hen.\n", (await RunAsync("run", "red-")).Errors);
    }

    [Fact]
    public async Task A_cell_that_fails_makes_the_exit_code_1()
    {
        var file = Write("throw new Exception(\"no\");", "1");

        var (exitCode, output, _) = await RunAsync("run", file, "--json");

        Assert.Equal(1, exitCode);
        var report = JsonNode.Parse(output)!;
        Assert.Equal(1, (int)report["failed"]!);
        Assert.Equal(["failed", "succeeded"], report["cells"]!.AsArray().Select(cell => (string)cell!["outcome"]!));
        Assert.Equal("no", (string)report["cells"]![0]!["outputs"]![0]!["message"]!);
    }

    [Fact]
    public async Task A_file_that_is_not_a_notebook_is_reported()
    {
        var (exitCode, output, error) = await RunAsync("run", _folder.Write("half.ipynb", "{ \"cells\": ["));

        Assert.Equal(2, exitCode);
        Assert.Equal("", output);
        Assert.Equal(
            $"{Path.Combine(_folder.Path, "half.ipynb")} is not JSON: it breaks at line 1, byte 13; repair that place in a text editor.\n",
            error);
    }

    [Theory]
    [InlineData("INT", 130)]
    [InlineData("KILL", 137)]
    public async Task When_the_program_is_interrupted_or_killed_its_notebook_ends_too(string signal, int exitCode)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Uses Unix signals.");
        var file = Write("Environment.ProcessId", "while (true) { }");
        using var program = CommandLine.Start(_folder.Path, "", "run", file);
        Assert.StartsWith("✓ 1", await program.StandardOutput.ReadLineAsync(), StringComparison.Ordinal);
        using var host = Process.GetProcessById(int.Parse((await program.StandardOutput.ReadLineAsync())!));

        CommandLine.Signal(program, signal);
        await program.WaitForExitAsync();
        await host.WaitForExitAsync();

        Assert.Equal(exitCode, program.ExitCode);
    }

    private string Write(params string[] sources) =>
        _folder.Write("odd “name”.ipynb", NotebookFile.Format(Sketch.Of(_folder.Path, sources)));

    private Task<(int ExitCode, string Output, string Errors)> RunAsync(params string[] arguments) =>
        CommandLine.RunAsync(_folder.Path, arguments);
}
