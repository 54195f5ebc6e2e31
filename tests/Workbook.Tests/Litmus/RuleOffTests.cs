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
    [InlineData("GFS", "WaitForAllReplicas", StaleRead, false)]
    [InlineData("Two-phase commit", "BlockAfterYes", Transfer, true)]
    [InlineData("Two-phase commit", "NoticeRestarts", Increments, false)]
    [InlineData("Spanner", "CommitWait", "Stale read", false)]
    [InlineData("Spanner", "ReadSnapshots", "Read skew", false)]
    [InlineData("FaRM", "LockAtVersion", Increments, false)]
    [InlineData("FaRM", "ValidateSeesLocks", "Write skew", false)]
    public void A_run_without_the_rule_shows_a_forbidden_outcome(
        string system, string rule, string programs, bool failures)
    {
        var question = new LitmusQuestion(LitmusSystem.FromName(system), LitmusTest.Parse(programs));
        var search = new LitmusSearch(question with { Without = rule, Failures = failures });
        var allowed = search.CandidateOutcomes.Where(outcome => outcome.Reason is null).Select(outcome => outcome.Text);

        Assert.Contains(
            Enumerable.Range(0, 1000).Select(number => search.Play(number).Outcome),
            outcome => outcome is not null && !allowed.Contains(outcome));
    }

    [Fact]
    public void With_a_rule_off_no_system_calls_an_outcome_forbidden() => Assert.All(LitmusSystem.All, system =>
    {
        var list = WhatCanHappen.On(system.Name, "Missed own write", system.Rules[0], runs: 1);

        Assert.Equal(OutcomeVerdict.NotFound, list["c1 x=0"].Verdict);
        Assert.Equal("not found in 1 run", list.VerdictOn(list["c1 x=0"]));
        Assert.DoesNotContain("forbid", $"{list} {LitmusSheet.ToAnswer(list, 0).RowsHtml}".ToLowerInvariant());
    });

    /// <summary>The head must answer early, and a server before the tail must be read.</summary>
    [Theory]
    [InlineData("ReplyFromTail", false)]
    [InlineData("QueryAtTail", false)]
    [InlineData("ReplyFromTail, QueryAtTail", true)]
    public void Two_missing_rules_give_an_outcome_that_neither_gives_alone(string without, bool isFound) =>
        Assert.Equal(isFound, WhatCanHappen.On(
            "Chain replication", "c1: put x 1; get x; get x", without, runs: 200)["c1 x=1 x=0"].IsFound);

    [Fact]
    public void A_rule_that_the_answer_calls_unused_changes_no_run() => Assert.All(
        LitmusSystem.All.Where(system => system.UnusedRules is not []),
        system =>
        {
            var on = new LitmusQuestion(system, LitmusTest.Parse("IRIW")) { Failures = true };
            var off = on with { Without = string.Join(',', system.UnusedRules) };

            Assert.Equal(Runs(on), Runs(off));
            Assert.Contains($"never use the rule {system.UnusedRules[^1]}", $"{WhatCanHappen.Begin(off)}");

            static List<(string?, long)> Runs(LitmusQuestion question) =>
            [
                .. Enumerable.Range(100, 8).Select(new LitmusSearch(question).Play)
                    .Select(run => (run.Outcome, run.Witness.Messages)),
            ];
        });
}
