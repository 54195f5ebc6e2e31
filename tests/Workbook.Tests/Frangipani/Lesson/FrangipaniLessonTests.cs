using Workbook.Frangipani;

namespace Workbook.Tests.Frangipani;

public sealed class FrangipaniLessonTests
{
    [Fact]
    public void Only_a_shared_file_slows_workstations_down()
    {
        var alone = FrangipaniFigures.MeasureEditTime(1, isShared: false);
        Assert.InRange(FrangipaniFigures.MeasureEditTime(6, isShared: false) / alone, 1, 1.1);
        Assert.InRange(FrangipaniFigures.MeasureEditTime(6, isShared: true) / alone, 3, 10);
    }

    [Fact]
    public void After_a_crash_there_is_what_was_saved_and_others_wait_for_the_lease()
    {
        var (names, waited) = FrangipaniExamples.MeasureCrash(saves: true);
        Assert.Equal("f", names);
        Assert.InRange(waited.TotalSeconds, 29, 40);
        Assert.Equal("", FrangipaniExamples.MeasureCrash(saves: false).Names);
    }

    [Fact]
    public void Workstations_that_share_nothing_send_few_messages() =>
        Assert.True(
            3 * FrangipaniFigures.CountMessages(isShared: false) < FrangipaniFigures.CountMessages(isShared: true));

    [Fact]
    public void Exercises_say_why_an_answer_is_not_right_yet()
    {
        Assert.True(FrangipaniExercises.CheckReplay(7).IsRight);
        Assert.Contains("undo", FrangipaniExercises.CheckReplay(5, 7).Reason, StringComparison.Ordinal);
        Assert.Contains("there already", FrangipaniExercises.CheckReplay(6, 7).Reason, StringComparison.Ordinal);
        Assert.False(FrangipaniExercises.CheckReplay().IsRight);
        Assert.False(FrangipaniExercises.CheckReplay(0, 7).IsRight);
        Assert.True(FrangipaniExercises.CheckMargin(25, 10).IsRight);
        Assert.False(FrangipaniExercises.CheckMargin(25, 5).IsRight);
        Assert.False(FrangipaniExercises.CheckMargin(15, 10).IsRight);
        Assert.Contains(
            "is no file here",
            Assert.Throws<ArgumentException>(() => new FrangipaniCluster().Create("c/x", "ws1")).Message,
            StringComparison.Ordinal);
    }
}
