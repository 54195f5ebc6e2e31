using Workbook.Frangipani;
using Workbook.Sim;

namespace Workbook.Tests.Frangipani;

public sealed class FrangipaniLessonTests
{
    [Fact]
    public void Only_a_shared_file_slows_workstations_down()
    {
        var alone = MeasureEditTime(1, isShared: false);
        Assert.InRange(MeasureEditTime(6, isShared: false) / alone, 1, 1.1);
        Assert.InRange(MeasureEditTime(6, isShared: true) / alone, 3, 10);
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "f")]
    public void After_a_crash_there_is_what_was_saved_and_others_wait_for_the_lease(bool saves, string names)
    {
        var fs = new FrangipaniCluster(workstations: 2).Create("photos/f", "ws1");
        if (saves) fs.Sync("ws1");
        fs.Crash("ws1");

        var wait = fs.Time(() => Assert.Equal(names, fs.List("photos", "ws2")));

        Assert.InRange(wait.TotalSeconds, 29, 40);
    }

    [Theory]
    [InlineData("trash", 4)]
    [InlineData("photos", 14)]
    public void Workstations_that_share_nothing_send_few_messages(string otherDirectory, long messages)
    {
        var fs = new FrangipaniCluster(workstations: 2).Create("photos/a", "ws1").Create($"{otherDirectory}/b", "ws2");
        Assert.Equal(messages, fs.CountMessagesDuring(_ => fs.Create("photos/f", "ws1")));
    }

    [Fact]
    public void A_search_misses_a_moving_file_only_if_the_move_releases_a_lock_early() => ScriptedFailure.Check(
        isOn => new FrangipaniCluster(workstations: 2, rules: new() { KeepLocksUntilDone = isOn }).Play(fs =>
        {
            fs.Create("photos/f", "ws1").Sync("ws1").List("trash", "ws2");
            fs.DrawStepsFromNow().CutOneWay("ws1", "locks");
            fs.StartMove("photos/f", "trash", "ws1").RunFor(1.Milliseconds()).Heal();
            fs.Find("f", "ws2");
        }),
        "A file vanishes",
        "takes f out");

    [Fact]
    public void A_search_names_the_directory_of_a_file()
    {
        var fs = new FrangipaniCluster().Create("photos/f");
        Assert.Equal("photos", fs.Find("f", "ws2"));
        fs.StartMove("photos/f", "trash").RunFor(1.Seconds());
        Assert.Equal("trash", fs.Find("f", "ws2"));
        Assert.Null(fs.Find("g", "ws2"));
    }

    [Fact]
    public void The_disk_check_finds_half_a_file_only_if_the_log_comes_last() => ScriptedFailure.Check(
        isOn => BeginSave(logsFirst: isOn).Play(fs => fs.Crash("ws1").RunFor(35.Seconds()).CheckDisk()),
        "A name leads to no file",
        "log empty");

    [Fact]
    public void The_disk_check_accepts_a_file_that_is_still_in_a_log_or_a_cache()
    {
        Assert.Null(BeginSave(logsFirst: true).Play(fs => fs.Crash("ws1").RunFor(5.Seconds()).CheckDisk()).Message);

        var slowSave = BeginSave(logsFirst: false).CutOneWay("petal", "ws1");
        Assert.Null(slowSave.Play(fs => fs.RunFor(5.Milliseconds()).CheckDisk()).Message);
    }

    [Theory]
    [InlineData(15, "new")]
    [InlineData(20, "old")]
    public void Only_a_write_that_outlasts_the_margin_overwrites_newer_data(int seconds, string text)
    {
        var fs = new FrangipaniCluster(workstations: 3);
        fs.Create("photos/f", "ws1").Sync("ws1").Write("photos/f", "old", "ws1");
        fs.Cut("ws1", "locks").SlowOneWay("ws1", "petal", seconds.Seconds());
        fs.RunFor(14.Seconds()).StartSync("ws1");
        fs.Write("photos/f", "new", "ws2").Sync("ws2").RunFor(seconds.Seconds());
        Assert.Equal(text, fs.Read("photos/f", "ws3"));
    }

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

    [Fact]
    public void A_file_that_was_never_saved_has_not_vanished() => Assert.Null(new FrangipaniCluster(3).Play(fs =>
    {
        fs.Create("photos/f", "ws1").Crash("ws1").RunFor(40.Seconds()).List("trash", "ws3");
        fs.CutOneWay("ws2", "locks").StartMove("photos/f", "trash", "ws2").RunFor(1.Milliseconds()).Heal();
        fs.Find("f", "ws3");
    }).Message);

    [Fact]
    public void Two_releases_at_once_name_their_own_locks()
    {
        var fs = new FrangipaniCluster(3).Create("photos/f", "ws1").Create("trash/g", "ws1").DrawStepsFromNow();
        fs.Do("ws2", workstation => workstation.List(FrangipaniCluster.Photos)).List("trash", "ws3");
        fs.RunUntilDone();

        var captions = fs.Run.Trace.Records.Select(fs.Run.View.Explains!).ToList();
        Assert.Contains("ws1 releases the lock on photos.", captions);
        Assert.Contains("ws1 releases the lock on trash.", captions);
    }

    /// <summary>ws1 has created a file, and has just sent its directory to Petal.</summary>
    private static FrangipaniCluster BeginSave(bool logsFirst) =>
        new FrangipaniCluster(workstations: 2, rules: new() { LogBeforeMetadata = logsFirst })
            .Create("photos/f", "ws1").DrawStepsFromNow().StartSync("ws1").RunUntilSent<WriteBlock>();

    private static TimeSpan MeasureEditTime(int workstations, bool isShared)
    {
        var fs = new FrangipaniCluster(workstations);
        foreach (var name in fs.Workstations) fs.Create($"photos/{name}", name);
        foreach (var name in fs.Workstations) fs.Do(name, EditFile);
        return fs.Time(() => fs.RunUntilDone());

        async Task EditFile(Workstation workstation)
        {
            var file = isShared ? "ws1" : workstation.Self.Name;
            for (var edit = 0; edit < 20; edit++)
            {
                await workstation.Write(FrangipaniCluster.Photos, file, $"{edit}");
                await workstation.Sleep(10.Milliseconds());
            }
        }
    }
}
