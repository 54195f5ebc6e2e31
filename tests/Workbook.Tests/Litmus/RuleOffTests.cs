using Workbook.Litmus;

namespace Workbook.Tests.Litmus;

/// <summary>
/// Without one of its rules, each system shows an outcome that its paper forbids.
/// </summary>
public sealed class RuleOffTests
{
    private const string StaleRead = "c1: put x 1 / c2: after c1; get x";
    private const string ReadBackwards = "c1: put x 1 / c2: get x / c3: after c2; get x";
    private const string TwoAppends = "c1: append x A; get x / c2: append x B; get x";
    private const string Transfer = "c1: begin; put x 1; put y 1; commit / c2: begin; get x; get y; commit";
    private const string Increments = "c1: begin; get x; put x x+1; commit / c2: begin; get x; put x x+1; commit";

    [Theory]
    [InlineData("Raft store", "DuplicateTable", TwoAppends, true)]
    [InlineData("Raft store", "ConfirmBeforeRead", StaleRead, true)]
    [InlineData("Chain replication", "ReplyFromTail", StaleRead, false)]
    [InlineData("Chain replication", "QueryAtTail", ReadBackwards, false)]
    [InlineData("CRAQ", "AskTailWhenDirty", ReadBackwards, false)]
    [InlineData("CRAQ", "LeaseForEveryServer", StaleRead, true)]
    [InlineData("ZooKeeper", "ConfirmLeaderOnSync", "c1: put x 1 / c2: after c1; sync; get x", true)]
    [InlineData("COPS", "CheckDependencies", "Message passing", false)]
    [InlineData("Memcache", "RemoteMarkers", "c1: put x 1; get x", false)]
    [InlineData("GFS", "FilterRecords", TwoAppends, true)]
    [InlineData("Two-phase commit", "BlockAfterYes", Transfer, true)]
    [InlineData("Two-phase commit", "NoticeRestarts", Increments, false)]
    [InlineData("Spanner", "CommitWait", "Stale read", false)]
    [InlineData("Spanner", "ReadSnapshots", "Read skew", false)]
    [InlineData("FaRM", "LockAtVersion", Increments, false)]
    [InlineData("FaRM", "ValidateSeesLocks", "Write skew", false)]
    public void A_run_without_the_rule_shows_a_forbidden_outcome(
        string system, string rule, string programs, bool failures)
    {
        var question = new LitmusQuestion(LitmusSystem.Named(system), LitmusTest.Parse(programs));
        var search = new LitmusSearch(question with { Without = rule, Failures = failures });
        var allowed = search.Conceivable.Where(outcome => outcome.Reason is null).Select(outcome => outcome.Text);

        Assert.Contains(
            Enumerable.Range(0, 1000).Select(number => search.Play(number).Outcome),
            outcome => outcome is not null && !allowed.Contains(outcome));
    }
}
