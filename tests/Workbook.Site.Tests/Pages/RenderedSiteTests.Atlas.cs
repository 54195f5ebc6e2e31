using System.Text.RegularExpressions;
using Microsoft.Playwright;
using Xunit;

namespace Workbook.Site.Tests.Pages;

// The atlas of failures, the tables of rules, and the overviews of the course.
public sealed partial class RenderedSiteTests
{
    [Theory]
    [InlineData(1100)]
    [InlineData(390)]
    public async Task A_failure_on_the_first_page_leads_to_its_story_in_a_short_atlas(int width)
    {
        await using var open = await VisitAsync("index.html");
        await open.Page.SetViewportSizeAsync(width, 900);
        Assert.Equal(6, await open.Page.Locator(".mistakes svg").CountAsync());

        await open.FollowAsync(".mistakes a:has-text('Two leaders at once')");
        await Assertions.Expect(open.Page.Locator("h2:target")).ToBeInViewportAsync(new() { Timeout = Patience });
        await open.Page.Locator(".mistake:has(:target) .example > a").First.ClickAsync();

        await Assertions.Expect(open.Page.Locator(":target .wb-story svg").First)
            .ToBeInViewportAsync(new() { Timeout = Patience });
        Assert.InRange(await open.Page.EvaluateAsync<int>("document.body.scrollHeight"), 1, 25_000);
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task The_keyboard_opens_a_styled_story_in_a_table_of_rules()
    {
        await using var open = await VisitAsync("17-cops.html");
        await open.Page.EvaluateAsync("""
            // Unless this is saved, the page covers its results again, and the row leaves the window.
            progress.update(state => { state.showAll = true; });
            document.querySelectorAll('details:has(.wb-rules)').forEach(fold => { fold.open = true; });
            """);
        var row = open.Page.Locator(".wb-rule", new() { HasText = "Check dependencies" });
        Assert.Equal(0, await row.Locator("svg").CountAsync());

        await row.Locator("summary").PressAsync("Enter");

        await Assertions.Expect(row.Locator(".wb-story > ol"))
            .ToHaveCSSAsync("display", "grid", new() { Timeout = Patience });
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public void Every_story_has_four_to_six_frames_names_its_property_and_says_what_the_rule_does()
    {
        var stories = Regex.Matches(File.ReadAllText(Path.Combine(Rendered, "rules.html")), "(?<=data-later=\")[^\"]*")
            .Select(file => File.ReadAllText(Path.Combine(Rendered, file.Value)))
            .Where(html => html.Contains("wb-story-headline"))
            .ToList();

        Assert.True(stories.Count > 200);
        Assert.Empty(
            from html in stories
            where Regex.Count(html, "wb-story-step") is < 4 or > 6
                || !html.Contains("Broken property: ")
                || !html.Contains("wb-story-otherwise")
                || html.Contains("the same scenario breaks nothing")
            select Regex.Match(html, "(?<=wb-story-headline).{80}").Value);
    }

    [Fact]
    public void Every_placeholder_has_its_file()
    {
        var files = Directory.EnumerateFiles(Rendered, "*.html")
            .SelectMany(page => Regex.Matches(File.ReadAllText(page), "(?<=data-later=\")[^\"]*"))
            .ToList();

        Assert.NotEmpty(files);
        Assert.All(files, file => Assert.True(File.Exists(Path.Combine(Rendered, file.Value))));
    }

    [Fact]
    public async Task An_outlier_in_the_chart_leads_to_its_numbers()
    {
        await using var open = await VisitAsync("figures.html");

        await open.Page.Locator(".outlier").Last.ClickAsync();

        await Assertions.Expect(open.Page.Locator("tr:target")).ToBeInViewportAsync(new() { Timeout = Patience });
    }

    [Fact]
    public void CRAQ_follows_chain_replication() =>
        Assert.Contains("<a rel=\"next\" href=\"2020-craq.html\">", Words("10-chain-replication.html"));
}
