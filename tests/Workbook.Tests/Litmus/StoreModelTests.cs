using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Tests.Litmus;

/// <summary>The stores' models agree with brute force, and with the engine's checker.</summary>
public sealed class StoreModelTests
{
    private static readonly LitmusVerb[] Verbs = [LitmusVerb.Append, LitmusVerb.Sync];

    [Fact]
    public void Linearizability_allows_exactly_the_outcomes_of_interleavings() =>
        AssertSame(ConsistencyModel.Linearizable, test => Interleavings(test, test.Precedes));

    [Fact]
    public void Linearizability_allows_exactly_the_interleavings_of_programs_that_compute() => AssertSame(
        ConsistencyModel.Linearizable,
        test => Orders(test.Steps, test.Precedes).Select(order =>
        {
            var (results, done) = (new string[test.Steps.Count], new List<LitmusStep>());
            foreach (var step in order)
            {
                var plain = test.Resolve(step, get => results[get.Index]);
                results[step.Index] = plain is null ? LitmusTest.Skipped : ValueOf(step.Key, done);
                if (plain is not null) done.Add(plain);
            }

            return test.DescribeOutcome(results);
        }),
        computes: true);

    [Fact]
    public void ZooKeepers_model_allows_exactly_the_interleavings_in_which_only_reads_ignore_real_time() =>
        AssertSame(ConsistencyModel.LinearizableWrites, test => Interleavings(test, (first, second) =>
            test.Precedes(first, second)
            && (first.Program == second.Program || second.Verb is not (LitmusVerb.Get or LitmusVerb.After))));

    /// <summary>
    /// The checker knows no real time. So each step writes a flag at its end, and a write or a sync
    /// first reads the flags of the steps that are over by then.
    /// </summary>
    [Fact]
    public void ZooKeepers_model_is_sequential_consistency_with_writes_in_real_time() => AssertSame(
        ConsistencyModel.LinearizableWrites,
        test => ConsistencyModel.Eventual.ListCandidateOutcomes(test).Select(outcome => outcome.Single().Results)
            .Where(results => Flagged(test, results).IsSequentiallyConsistent().Verdict == Verdict.Yes)
            .Select(test.DescribeOutcome),
        [LitmusVerb.Sync]);

    [Fact, Slow]
    public void The_model_of_GFS_allows_exactly_the_outcomes_of_replicas_that_lag() => AssertSame(
        ConsistencyModel.AllReplicas, test => Lagging(test, [], [], new string[test.Steps.Count]), []);

    [Fact, Slow]
    public void The_model_of_COPS_allows_exactly_the_outcomes_of_writes_that_travel_with_their_causes() => AssertSame(
        ConsistencyModel.Causal,
        test => Orders(test.Steps.Where(step => step.IsWrite).ToList(), (_, _) => false)
            .SelectMany(versions => Orders(test.Steps, test.Precedes)
                .SelectMany(order => WithCauses(test, order, versions, [], new string[test.Steps.Count]))),
        []);

    [Fact]
    public void The_model_of_Memcache_allows_any_earlier_value_but_the_initial_one_after_an_own_write() => AssertSame(
        ConsistencyModel.OwnWrites,
        test => Orders(test.Steps, test.Precedes).SelectMany(order => test.Steps.Aggregate<LitmusStep, string[][]>(
            [[]],
            (outcomes, step) =>
            {
                var writes = order.TakeWhile(other => other != step).Intersect(test.WritesOf(step.Key)).ToList();
                var values = writes.ConvertAll(write => write.Value);
                if (!writes.Exists(write => write.Program == step.Program)) values.Add("0");
                return [.. from start in outcomes from value in step.IsGet ? values : [""]
                    select (string[])[.. start, value]];
            })).Select(test.DescribeOutcome),
        []);

    [Theory]
    [InlineData("Raft store", "Stale read", "c1's “put x 1” is over before c2's “get x” begins.")]
    [InlineData("ZooKeeper", "Store buffering", "c1's “get y” returns 0, so it comes before c2's “put y 1”.")]
    [InlineData("Memcache", "Missed own write", "c1 misses its own “put x 1”")]
    public void A_reason_names_the_steps_that_clash(string system, string name, string words) => Assert.Contains(
        words,
        WhatCanHappen.On(system, name, runs: 0)[ClassicTest.Find(name)!.Anomaly].Reason,
        StringComparison.Ordinal);

    private static void AssertSame(
        ConsistencyModel model, Func<LitmusTest, IEnumerable<string>> oracle, LitmusVerb[]? verbs = null,
        bool computes = false)
    {
        var forbidden = 0;
        for (var seed = 1; seed <= Seeds.Count(80); seed++)
        {
            var random = new Rng((ulong)seed);
            var test = RandomPrograms.ForStore(random, verbs ?? Verbs, mixesWrites: true);
            if (computes) test = RandomPrograms.WithFormulas(random, test);
            var verdicts = model.ListCandidateOutcomes(test)
                .ToLookup(outcome => model.ExplainWhyForbidden(outcome) is null, outcome => outcome.Key);
            var (allowed, expected) = (verdicts[true].ToHashSet(), oracle(test).ToHashSet());
            allowed.SymmetricExceptWith(expected);
            Assert.True(allowed.Count == 0, $"{test}: the verdicts differ on {string.Join(" and ", allowed)}.");
            forbidden += verdicts[false].Count();
        }

        Assert.True(forbidden > 50, $"Only {forbidden} outcomes were forbidden.");
    }

    /// <summary>
    /// Runs the steps one at a time on a single copy, in every order that is permitted.
    /// </summary>
    private static IEnumerable<string> Interleavings(LitmusTest test, Func<LitmusStep, LitmusStep, bool> mustPrecede) =>
        Orders(test.Steps, mustPrecede).Select(order => test.DescribeOutcome(
            [.. test.Steps.Select(step => ValueOf(step.Key, order.TakeWhile(other => other != step)))]));

    private static IEnumerable<LitmusStep[]> Orders(
        IReadOnlyList<LitmusStep> steps, Func<LitmusStep, LitmusStep, bool> mustPrecede) => steps.Count == 0 ? [[]] :
        from next in steps
        where !steps.Any(other => mustPrecede(other, next))
        from rest in Orders([.. steps.Where(other => other != next)], mustPrecede)
        select (LitmusStep[])[next, .. rest];

    /// <summary>
    /// A write gets a higher version than all that its client knows. A get may learn of any earlier
    /// write, with all that its writer knew, and returns the highest version that it then knows.
    /// </summary>
    private static IEnumerable<string> WithCauses(
        LitmusTest test, LitmusStep[] left, LitmusStep[] versions, (LitmusStep Step, LitmusStep[] Known)[] done,
        string[] results)
    {
        if (left is not [var next, .. var rest]) return [test.DescribeOutcome(results)];
        var known = done.LastOrDefault(other => other.Step.Program == next.Program).Known ?? [];
        if (next.IsWrite)
            return known.Except(versions.TakeWhile(other => other != next)).Any() ? [] : Knowing([.. known, next]);
        return done.Where(other => next.IsGet && other.Step.IsWrite && other.Step.Key == next.Key)
            .Select(write => write.Known).Prepend([]).SelectMany(news => Knowing([.. known.Union(news)]));

        IEnumerable<string> Knowing(LitmusStep[] writes) => WithCauses(
            test, rest, versions, [.. done, (next, writes)],
            [.. results[..next.Index], ValueOf(next.Key, versions.Intersect(writes)), .. results[(next.Index + 1)..]]);
    }

    /// <summary>
    /// A write first enters the log, and ends later. A get sees any start of its key's log that has
    /// all ended writes.
    /// </summary>
    private static IEnumerable<string> Lagging(
        LitmusTest test, LitmusStep[] log, LitmusStep[] ended, string[] results)
    {
        if (ended.Length == test.Steps.Count) return [test.DescribeOutcome(results)];
        var open = test.Steps.Except(ended).ToList();
        return open.Where(next => !open.Exists(other => test.Precedes(other, next))).SelectMany(next =>
        {
            if (next.IsWrite && !log.Contains(next)) return Lagging(test, [.. log, next], ended, results);
            if (!next.IsGet) return Lagging(test, log, [.. ended, next], results);
            var writes = log.Where(write => write.Key == next.Key).ToList();
            var least = writes.FindLastIndex(ended.Contains) + 1;
            return Enumerable.Range(least, writes.Count - least + 1).SelectMany(length => Lagging(
                test,
                log,
                [.. ended, next],
                [.. results[..next.Index], ValueOf(next.Key, writes.Take(length)), .. results[(next.Index + 1)..]]));
        });
    }

    private static string ValueOf(string key, IEnumerable<LitmusStep> steps) => steps
        .Where(step => step.IsWrite && step.Key == key)
        .Aggregate("", (value, write) => write.Verb == LitmusVerb.Put ? write.Value : value + write.Value)
        is { Length: > 0 } text ? text : "0";

    private static CausalHistory Flagged(LitmusTest test, string[] results)
    {
        return new(test.Steps.SelectMany(Operations));

        IEnumerable<CausalOperation> Operations(LitmusStep step)
        {
            var over = test.Steps.Where(other => other.Program != step.Program && test.Precedes(other, step));
            foreach (var earlier in step.IsWrite || step.Verb == LitmusVerb.Sync ? over : [])
                yield return new(step.Program, false, [($"flag{earlier.Index}", "1")]);
            if (step.IsWrite) yield return new(step.Program, true, [(step.Key, step.Value)]);
            var seen = results[step.Index] == "0" ? null : results[step.Index];
            if (step.IsGet) yield return new(step.Program, false, [(step.Key, seen)]);
            yield return new(step.Program, true, [($"flag{step.Index}", "1")]);
        }
    }
}
