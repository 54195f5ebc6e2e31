using Workbook.Site.Layout;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>
/// Notebooks, texts and sources that no library can read or lay out: whatever they hold, they spoil
/// their own pages and no others.
/// </summary>
public sealed class SpoiltPagesTests : IDisposable
{
    private const string TooDeep = "something in it is nested too deep";

    private static readonly string DeepType = $"{Repeat("List<", 50_000)}int{Repeat(">", 50_000)} x;";
    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Each_fails_with_a_sentence_and_the_others_are_published()
    {
        Wine.SkipStackOverflow();
        var lists = string.Join('\n', Enumerable.Range(0, 400).Select(depth => $"{Repeat("  ", depth)}- x"));
        _repository.Add("01-good", (Text("# Good"), null), (Code("a", "1"), Ran("a")));
        _repository.Add("02-quotes", (Text($"{Repeat(">", 130)} x"), null));
        _repository.Add("03-lists", (Code("a", "Show()"), Ran("a", Shown(("text/markdown", lists)))));
        _repository.Add("04-code", (Code("a", DeepType), Ran("a")));
        _repository.Add("05-fence", (Text($"```csharp\n{DeepType}\n```"), null));
        _repository.Add(
            "06-figure", (Code("a", "1"), Ran("a", Shown(("application/vnd.plotly.v1+json", "\"\\ud800\"")))));

        var result = await _repository.RenderAsync(options => options with { TellsCells = true });

        Assert.Equal("6 notebooks, 4 cells, 4 failed", result.Summary);
        Assert.Equal(
            [
                $"02-quotes.ipynb can't be laid out as a page: {TooDeep}, in the cell that begins with “{Repeat(">", 40)}…”.",
                $"03-lists.ipynb can't be laid out as a page: {TooDeep}, in the cell that begins with “Show()”.",
                $"04-code.ipynb can't be laid out as a page: {TooDeep}.",
                $"05-fence.ipynb can't be laid out as a page: {TooDeep}.",
            ],
            result.Notebooks.SelectMany(notebook => notebook.Failures));
        Assert.All(
            ["02-quotes", "03-lists", "04-code", "05-fence"],
            name => Assert.Contains(TooDeep, _repository.ReadSite(name + ".html")));
        Assert.Contains(">Good <", _repository.ReadSite("01-good.html"));
        Assert.Contains("\\ud800", _repository.ReadSite("06-figure.html"));
    }

    [Fact]
    public async Task A_source_that_cannot_be_read_as_code_is_shown_as_text()
    {
        Wine.SkipStackOverflow();
        _repository.Write("lib/Deep.cs", $"class Deep {{ {DeepType} }}\n// <end>\n");
        _repository.Write("lib/Good.cs", "class Good;\n");
        _repository.Add("01-links", (Text("# Links\n\n[deep](../lib/Deep.cs), [good](../lib/Good.cs#L1)"), null));

        var result = await _repository.RenderAsync();

        Assert.Equal(0, result.Failed);
        Assert.Contains(
            $"This file is shown without syntax colours: {TooDeep}.", _repository.ReadSite("source/lib/Deep.cs.html"));
        Assert.Contains(
            "<span class=\"l\" id=\"L2\">// &lt;end&gt;\n</span>", _repository.ReadSite("source/lib/Deep.cs.html"));
        Assert.Contains("<span class=\"k\">class</span>", _repository.ReadSite("source/lib/Good.cs.html"));
    }

    [Fact]
    public async Task A_cell_that_takes_too_long_to_colour_fails_its_page()
    {
        // The compiler tries every overload of each Sum with every overload of the others.
        var cell = $"{Repeat("new[] { 1 }.Sum(n => ", 12)}n{Repeat(")", 12)}";
        _repository.Add("01-long", (Code("a", cell), Ran("a")));

        var result = await _repository.RenderAsync(options => options with { PageTimeout = TimeSpan.FromSeconds(3) });

        Assert.Contains("that takes more than 3 s", Assert.Single(result.Notebooks[0].Failures));
    }

    [Theory]
    [InlineData("data/course/map.md", "index.html")]
    [InlineData("data/course/mistakes.md", "rules.html")]
    [InlineData("data/course/threads.md", "threads.html")]
    [InlineData("data/glossary/glossary.md", "glossary.html")]
    public async Task A_text_about_the_course_that_cannot_be_read_is_reported_on_its_own_page(string file, string page)
    {
        Wine.SkipStackOverflow();
        const string rules = """{"system":"Raft","rules":[{"rule":"PersistVote","prevents":"two leaders"}]}""";
        _repository.Write(file, $"## One\n\n{Repeat(">", 200)} x\n");
        _repository.Add(
            "01-good", (Text("# Good"), null), (Code("a", "1"), Ran("a", Shown((CourseFact.Rules, rules)))));

        var result = await _repository.RenderAsync();

        Assert.Equal(0, result.Failed);
        Assert.Contains($"{file} can&#x27;t be read: {TooDeep}.", _repository.ReadSite(page));
        Assert.All(
            ["index.html", "01-good.html", "rules.html"],
            name => Assert.Contains(">Good<", _repository.ReadSite(name)));
    }

    /// <summary>
    /// A long paragraph above === is a title, and each page names all lectures by theirs.
    /// </summary>
    [Fact]
    public async Task A_title_of_megabytes_weighs_on_its_own_page_alone()
    {
        _repository.Add("01-good", (Text("# Good"), null), (Code("a", "1"), Ran("a")));
        _repository.Add(
            "02-giant",
            (Text($"{Repeat("very long ", 500_000)}\n===\n\n{Repeat("and on ", 100_000)}"), null),
            (Code("a", "1"), Ran("a")));

        var result = await _repository.RenderAsync();

        Assert.Equal(0, result.Failed);
        Assert.Contains("<span>very long very long", _repository.ReadSite("01-good.html"));
        Assert.All(
            ["01-good.html", "index.html"], page => Assert.InRange(_repository.ReadSite(page).Length, 1, 50_000));
    }

    [Fact]
    public async Task One_that_takes_too_long_is_given_up_and_so_is_one_that_nobody_waits_for()
    {
        var (notebook, _) = Notebook("01-links", (Text(Repeat("[a](", 50_000)), null));
        var hurried = new PageProcess(TimeSpan.FromMilliseconds(300));
        var patient = new PageProcess(TimeSpan.FromSeconds(30));
        using var interrupt = new CancellationTokenSource(TimeSpan.FromMilliseconds(300));

        var error = await Assert.ThrowsAsync<NotebookException>(
            () => hurried.ReadCardAsync(notebook, TestContext.Current.CancellationToken));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => patient.ReadCardAsync(notebook, interrupt.Token));

        Assert.Equal("01-links.ipynb can't be laid out as a page: that takes more than 0.3 s.", error.Message);
    }

    private static string Repeat(string text, int times) => string.Concat(Enumerable.Repeat(text, times));
}
