using Workbook.Site.Notebooks;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Exporting;

/// <summary>
/// The program <c>workbook export</c>, and once the program that it writes, run as a reader runs
/// it.
/// </summary>
public sealed class ExportCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly string _notebook;

    public ExportCommandTests() =>
        _notebook = Write("n", "Console.WriteLine(\"it runs\");", "Workbook.Draw.Gallery.Html(\"<p>a picture</p>\")");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Only_force_overwrites_a_different_file_and_dotnet_runs_what_is_written()
    {
        var target = _folder.Write("n.cs", "// my own");

        var refused = await ExportAsync(_notebook);
        Assert.Equal(2, refused.ExitCode);
        Assert.Contains(
            "n.cs already exists with different contents; choose another name with --output, "
                + "or overwrite it with --force.",
            refused.Errors);
        Assert.Equal("// my own", File.ReadAllText(target));

        Assert.Equal((0, "dotnet run n.cs\n", ""), await ExportAsync(_notebook, "--force"));
        Assert.Equal((0, "dotnet run n.cs\n", ""), await ExportAsync(_notebook, "-o", _folder.Path));

        var (exitCode, lines, complaints) =
            await Programs.DotNetAsync(_folder.Path, "run", "n.cs", "--", "--no-browser");

        Assert.True(exitCode == 0, lines + complaints);
        Assert.StartsWith("it runs\n(HTML, on the page)\n1 picture: ", lines);
        var page = lines.Split('\n')[2]["1 picture: ".Length..^" (open it in a browser)".Length];
        Assert.Contains("<p>a picture</p>", File.ReadAllText(page));
        Directory.Delete(Path.GetDirectoryName(page)!, recursive: true);
    }

    [Theory]
    [InlineData("nowhere.ipynb", "does not exist.")]
    [InlineData("broken.ipynb", "is not JSON")]
    public async Task A_notebook_that_cannot_be_read_is_reported_in_one_sentence(string name, string sentence)
    {
        _folder.Write("broken.ipynb", "{");

        var (exitCode, output, errors) = await ExportAsync(name);

        Assert.Equal((2, ""), (exitCode, output));
        Assert.Contains(sentence, Assert.Single(errors.Trim().Split('\n')));
    }

    [Theory]
    [InlineData(CellKind.Code, "List<", "int")]
    [InlineData(CellKind.Markdown, ">", " x")]
    public async Task Too_deep_nesting_is_reported_in_one_sentence(CellKind kind, string open, string end)
    {
        Wine.SkipStackOverflow();
        var deep = new Cell("deep", kind, string.Concat(Enumerable.Repeat(open, 50_000)) + end, []);
        var file = _folder.Write(
            "deep.ipynb", NotebookFile.Format(Sketch.Of(_folder.Path, "1") with { Cells = [deep] }));

        var (exitCode, output, errors) = await ExportAsync(file);

        Assert.Equal(
            (2, "", "deep.ipynb can't be exported: something in it is nested too deep.\n"), (exitCode, output, errors));
    }

    [Fact]
    public async Task A_program_that_does_not_compile_is_written_but_the_command_fails()
    {
        var (exitCode, output, errors) = await ExportAsync(Write("hides", "enum System { Gfs, Raft }"));

        Assert.Equal((1, ""), (exitCode, output));
        Assert.Contains("the program is written, but", errors);
        Assert.Contains("enum System", File.ReadAllText(Path.Combine(_folder.Path, "hides.cs")));
    }

    [Fact]
    public async Task A_program_must_end_in_cs() =>
        Assert.Contains(
            "does not end in .cs", (await ExportAsync(_notebook, "-o", Path.Combine(_folder.Path, "n.txt"))).Errors);

    private string Write(string name, params string[] sources)
    {
        var cells = Sketch.Of(_folder.Path, [$"#r \"{Exports.Library}\"\nusing System.IO;", .. sources]);
        return _folder.Write($"{name}.ipynb", NotebookFile.Format(cells));
    }

    private Task<(int ExitCode, string Output, string Errors)> ExportAsync(params string[] arguments) =>
        CommandLine.RunAsync(_folder.Path, ["export", .. arguments]);
}
