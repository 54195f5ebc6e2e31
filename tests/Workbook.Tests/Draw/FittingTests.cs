using System.Globalization;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Workbook.Draw;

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
        new BoxDiagram(Title, Enumerable.Range(0, 12).Select(at => new DiagramBox($"height {at}", at, 0)), [])
        {
            Layout = BoxLayout.Tree,
        },
        "height 11");

    [Fact]
    public void A_long_history_keeps_the_operations_that_stand_out() => Fits(
        new ClientTimeline(Title, Enumerable.Range(0, 30).Select(at =>
            new TimelineBar("c1", 2 * at, 2 * at + 1, $"T{at}: read x = 0, write y = 1") { StandsOut = at > 27 })),
        "T28: read x = 0, write y = 1", "T29", "2 of 30");

    [Fact]
    public void A_transaction_is_wrapped_between_its_operations() => Assert.Contains(">read x = 0,<",
        new ClientTimeline("t", [new("c1", 0, 1, "T1: read x = 0, read y = 0, write x = 1")]).ToSvg());

    [Fact]
    public void A_pipeline_becomes_one_column() => Fits(Pipeline(), "step 0", "step 11", "row 2");

    [Fact]
    public void No_arrow_of_a_pipeline_runs_behind_a_box() => Assert.All(Drawings(Pipeline()), svg =>
    {
        var parts = svg.Descendants().ToLookup(part => (string?)part.Attribute("class"));
        Assert.Equal((12, 11), (parts["wb-bx-box"].Count(), parts["wb-bx-head"].Count()));
        Assert.Empty(
            from line in parts["wb-bx-line"]
            from box in parts["wb-bx-box"]
            where Overlap(line, box, "x", "width") && Overlap(line, box, "y", "height")
            select line);

        static bool Overlap(XElement line, XElement box, string axis, string size)
        {
            double[] ends = [(double)line.Attribute($"{axis}1")!, (double)line.Attribute($"{axis}2")!];
            var edge = (double)box.Attribute(axis)!;
            return ends.Max() > edge + 1 && ends.Min() < edge + (double)box.Attribute(size)! - 1;
        }
    });

    [Fact]
    public void No_label_of_a_pipeline_lies_in_a_row_of_boxes()
    {
        var parts = Drawings(Pipeline())[^1].Descendants().ToList();
        var labels = parts.FindAll(part => part is { Name.LocalName: "text", Value: "x" });
        Assert.Equal(8, labels.Count);
        Assert.Empty(
            from label in labels
            from box in parts.Where(part => (string?)part.Attribute("class") == "wb-bx-box")
            let below = (double)label.Attribute("y")! - (double)box.Attribute("y")!
            where below > 0 && below < (double)box.Attribute("height")!
            select label);
    }

    /// <summary>Three rows of four boxes, with an arrow from the first to every other.</summary>
    private static BoxDiagram Pipeline() => new(
        Title,
        Enumerable.Range(0, 12).Select(at => new DiagramBox($"step {at}", at % 4, at / 4) { Group = $"row {at / 4}" }),
        Enumerable.Range(1, 11).Select(at => new DiagramLink("step 0", $"step {at}") { Label = at < 4 ? "" : "x" }))
    {
        Layout = BoxLayout.Pipeline,
    };

    private static void Fits(IDisplay picture, params string[] labels)
    {
        var drawings = Drawings(picture);
        foreach (var (svg, room) in new[] { (drawings[0], Svg.PhoneWidth), (drawings[^1], Svg.PageWidth) })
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
