using Workbook.CertificateTransparency;

namespace Workbook.Tests.CertificateTransparency;

public sealed class TransparencyLessonTests
{
    [Fact]
    public void A_log_of_seven_entries_draws_the_right_proofs()
    {
        var log = new SmallLog("d0", "d1", "d2", "d3", "d4", "d5", "d6");
        Assert.Equal([3, 3, 2], new[] { 3, 4, 6 }
            .Select(index => log.DrawInclusionProof(index).Boxes
                .Count(box => box.Accent == Workbook.Draw.Accent.Strong)));
        Assert.Equal([4, 1, 3], new[] { 3, 4, 6 }
            .Select(from => log.DrawConsistencyProof(from).Boxes
                .Count(box => box.Accent == Workbook.Draw.Accent.Strong)));
        Assert.Equal(
            [10, 20, 30],
            new[] { 1_000, 1_000_000, 1_000_000_000 }.Select(entries => TransparencyFigures.LongestPathFor(entries)));
        Assert.Throws<ArgumentException>(() => new SmallLog());
    }

    [Fact]
    public void The_exercise_says_why_an_answer_is_not_right_yet()
    {
        Assert.True(TransparencyExercises.CheckPath("d4", "d6", "d0-d3").IsRight);
        Assert.Contains("below it", TransparencyExercises.CheckPath("d4-d5", "d6").Reason, StringComparison.Ordinal);
        Assert.Contains(
            "begin at the leaf", TransparencyExercises.CheckPath("d0-d3", "d6", "d4").Reason, StringComparison.Ordinal);
        Assert.False(TransparencyExercises.CheckPath("d0").IsRight);
    }
}
