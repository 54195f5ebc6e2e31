using System.Text.RegularExpressions;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>The values that a page offers to change.</summary>
public sealed class KnobTests
{
    private const string Cluster = "new ToyCluster(servers: 3, clients: 3, seed: 7)";

    [Theory]
    [InlineData(Cluster, "The tree at s3: /mr = c1, v2", "")]
    [InlineData(Cluster, "Done after 4.2 ms.", "seed")]
    [InlineData(Cluster, "s1 leads s2 and s3, and answers c3.", "servers seed")]
    [InlineData("ToyCluster Make(int seed) => new(seed: 1);\nMake(7)", "a 2, b 2", "")]
    [InlineData("Search(threads: 2, runs: 1000)", "20 orders", "threads")]
    [InlineData("Run(rules with { Vote = false })", "Two leaders", "Vote")]
    [InlineData("Run(rules with { Vote = false });", "", "")]
    public async Task A_knob_is_offered_only_if_the_output_can_show_its_effect(string code, string shown, string knobs)
    {
        var html = await Rendering.HtmlAsync(Notebook(
            "01-n",
            (Code("toy", "record ToyCluster(int servers = 1, int clients = 1, int seed = 1);"), null),
            (Code("c", code), Ran("c", Shown(("text/plain", shown))))));

        Assert.Equal(knobs, string.Join(' ', Regex.Matches(html, @"(?<=data-knob="")\w+")));
    }
}
