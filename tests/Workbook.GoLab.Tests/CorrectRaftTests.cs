using Workbook.Tests;

namespace Workbook.GoLab.Tests;

/// <summary>A correct Raft gets no failure and no warning, whatever its style.</summary>
public sealed class CorrectRaftTests(Sample sample)
{
    private static readonly string[] All = GoSuite.ChooseTests([]);

    [Fact]
    public void The_sample_passes_every_test_and_the_monitor_follows_it()
    {
        var (exitCode, output) = sample.Play("", Seeds.Count(1));

        Assert.True(output.Contains("45 passed, 0 failed, 0 without a verdict, 0 warnings"), output);
        Assert.DoesNotContain("may be missing", output);
        Assert.Equal(GoCommand.Passed, exitCode);
    }

    [Fact]
    public void The_scripted_tests_come_first_and_the_sample_passes_them_with_stalls()
    {
        Assert.Equal(("TestLateVotes", "TestSnapshotLateReply", "TestInitialElection"), (All[0], All[16], All[17]));
        Assert.Contains("17 passed, 0 failed, 0 without a verdict, 0 warnings", sample.Play("", 2, All[..17]).Output);
    }

    [Theory]
    [InlineData("SleepsWithLock", "Start sometimes has to wait", "TestRejoin", "TestConcurrentStarts")]
    [InlineData("CampaignsSlowly", "may be correct: GetState had to wait", "TestLateVotes", "TestEarlierVotes")]
    [InlineData("HidesNoOps", "such as a no-op", "TestRejoin", "TestSnapshotTerm")]
    [InlineData("CallsOften", "1 passed", "TestInitialElection")]
    [InlineData("PersistsTime", "1 passed", "TestInitialElection")]
    [InlineData("BusyLoop", "1 passed", "TestBasicAgree")]
    [InlineData("RetriesVotes", "2 passed", "TestReElection", "TestFailNoAgree")]
    public void An_unusual_style_is_not_accused(string variant, string note, params string[] tests)
    {
        var (_, output) = sample.Play(variant, Seeds.Count(2), tests);

        Assert.True(output.Contains(" 0 failed") && output.Contains(" 0 warnings") && output.Contains(note), output);
    }

    [Fact]
    public void A_leader_may_count_a_copy_of_its_own_term_after_it_has_stepped_down() => Assert.Contains(
        "1 passed, 0 failed, 0 without a verdict, 0 warnings",
        sample.Play("CommitsAfterSteppingDown", 5, "TestFailAgree").Output);

    [Fact]
    public void A_missed_deadline_gets_no_verdict_if_Start_had_to_wait()
    {
        var (exitCode, output) = sample.Play("RefusesSlowly", 1, "TestRPCBytes");

        Assert.Contains("Your Raft may be correct: Start had to wait", output);
        Assert.Equal(GoCommand.NotJudged, exitCode);
    }

    [Fact]
    public void A_Raft_of_2020_with_names_of_its_own_passes_and_its_folder_is_only_read()
    {
        var folder = sample.Copy(text => text.Replace("go.mod", "unused").Replace("raft1", "raft")
            .Replace("\"sample/", "\"../").Replace(") Snapshot(", ") compact(").Replace("Success", "Yes")
            .Replace("PrevLog", "Anchor").Replace("ApplyMsg) *Raft", "ApplyMsg, _ ...int) *Raft")
            .Replace("\n", "\r\n"));
        var before = Files();

        var (exitCode, output, errors) =
            sample.Command(folder, "--test", "TestLateVotes", "--test", "TestRejoin3B", "--test", "2D");

        Assert.True(exitCode == GoCommand.Passed, output + errors);
        Assert.Contains("2 passed, 0 failed, 0 without a verdict, 0 warnings", output);
        Assert.Contains("the fields of the reply to RequestVote (Term, Next, Yes) differ", output);
        Assert.Contains("Part D was not run", output);
        Assert.Equal(before, Files());

        (string, DateTime)[] Files() => [.. Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories)
            .Order().Select(file => (file, File.GetLastWriteTimeUtc(file)))];
    }
}
