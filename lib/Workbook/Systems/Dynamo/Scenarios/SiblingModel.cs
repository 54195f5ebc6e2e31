using Workbook.Litmus;

namespace Workbook.Dynamo;

/// <summary>
/// The outcomes that Dynamo allows. A get returns a set of puts. Each step has a start and an end,
/// and each result says that some of these moments come before others. A cycle forbids the outcome.
/// </summary>
internal sealed class SiblingModel : ConsistencyModel
{
    private readonly bool _quorumsOverlap;

    private SiblingModel(string name, string meaning, bool quorumsOverlap) : base(name, meaning) =>
        _quorumsOverlap = quorumsOverlap;

    /// <summary>
    /// While no node misses a timeout, only replicas answer, and R + W > N holds.
    /// </summary>
    public static SiblingModel Strict { get; } = new(
        "quorum overlap",
        "A get sees every put that has ended, or a put that replaces it. It may or may not see a put that is "
            + "under way. Puts that don't replace each other come back together, as in 1|2.",
        quorumsOverlap: true);

    /// <summary>
    /// Fallback nodes may answer, and a client's second attempt may store a put twice.
    /// </summary>
    public static SiblingModel Sloppy { get; } = new(
        "eventual consistency with siblings",
        "A get may return any values that have been written so far, however old they are, or several, as in 1|2.",
        quorumsOverlap: false);

    /// <summary>Siblings are shown with the largest last: <c>1|2</c>.</summary>
    public override string CombineValues(IEnumerable<string> values) => string.Join(
        LitmusTest.SiblingSeparator,
        values.OrderBy(Formula.ParseNumber).ThenBy(value => value, StringComparer.Ordinal));

    /// <summary>The sets of puts that a get might return: every subset of the key's puts.</summary>
    public override IEnumerable<LitmusStep[]> ListReadSources(LitmusTest test, string key)
    {
        List<LitmusStep[]> subsets = [[]];
        foreach (var put in test.WritesOf(key))
        {
            // Each subset so far exists once without this put, and once with it.
            foreach (var subset in subsets.ToList()) subsets.Add([.. subset, put]);
        }

        return subsets;
    }

    /// <summary>No serial order explains a get that returns siblings.</summary>
    public override IReadOnlyList<LitmusStep>? FindSerialOrder(Execution execution) =>
        execution.Gets.Any(get => execution.WritesSeenBy(get).Length > 1) ? null : base.FindSerialOrder(execution);

    public override string? FindViolation(Execution execution)
    {
        var facts = ListTimingFacts(execution.Test);
        foreach (var get in execution.Gets)
        {
            var seenPuts = execution.WritesSeenBy(get);
            var resultText = execution.DescribeGet(get);
            foreach (var put in seenPuts)
                facts.Add(
                    new(StartOf(put), EndOf(get), $"{resultText}, so {put.FullName} begins before that get ends."));
            if (!_quorumsOverlap) continue;

            foreach (var put in seenPuts)
            {
                if (FindLastReadPuts(execution, put).Intersect(seenPuts).FirstOrDefault() is { } old)
                    return $"{resultText}, but {put.Program} had read {execution.ValueOf(old)}, "
                        + $"so its “{put}” replaces that value.";
            }

            var missedPuts = execution.WritesOf(get.Key).Except(seenPuts).Except(FindAncestors(execution, seenPuts));
            foreach (var put in missedPuts)
                facts.Add(new(StartOf(get), EndOf(put), $"{resultText}, so it begins before {put.FullName} ends."));
        }

        var cycles = facts.Select(fact => FindShortestCycle(facts, fact)).OfType<List<Fact>>();
        var shortestCycle = cycles.MinBy(cycle => cycle.Count);
        if (shortestCycle is null) return null;

        var sentences = shortestCycle.Select(fact => fact.Sentence).Where(sentence => sentence != "");
        return $"{string.Join(' ', sentences)} No order of the steps fits all of this.";
    }

    /// <summary>The facts that hold whatever the gets return.</summary>
    private static List<Fact> ListTimingFacts(LitmusTest test)
    {
        var betweenSteps =
            from first in test.Steps
            from second in test.Steps
            where test.Precedes(first, second)
            select new Fact(EndOf(first), StartOf(second), $"{first.FullName} ends before {second.FullName} begins.");
        var withinSteps = test.Steps.Select(step => new Fact(StartOf(step), EndOf(step), Sentence: ""));
        return [.. betweenSteps, .. withinSteps];
    }

    /// <summary>The earlier steps of a put's program on the same key.</summary>
    private static IEnumerable<LitmusStep> FindEarlierSteps(Execution execution, LitmusStep put) =>
        execution.Steps.Where(step => step.Program == put.Program && step.Key == put.Key && step.Index < put.Index);

    private static LitmusStep[] FindLastReadPuts(Execution execution, LitmusStep put)
    {
        var lastGet = FindEarlierSteps(execution, put).LastOrDefault(step => step.IsGet);
        return lastGet is null ? [] : execution.WritesSeenBy(lastGet);
    }

    /// <summary>
    /// A put replaces what its client has last read, and perhaps that client's puts since then.
    /// </summary>
    private static HashSet<LitmusStep> FindAncestors(Execution execution, LitmusStep[] puts)
    {
        var ancestors = new HashSet<LitmusStep>();
        var pendingPuts = new Stack<LitmusStep>(puts);
        while (pendingPuts.TryPop(out var put))
        {
            var putsSinceLastGet = FindEarlierSteps(execution, put).Reverse().TakeWhile(step => step.IsWrite);
            foreach (var parent in FindLastReadPuts(execution, put).Concat(putsSinceLastGet))
            {
                var isNew = ancestors.Add(parent);
                if (isNew) pendingPuts.Push(parent);
            }
        }

        return ancestors;
    }

    /// <summary>The number that identifies the moment at which a step starts.</summary>
    private static int StartOf(LitmusStep step) => 2 * step.Index;

    private static int EndOf(LitmusStep step) => StartOf(step) + 1;

    /// <summary>Searches breadth first for a path from a fact back to itself.</summary>
    private static List<Fact>? FindShortestCycle(List<Fact> facts, Fact first)
    {
        var paths = new Queue<List<Fact>>([[first]]);
        var reachedMoments = new HashSet<int> { first.Later };
        while (paths.TryDequeue(out var path))
        {
            var moment = path[^1].Later;
            if (moment == first.Earlier) return path;
            foreach (var next in facts.Where(fact => fact.Earlier == moment))
            {
                var isNew = reachedMoments.Add(next.Later);
                if (isNew) paths.Enqueue([.. path, next]);
            }
        }

        return null;
    }

    /// <summary>One moment comes before another.</summary>
    private sealed record Fact(int Earlier, int Later, string Sentence);
}
