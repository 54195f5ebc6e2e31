using System.Collections.Concurrent;
using System.Threading.Channels;
using Workbook.Kernel.Files;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>A first render, as a reader sees it. Each notebook waits for the test.</summary>
public sealed class EarlySiteTests : IDisposable
{
    private static readonly string[] Names = ["01-one", "02-two", "03-three"];

    private readonly SmallRepository _repository = new();
    private readonly CancellationTokenSource _stop = new(TimeSpan.FromMinutes(10));
    private readonly Channel<TaskCompletionSource> _waiting = Channel.CreateUnbounded<TaskCompletionSource>();
    private readonly ConcurrentQueue<string> _invitations = new();

    public EarlySiteTests() => Write("old");

    public void Dispose()
    {
        _stop.Dispose();
        _repository.Dispose();
    }

    [Fact]
    public async Task A_lecture_can_be_read_while_the_next_one_runs()
    {
        var render = RenderAsync();
        var first = await NextAsync();
        Assert.Equal([Path.Combine(_repository.Site, "index.html")], _invitations);
        Assert.Equal([false, false, false, false], Ready());

        first.SetResult();
        var second = await NextAsync();

        Assert.Equal([true, true, false, false], Ready());
        Assert.Contains("old text of 01-one", _repository.ReadSite("01-one.html"));
        Assert.Contains("Title of 03-three", _repository.ReadSite("01-one.html"));
        Assert.EndsWith(WaitingPage.UnfinishedNote, _repository.ReadSite("01-one.html"));
        await FinishAsync(second, render);
        Assert.Equal(Names, _repository.Order);
    }

    [Fact]
    public async Task The_examples_run_first_and_are_announced_once_they_can_be_read()
    {
        _repository.Write("data/course/first-page.md", "## Examples\n\n- [Three](../../notebooks/03-three.ipynb): Go.");
        List<bool[]> announced = [];

        await _repository.RenderAsync(
            options => options with { Jobs = 1, Reader = new() { ExamplesReady = () => announced.Add(Ready()) } });

        Assert.Equal(["01-one", "03-three", "02-two"], _repository.Order);
        Assert.Equal([true, true, false, true], Assert.Single(announced));
    }

    [Fact]
    public async Task The_five_plots_come_second_and_their_address_is_announced()
    {
        _repository.Write("data/course/first-page.md", "## Examples\n\n- [Three](../../notebooks/03-three.ipynb): Go.");
        _repository.Add("examples", (Text("# Five\n\nAll the plots."), null));
        List<string> pages = [];
        var reader = new WaitingReader { PlotsReady = page => pages.Add(File.ReadAllText(page)) };

        await _repository.RenderAsync(options => options with { Jobs = 1, Reader = reader });

        Assert.Equal(["01-one", "examples", "03-three", "02-two"], _repository.Order);
        Assert.Contains("All the plots.", Assert.Single(pages));
    }

    [Fact]
    public async Task A_source_comes_with_its_first_lecture_and_finally_names_all_its_lectures()
    {
        const string source = "source/lib/Shared.cs.html";
        _repository.Write("lib/Shared.cs", "class Shared;");
        var link = (Code("c", "1"), Ran("c", Shown(("text/html", "<a href=\"../lib/Shared.cs#L1\">Shared</a>"))));
        foreach (var name in Names[..2]) _repository.Add(name, (Text($"# Title of {name}"), null), link);
        var render = RenderAsync();
        var first = await NextAsync();
        // An interrupted render may have left this.
        _repository.Write($"site/{source}", WaitingPage.Of(source, "Shared"));

        first.SetResult();
        (await NextAsync()).SetResult();
        var third = await NextAsync();

        var early = _repository.ReadSite(source);
        Assert.Contains("Title of 01-one", early);
        Assert.DoesNotContain(WaitingPage.UnfinishedNote, early);
        await FinishAsync(third, render);
        Assert.All(Names[..2], name => Assert.Contains($"Title of {name}", _repository.ReadSite(source)));
    }

    [Fact]
    public async Task The_finished_site_is_the_same_and_no_lecture_was_laid_out_twice()
    {
        var render = RenderAsync();
        await FinishAsync(await NextAsync(), render);
        var early = Files();
        var layouts = Directory.GetFiles(Path.Combine(_repository.Root, ".workbook", "cache", "pages"));

        await _repository.RenderAsync(options => options with { IgnoresCache = true });

        Assert.Equal(Files(), early);
        // The other two are the first page and the license.
        Assert.Equal(Names.Length + 2, layouts.Length);
    }

    [Fact]
    public async Task An_older_site_stays_until_the_new_one_is_whole()
    {
        var render = RenderAsync();
        await FinishAsync(await NextAsync(), render);
        var old = Files();
        _invitations.Clear();
        Write("new");

        render = RenderAsync();
        (await NextAsync()).SetResult();
        var second = await NextAsync();

        Assert.Equal(old, Files());
        Assert.Empty(_invitations);
        await FinishAsync(second, render);
        Assert.Contains("new text of 01-one", _repository.ReadSite("01-one.html"));
    }

    [Fact]
    public async Task No_waiting_page_of_an_interrupted_render_survives_the_next_one()
    {
        var render = RenderAsync();
        (await NextAsync()).SetResult();
        await NextAsync();
        await _stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => render);
        Assert.Equal([true, true, false, false], Ready());

        _repository.Gate = _ => Task.CompletedTask;
        await _repository.RenderAsync(options => options with { Only = ["03-three"], Reader = new() });

        Assert.Equal(["01-one", "02-two", "03-three"], _repository.Order);
        Assert.False(File.Exists(Path.Combine(_repository.Site, "02-two.html")));
        Assert.Contains("old text of 01-one", _repository.ReadSite("01-one.html"));
        Assert.DoesNotContain(Files(), file => file.Contains(WaitingPage.UnfinishedNote, StringComparison.Ordinal));
        Assert.Empty(Directory.GetFiles(_repository.Site, "*unfinished*", SearchOption.AllDirectories));
    }

    [Theory]
    [InlineData("01-one")]
    [InlineData("01-one", "examples")]
    [InlineData("examples", "01-one")]
    public async Task The_browser_program_is_built_after_the_first_lecture_and_the_plots_and_reaches_all_pages(
        params string[] firstPages)
    {
        using var folder = SiteFolder.Open(_repository.Site, new SetAsideFolder(_repository.Root, report: null));
        EarlySite.Begin(folder, _repository.Course.Cover);
        var cache = new ContentCache(Path.Combine(_repository.Root, "cache"), ignoresOldEntries: false);
        var texts = CourseTexts.Read(_repository.Course);
        var writer = new PageWriter(folder.Path, cache, new PageLayout(_repository.Course, null), texts);
        var lectures = Names.Union(firstPages).ToDictionary(name => name, name => new RenderedLecture(
            Path.Combine(_repository.Course.Lectures, name),
            LectureReader.CreatePlaceholderCard(name), null, () => Notebook(name), [], false, TimeSpan.Zero));
        var site = new EarlySite(folder, writer, new ScriptStore(_repository.Root), lectures.Values, runsCells: true);
        var program = Path.GetDirectoryName(_repository.Write("program/program-1.js", "the program"));

        var added = site.AddProgramAsync(_ =>
        {
            Assert.Equal([true, true, false, false], Ready());
            Assert.DoesNotContain(firstPages, name => WaitingPage.IsWaitingPage(_repository.ReadSite(name + ".html")));
            Assert.DoesNotContain("<meta name=\"workbook-runner\"", _repository.ReadSite("01-one.html"));
            return Task.FromResult(new PublishedProgram(program, null));
        }, _stop.Token);
        foreach (var name in firstPages) await site.AddAsync(lectures[name], _stop.Token);
        await added;
        await site.AddAsync(lectures["02-two"], _stop.Token);

        Assert.All((string[])["index.html", "01-one.html", "02-two.html"], page => Assert.Matches(
            "<meta name=\"workbook-runner\" content=\"[^\"]*assets/run/program-1\\.", _repository.ReadSite(page)));
        Assert.Contains("ready", _repository.ReadSite("assets/unfinished.js"));
    }

    private void Write(string version)
    {
        foreach (var name in Names)
        {
            _repository.Add(
                name, (Text($"# Title of {name}\n\n{version} text of {name}"), null), (Code("c", version), Ran("c")));
        }
    }

    private Task<RenderResult> RenderAsync()
    {
        _repository.Gate = canceled =>
        {
            var gate = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Writer.TryWrite(gate);
            return gate.Task.WaitAsync(canceled);
        };
        return _repository.RenderAsync(
            options => options with { Jobs = 1, Reader = new(_invitations.Enqueue) }, null, _stop.Token);
    }

    /// <summary>Waits for the next notebook. The one before it has its page by then.</summary>
    private async Task<TaskCompletionSource> NextAsync() => await _waiting.Reader.ReadAsync(_stop.Token);

    private async Task FinishAsync(TaskCompletionSource gate, Task render)
    {
        _repository.Gate = _ => Task.CompletedTask;
        gate.SetResult();
        await render;
    }

    /// <summary>For the first page and each lecture: true when it no longer waits.</summary>
    private bool[] Ready() =>
        [.. Names.Prepend("index").Select(name => !WaitingPage.IsWaitingPage(_repository.ReadSite(name + ".html")))];

    private string[] Files() =>
    [
        .. Directory.GetFiles(_repository.Site, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Select(file => $"{file}\n{File.ReadAllText(file)}"),
    ];
}
