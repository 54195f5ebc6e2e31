using System.Text.RegularExpressions;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>A lecture's link to a guide or a contract leads to a page, not a raw file.</summary>
public sealed class GuidePagesTests : IDisposable
{
    private const string Page = "source/lib/Raft/README.md.html";

    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task A_guide_is_laid_out_and_has_no_link_that_leads_nowhere()
    {
        _repository.Write("lib/Raft/Secret.md", "private");
        _repository.Write("lib/Raft/README.md", """
            # Raft

            [above](#What's-next), [lecture](../../notebooks/01-a.ipynb#A), [web](https://example.org/x),
            [`file`](Secret.md), [folder](..), [away](../../../x), ![a picture](log.png) <mark>new</mark>

            ## What's next

            | a | b |
            | - | - |
            | 1 | 2 |
            """);
        _repository.Add("01-a", (Text("# A\n\n[guide](../lib/Raft/README.md#whats-next)"), null));

        var result = await _repository.RenderAsync();

        Assert.Empty(result.Failures.Concat(result.Warnings));
        Assert.Contains($"href=\"{Page}#what-s-next\"", _repository.ReadSite("01-a.html"));
        var text = _repository.ReadSite(Page).Split("<div class=\"prose\" lang=\"en\">")[1].Split("</main>")[0];
        Assert.Equal(
            ["#raft", "#what-s-next", "../../../01-a.html#a", "https://example.org/x", "#what-s-next"],
            Regex.Matches(text, "(?:href|src)=\"([^\"]*)").Select(link => link.Groups[1].Value));
        Assert.Contains("<code>file</code>, folder, away, a picture <mark>", text);
        Assert.Contains("<td>2</td>", text);
        Assert.Single(Directory.GetFiles(_repository.Site, "*.md*", SearchOption.AllDirectories));
        Assert.Equal([Path.Combine(_repository.Root, "lib", "Raft", "README.md")], result.LinkedFiles);
    }

    [Fact]
    public async Task A_readme_shows_the_map_of_the_course_but_no_other_drawing()
    {
        _repository.Write("lib/Raft/README.md", "![map](../../data/pictures/course.svg) ![a plan](plan.svg)");
        _repository.Write("data/pictures/course.svg", "<svg>lectures</svg>");
        _repository.Write("lib/Raft/plan.svg", "<svg>private</svg>");
        _repository.Add("01-a", (Text("[Raft](../lib/Raft/README.md)"), null));

        await _repository.RenderAsync();

        Assert.Contains("<svg>lectures</svg> a plan", _repository.ReadSite("source/lib/Raft/README.md.html"));
    }

    [Fact]
    public async Task The_workbooks_guides_link_to_each_other_and_show_their_current_drawings()
    {
        _repository.Write("data/guides/one.md", "[two](two.md#more), [gone](gone.md)\n\n![map](map.svg)");
        _repository.Write("data/guides/two.md", "## More\n\n[one](one.md), [Raft](../../lib/Raft/README.md)");
        _repository.Write("data/guides/map.svg", "<svg>old</svg>");
        _repository.Write("lib/Raft/README.md", "[back](../../data/guides/one.md), [secret](Secret.md)");
        _repository.Write("lib/Raft/Secret.md", "private");
        _repository.Add("01-a", (Text("[guide](../data/guides/one.md)"), null));
        await _repository.RenderAsync();
        _repository.Write("data/guides/map.svg", "<svg>newer</svg>");

        await _repository.RenderAsync();

        var one = _repository.ReadSite("source/data/guides/one.md.html");
        Assert.Contains("href=\"../../../source/data/guides/two.md.html#more\">two</a>, gone", one);
        Assert.Contains("<svg>newer</svg>", one);
        Assert.Contains($"href=\"../../../{Page}#top\"", _repository.ReadSite("source/data/guides/two.md.html"));
        Assert.Contains("back</a>, secret", _repository.ReadSite(Page));
        Assert.Equal(3, Directory.GetFiles(_repository.Site, "*.md*", SearchOption.AllDirectories).Length);
    }

    [Fact]
    public async Task A_missing_guide_and_a_missing_section_of_a_guide_are_reported()
    {
        _repository.Write("notebooks/course.yml", "pages: [01-a]");
        _repository.Write("data/notes.md", "No heading.");
        _repository.Add("01-a", (Text("[a](../data/notes.md), [b](../data/notes.md#gone), [c](gone.md)"), null));

        var warnings = (await _repository.RenderAsync()).Warnings;

        Assert.Contains(warnings, warning => warning.Contains("“../data/notes.md#gone” leads to no section"));
        Assert.Contains(warnings, warning => warning.Contains("“gone.md” leads nowhere"));
        Assert.Contains("notes.md</h1>", _repository.ReadSite("source/data/notes.md.html"));
    }

    [Fact]
    public async Task A_listed_guide_is_one_page_with_navigation_and_search()
    {
        _repository.Write("notebooks/course.yml", "pages: [01-a, one]");
        _repository.Write("data/course/first-page.md", "## Readers\n\n- [Students](../guides/one.md): Read.");
        _repository.Write("data/guides/one.md", "# One\n\nAardvarks like [Raft](../../lib/Raft/README.md).");
        _repository.Write("lib/Raft/README.md", "[back](../../data/guides/one.md)");
        _repository.Add("01-a", (Text("[guide](../data/guides/one.md)"), null));

        var result = await _repository.RenderAsync();

        Assert.StartsWith("1 notebook,", result.Summary);
        Assert.Contains("href=\"one.html\">guide", _repository.ReadSite("01-a.html"));
        Assert.Matches("href=\"one.html\"[^>]*>Students", _repository.ReadSite("index.html"));
        Assert.Contains("href=\"../../../one.html\">back", _repository.ReadSite(Page));
        Assert.Contains("rel=\"prev\" href=\"01-a.html\"", _repository.ReadSite("one.html"));
        Assert.Contains(
            SearchIndex.Read(Path.Combine(_repository.Site, SearchIndex.File)),
            record => record.Page == "one.html" && record.Text.Contains("Aardvarks"));
        Assert.Single(Directory.GetFiles(_repository.Site, "*.md*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_contract_is_shown_line_by_line()
    {
        _repository.Write("data/Bank.sol", "contract Bank {\n  mapping(address => uint) balance;\n}\n");
        _repository.Add("01-a", (Text("[bank](../data/Bank.sol)"), null));

        await _repository.RenderAsync();

        Assert.Contains("href=\"source/data/Bank.sol.html#L1\"", _repository.ReadSite("01-a.html"));
        Assert.Contains("\"L2\">  mapping(address =&gt; uint)", _repository.ReadSite("source/data/Bank.sol.html"));
    }
}
