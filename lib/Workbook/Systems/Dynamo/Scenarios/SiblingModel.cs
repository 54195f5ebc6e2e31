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
    public override string Combine(IEnumerable<string> values) => string.Join(
        LitmusTest.SiblingSeparator, values.OrderBy(Formula.Number).ThenBy(value => value, StringComparer.Ordinal));

    public override IEnumerable<LitmusStep[]> Sources(LitmusTest test, string key)
    {
        List<LitmusStep[]> sets = [[]];
        foreach (var put in test.WritesOf(key)) sets.AddRange([.. sets.Select(set => (LitmusStep[])[.. set, put])]);
        return sets;
    }

    public override IReadOnlyList<LitmusStep>? SerialOrder(Execution execution) =>
        execution.Gets.Any(get => execution.SeenBy(get).Length > 1) ? null : base.SerialOrder(execution);

    public override string? Objection(Execution execution)
    {
        var test = execution.Test;
        var facts = (
            from first in test.Steps
            from second in test.Steps
            where test.Precedes(first, second)
            select new Fact(End(first), Start(second), $"{first.Named} ends before {second.Named} begins.")).ToList();
        facts.AddRange(test.Steps.Select(step => new Fact(Start(step), End(step), "")));
        foreach (var get in execution.Gets)
        {
            var seen = execution.SeenBy(get);
            var returns = execution.Returns(get);
            facts.AddRange(seen.Select(put =>
                new Fact(Start(put), End(get), $"{returns}, so {put.Named} begins before that get ends.")));
            if (!_quorumsOverlap) continue;
            foreach (var put in seen)
            {
                if (LastRead(put).Intersect(seen).FirstOrDefault() is { } old)
                    return $"{returns}, but {put.Program} had read {execution.ValueOf(old)}, "
                        + $"so its “{put}” replaces that value.";
            }

            facts.AddRange(
                from missed in execution.WritesOf(get.Key).Except(seen).Except(Ancestors(seen))
                select new Fact(Start(get), End(missed), $"{returns}, so it begins before {missed.Named} ends."));
        }

        var cycle = facts.Select(fact => ShortestCycle(facts, fact)).OfType<List<Fact>>().MinBy(path => path.Count);
        return cycle is null ? null
            : $"{string.Join(' ', cycle.Select(fact => fact.Sentence).Where(text => text != ""))} "
                + "No order of the steps fits all of this.";

        IEnumerable<LitmusStep> Earlier(LitmusStep put) =>
            execution.Steps.Where(step => step.Program == put.Program && step.Key == put.Key && step.Index < put.Index);

        LitmusStep[] LastRead(LitmusStep put) =>
            Earlier(put).LastOrDefault(step => step.HasResult) is { } get ? execution.SeenBy(get) : [];

        // A put replaces what its client has last read, and perhaps that client's puts since then.
        HashSet<LitmusStep> Ancestors(LitmusStep[] puts)
        {
            var found = new HashSet<LitmusStep>();
            var open = new Stack<LitmusStep>(puts);
            while (open.TryPop(out var put))
            {
                var own = Earlier(put).Reverse().TakeWhile(step => step.IsWrite);
                foreach (var parent in LastRead(put).Concat(own).Where(found.Add)) open.Push(parent);
            }

            return found;
        }
    }

    private static int Start(LitmusStep step) => 2 * step.Index;

    private static int End(LitmusStep step) => Start(step) + 1;

    private static List<Fact>? ShortestCycle(List<Fact> facts, Fact first)
    {
        var paths = new Queue<List<Fact>>([[first]]);
        var reached = new HashSet<int> { first.Later };
        while (paths.TryDequeue(out var path))
        {
            if (path[^1].Later == first.Earlier) return path;
            foreach (var next in facts.Where(fact => fact.Earlier == path[^1].Later && reached.Add(fact.Later)))
                paths.Enqueue([.. path, next]);
        }

        return null;
    }

    /// <summary>One moment comes before another.</summary>
    private sealed record Fact(int Earlier, int Later, string Sentence);
}
