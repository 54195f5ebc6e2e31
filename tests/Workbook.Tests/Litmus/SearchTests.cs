using Workbook.Litmus;

namespace Workbook.Tests.Litmus;

/// <summary>
/// A search finds the stores' outcomes, says how much it knows, and refuses bad input.
/// </summary>
public sealed class SearchTests
{
    [Theory, Slow]
    [InlineData("Raft store", "", "")]
    [InlineData("Chain replication", "", "")]
    [InlineData("CRAQ", "", "")]
    [InlineData("ZooKeeper", "Stale read", "")]
    [InlineData("COPS", "Stale read, Store buffering, IRIW", "")]
    [InlineData("Memcache", "Stale read, Store buffering, IRIW, Message passing, Non-monotonic read", "")]
    [InlineData("GFS", "Non-monotonic read", "IRIW")]
    [InlineData("Dynamo", "IRIW, Non-monotonic read", "")]
    public void The_classic_tests_are_complete_and_show_the_anomalies_of_the_model(
        string system, string anomalies, string open)
    {
        var lists = ClassicTest.All.Where(test => test.Name != open)
            .Select(test => (Test: test, List: WhatCanHappen.On(system, test.Name))).ToList();
        Assert.All(lists, cell => Assert.True(cell.List.IsComplete, $"{cell.List}"));
        var shown = lists.Where(cell => cell.List[cell.Test.Anomaly].IsFound).Select(cell => cell.Test.Name);
        Assert.Equal(anomalies, string.Join(", ", shown));
    }

    [Fact]
    public void A_sync_removes_ZooKeepers_stale_read()
    {
        var list = WhatCanHappen.On("ZooKeeper", "c1: put x 1 / c2: after c1; sync; get x");
        Assert.Equal((OutcomeVerdict.Forbidden, true), (list["c2 x=0"].Verdict, list.IsComplete));
    }

    [Fact]
    public void A_client_of_GFS_reads_a_stale_replica_only_after_a_failure()
    {
        Assert.Equal(OutcomeVerdict.Forbidden, WhatCanHappen.On("GFS", "Stale read")["c2 x=0"].Verdict);
        Assert.Equal(OutcomeVerdict.Happens, WhatCanHappen.On("GFS", "Stale read", failures: true)["c2 x=0"].Verdict);
    }

    [Theory, Slow]
    [InlineData(null)]
    [InlineData("FilterRecords")]
    public void GFS_may_append_a_record_twice_so_its_list_is_never_complete(string? without)
    {
        var list = WhatCanHappen.On("GFS", "c1: append x A / c2: after c1; get x", without, failures: true, runs: 400);

        Assert.Equal((OutcomeVerdict.Happens, "any written value"), (list["c2 x=AA"].Verdict, list.Model));
        Assert.False(list.IsSettled);
        Assert.DoesNotContain("breaks", $"{list}");
    }

    [Theory]
    [InlineData("append", "ABAA", true)]
    [InlineData("append", "AC", false)]
    [InlineData("put", "AA", false)]
    public void GFS_may_repeat_only_records_that_were_appended(string verb, string read, bool isAllowed)
    {
        var test = LitmusTest.Parse($"c1: {verb} x A; {verb} x B; get x; {verb} x C");
        var model = new LitmusSearch(new(LitmusSystem.FromName("GFS"), test) { Failures = true }).Model;

        Assert.Equal(isAllowed, model.ExplainWhyForbidden(test, ["", "", read, ""]) is null);
    }

    [Theory]
    [InlineData("Spanner", "c1: begin; put x 1; get x; commit", null, "In the paper, it does not see them")]
    [InlineData("ZooKeeper", "c1: sync; get x", null, "even a read after a sync can be stale")]
    [InlineData("Dynamo", "c1: get x; put x x+1", null, "takes the largest")]
    [InlineData("Raft store", "c1: get x", "DuplicateTable, ClockDriftBound", "a quarter of the true speed")]
    [InlineData("Memcache", "c1: get x", "HoldOffInColdCluster, UseGutter", "One cluster is cold")]
    public void An_answer_says_what_its_adapter_adds(string system, string programs, string? without, string words)
    {
        var list = WhatCanHappen.On(system, programs, without, runs: 0);

        Assert.Contains(words, $"{list}");
        Assert.Contains(words, list.ToMimeBundle().Html);
        Assert.DoesNotContain(words, $"{WhatCanHappen.On(system, "c1: get x", runs: 0)}");
    }

    [Fact, Slow]
    public void A_search_that_cannot_settle_stops_at_its_budget()
    {
        var list = WhatCanHappen.On("Spanner", "c1: put x 1; get x / c2: after c1; get x", "WoundWait");
        Assert.InRange(list.CostInEvents, OutcomeList.EventBudget, 1.1 * OutcomeList.EventBudget);
        Assert.False(list.IsComplete);
        Assert.EndsWith("With a rule off, the model rules nothing out.", list.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void An_outcome_that_no_run_has_shown_is_not_called_impossible()
    {
        var list = WhatCanHappen.On("COPS", "Store buffering", runs: 3);
        Assert.Equal("allowed, but not found in 3 runs", list.VerdictOn(list["c1 y=0, c2 x=0"]));
        Assert.StartsWith("The list is open", list.Summary, StringComparison.Ordinal);
    }

    [Fact]
    public void Short_searches_add_up_to_a_long_one()
    {
        var start = WhatCanHappen.On("Memcache", "IRIW", failures: true, runs: 0);
        var (whole, parts) = (start.Search(40), start.Search(25).Search(15));
        Assert.Equal((whole.ToString(), whole.CostInEvents), (parts.ToString(), parts.CostInEvents));
    }

    [Theory]
    [InlineData("", "Write 1 to 4 programs, not 0")]
    [InlineData("put x 1", "“put x 1” has no name")]
    [InlineData("c1: gte x", "“gte” is not a step")]
    [InlineData("c1: put x", "“put x” is not complete")]
    [InlineData("c1: put x 1 get x", "“get” does not belong to this step")]
    [InlineData("c1: get <b>", "“<b>” cannot be a name, a key or a value")]
    [InlineData("c1:", "“c1” has no steps")]
    [InlineData("c1: get x / c1: get x", "Two programs are called “c1”")]
    [InlineData("c1: after c9; get x", "No program is called “c9”")]
    [InlineData("c1: after c2; get x / c2: after c1", "c1's “after c2” would make c1 wait for itself")]
    [InlineData("c1: put x 1", "No program reads")]
    [InlineData("c1: put y x / c2: get x", "c1's “put y x” uses x, which c1 has not read")]
    [InlineData("c1: get x; if z=1 put y 1", "c1's “if z=1 put y 1” compares no key")]
    [InlineData("c1: get x; if x put y 1", "“x” is not a condition")]
    [InlineData("c1: get x; if 0<x<2 put y 1", "“0<x<2” is not a condition")]
    [InlineData("c1: get x; if x=1 or 2 put y 1", "“x=1 or 2” is not a condition")]
    [InlineData("c1: get x; if x=1; put y 1", "“if x=1” needs a condition, and then")]
    [InlineData("c1: get x; put y (x+1", "“(x+1” is not a value")]
    [InlineData("c1: put x A; get x; put y x+1", "“+” needs numbers, but may get “A”")]
    [InlineData("c1: put x 99999999; get x; put y x*x*x", "A computed value is too large")]
    [InlineData("c1: sync; get x", "GFS has no “sync”")]
    [InlineData("c1: put x 1; append x A; get x", "A put would damage the records of “x”")]
    [InlineData("a: get x / b: get x / c: get x / d: get x / e: get x", "Write 1 to 4 programs, not 5")]
    [InlineData("c1: put x 1; put x 2; put x 3; put x 4; put x 5; get x", "“x” is written too often")]
    [InlineData("c1: append x A; append x B; append x C / c2: get x; get x; get x", "These programs have too many")]
    public void A_program_that_cannot_run_gets_one_sentence_with_its_word(string programs, string start) =>
        Assert.StartsWith(start, Refusal<FormatException>("GFS", programs), StringComparison.Ordinal);

    [Theory]
    [InlineData(25, "The programs have 25 steps")]
    [InlineData(100_000, "The programs are too long")]
    public void An_oversized_program_is_refused(int steps, string start) => Assert.StartsWith(
        start,
        Refusal<FormatException>("COPS", $"c1: {string.Join("; ", Enumerable.Repeat("get x", steps))}"),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("Mongo", null, "There is no system “Mongo”: the systems are Raft store")]
    [InlineData("COPS", "Luck", "COPS has no rule “Luck”: its rules are CheckDependencies")]
    [InlineData("COPS", "DependOnGets, Luck", "COPS has no rule “Luck”")]
    public void An_unknown_name_gets_the_list_of_known_ones(string system, string? rule, string start) =>
        Assert.StartsWith(start, Refusal<ArgumentException>(system, "IRIW", rule), StringComparison.Ordinal);

    private static string Refusal<TException>(string system, string programs, string? rule = null)
        where TException : Exception =>
        Assert.Throws<TException>(() => WhatCanHappen.On(system, programs, rule)).Message;

    [Fact]
    public void A_duplicate_is_not_taken_for_a_later_append_of_the_same_value() => Assert.Null(WhatCanHappen.On(
        "GFS", "c1: append x A / c2: get x; put y 1 / c3: get y; append x A",
        failures: true, runs: 1)["c2 x=AA, c3 y=1"].Reason);

    [Fact]
    public void A_condition_guards_its_formula() => Assert.Null(WhatCanHappen.On(
        "COPS", "c1: put x A / c2: get x; if x!=A put y x+1 / c3: get y", runs: 1)["c2 x=0, c3 y=1"].Reason);
}
