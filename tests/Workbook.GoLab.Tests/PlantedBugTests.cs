namespace Workbook.GoLab.Tests;

/// <summary>Most of these bugs were seen in public solutions.</summary>
public sealed class PlantedBugTests(Sample sample)
{
    [Theory]
    [InlineData("CountsOldVotes", "TestLateVotes", "counts votes of earlier terms")]
    [InlineData("WaitsForAllVotes", "TestReElection", "does not lead although it has a majority")]
    [InlineData("VoterNeverTimesOut", "TestReElection", "whose timer stops")]
    [InlineData("LeadsOn", "TestReElection", "does not become a follower")]
    [InlineData("AlwaysTruncates", "TestLateAppend", "deletes entries which do not conflict")]
    [InlineData("CommitsOldTerms", "TestOldTermCommit", "commits entries of earlier terms")]
    [InlineData("AppliesNoOps", "TestBasicAgree", "leave out the no-op")]
    [InlineData("ConfirmsInsideSnapshot", "TestSnapshotOverlap", "entries which begin inside its snapshot")]
    [InlineData("AppliesOldSnapshots", "TestSnapshotLate", "a snapshot which is older than its state")]
    [InlineData("RefusalsResetTimer", "TestOldRequests", "those must not restart a timer")]
    [InlineData("ManyHeartbeats", "TestCount", "Too many requests")]
    public void A_bug_is_found_with_the_right_hint_or_none(string variant, string test, string words)
    {
        var (exitCode, output) = sample.Play(variant, 1, test);

        Assert.True(exitCode == GoCommand.Failed && output.Contains(words), output);
        var hints = output.Split('\n').Where(line => line.Contains("behaves like"));
        Assert.All(hints, hint => Assert.Contains(words, hint));
    }

    [Fact]
    public void A_lower_case_field_of_an_RPC_is_named()
    {
        var (exitCode, output, _) = sample.Command(sample.Copy(text => text.Replace("Success", "success")));

        Assert.Contains("Answer.success", output);
        Assert.Contains("0 passed, 1 failed", output);
        Assert.Equal(GoCommand.Failed, exitCode);
    }

    [Fact]
    public void A_race_between_goroutines_shows_within_five_seeds()
    {
        var (exitCode, output) = sample.Play("OvertakesSnapshots", 5, "TestSnapshotInstall");

        Assert.Equal(GoCommand.Failed, exitCode);
        Assert.Contains("must not overtake each other", output);
        Assert.Contains("this may be a race", output);
        Assert.DoesNotContain("behaves like", output);
    }

    [Theory]
    [InlineData("FillsReply", "TestInitialElection", "Answer.Term.*empty reply")]
    [InlineData("PersistsLowerCase", "TestInitialElection", "Entry.index")]
    [InlineData("SharesEntries", "TestRejoin", "Copy them out of the log before you unlock")]
    [InlineData("CommitsOldTerms", "TestFigure8Unreliable", "commits entries of earlier terms")]
    public void A_bug_that_does_no_harm_in_a_run_gets_a_warning(string variant, string test, string words)
    {
        var (exitCode, output) = sample.Play(variant, 1, test);

        Assert.Matches($"A warning.*{words}", output);
        Assert.Equal(GoCommand.Passed, exitCode);
    }

    [Theory]
    [InlineData("Panics", "panics at LINE from .*index out of range")]
    [InlineData("Deadlocks", "does not return from GetState.*wait for a lock at [^;]*LINE")]
    [InlineData("Spins", "Goroutines loop at LINE")]
    [InlineData("Hoards", "needs more than 256 MB at LINE")]
    [InlineData("CountsForever", "loops in misbehave without ever waiting")]
    [InlineData("MisnamesService", "rf.RequestVote must begin with Raft")]
    [InlineData("CallsBadHandler", "panics at LINE.*a pointer to its reply")]
    [InlineData("Recurses", "overflows its stack in misbehave")]
    public void A_server_that_cannot_go_on_gets_one_sentence_with_its_place(string variant, string sentence)
    {
        var (exitCode, output) = sample.Play(variant, 1);

        Assert.Matches(sentence.Contains("LINE") ? sentence.Replace("LINE", Sample.LineOf(variant)) : sentence, output);
        Assert.Contains("0 passed, 1 failed", output);
        Assert.Equal(GoCommand.Failed, exitCode);
    }
}
