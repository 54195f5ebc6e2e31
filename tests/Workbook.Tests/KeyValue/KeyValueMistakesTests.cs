using Workbook.KeyValue;

namespace Workbook.Tests.KeyValue;

/// <summary>The story of each rule shows its own cause.</summary>
public sealed class KeyValueMistakesTests
{
    [Theory]
    [InlineData("ReplyAfterCommit", "Linearizability", "cannot copy it")]
    [InlineData("CheckEntryIsMine", "Linearizability", "s2 overwrites that entry")]
    [InlineData("SameSequenceOnRetry", "Exactly once", "a new number")]
    [InlineData("DuplicateTable", "Exactly once", "the same number")]
    [InlineData("CheckWhenApplied", "Exactly once", "holds the append twice")]
    [InlineData("RememberReply", "Linearizability", "the reply is lost")]
    [InlineData("DuplicateTableInSnapshot", "Exactly once", "restart from their snapshots")]
    [InlineData("ConfirmGets", "Linearizability", "still believes that it leads")]
    [InlineData("ConfirmBeforeRead", "Linearizability", "still believes that it leads")]
    [InlineData("NoOpAtTermStart", "Linearizability", "does not know that the put is committed")]
    [InlineData("DenyVotesWhileLeaderIsHeard", "Linearizability", "s3 has voted at once")]
    [InlineData("ClockDriftBound", "Linearizability", "slow clock")]
    public void A_scripted_mistake_fails_only_without_its_rule_and_shows_why(string rule, string property, string cause)
    {
        var story = KeyValueRules.Table.Story(rule);

        Assert.Equal(property, KeyValueMistakes.PlayScenario(rule, isOn: false)!.Property);
        Assert.Null(KeyValueMistakes.PlayScenario(rule, isOn: true)!.Message);
        Assert.Contains(cause, story.ToString());
        Assert.InRange(story.Frames.Count, 4, 6);
    }
}
