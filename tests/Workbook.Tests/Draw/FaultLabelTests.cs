using System.Xml.Linq;
using Workbook.Draw;

namespace Workbook.Tests.Draw;

/// <summary>The labels of partitions in a space-time diagram.</summary>
public sealed class FaultLabelTests
{
    /// <summary>s3 is cut off, and then s1. Marks and numbers crowd each change.</summary>
    private static readonly SpaceTimeDiagram Diagram = new(
        "t",
        ["s1", "s2", "s3"],
        [new("s1", "s2", At(0), At(1)), new("s2", "s1", At(9), At(10)), new("s2", "s3", At(60), At(61))],
        [new("s3", At(1), At(10), StateSpanKind.Partitioned), new("s1", At(10), At(61), StateSpanKind.Partitioned)],
        [
            new(null, At(1), "s3 is cut off", MarkKind.Fault),
            new(null, At(10), "whole too early", MarkKind.Repair),
            new(null, At(10), "s1 is cut off", MarkKind.Fault),
            new("s1", At(10), "something that matters", MarkKind.Change) { Accent = Accent.Strong },
            new(null, At(61), "whole", MarkKind.Repair),
        ])
    {
        Callouts = [new("s1", At(10), "One."), new("s1", At(10), "Two."), new("s3", At(1), "Three.")],
    };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_partition_is_named_in_its_own_band_and_its_end_below_it(bool isNarrow)
    {
        var svg = XElement.Parse(new SpaceTimeSvg(Diagram, isNarrow).ToString());
        var bands = svg.Descendants().Where(part => (string?)part.Attribute("class") == "wb-st-apart").ToList();

        AssertIsAt(bands[0], "s3 is cut off", isBelow: false);
        AssertIsAt(bands[1], "s1 is cut off", isBelow: false);
        AssertIsAt(bands[1], "whole", isBelow: true);

        void AssertIsAt(XElement band, string text, bool isBelow)
        {
            var label = Assert.Single(FindTexts(svg, text));
            var bottom = Read(band, "y") + Read(band, "height");
            Assert.InRange(Read(label, "x"), Read(band, "x"), Read(band, "x") + Read(band, "width"));
            if (isBelow) Assert.InRange(Read(label, "y"), bottom, bottom + 50);
            else Assert.InRange(Read(label, "y"), Read(band, "y"), bottom);
        }
    }

    [Fact]
    public void A_repair_has_no_label_if_the_next_partition_begins_at_once() =>
        Assert.Empty(FindTexts(XElement.Parse(Diagram.ToSvg()), "whole too early"));

    private static TimeSpan At(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);

    private static double Read(XElement part, string name) => (double)part.Attribute(name)!;

    private static IEnumerable<XElement> FindTexts(XElement svg, string text) =>
        svg.Descendants().Where(part => part.Name.LocalName == "text" && part.Value == text);
}
