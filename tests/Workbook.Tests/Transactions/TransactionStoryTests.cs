using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

/// <summary>The notebook's pictures show what its text says.</summary>
public sealed class TransactionStoryTests
{
    [Fact]
    public void Without_read_locks_both_accounts_are_emptied() => ScriptedFailure.Check(
        isOn => TransactionStories.Skew(new() { LockReads = isOn }),
        "c1 and c2 each miss the other's write",
        "without a lock");

    [Fact]
    public void A_participant_that_gives_up_after_its_yes_invents_a_dollar() => ScriptedFailure.Check(
        isOn => TransactionStories.LostDecision(new() { BlockAfterYes = isOn }),
        "Only half of a transfer happens",
        "B gives up");

    [Fact]
    public void The_scripted_scenarios_of_the_table_fail_only_without_their_rules()
    {
        Assert.Equal(
            "Conservation of money", TransactionStories.PlayDuplicate(new() { FilterDuplicates = false }).Property);
        Assert.Null(TransactionStories.PlayDuplicate(null).Message);
        Assert.Equal("Progress", TransactionStories.PlayDeadlock(new() { BreakDeadlocks = false }).Property);
        Assert.Null(TransactionStories.PlayDeadlock(null).Message);
    }
}
