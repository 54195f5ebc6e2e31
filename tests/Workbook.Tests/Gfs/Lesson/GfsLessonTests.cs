using Workbook.Gfs;

namespace Workbook.Tests.Gfs;

public sealed class GfsLessonTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Two_appends_at_once_are_both_there_in_the_same_order_everywhere(ulong seed)
    {
        var gfs = GfsExamples.RunTwoAppends(seed);
        Assert.Equal(["a", "b"], gfs.ReadRecords("/log").TakeLast(2).Order(StringComparer.Ordinal));
        Assert.Single(gfs.CopiesOf("/log").Select(copy => copy.Content).Distinct());
    }

    [Fact]
    public void Two_long_writes_leave_a_mixture_that_is_the_same_everywhere()
    {
        var ends = Enumerable.Range(1, 20).Select(seed => GfsExamples.RunTwoLongWrites((ulong)seed).CopiesOf("/file"))
            .Select(copies => copies.Select(copy => copy.Content).Distinct().ToList()).ToList();
        Assert.All(ends, end => Assert.Single(end));
        Assert.Contains(ends, end => end[0].Contains('A') && end[0].Contains('B'));
    }

    [Fact]
    public void The_lecture_s_question_has_an_answer_and_near_misses_have_a_reason()
    {
        Assert.True(
            GfsExercises.CheckStale(gfs => gfs.Cut("s3", "master", "s1", "s2").Append("/log", "b", "c2")).IsRight);
        Assert.Contains(
            "is down",
            GfsExercises.CheckStale(gfs => gfs.Crash("s3").Append("/log", "b", "c2")).Reason,
            StringComparison.Ordinal);
        var alone = GfsExercises.CheckStale(
            gfs => gfs.Cut("s3", "master", "s1", "s2", "c1").Append("/log", "b", "c2"));
        Assert.Contains("cannot reach", alone.Reason, StringComparison.Ordinal);
        Assert.True(GfsExercises.CheckReader(records => records.DistinctBy(record => record.Id).Count()).IsRight);
        (int Clones, double Rate)[] plans = [(91, 6.25), (91, 12.5), (150, 6.25)];
        Assert.Equal(
            [false, false, true], plans.Select(plan => GfsExercises.CheckRepair(plan.Clones, plan.Rate).IsRight));
    }

    [Fact, Slow]
    public void The_fitted_model_stays_close_to_Figures_3a_and_3b()
    {
        var known = GfsFigures.PlotReads().Numbers
            .Concat(GfsFigures.PlotWrites().Numbers)
            .Where(number => number.Paper is not null);
        Assert.All(known, number => Assert.InRange(number.Ratio!.Value, 0.9, 1.11));
    }

    [Fact]
    public void A_missing_file_has_no_copies() =>
        Assert.Contains(
            "/none", Assert.Throws<FileNotFoundException>(() => new GfsCluster().CopiesOf("/none")).Message);
}
