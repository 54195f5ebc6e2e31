using System.Threading.Channels;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Serving;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

/// <summary>An author's pages show today's results.</summary>
public sealed class DataFilesTests : IDisposable
{
    private readonly SmallRepository _workbook = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("course-").FullName;
    private readonly Channel<ServeNews> _news = Channel.CreateUnbounded<ServeNews>();

    public DataFilesTests()
    {
        Write("course.yml", "pages: [count]");
        Write("count.dib", "Count(\"books/*.txt\")");
    }

    public void Dispose()
    {
        _workbook.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("""Count($"{up}/shared/{name}")""")]
    [InlineData("""Process.Start("cat", arguments)""")]
    [InlineData("1 + 1")]
    public async Task An_authors_notebook_runs_in_every_full_render(string code)
    {
        Write("count.dib", code);
        await RenderAsync(_ => "Xyzzy");

        var result = await RenderAsync(_ => "Plugh");

        Assert.Contains("Plugh", File.ReadAllText(Path.Combine(result.Site, "count.html")));
    }

    [Fact]
    public async Task In_a_clone_only_our_unedited_lectures_are_cached()
    {
        foreach (var name in new[] { "01-ours", "02-edited", "mine" })
            _workbook.Add(name, (Pages.Samples.Code("a", "1"), Pages.Samples.Ran("a")));
        var list = Path.Combine(_workbook.Root, WorkbookFiles.ListFile);
        File.WriteAllLines(list, File.ReadAllLines(list).Where(line => !line.Contains("mine")));
        var edited = Path.Combine(_workbook.Root, "notebooks", "02-edited.ipynb");
        File.WriteAllText(edited, File.ReadAllText(edited).Replace("\"1\"", "\"Read(path)\""));
        await _workbook.RenderAsync();

        await _workbook.RenderAsync();

        Assert.Equal(["02-edited", "mine"], _workbook.Order.Skip(3));
    }

    [Fact]
    public async Task Only_runs_the_named_page_and_those_whose_code_has_changed()
    {
        Write("course.yml", "pages: [count, same, prose, code]");
        foreach (var name in new[] { "same", "prose", "code" }) Write($"{name}.dib", "#!markdown\nXyzzy\n#!csharp\n1");
        await RenderAsync(_ => "");
        Write("prose.dib", "#!markdown\nPlugh\n#!csharp\n1");
        Write("code.dib", "#!markdown\nPlugh\n#!csharp\n2");
        List<string> runs = [];
        string[] pages = ["same.html", "prose.html", "code.html"];

        var result = await RenderAsync(RunCell, "count");

        Assert.Equal(["count", "code"], runs);
        Assert.Equal(["same.html"], SiteBytes.FindFiles(result.Site, "Xyzzy").Intersect(pages));

        string RunCell(Notebook notebook)
        {
            runs.Add(notebook.Name);
            return "";
        }
    }

    [Fact]
    public async Task Only_runs_a_page_whose_script_has_changed()
    {
        Write("course.yml", "pages: [count, other]");
        Write("other.dib", "#load \"a.csx\"");
        File.SetLastWriteTimeUtc(Write("a.csx", "1"), DateTime.UnixEpoch);
        await RenderAsync(_ => "Xyzzy");
        Write("a.csx", "2");

        var result = await RenderAsync(_ => "Plugh", "count");

        Assert.Empty(SiteBytes.FindFiles(result.Site, "Xyzzy"));
    }

    [Fact, Slow]
    public async Task The_server_runs_a_notebook_whose_data_changed_while_it_was_unreadable()
    {
        Write("course.yml", "pages: [count, a.md]");
        Write("a.md", "# A");
        var runs = 0;
        await using var server = await ServeAsync(() => runs++);
        await SaveAsync("count.dib", "#!meta\n{\n#!csharp\n1");
        await SaveAsync("a.txt", "new");

        await SaveAsync("count.dib", "Count(\"books/*.txt\")");

        Assert.Equal(2, runs);

        Task SaveAsync(string file, string text)
        {
            File.Move(Write(".new", text), Path.Combine(_folder, file), overwrite: true);
            return ReadNewsAsync();
        }
    }

    [Fact]
    public async Task Only_never_brings_back_the_results_of_an_older_run()
    {
        Write("course.yml", "pages: [count, other]");
        Write("other.dib", "1");
        await RenderAsync(_ => "Xyzzy");
        Write("other.dib", "2");
        await RenderAsync(_ => "Plugh");
        Write("other.dib", "1");

        var result = await RenderAsync(_ => "Plugh", "count");

        Assert.Empty(SiteBytes.FindFiles(result.Site, "Xyzzy"));
    }

    [Fact]
    public async Task A_page_shows_what_a_chain_of_notebooks_has_just_written()
    {
        Write("course.yml", "pages: [a, b, count]");
        Write("b.dib", """Copy("first.txt", "second.txt")""");
        Write("count.dib", "File.ReadAllText(path)");
        var first = Write("first.txt", "none");
        var second = Write("second.txt", "none");

        foreach (var value in new[] { "Xyzzy", "Plughed", "Xyzzy", "Plughed" })
        {
            Write("a.dib", $"Write(\"first.txt\"); // {value}");
            var result = await RenderAsync(RunCell);

            Assert.Contains($"{value}!", File.ReadAllText(Path.Combine(result.Site, "count.html")));
        }

        string RunCell(Notebook notebook)
        {
            if (notebook.Name == "a") Write(first, notebook.Cells[0].Source);
            if (notebook.Name == "b") Write(second, File.ReadAllText(first));
            return File.ReadAllText(second) + "!";
        }
    }

    [Fact]
    public async Task No_notebook_runs_twice_because_of_its_own_file()
    {
        Write("course.yml", "pages: [a, b, count]");
        foreach (var name in "ab") Write($"{name}.dib", $"Write(\"{name}.txt\")");
        var runs = 0;

        await RenderAsync(notebook => Write($"{notebook.Name}.txt", $"{runs++}"));

        Assert.Equal(3, runs);
    }

    [Fact]
    public void Data_behind_a_link_counts_and_broken_links_do_no_harm()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Links need special rights.");
        Write(".store/a.txt", "one");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "books"), ".store");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "up"), "..");
        File.CreateSymbolicLink(Path.Combine(_folder, "circle"), "circle");
        File.CreateSymbolicLink(Path.Combine(_folder, "lost"), "nowhere");

        var files = DataFiles.Find(new Course(_folder, _workbook.Root));

        Assert.Contains(files, file => Path.GetFileName(file) == "a.txt");
    }

    [Fact, Slow]
    public async Task The_server_runs_nothing_for_a_notebooks_prose()
    {
        Write("count.dib", "#!markdown\nOld\n#!csharp\n1");
        var runs = 0;
        await using var server = await ServeAsync(() => runs++);

        File.Move(Write(".new", "#!markdown\nPlugh\n#!csharp\n1"), Path.Combine(_folder, "count.dib"), overwrite: true);

        var site = (await ReadNewsAsync()).Result!.Site;
        Assert.Contains("Plugh", File.ReadAllText(Path.Combine(site, "count.html")));
        Assert.Equal(1, runs);
    }

    [Theory, Slow]
    [InlineData("*.txt", "a.txt", 2)]
    [InlineData("*.txt", "a.md", 1)]
    [InlineData("*.md", "a.md", 2)]
    public async Task The_server_runs_a_notebook_for_data_and_not_for_prose(string pattern, string file, int expected)
    {
        Write("count.dib", $"Count(\"{pattern}\")");
        Write("course.yml", "pages: [count, a.md]");
        Write("a.md", "one");
        Write(file, "one");
        var runs = 0;
        await using var server = await ServeAsync(() => runs++);

        File.Move(Write(".new", "another"), Path.Combine(_folder, file), overwrite: true);

        Assert.Null((await ReadNewsAsync()).Notice);
        Assert.Equal(expected, runs);
    }

    [Theory, Slow]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_cell_that_writes_a_file_does_not_run_forever(bool differsEachTime)
    {
        var runs = 0;
        await using var server = await ServeAsync(() =>
        {
            runs++;
            Write("log.txt", differsEachTime ? $"{runs}" : "same");
        });

        var last = await ReadNewsAsync();
        if (differsEachTime) last = await ReadNewsAsync();
        // This render runs no cell, unless another was still due.
        File.Move(Write(".new", "1"), Path.Combine(_folder, "unlisted.dib"));
        await ReadNewsAsync();

        Assert.Equal(differsEachTime ? 3 : 2, runs);
        Assert.Equal(differsEachTime, last.Notice is not null);
    }

    [Theory]
    [InlineData("""Regex.Replace(text, @"\s*", "")""")]
    [InlineData("#if false\n#!import secret.cs\n#endif")]
    public void A_regular_expression_and_inactive_code_name_no_file(string code)
    {
        Write("secret.cs", "// The answers.");
        var notebook = Write("count.dib", code);

        var named = new NamedFiles(new NotebookText(notebook, new Course(_folder, _workbook.Root)).Read());

        Assert.Empty(named.Paths.Concat(named.Scripts));
    }

    [Fact]
    public async Task A_page_that_a_cell_writes_again_with_the_same_text_is_no_change()
    {
        var report = Write("report.md", "# Report");
        var watched = new WatchedFiles(new Course(_folder, _workbook.Root), TimeSpan.FromMilliseconds(1));
        watched.Start();

        File.SetLastWriteTimeUtc(report, File.GetLastWriteTimeUtc(report).AddMinutes(1));
        var notes = Write("notes.md", "# Notes");
        var changes = await watched.WaitForChangesAsync(TestContext.Current.CancellationToken);

        Assert.Equal([notes], changes.Files);
    }

    private Task<RenderResult> RenderAsync(Func<Notebook, string> runCell, params string[] only) => new SiteRenderer(
        new() { Root = _folder, Home = _workbook.Root, Scripts = _workbook.Scripts, Jobs = 4, Only = only },
        (notebook, _, _, _) =>
        {
            var cell = Pages.Samples.Ran(notebook.Cells[^1].Id, new StreamOutput(false, runCell(notebook)));
            return Task.FromResult(new NotebookRun([cell], TimeSpan.Zero));
        }).RenderAsync();

    private async Task<SiteServer> ServeAsync(Action runCell)
    {
        var render = new RenderOptions { Root = _folder, Home = _workbook.Root, Scripts = _workbook.Scripts };
        var server = new SiteServer(
            new() { Render = render, Port = 0, QuietPeriod = TimeSpan.FromMilliseconds(50) },
            (notebook, _, _, _) =>
            {
                if (notebook.Name == "count") runCell();
                return Task.FromResult(new NotebookRun([], TimeSpan.Zero));
            },
            news => _news.Writer.TryWrite(news));
        await server.StartAsync();
        await ReadNewsAsync();
        return server;
    }

    /// <summary>Only a server that is stuck takes so long.</summary>
    private Task<ServeNews> ReadNewsAsync() => _news.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(2));

    private string Write(string path, string text) => _workbook.Write(Path.Combine(_folder, path), text);
}
