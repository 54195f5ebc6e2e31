using System.Text.RegularExpressions;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.Draw;

public sealed class CastTests
{
    [Theory]
    [InlineData("leader of term 3", true)]
    [InlineData("candidate", false)]
    [InlineData("follows the leader", false)]
    public void Only_a_leader_wears_a_crown(string role, bool leads)
    {
        var grid = new LogGrid("t", LogRow.Of("s1", "1") with { Note = role });
        var diagram = new SpaceTimeDiagram("t", ["s1", "s2"], [new("s1", "s2", 1.Seconds(), 3.Seconds(), "hi")],
            [new("s1", 1.Seconds(), null, StateSpanKind.State) { Label = "term 3", Hue = 3 }],
            [new("s1", 2.Seconds(), role, MarkKind.Change)]);

        Assert.All([grid.ToSvg(), diagram.ToSvg()], svg => Assert.Equal(leads, Defined(svg).Contains("crown")));
    }

    [Theory]
    [InlineData("Alice", "person")]
    [InlineData("bob", "person-2")]
    [InlineData("Eve", "person-6")]
    [InlineData("c5", "person")]
    [InlineData("c2", "person-2")]
    [InlineData("client 0", "person-4")]
    [InlineData("disk1", "disk")]
    [InlineData("cache X", "cache")]
    [InlineData("web server", "server")]
    [InlineData("server code", null)]
    [InlineData("C1", null)]
    [InlineData("", null)]
    public void A_name_decides_its_symbol(string name, string? symbol) => Assert.Equal(symbol, Cast.FindSymbol(name));

    [Fact]
    public void A_story_carries_only_the_symbols_that_it_uses_and_each_once()
    {
        var frame = new SpaceTimeDiagram("t", ["Bob", "s1", "bank"], []);
        var story = new Story("t", [new("First.", frame), new("Second.", frame)]);

        Assert.Equal(["person-2", "shadow", "case", "server"], Defined(story.ToMimeBundle().Html));
    }

    private static IEnumerable<string> Defined(string html) =>
        Regex.Matches(html, "<symbol id=.wb-cast-([-a-z0-9]+)").Select(symbol => symbol.Groups[1].Value);
}
