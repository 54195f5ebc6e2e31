using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Standalone;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Standalone;

/// <summary>Where <c>workbook render FILE</c> writes, and what it never replaces.</summary>
public sealed class PageFileTests : IDisposable
{
    private readonly NotebookFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("a/x.dib")]
    [InlineData("b/x.ipynb")]
    public async Task Another_notebook_of_the_same_name_is_refused_before_it_runs(string other)
    {
        var page = (await RenderIntoAsync(_folder.Write("a/x.ipynb", Text("Plugh")), "out")).Page;
        var file = other.EndsWith(".dib", StringComparison.Ordinal)
            ? _folder.Write(other, "#!csharp\n1")
            : _folder.Write(other, Text("Other"));

        await Assert.ThrowsAsync<CommandException>(() => RenderIntoAsync(file, "out"));

        Assert.Single(_folder.Runs);
        Assert.Contains("Plugh", File.ReadAllText(page));
    }

    [Theory]
    [InlineData("out/x.html")]
    [InlineData("out/x.html/index.html")]
    [InlineData("out")]
    [InlineData($"out/{SiteFolder.Marker}")]
    public async Task Other_files_and_sites_are_never_touched(string obstacle)
    {
        _folder.Write(obstacle, "Plugh");

        await Assert.ThrowsAsync<CommandException>(() => RenderIntoAsync(_folder.Write("x.md", "# X"), "out"));

        Assert.Empty(_folder.Runs);
        Assert.Equal("Plugh", File.ReadAllText(_folder.PathOf(obstacle)));
    }

    [Fact]
    public async Task An_edited_page_is_set_aside()
    {
        var file = _folder.Write("x.md", "# Plugh");
        var page = (await _folder.RenderAsync(file)).Page;
        File.WriteAllText(page, File.ReadAllText(page).Replace("Plugh", "Plover"));

        await _folder.RenderAsync(file);

        Assert.Single(_folder.SetAsideReports);
        Assert.Contains("Plugh", File.ReadAllText(page));
        Assert.Contains("Plover", File.ReadAllText(_folder.PathOf($"{SetAsideFolder.Name}/1/x.html")));
    }

    [Theory]
    [InlineData("notes")]
    [InlineData("pages")]
    [InlineData("pages/report.html")]
    public async Task A_page_is_renewed_after_it_has_moved_with_its_notebook(string output)
    {
        await RenderIntoAsync(_folder.Write("old/notes/x.md", "# X"), $"old/{output}");
        Directory.Move(_folder.PathOf("old"), _folder.PathOf("new"));

        var result = await RenderIntoAsync(_folder.Write("new/notes/x.md", "# Plugh"), $"new/{output}");

        Assert.Equal([result.Page], Directory.GetFiles(_folder.Root, "*.html", SearchOption.AllDirectories));
        Assert.Equal(Path.HasExtension(output) ? "report.html" : "x.html", Path.GetFileName(result.Page));
        Assert.Contains("Plugh", File.ReadAllText(result.Page));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_a_strict_render_keeps_the_old_page_after_a_failure(bool isStrict)
    {
        var file = _folder.Write("x.ipynb", Code("a", "1"));
        await _folder.RenderAsync(file);
        _folder.Fail("a", "Plugh");

        var result = await _folder.RenderAsync(file, options => options with { IsStrict = isStrict });

        Assert.Equal((1, isStrict), (result.Failed, result.KeptOldPage));
        Assert.Equal(!isStrict, File.ReadAllText(result.Page).Contains("Plugh"));
    }

    [Fact, Slow]
    public async Task A_strict_render_does_not_call_a_warning_a_failure()
    {
        _folder.Write("x.md", "![picture](missing.png)");

        var (exitCode, output, _) = await Running.CommandLine.RunAsync(_folder.Root, "render", "x.md", "--strict");

        Assert.Equal(1, exitCode);
        Assert.EndsWith("1 notebook, 0 cells, 0 failed; --strict fails on 1 warning", output.TrimEnd());
    }

    [Theory]
    [InlineData("broken.ipynb", "{")]
    [InlineData("empty.dib", "")]
    [InlineData("notes.txt", "words")]
    [InlineData("draft.md", "---\ndraft: true\n---\n# Exam")]
    public async Task A_file_that_cannot_become_a_page_is_refused_before_anything_is_written(string name, string text)
    {
        var file = _folder.Write(name, text);

        var error = await Assert.ThrowsAsync<CommandException>(() => RenderIntoAsync(file, "out"));

        Assert.Contains(name, error.Message);
        Assert.Equal([file], Directory.GetFileSystemEntries(_folder.Root));
    }

    [Fact, Slow]
    public async Task The_command_goes_on_after_a_bad_file_and_reads_data_by_a_relative_path()
    {
        _folder.Write("data/words.txt", "Plugh");
        _folder.Write("notes/broken.ipynb", "{");
        _folder.Write("notes/my notes.dib", "#!csharp\nSystem.IO.File.ReadAllText(\"../data/words.txt\")");

        var (exitCode, output, errors) =
            await CommandLine.RunAsync(_folder.Root, "render", "notes/broken.ipynb", "notes/my notes.dib");

        Assert.Equal(2, exitCode);
        Assert.Contains("broken.ipynb", Assert.Single(errors.Trim().Split('\n')));
        var page = Assert.Single(output.Split('\n'), line => line.Contains(".html")).Trim();
        Assert.Contains("Plugh", File.ReadAllText(page));

        File.Delete(_folder.PathOf("data/words.txt"));
        Assert.Equal(1, (await CommandLine.RunAsync(_folder.Root, "render", "notes/my notes.dib")).ExitCode);
        Assert.DoesNotContain("Plugh", File.ReadAllText(page));
    }

    [Theory, Slow]
    [InlineData("`workbook render mine.md`", "render", "--only", "mine.md")]
    [InlineData("`workbook render mine.md`", "serve", "mine.md")]
    [InlineData("folder", "serve", ".", "mine.md")]
    [InlineData("`workbook render FILE", "render", "mine")]
    [InlineData("--only", "render", "mine.md", "--only", "mine")]
    [InlineData("--url", "render", "mine.md", "--url", "https://example.org")]
    [InlineData("folder", "render", "mine.md", ".")]
    [InlineData("--output", "render", "mine.md", "listed.md", "--output", "both.html")]
    [InlineData("course.yml", "render", "--solutions")]
    [InlineData("--strict", "render", "--only", "listed", "--strict")]
    [InlineData(".ipynb", "render", "course.yml")]
    public async Task A_wrong_command_gets_one_sentence_that_leads_to_the_right_one(
        string advice, params string[] arguments)
    {
        _folder.Write("course.yml", "pages: [listed.md]");
        _folder.Write("listed.md", "# Listed");
        _folder.Write("mine.md", "# Mine");

        var (exitCode, _, errors) = await CommandLine.RunAsync(_folder.Root, arguments);

        Assert.Equal(2, exitCode);
        Assert.Contains(advice, Assert.Single(errors.Trim().Split('\n')));
    }

    private Task<StandaloneResult> RenderIntoAsync(string file, string output) =>
        _folder.RenderAsync(file, options => options with { Output = _folder.PathOf(output) });
}
