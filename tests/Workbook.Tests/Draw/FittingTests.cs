using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Workbook.Draw;
using Workbook.Spark;

namespace Workbook.Tests.Draw;

public sealed class FittingTests
{
    private const string Title = "A title that is much too long for a single line, even on a page that is very wide";

    [Fact]
    public void A_long_log_continues_below() => Fits(
        new LogGrid(Title, new LogRow("s1", [.. Enumerable.Range(1, 20).Select(index => new LogCell(1, $"x={index}"))])
        {
            Note = "leader of term 1",
        }),
        "x=1 ", "x=20", "leader of term 1");

    [Fact]
    public void A_small_grid_is_drawn_only_once() =>
        Assert.Single(Drawings(new LogGrid("Logs", LogRow.Of("s1", "1 2 4") with { Note = "leader of term 4" })));

    [Fact]
    public void A_long_chain_runs_down() => Fits(
        new TreeDiagram(Title, Enumerable.Range(0, 12).Select(at => new TreeBox($"height {at} of the chain", at, 0))),
        "height 11 of the chain");

    [Fact]
    public void Every_look_of_a_tree_has_a_style() => Assert.All(Enum.GetValues<TreeLook>().Skip(1), look =>
    {
        var svg = new TreeDiagram("t", [new("a", 0, 0) { Look = look }]).ToSvg();
        var box = XElement.Parse(svg).Descendants().Last(part => part.Name.LocalName == "g");
        Assert.Contains($".{box.Attribute("class")!.Value} .wb-ln-box", svg);
    });

    [Fact]
    public void A_long_history_keeps_the_operations_that_stand_out() => Fits(
        new ClientTimeline(Title, Enumerable.Range(0, 30).Select(at =>
            new TimelineBar("c1", 2 * at, 2 * at + 1, $"T{at}: read x = 0, write y = 1") { StandsOut = at > 27 })),
        "T28: read x = 0, write y = 1", "T29", "2 of 30");

    [Fact]
    public void A_transaction_is_wrapped_between_its_operations() => Assert.Contains(">read x = 0,<",
        new ClientTimeline("t", [new("c1", 0, 1, "T1: read x = 0, read y = 0, write x = 1")]).ToSvg());

    [Fact]
    public void A_lineage_is_shorter_where_it_may_be_wider()
    {
        var graph = new LineageGraph(
            Title, [new("contributions", "flatMap and reduceByKey") { Detail = "200 partitions, by hash" }], []);
        Fits(graph, "200 partitions, by hash");
        Assert.Equal([41, 26], Drawings(graph).Select(svg => (int)svg.Descendants()
            .First(part => (string?)part.Attribute("class") == "wb-ln-box").Attribute("height")!));
    }

    private static void Fits(IDisplay picture, params string[] labels)
    {
        var drawings = Drawings(picture);
        foreach (var (svg, room) in new[] { (drawings[0], Svg.PhoneWidth), (drawings[1], Svg.PageWidth) })
        {
            var width = int.Parse(svg.Attribute("viewBox")!.Value.Split(' ')[2], CultureInfo.InvariantCulture);
            var texts = svg.Descendants(Svg.Namespace + "text").ToList();
            Assert.InRange(width, 1, room);
            Assert.All(texts, text => Assert.InRange((double)text.Attribute("x")!, 0, width));
            var words = string.Join(' ', texts.Select(text => text.Value));
            Assert.All([Title, .. labels], label => Assert.Contains(label, words));
        }
    }

    /// <summary>The drawing for a phone comes first.</summary>
    private static List<XElement> Drawings(IDisplay picture) =>
        [.. Regex.Matches(picture.ToMimeBundle().Html, "(?s)<svg.*?</svg>").Select(svg => XElement.Parse(svg.Value))];
}
