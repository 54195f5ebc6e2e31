using System.Diagnostics;
using System.Net;
using System.Text.RegularExpressions;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>
/// Files and folders that are not as they should be: each has its sentence, and nothing that is
/// published is lost.
/// </summary>
public sealed partial class SiteFaultsTests : IDisposable
{
    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Notebooks_with_odd_names_have_pages_that_links_reach()
    {
        string[] names =
        [
            "a b",
            "up..",
            "c#",
            "100%",
            "%41",
            "q\"uote's",
            "<script>",
            "a&b",
            "caf\u00e9",
            "cafe\u0301",
            "\u96ea\ud83c\udfb2",
            "semi;colon?",
            new string('l', 249),
        ];
        names = [.. names.Where(name => name.IndexOfAny(Path.GetInvalidFileNameChars()) < 0)];
        foreach (var name in names)
            _repository.Add(name, (Text($"# Called {Array.IndexOf(names, name)}"), null), (Code("a", "1"), Ran("a")));
        var links = string.Join('\n', names.Select(name => $"[to it](./{Uri.EscapeDataString(name)}.ipynb)"));
        _repository.Add(names[0], (Text($"# Called 0\n\n{links}"), null), (Code("a", "1"), Ran("a")));
        // An entry that is only named like a notebook is not one.
        Directory.CreateDirectory(Path.Combine(_repository.Root, "notebooks", "folder.ipynb"));

        var result = await _repository.RenderAsync();

        Assert.Equal($"{names.Length} notebooks, {names.Length} cells, 0 failed", result.Summary);
        Assert.All(names, name => Assert.Contains(
            $"<a href=\"{Uri.EscapeDataString(name)}.html\">to it</a>", _repository.ReadSite(names[0] + ".html")));
        var targets = Links().Matches(_repository.ReadSite("index.html"))
            .Select(match => Uri.UnescapeDataString(WebUtility.HtmlDecode(match.Groups[1].Value).Split('#')[0]))
            .ToHashSet(StringComparer.Ordinal);
        Assert.All(names, name => Assert.Contains(name + ".html", targets.Select(target => Path.GetFileName(target))));
        Assert.All(names, name => Assert.Contains(
            $"Called {Array.IndexOf(names, name)}", _repository.ReadSite(name + ".html")));
        Assert.All(names, name => Assert.Contains(name + ".ipynb", Links().Matches(_repository.ReadSite(name + ".html"))
            .Select(match => Uri.UnescapeDataString(WebUtility.HtmlDecode(match.Groups[1].Value)))));
    }

    [Fact, Slow]
    public async Task Links_that_lead_nowhere_or_in_circles_are_failures_of_their_own()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Makes symbolic links.");
        _repository.Add("01-one", (Text("# One"), null), (Code("a", "1"), Ran("a")));
        File.CreateSymbolicLink(InNotebooks("02-circle.ipynb"), InNotebooks("02-circle.ipynb"));
        File.CreateSymbolicLink(InNotebooks("03-nowhere.ipynb"), "/no/such/file");
        Directory.CreateSymbolicLink(
            Path.Combine(_repository.Root, "data", "again"), Path.Combine(_repository.Root, "data"));

        var result = await _repository.RenderAsync();

        Assert.Equal("3 notebooks, 1 cell, 2 failed", result.Summary);
        Assert.Equal(
            "notebooks/02-circle.ipynb can't be read: Too many levels of symbolic links in 'notebooks/02-circle.ipynb'.",
            Assert.Single(result.Notebooks[1].Failures));
        Assert.Equal("notebooks/03-nowhere.ipynb does not exist.", Assert.Single(result.Notebooks[2].Failures));
        Assert.Contains("does not exist.", _repository.ReadSite("03-nowhere.html"));
    }

    [Fact, Slow]
    public async Task A_file_with_nothing_in_it_is_a_failure_and_a_pipe_holds_nobody_up()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Makes a pipe and a symbolic link.");
        _repository.Add("01-one", (Text("# One"), null), (Code("a", "1"), Ran("a")));
        File.WriteAllText(InNotebooks("02-empty.ipynb"), "");
        using (var made = Process.Start("mkfifo", [InNotebooks("03-pipe.ipynb")]))
            await made.WaitForExitAsync(TestContext.Current.CancellationToken);
        File.CreateSymbolicLink(InNotebooks("04-device.ipynb"), "/dev/zero");

        var result = await _repository.RenderAsync();

        Assert.Equal("4 notebooks, 1 cell, 3 failed", result.Summary);
        Assert.Equal(
            new[] { "02-empty", "03-pipe", "04-device" }
                .Select(name => $"notebooks/{name}.ipynb is empty; write a notebook there, or delete it."),
            result.Notebooks.Skip(1).Select(notebook => Assert.Single(notebook.Failures)));
    }

    [Fact]
    public async Task A_huge_notebook_is_neither_read_nor_published()
    {
        _repository.Add("01-one", (Text("# One"), null), (Code("a", "1"), Ran("a")));
        using (var huge = File.Create(InNotebooks("02-huge.ipynb"))) huge.SetLength(200L << 20);

        var result = await _repository.RenderAsync();

        Assert.Equal(
            "notebooks/02-huge.ipynb has 200 MiB; clear its outputs, a notebook may have 64 MiB.",
            Assert.Single(result.Notebooks[1].Failures).Replace('\\', '/'));
        Assert.False(File.Exists(Path.Combine(_repository.Site, "02-huge.ipynb")));
        Assert.Contains("has 200 MiB", _repository.ReadSite("02-huge.html"));
    }

    [Fact, Slow]
    public async Task A_link_to_a_huge_notebook_is_as_large_as_what_it_leads_to()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Makes a symbolic link.");
        var elsewhere = Path.Combine(_repository.Root, "huge.ipynb");
        using (var huge = File.Create(elsewhere)) huge.SetLength(200L << 20);
        _repository.Add("01-one", (Text("# One"), null), (Code("a", "1"), Ran("a")));
        File.CreateSymbolicLink(InNotebooks("02-link.ipynb"), elsewhere);

        var result = await _repository.RenderAsync();

        Assert.StartsWith("notebooks/02-link.ipynb has 200 MiB", Assert.Single(result.Notebooks[1].Failures));
    }

    [Fact]
    public async Task Cells_that_delete_the_notebooks_and_the_old_site_do_no_harm_to_the_new_one()
    {
        _repository.Add("01-one", (Text("# One"), null), (Code("a", "1"), Ran("a")));
        await _repository.RenderAsync();
        _repository.Add("02-vandal", (Text("# Vandal"), null), (Code("b", "2"), Ran("b")));
        _repository.Gate = _ =>
        {
            Directory.Delete(Path.Combine(_repository.Root, "notebooks"), recursive: true);
            Directory.Delete(_repository.Site, recursive: true);
            return Task.CompletedTask;
        };

        var result = await _repository.RenderAsync();

        Assert.Equal("2 notebooks, 2 cells, 0 failed", result.Summary);
        Assert.Contains(">One <", _repository.ReadSite("01-one.html"));
        Assert.Contains(">Vandal <", _repository.ReadSite("02-vandal.html"));
        Assert.Equal(2, Directory.GetFiles(_repository.Site, "*.ipynb").Length);
    }

    [Fact]
    public async Task A_notebook_that_is_saved_while_it_is_read_is_run_again()
    {
        _repository.Add("01-one", (Text("# One"), null), (Code("a", "1"), Ran("a")));
        await _repository.RenderAsync();
        _repository.Gate = _ =>
        {
            _repository.Add("01-one", (Text("# Saved again"), null), (Code("a", "2"), Ran("a")));
            return Task.CompletedTask;
        };
        await _repository.RenderAsync(options => options with { IgnoresCache = true });
        _repository.Gate = _ => Task.CompletedTask;

        await _repository.RenderAsync();

        Assert.Equal(3, _repository.Started);
        Assert.Contains(">Saved again <", _repository.ReadSite("01-one.html"));
    }

    [Fact]
    public async Task A_notebook_that_is_saved_before_its_turn_is_shown_and_offered_as_it_was()
    {
        string[] names = ["01-one", "02-two"];
        void Save(string text)
        {
            foreach (var name in names) _repository.Add(name, (Text($"# {text}"), null), (Code("a", "1"), Ran("a")));
        }

        Save("Before");
        _repository.Gate = _ =>
        {
            Save("After");
            return Task.CompletedTask;
        };

        await _repository.RenderAsync(options => options with { Jobs = 1 });

        Assert.All(names, name => Assert.Contains(">Before <", _repository.ReadSite(name + ".html")));
        Assert.All(names, name => Assert.Contains("# Before", _repository.ReadSite(name + ".ipynb")));
    }

    /// <summary>The place of one of our lectures, where the test then puts something else.</summary>
    private string InNotebooks(string name)
    {
        var file = _repository.Write($"notebooks/{name}", "");
        File.Delete(file);
        return file;
    }

    [GeneratedRegex("href=\"([^\"]*)\"")]
    private static partial Regex Links();
}
