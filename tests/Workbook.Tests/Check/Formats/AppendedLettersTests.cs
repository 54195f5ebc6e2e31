using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

/// <summary>Drawings that append letters to one string, as MIT's exams do.</summary>
public sealed class AppendedLettersTests
{
    [Theory]
    [InlineData("|------Ax------|\n  |--Ay--|\n            |--Ryx--|", "yes: Ay Ax Ryx")]
    [InlineData("|---Ax---|\n |-R-| |-R\"\"-| |-Rx-|", "yes: R\"\" R\"\" Ax Rx")]
    [InlineData("|-Aab-| |-Wc-| |-Ad---\n                 |-Rcd-|", "yes: Aab Wc Ad? Rcd")]
    [InlineData(
        "C1: |-Ax-| |-Ay-| |-Ryx-|",
        "no: Ax of client C1 was done before Ay of client C1 began, but Ryx of client C1 has them the other way round.")]
    [InlineData(
        "C1: |-Ax-| |-Rnil-|", "no: Ax of client C1 was done before R\"\" of client C1 began, but the get does not see it.")]
    public void The_verdict_uses_the_notation_of_the_drawing(string drawing, string verdict) =>
        Assert.Equal(verdict, History.Parse(drawing).IsLinearizable().ToString());

    [Fact]
    public void The_exercise_of_the_lecture_has_five_answers()
    {
        string[] results =
            ["", "x", "y", "z", "xy", "xz", "yx", "yz", "zx", "zy", "xyz", "xzy", "yxz", "yzx", "zxy", "zyx"];
        Assert.Equal(["y", "yx", "yz", "yxz", "yzx"], results.Where(result => History.Parse($"""
            C1: |--------------Ax--------------|
            C2:   |--Ay--|        |----Az----|
            C3:            |-Ry-|   |--R{result.PadRight(5, '-')}|
            """).IsLinearizable().Verdict == Verdict.Yes));
    }

    [Fact]
    public void A_drawing_may_not_mix_letters_with_keys() => Assert.StartsWith(
        "line 2: 'Ax1' does not fit a drawing that appends letters to one string;",
        Assert.Throws<HistoryFormatException>(() => History.Parse("|-Ay-|\n|-Ax1-|")).Message,
        StringComparison.Ordinal);

    [Fact]
    public void The_smallest_part_can_be_read_again_although_it_needs_no_append()
    {
        const string drawing = "|-Ax-| |-Ay-|\n|-Rq-|";
        var history = History.Parse(drawing);
        var excerpt = history.Excerpt(drawing, history.IsLinearizable().Shrink());
        Assert.Equal(Verdict.No, History.Parse(excerpt).IsLinearizable().Verdict);
    }
}
