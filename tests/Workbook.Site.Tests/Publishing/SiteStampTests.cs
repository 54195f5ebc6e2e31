using Workbook.Kernel.Notebooks;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

public sealed class SiteStampTests : IDisposable
{
    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task A_site_is_left_alone_until_a_file_of_it_or_of_the_repository_changes()
    {
        _repository.Add("01-one", (Text("# One\n\n[notes](notes.txt)"), null));
        var notes = _repository.Write("notebooks/notes.txt", "old");
        var page = Path.Combine(_repository.Site, "01-one.html");
        await _repository.RenderAsync();
        Assert.SkipUnless(Directory.GetFiles(_repository.Site + "/assets", "minisearch*") is [_], "No npm here.");
        var written = File.GetLastWriteTimeUtc(page);

        var again = await _repository.RenderAsync();
        Assert.Equal(written, File.GetLastWriteTimeUtc(page));
        Assert.Equal([notes], again.LinkedFiles);

        File.WriteAllText(notes, "new");
        await _repository.RenderAsync();
        Assert.Equal("new", _repository.ReadSite("files/notebooks/notes.txt"));

        File.Delete(page);
        await _repository.RenderAsync();
        Assert.True(File.Exists(page));

        File.Delete(notes);
        Assert.Single((await _repository.RenderAsync()).Warnings);
        Assert.Single((await _repository.RenderAsync()).Warnings);
    }

    [Fact, Slow]
    public async Task A_text_behind_a_symbolic_link_is_followed()
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Symbolic links need a privilege.");
        _repository.Add("01-one", (Text("# One"), null));
        Directory.Move(Path.Combine(_repository.Root, "data", "course"), Path.Combine(_repository.Root, ".elsewhere"));
        var text = _repository.Write(".elsewhere/threads.md", "## Old part\n\n- 01\n");
        Directory.CreateSymbolicLink(Path.Combine(_repository.Root, "data", "course"), Path.GetDirectoryName(text)!);
        await _repository.RenderAsync();

        File.WriteAllText(text, "## New part\n\n- 01\n");
        await _repository.RenderAsync();

        Assert.Contains("New part", _repository.ReadSite("threads.html"));
    }

    [Fact]
    public async Task A_cell_that_was_skipped_yesterday_shows_the_result_of_today()
    {
        var cell = Code("x", "1");
        _repository.Add("01-one", (cell, new CellRun("x", CellOutcome.Skipped, "No package here.", [], TimeSpan.Zero)));
        await _repository.RenderAsync();
        Assert.Contains("No package here.", _repository.ReadSite("01-one.html"));
        var cache = Path.Combine(_repository.Root, ".workbook", "cache");
        Directory.Delete(Assert.Single(Directory.GetDirectories(cache, "runs-*")), recursive: true);

        _repository.Add("01-one", (cell, Ran("x")));
        await _repository.RenderAsync();

        Assert.DoesNotContain("No package here.", _repository.ReadSite("01-one.html"));
    }
}
