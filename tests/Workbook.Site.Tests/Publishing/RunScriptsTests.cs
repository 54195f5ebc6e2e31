using Workbook.Site.Publishing;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

public sealed class RunScriptsTests : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("workbook-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task The_files_that_notebooks_read_are_packed_once_per_version()
    {
        Write("data/a.txt", "one");
        Write("program/runtime-1.js", "the program");
        var first = await WriteAsync("first");
        var packs = Path.Combine(_root, "cache", "packs");
        var packed = Assert.Single(Directory.GetFiles(packs));

        Assert.Equal(first, await WriteAsync("second"));
        Assert.Equal(Pack("first"), Pack("second"));
        Assert.Equal([packed], Directory.GetFiles(packs));

        Write("data/a.txt", "two");
        Assert.NotEqual(first, await WriteAsync("third"));
        Assert.NotEqual(Pack("first"), Pack("third"));
    }

    private Task<IReadOnlyList<string>> WriteAsync(string site)
    {
        Directory.CreateDirectory(Path.Combine(_root, site));
        var cache = new ContentCache(Path.Combine(_root, "cache"), ignoresOldEntries: false);
        return RunScripts.WriteAsync(
            Path.Combine(_root, site),
            Path.Combine(_root, "program"),
            _root,
            cache,
            TestContext.Current.CancellationToken);
    }

    private string Pack(string site) => File.ReadAllText(Path.Combine(_root, site, "assets", "run", "data-1.js"));

    private void Write(string path, string text)
    {
        var file = Path.Combine(_root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }
}
