using Workbook.Site.Pages;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Notebooks and texts that can't be read or laid out.</summary>
[Slow]
public sealed class SpoiledPagesTests : IDisposable
{
    private const string TooDeep = "too deeply nested";

    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Each_fails_with_a_sentence_and_the_others_are_published()
    {
        var lists = string.Join('\n', Enumerable.Range(0, 400).Select(depth => $"{Repeat("  ", depth)}- x"));
        _repository.Add("01-good", (Text("# Good"), null), (Code("a", "1"), Ran("a")));
        _repository.Add("02-quotes", (Text($"{Repeat(">", 130)} x"), null));
        _repository.Add("03-lists", (Code("a", "Show()"), Ran("a", Shown(("text/markdown", lists)))));
        _repository.Add(
            "04-figure", (Code("a", "1"), Ran("a", Shown(("application/vnd.plotly.v1+json", "\"\\ud800\"")))));

        var result = await _repository.RenderAsync();

        Assert.Equal("4 notebooks, 3 cells, 2 failed", result.Summary);
        Assert.Collection(
            result.Failures,
            failure => Assert.StartsWith("02-quotes.ipynb can't be read: ", failure),
            failure => Assert.StartsWith("03-lists.html can't be laid out: ", failure));
        Assert.All(["02-quotes.html", "03-lists.html"], page => Assert.Contains(TooDeep, _repository.ReadSite(page)));
        Assert.Contains(">Good <", _repository.ReadSite("01-good.html"));
        Assert.Contains("\\ud800", _repository.ReadSite("04-figure.html"));
    }

    [Fact]
    public async Task A_guide_that_cannot_be_laid_out_is_named_and_the_site_is_made()
    {
        _repository.Add("01-links", (Text("# Links\n\n[guide](../lib/README.md)"), null));
        _repository.Write("lib/README.md", $"{Repeat(">", 200)} x");

        var result = await _repository.RenderAsync();

        Assert.Contains(result.Warnings, warning => warning.Contains("lib/README.md"));
        Assert.Contains(">Links <", _repository.ReadSite("01-links.html"));
    }

    [Theory]
    [InlineData("data/course/first-page.md", "index.html")]
    [InlineData("data/course/mistakes.md", "rules.html")]
    [InlineData("data/course/threads.md", "threads.html")]
    [InlineData("data/glossary/glossary.md", "glossary.html")]
    public async Task A_text_about_the_course_that_cannot_be_read_is_reported_on_its_own_page(string file, string page)
    {
        const string rules = """{"system":"Raft","rules":[{"rule":"PersistVote","prevents":"two leaders"}]}""";
        _repository.Write(file, $"## One\n\n{Repeat(">", 200)} x\n");
        _repository.Add(
            "01-good", (Text("# Good"), null), (Code("a", "1"), Ran("a", Shown((CourseFact.Rules, rules)))));

        var result = await _repository.RenderAsync();

        Assert.Equal(0, result.Failed);
        Assert.Matches($"{file} can&#x27;t be read: [^<]*{TooDeep}", _repository.ReadSite(page));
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

    private static string Repeat(string text, int times) => string.Concat(Enumerable.Repeat(text, times));
}
