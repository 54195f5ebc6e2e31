using System.IO.Compression;
using System.Text;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

public sealed class RunScriptsTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    public RunScriptsTests()
    {
        _root.Write("notebooks/course.yml", "files: ['../data/*', '../data/class/*']");
        string[] samples = ["a.txt", "open.txt", ".env", ".exam/answers.txt", "grades.csv", "class/grades.csv"];
        _root.Write(WorkbookFiles.ListFile, string.Join('\n', samples.Select(name => $"data/{name}")));
    }

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task The_files_that_notebooks_read_are_packed_once_per_version()
    {
        _root.Write("data/a.txt", "one");
        _root.Write("program/runtime-1.js", "the program");
        var first = await WriteAsync("first");
        var packs = Path.Combine(_root.Path, "cache", "packs");
        var packed = Assert.Single(Directory.GetFiles(packs));

        Assert.Equal(first, await WriteAsync("second"));
        Assert.Equal(Pack("first"), Pack("second"));
        Assert.Equal([packed], Directory.GetFiles(packs));

        _root.Write("data/a.txt", "two");
        Assert.NotEqual(first, await WriteAsync("third"));
        Assert.NotEqual(Pack("first"), Pack("third"));
    }

    [Fact, Slow]
    public async Task Hidden_files_and_symbolic_links_among_the_data_are_not_published()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Symbolic links need a privilege.");
        _root.Write("data/open.txt", "for everybody");
        _root.Write("data/.env", "secret");
        _root.Write("data/.exam/answers.txt", "secret");
        _root.Write("private/grades.csv", "secret");
        File.CreateSymbolicLink(Path.Combine(_root.Path, "data/grades.csv"), "../private/grades.csv");
        Directory.CreateSymbolicLink(Path.Combine(_root.Path, "data/class"), "../private");
        _root.Write("program/program-1.js", "the program");

        await WriteAsync("site");

        Assert.EndsWith("\013 data/open.txtfor everybody", Unpacked("data"), StringComparison.Ordinal);
    }

    /// <summary>
    /// The library holds the path of its symbol file, and those of its assertions.
    /// </summary>
    [Fact, Slow]
    public async Task A_published_library_does_not_reveal_the_folder_in_which_it_was_built()
    {
        var folder = Path.Combine(RepositoryRoot.Find(AppContext.BaseDirectory), "lib", "Workbook");
        var library = File.ReadAllBytes(Path.Combine(folder, "bin", "Release", "net11.0", "Workbook.dll"));
        _root.Write("Workbook.dll", library);
        WriteNotebook("#r \"../Workbook.dll\"");
        _root.Write("program/program-1.js", "the program");

        await WriteAsync("site");

        var (built, published) = (Encoding.Latin1.GetString(library), Unpacked("library"));
        foreach (var encoding in new[] { Encoding.UTF8, Encoding.Unicode })
        {
            var path = Encoding.Latin1.GetString(encoding.GetBytes(folder));
            Assert.SkipUnless(built.Contains(path, StringComparison.Ordinal), "The library was built elsewhere.");
            Assert.False(published.Contains(path, StringComparison.Ordinal), $"The site has it in {encoding.WebName}.");
        }

        // A failed assertion still names its file.
        var name = Encoding.Latin1.GetString(Encoding.Unicode.GetBytes("ZooKeeperServer.cs"));
        Assert.True(published.Contains(name, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_library_in_a_private_folder_is_not_published()
    {
        _root.Write("submissions/Answers.dll", "a student's code");
        _root.Write("tools/Helpers.dll", "the course's code");
        WriteNotebook("#r \"../submissions/Answers.dll\"\n#r \"../tools/Helpers.dll\"");
        _root.Write("program/program-1.js", "the program");

        await WriteAsync("site");

        Assert.Contains("the course's code", Unpacked("library"));
        Assert.DoesNotContain("a student's code", Unpacked("library"));
    }

    /// <summary>The bytes of one of the site's packs, one per character.</summary>
    private string Unpacked(string pack)
    {
        var parts = Directory.GetFiles(Path.Combine(_root.Path, "site", "assets", "run"), $"{pack}-*.js")
            .Order(StringComparer.Ordinal)
            .SelectMany(script => Convert.FromBase64String(File.ReadAllText(script).Split('"')[^2]));
        using var zip = new GZipStream(new MemoryStream([.. parts]), CompressionMode.Decompress);
        using var reader = new StreamReader(zip, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        return reader.ReadToEnd();
    }

    private Task<IReadOnlyList<string>> WriteAsync(string site)
    {
        Directory.CreateDirectory(Path.Combine(_root.Path, site));
        var cache = new ContentCache(Path.Combine(_root.Path, "cache"), ignoresOldEntries: false);
        var page = new ListedPage("a", Path.Combine(_root.Path, "notebooks", "a.ipynb"), Needs: []);
        return RunScripts.WriteAsync(
            Path.Combine(_root.Path, site),
            Path.Combine(_root.Path, "program"),
            new(new Course(_root.Path, _root.Path) { Parts = [new("", "", [page])], FilePatterns = ["../*/**"] }),
            cache,
            TestContext.Current.CancellationToken);
    }

    private string Pack(string site) =>
        File.ReadAllText(Directory.GetFiles(Path.Combine(_root.Path, site, "assets", "run"), "data-1.*").Single());

    private void WriteNotebook(string code) =>
        _root.Write("site/a.ipynb", NotebookFile.Format(Running.Sketch.Of(_root.Path, code)));
}
