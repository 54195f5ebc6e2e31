using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Raft;

/// <summary>A picture of a failure shows its cause.</summary>
public sealed class RaftMistakesTests
{
    [Theory]
    [InlineData("ElectionRestriction", "Leader Completeness", "Its log is empty")]
    [InlineData("OneVotePerTerm", "Election Safety", "s2 votes again in term 1")]
    [InlineData("PersistVote", "Election Safety", "restarts with no memory of that vote")]
    [InlineData("PersistLog", "Match Index", "only in its memory")]
    [InlineData("ConsistencyCheck", "State Machine Safety", "yet s1 accepts")]
    [InlineData("TruncateOnlyOnConflict", "Match Index", "old AppendEntries arrives late")]
    [InlineData("IgnoreOldReplies", "Match Index", "It confirms the log up to entry 1")]
    [InlineData("IgnoreOldSnapshots", "Commit Index", "old snapshot arrives late")]
    [InlineData("PersistSnapshotWithLog", "Match Index", "s2 crashes before the rewrite")]
    [InlineData("JointConsensus", "Leader Completeness", "the group that it knows (s1 s2 s3)")]
    [InlineData("CommitBeforeChange", "Leader Completeness", "the group is now (s2 s3 s4)")]
    public void A_scripted_mistake_fails_only_without_its_rule_and_shows_why(string rule, string property, string cause)
    {
        var (broken, story) = (RaftMistakes.PlayScenario(rule, isOn: false)!, RaftRules.Table.Story(rule));

        Assert.Equal(property, broken.Property);
        Assert.Null(RaftMistakes.PlayScenario(rule, isOn: true)!.Message);
        Assert.Contains(cause, broken.SpaceTime().ToText());
        Assert.Contains(cause, story.ToString());
        Assert.InRange(story.Frames.Count, 4, 6);
    }

    [Fact]
    public void The_logs_say_which_servers_are_cut_off_from_the_majority()
    {
        var logs = new RaftCluster(servers: 5, seed: 3).Partition("s1", "s2").Run.Logs();

        Assert.Equal(["s1", "s2"], logs.Rows.Where(row => row.Note == "cut off").Select(row => row.Name));
    }

    [Fact]
    public void A_log_differs_even_if_the_leader_has_the_missing_entries_in_a_snapshot()
    {
        var raft = RaftCluster.Scripted(servers: 3, snapshotEvery: 10).StartElection("s1").RunUntilLeader();
        raft.Partition("s2");
        for (var count = 0; count < 10; count++) raft.Start($"x={count}").RunFor(200.Milliseconds());

        Assert.StartsWith("One log differs", raft.Run.Logs().Title);
    }
}
