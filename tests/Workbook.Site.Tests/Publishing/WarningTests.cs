using Workbook.Cells;
using Workbook.Downloads;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

public sealed class WarningTests : IDisposable
{
    private readonly SmallRepository _repository = new();

    public WarningTests() => _repository.Write("notebooks/course.yml", "pages: [01-one, 02-two]");

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Each_missing_script_gives_one_warning_until_a_render_gets_it()
    {
        _repository.Add("01-one", (Text("# One\n\n$2f + 1$"), null));
        _repository.Add("02-two", (Text("# Two\n\n$3f + 1$"), null));
        _repository.Write($"{BrowserProgram.PrebuiltFolder}/runtime-1.js", "");
        var script = _repository.Write("script.js", "");

        var offline = await _repository.RenderAsync(all => all with { Scripts = new StandInScripts(null) });
        var strict = await RenderStrictlyAsync(new StandInScripts(null));
        var online = await RenderStrictlyAsync(new StandInScripts(script));

        Assert.Equal((3, 0), (offline.Warnings.Count, offline.Failed));
        Assert.Equal(3, strict.Failed);
        Assert.EndsWith(", 0 failed", offline.Summary);
        Assert.EndsWith(", 0 failed; --strict fails on 3 warnings", strict.Summary);
        Assert.Equal(0, online.Failed);
        Assert.Single(Directory.GetFiles(Path.Combine(_repository.Site, "assets"), "mathjax*"));
    }

    [Fact]
    public async Task A_strict_render_fails_on_the_warning_of_a_cached_page()
    {
        _repository.Add("01-one", (Text("# One\n\nSee {cite}`raft`."), null));
        _repository.Add("02-two", (Code("a", "1"), Ran("a") with { Outcome = CellOutcome.Skipped }));

        Assert.Equal(0, (await _repository.RenderAsync()).Failed);
        Assert.Equal(2, (await RenderStrictlyAsync()).Failed);
        Assert.Equal(2, _repository.Started);
    }

    [Fact]
    public async Task A_page_that_shows_a_sample_warns_until_a_render_gets_its_dataset()
    {
        AddCount($"book.txt {NpmFile.SampleNotice} small.txt instead.\n");
        _repository.Add("02-two", (Text("# Two"), null));

        var first = await _repository.RenderAsync();
        var kept = await _repository.RenderAsync(all => all with { Only = ["02-two"], IsStrict = true });
        var served = await _repository.RenderAsync(all => all with { RetriesFailures = false });

        Assert.All([first, kept, served], result => Assert.Contains("book.txt", Assert.Single(result.Warnings)));
        Assert.Equal((0, 1, 2), (first.Failed, kept.Failed, _repository.Started));

        AddCount("whale");

        Assert.Equal(0, (await RenderStrictlyAsync()).Failed);
        Assert.Contains("whale", _repository.ReadSite("01-one.html"));
    }

    private void AddCount(string printed) =>
        _repository.Add("01-one", (Code("a", "Count()"), Ran("a", new StreamOutput(true, printed))));

    private Task<RenderResult> RenderStrictlyAsync(ScriptStore? scripts = null) =>
        _repository.RenderAsync(all => all with { IsStrict = true, Scripts = scripts ?? all.Scripts });
}
