using System.Text.RegularExpressions;
using Workbook.Site.Pages;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

// When these pages exist, who leads to them, and when they are made again.
public sealed partial class CoursePageTests
{
    [Fact]
    public async Task A_site_without_such_facts_has_no_such_pages_and_no_links_to_them()
    {
        _repository.Add("01-one", (Text("# One"), null));
        await _repository.RenderAsync();

        Assert.All(["rules", "figures", "glossary"], name =>
        {
            Assert.False(File.Exists(Path.Combine(_repository.Site, name + ".html")));
            Assert.DoesNotContain(name + ".html", _repository.ReadSite("index.html"));
        });
        Assert.DoesNotContain("The course", _repository.ReadSite("01-one.html"));
    }

    [Fact]
    public async Task The_pages_are_on_the_first_page_and_in_every_sidebar()
    {
        Add("01-one", (CourseFact.Rules, RulesJson), (CourseFact.Comparison, ComparisonJson));
        _repository.Write(Glossary.File, "## quorum\n\nEnough servers.\n");
        await _repository.RenderAsync();

        foreach (var page in new[] { "index.html", "01-one.html", "rules.html", "figures.html", "glossary.html" })
        {
            Assert.All(
                ["rules.html", "figures.html", "glossary.html"],
                name => Assert.Contains($"<a href=\"{name}\"", _repository.ReadSite(page)));
        }

        Assert.Contains("<a href=\"rules.html\" aria-current=\"page\">", _repository.ReadSite("rules.html"));
    }

    [Fact]
    public async Task A_lecture_whose_page_is_kept_keeps_its_rows()
    {
        Add("01-one", (CourseFact.Rules, RulesJson));
        Add("02-two", (CourseFact.Comparison, ComparisonJson));
        _repository.Write(Glossary.File, "## sample\n\nA small part.\n");
        await _repository.RenderAsync();

        await _repository.RenderAsync(options => options with { Only = ["02-two"], IgnoresCache = true });
        Assert.Contains("Raft &amp; Co", _repository.ReadSite("rules.html"));
        Assert.Contains(
            "01-one.html",
            Regex.Match(_repository.ReadSite("glossary.html"), "<dl.*</dl>", RegexOptions.Singleline).Value);

        _repository.Add(
            "01-one",
            (Text("# Changed"), null),
            (Code("shows", "2"), Ran("shows", Shown((CourseFact.Rules, RulesJson.Replace("Raft &", "Paxos &"))))));
        await _repository.RenderAsync(options => options with { Only = ["02-two"] });
        Assert.Contains("Paxos &amp; Co", _repository.ReadSite("rules.html"));
    }

    [Fact]
    public async Task A_second_render_lays_nothing_out_and_runs_nothing_even_when_the_glossary_has_changed()
    {
        Add("01-one", (CourseFact.Rules, RulesJson));
        _repository.Write(Glossary.File, "## sample\n\nA small part.\n");
        await _repository.RenderAsync();
        var (rules, glossary) = (_repository.ReadSite("rules.html"), _repository.ReadSite("glossary.html"));

        await _repository.RenderAsync();
        Assert.Equal((rules, glossary), (_repository.ReadSite("rules.html"), _repository.ReadSite("glossary.html")));

        _repository.Write(Glossary.File, "## sample\n\nA tiny part.\n");
        await _repository.RenderAsync();
        Assert.Contains("A tiny part.", _repository.ReadSite("glossary.html"));
        Assert.Contains("A tiny part.", _repository.ReadSite("01-one.html"));
        Assert.Equal(1, _repository.Started);
    }

    [Theory]
    [InlineData("rules")]
    [InlineData("figures")]
    [InlineData("threads")]
    [InlineData("glossary")]
    [InlineData("index")]
    public async Task A_notebook_that_would_take_a_pages_place_gets_another_address(string name)
    {
        _repository.Add(name, (Text("# One"), null));

        var result = await _repository.RenderAsync();

        Assert.Empty(result.Failures);
        Assert.Contains("<title>One", _repository.ReadSite($"{name}-page.html"));
    }
}
