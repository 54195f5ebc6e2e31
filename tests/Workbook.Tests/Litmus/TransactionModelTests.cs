using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Tests.Litmus;

/// <summary>
/// Programs with transactions are read, and their outcomes are judged without any run.
/// </summary>
public sealed class TransactionModelTests
{
    [Theory]
    [InlineData("Dirty read", "(G1a aborted read)")]
    [InlineData("Lost update", "An update of x is lost (lost update).")]
    [InlineData("Read skew", "c2 sees only half of a transaction (G-single read skew).")]
    [InlineData("Write skew", "each miss the other's write (G2-item write skew).")]
    [InlineData("Long fork", "must come before")]
    [InlineData("Stale snapshot", "(stale read).")]
    [InlineData("Stale snapshot", "c1 is over before c2 begins.")]
    [InlineData("Store buffering", "c1's transaction 1 is over before c1's transaction 2 begins.")]
    public void A_classic_anomaly_is_forbidden_under_its_name(string name, string words) =>
        Assert.Contains(words, Judged(name)[ClassicTest.Find(name)!.Anomaly].Reason, StringComparison.Ordinal);

    [Fact]
    public void A_transaction_that_is_tried_once_may_abort_and_then_shows_no_reads() => Assert.Equal(
        [
            "c1 aborted, c2 x=0", "c1 aborted, c2 x=5 forbidden", "c1 x=0 committed, c2 x=0", "c1 x=0 committed, c2 x=5",
        ],
        Judged("c1: try; get x; put x x+5; commit / c2: get x").Outcomes
            .Select(outcome => outcome.Reason is null ? outcome.Text : $"{outcome} forbidden")
            .Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("c1: begin; get x", "c1's “begin” has no end")]
    [InlineData("c1: get x; commit", "c1's “commit” ends no transaction")]
    [InlineData("c1: begin; try; get x; commit", "c1's “try” cannot be inside a transaction")]
    [InlineData("c1: begin; after c2; get x; commit / c2: get x", "c1's “after c2” cannot be inside")]
    [InlineData("c1: try; commit", "c1's “commit” ends an empty transaction")]
    [InlineData("c1: begin; get x; abort; put y x+1; get y", "c1's “put y x+1” uses x, which c1 has not read")]
    [InlineData("c1: get x; if x=1 abort", "c1's “if x=1 abort” ends no transaction")]
    [InlineData("c1: put x 1a; get x", "c1's “put x 1a” writes neither")]
    [InlineData("c1: begin; get x; put x x%2; commit", "“x%2” is not a value")]
    [InlineData("c1: begin; get x; abort", "No program reads")]
    [InlineData("c1: append x A; get x", "FaRM has no “append”")]
    [InlineData(
        "c1: begin; put x 1; put x 2; put x 3; commit / c2: get x; get x; get x; get x; get x; get x",
        "These programs have too many")]
    public void A_program_that_cannot_run_is_refused_with_its_step(string programs, string start) => Assert.StartsWith(
        start, Assert.Throws<FormatException>(() => Judged(programs)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_store_refuses_transactions_and_wrong_clocks()
    {
        Assert.StartsWith(
            "COPS has no “begin”",
            Assert.Throws<FormatException>(() => WhatCanHappen.On("COPS", "Write skew")).Message,
            StringComparison.Ordinal);
        Assert.Throws<ArgumentException>(() => WhatCanHappen.On("FaRM", "Write skew", wrongClocks: true));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void The_model_allows_exactly_the_outcomes_of_serial_runs(bool isStrict, bool computes)
    {
        var (model, forbidden) = (isStrict ? TransactionModel.StrictlySerializable : TransactionModel.Serializable, 0);
        for (var seed = 1; seed <= Seeds.Count(computes ? 200 : 50); seed++)
        {
            var random = new Rng((ulong)seed);
            var test = RandomPrograms.WithTransactions(random);

            // After “begin”, the model also allows an abort that only a bad read would cause.
            if (computes)
                test = RandomPrograms.WithFormulas(random, LitmusTest.Parse($"{test}".Replace("begin", "try")));
            var verdicts = model.ListCandidateOutcomes(test)
                .ToLookup(outcome => model.ExplainWhyForbidden(outcome) is null, outcome => outcome.Key);
            var conceivable = verdicts.SelectMany(group => group);
            var serial = SerialOutcomes(test, [.. test.Transactions], [], new string[test.Steps.Count], isStrict);

            // Without real time, a serial order may show a get a put that begins only later.
            var expected = (isStrict ? serial : serial.Intersect(conceivable)).ToHashSet();
            var allowed = verdicts[true].ToHashSet();
            Assert.True(isStrict ? allowed.SetEquals(expected) : allowed.IsSubsetOf(expected), $"{test}");
            Assert.Superset(
                SerialOutcomes(test, [.. test.Transactions], [], new string[test.Steps.Count], true).ToHashSet(),
                allowed);
            forbidden += verdicts[false].Count();
        }

        Assert.True(forbidden > 30, $"Only {forbidden} outcomes were forbidden.");
    }

    private static OutcomeList Judged(string programs) => WhatCanHappen.On("FaRM", programs, runs: 0);

    /// <summary>Runs the transactions one at a time on a dictionary, in every order.</summary>
    private static IEnumerable<string> SerialOutcomes(
        LitmusTest test, List<LitmusTransaction> left, Dictionary<string, long> store, string[] results, bool isStrict)
    {
        if (left.Count == 0) yield return test.DescribeOutcome(results);
        foreach (var next in left.Where(
            next => !isStrict || !left.Exists(other => test.Precedes(other.Last, next.Steps[0]))))
        {
            bool[] endings = next.AlwaysAborts ? [false] : next.IsTriedOnce ? [true, false] : [true];
            foreach (var commits in endings)
            {
                var (changed, seen) = (new Dictionary<string, long>(store), results.ToArray());
                seen[next.Last.Index] = commits ? "committed" : "aborted";
                foreach (var step in next.Steps.Where(step => step.Verb != LitmusVerb.Commit))
                {
                    var plain = test.Resolve(step, earlier => seen[earlier.Index]);
                    if (plain is { IsWrite: true }) changed[step.Key] = long.Parse(plain.Value);
                    seen[step.Index] = plain is null ? LitmusTest.Skipped
                        : step.Verb == LitmusVerb.Abort ? "aborted"
                        : $"{changed.GetValueOrDefault(step.Key)}";
                }

                if (commits && next.Steps.Any(step => seen[step.Index] == "aborted")) continue;
                foreach (var outcome in SerialOutcomes(
                    test, [.. left.Except([next])], commits ? changed : store, seen, isStrict))
                    yield return outcome;
            }
        }
    }
}
