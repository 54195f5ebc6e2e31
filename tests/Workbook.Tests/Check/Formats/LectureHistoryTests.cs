using Microsoft.DotNet.Interactive.Formatting;
using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

/// <summary>The example histories of lecture 7 get the verdicts that its notes give.</summary>
public sealed class LectureHistoryTests
{
    [Theory]
    [InlineData(LectureDrawings.History1, "yes: Wx1 Rx1 Wx2 Rx2")]
    [InlineData(LectureDrawings.History3, "yes: Wx0 Wx2 Rx2 Wx1 Rx1")]
    [InlineData(LectureDrawings.History6, "yes: Wx3 Rx3 Wx4")]
    [InlineData(LectureDrawings.DuplicateTable, "yes: Wx10 Rx10 Wx20")]
    public void The_linearizable_examples_get_the_order_of_the_notes(string drawing, string said) =>
        Assert.Equal(said, History.Parse(drawing).IsLinearizable().ToString());

    [Theory]
    [InlineData(LectureDrawings.History2)]
    [InlineData(LectureDrawings.History4)]
    [InlineData(LectureDrawings.History5)]
    public void The_examples_that_are_not_linearizable_are_refuted(string drawing) =>
        Assert.Equal(Verdict.No, History.Parse(drawing).IsLinearizable().Verdict);

    [Fact]
    public void Calls_in_an_order_are_parted_by_commas() => Assert.Equal(
        "yes: put(k, 1), get(k) = 1", History.Parse("|-put(k, 1)-| |-get(k) = 1-|").IsLinearizable().ToString());

    [Fact]
    public void Example_2_is_linearizable_without_its_Rx2() => Assert.Equal("yes: Wx1 Rx1 Wx2", History.Parse("""
          |-Wx1-| |-Wx2-|
                      |-Rx1-|
        """).IsLinearizable().ToString());

    [Fact]
    public void Example_6_is_linearizable_with_the_other_value_too()
    {
        Assert.Equal(
            "yes: Wx3 Wx4 Rx4",
            History.Parse(LectureDrawings.History6.Replace("Rx3", "Rx4")).IsLinearizable().ToString());
        Assert.Equal(
            Verdict.No, History.Parse(LectureDrawings.History6.Replace("Rx3", "Rx5")).IsLinearizable().Verdict);
    }

    [Fact]
    public void A_verdict_at_the_end_of_a_cell_shows_itself_with_its_drawing()
    {
        var verdict = History.Parse(LectureDrawings.History1).IsLinearizable();
        Assert.Matches(
            """(?s)^<div class="wb-scroll".*<svg class="wb-tl".*>This history is linearizable</text>.*<p class="wb-note".*>Order: write 1, read 1, write 2, read 2\.</p>""",
            verdict.ToDisplayString("text/html"));
        Assert.StartsWith(
            "This history is linearizable.\nOrder: write 1, read 1, write 2, read 2.",
            verdict.ToDisplayString("text/plain"));
    }
}
