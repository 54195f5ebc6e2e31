using System.Threading.Channels;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Serving;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

/// <summary>An instructor's notebook runs again when its data changes.</summary>
public sealed class DataFilesTests : IDisposable
{
    private readonly SmallRepository _workbook = new();
    private readonly string _folder = Directory.CreateTempSubdirectory("course-").FullName;
    private readonly Channel<ServeNews> _news = Channel.CreateUnbounded<ServeNews>();

    public DataFilesTests() => Write("count.dib", "Count(\"books/*.txt\")");

    public void Dispose()
    {
        _workbook.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("books/a.txt", true)]
    [InlineData("_inputs/a.csv", true)]
    [InlineData("grades/all.csv", true)]
    [InlineData("data/pictures/a.png", true)]
    [InlineData("notes.md", false)]
    [InlineData("notes.md~", false)]
    [InlineData("other.ipynb", false)]
    [InlineData("course.yml", false)]
    [InlineData(".output/log.txt", false)]
    public void Only_data_changes_the_key(string path, bool isData)
    {
        Write(path, "one");
        var before = GetKey();

        Write(path, "two");

        Assert.Equal(isData, before != GetKey());
    }

    [Fact]
    public void Markdown_in_a_folder_that_a_cell_lists_is_data()
    {
        Write("count.dib", "Directory.GetFiles(\"notes\")");
        Write("notes/a.md", "one");
        var before = GetKey();

        Write("notes/a.md", "two");

        Assert.NotEqual(before, GetKey());
    }

    [Theory]
    [InlineData("""Count("OUTSIDE")""", 2)]
    [InlineData("""Count("OUTSIDE/**/*.txt")""", 2)]
    [InlineData("""Count($"OUTSIDE/part{n}")""", 2)]
    [InlineData("""Count("../" + name)""", 2)]
    [InlineData("""XDocument.Load($".settings{n}.xml")""", 2)]
    [InlineData("""Count(name + ".txt")""", 2)]
    [InlineData("""Count(Path.Combine(up, name))""", 2)]
    [InlineData("""Count(Environment.GetEnvironmentVariable("BOOK"))""", 2)]
    [InlineData("System.IO.File.ReadAllText(path)", 2)]
    [InlineData("paths.Select(File.ReadAllText)", 2)]
    [InlineData("StreamReader reader = new(path);", 2)]
    [InlineData("""File.ReadAllText("OUTSIDE/Workbook.sln")""", 1)]
    [InlineData("""Create("/no-such-znode", "/", $"{a}/{b}.", line.File)""", 1)]
    public async Task A_notebook_runs_again_if_the_cache_cannot_know_its_files(string code, int expected)
    {
        Write("a.txt", "one");
        Write(".settings1.xml", "one");
        Write("count.dib", code.Replace("OUTSIDE", _workbook.Root.Replace('\\', '/')));
        var runs = 0;

        await RenderAsync(_ => $"{runs++}");
        await RenderAsync(_ => $"{runs++}");

        Assert.Equal(expected, runs);
    }

    [Fact, Slow]
    public void The_cache_knows_all_files_of_our_own_course()
    {
        var course = CourseFolder.Read(new() { Root = Repository.Root });
        var keys = new NotebookKeys(course);

        Assert.All(course.Pages, page => Assert.True(keys.ComputeKey(new(page.File, course)).IsComplete));
    }

    [Fact]
    public async Task A_page_shows_what_a_chain_of_notebooks_has_just_written()
    {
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
        var before = GetKey();
        Assert.Equal(before, GetKey());

        Write(".store/a.txt", "two");

        Assert.NotEqual(before, GetKey());
    }

    [Theory, Slow]
    [InlineData("*.txt", "a.txt", 2)]
    [InlineData("*.txt", "a.md", 1)]
    [InlineData("*.md", "a.md", 2)]
    public async Task The_server_runs_a_notebook_for_data_and_not_for_prose(string pattern, string file, int expected)
    {
        Write("count.dib", $"Count(\"{pattern}\")");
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

        await ReadNewsAsync();
        var third = await ReadNewsAsync();

        Assert.Equal(differsEachTime ? 3 : 2, runs);
        Assert.Equal(differsEachTime, third.Notice is not null);
    }

    [Fact]
    public async Task A_notebook_does_not_run_twice_because_an_earlier_one_reads_the_same_file()
    {
        Write("in.txt", "input");
        Write("a.dib", """Read("in.txt")""");
        Write("b.dib", """Copy("in.txt", "copy.txt")""");
        var copies = 0;

        await RenderAsync(notebook => notebook.Name == "b" ? Write("copy.txt", $"{++copies}") : "");

        Assert.Equal(1, copies);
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

    private Task<RenderResult> RenderAsync(Func<Notebook, string> runCell) => new SiteRenderer(
        new() { Root = _folder, Home = _workbook.Root, Scripts = _workbook.Scripts, Jobs = 1 },
        (notebook, _, _, _) =>
        {
            var cell = Pages.Samples.Ran(notebook.Cells[0].Id, new StreamOutput(false, runCell(notebook)));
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

    private RunKey GetKey()
    {
        var course = new Course(_folder, _workbook.Root);
        return new NotebookKeys(course).ComputeKey(new NotebookText(Path.Combine(_folder, "count.dib"), course));
    }
}
