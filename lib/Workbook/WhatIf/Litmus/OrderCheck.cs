namespace Workbook.Litmus;

/// <summary>The demands that a model makes on the order of the steps.</summary>
internal enum Ordering
{
    /// <summary>Every step keeps real time, and a get returns the latest value.</summary>
    Linearizable,

    /// <summary>
    /// As above, but a get may take effect before steps of others that have ended.
    /// </summary>
    StaleReads,

    /// <summary>
    /// Every step keeps real time, but a get may miss a write that has not ended.
    /// </summary>
    GradualWrites,

    /// <summary>A get may return any value, but not before it is written.</summary>
    AnyOldValue,
}

/// <summary>
/// Looks for an order of the steps that explains an outcome. It collects facts of the form “this
/// comes before that”. If they form a cycle, there is no such order, and the cycle is the reason.
/// </summary>
/// <remarks>
/// The engine's checkers need a time for each operation, or use no times at all. A litmus test
/// lies between them: <c>after</c> orders only some of its steps.
/// </remarks>
internal sealed class OrderCheck
{
    /// <summary>A step has two numbered moments: its effect, and its end.</summary>
    private const int MomentsPerStep = 2;

    private readonly Execution _execution;
    private readonly Ordering _ordering;
    private readonly List<Fact> _facts;

    /// <summary>
    /// For each moment, the set of the moments that must come later, as bits. It is always the
    /// transitive closure of the facts.
    /// </summary>
    private readonly ulong[] _successors;

    /// <summary>
    /// One moment comes before another. The sentence is made only when it is needed.
    /// </summary>
    private sealed record Fact(int First, int Second, Func<string> Sentence);

    /// <summary>
    /// A write that a get's result does not show. Either a put that the get saw has overwritten it,
    /// or it comes after the get.
    /// </summary>
    private sealed record UnseenWrite(LitmusStep Write, LitmusStep Get, LitmusStep[] SeenWrites);

    private OrderCheck(Execution execution, Ordering ordering)
    {
        _execution = execution;
        _ordering = ordering;
        _facts = [];
        _successors = new ulong[MomentsPerStep * execution.Test.Steps.Count];
    }

    private OrderCheck(OrderCheck other)
    {
        _execution = other._execution;
        _ordering = other._ordering;
        _facts = [.. other._facts];
        _successors = [.. other._successors];
    }

    private LitmusTest Test => _execution.Test;

    private bool HasCycle => _facts.Exists(fact => IsBefore(fact.First, fact.First));

    /// <summary>An order that explains the outcome, or else the reason why none does.</summary>
    public static (IReadOnlyList<LitmusStep>? Order, string? Reason) Of(Execution execution, Ordering ordering)
    {
        var check = new OrderCheck(execution, ordering);
        var unseenWrites = new List<UnseenWrite>();
        check.AddProgramOrder();
        foreach (var get in execution.Gets)
        {
            var seenWrites = execution.WritesSeenBy(get);
            check.AddSeenWrites(get, seenWrites);
            if (ordering == Ordering.AnyOldValue) continue;
            foreach (var write in execution.WritesOf(get.Key).Except(seenWrites))
                unseenWrites.Add(new(write, get, seenWrites));
        }

        var solution = check.PlaceWrites(unseenWrites);
        return solution is null ? (null, check.ExplainFailure()) : (solution.SortSteps(), null);
    }

    /// <summary>The moment at which a step takes effect.</summary>
    private static int EffectOf(LitmusStep step) => MomentsPerStep * step.Index;

    /// <summary>The moment from which no get can miss the step.</summary>
    private int EndOf(LitmusStep step)
    {
        var isGradual = _ordering == Ordering.GradualWrites && step.IsWrite;
        return isGradual ? EffectOf(step) + 1 : EffectOf(step);
    }

    private bool IsBefore(int first, int second) => (_successors[first] & (1UL << second)) != 0;

    private void AddFact(int first, int second, Func<string> sentence)
    {
        _facts.Add(new(first, second, sentence));
        var successors = _successors[second] | (1UL << second);
        for (var moment = 0; moment < _successors.Length; moment++)
        {
            if (moment == first || IsBefore(moment, first)) _successors[moment] |= successors;
        }
    }

    private void AddProgramOrder()
    {
        foreach (var first in Test.Steps)
        {
            // A gradual write takes effect before it ends. That needs no sentence in a reason.
            if (EndOf(first) != EffectOf(first)) AddFact(EffectOf(first), EndOf(first), () => "");
            foreach (var second in Test.Steps.Where(second => Test.Precedes(first, second)))
            {
                if (first.Program == second.Program)
                    AddFact(EndOf(first), EffectOf(second), () => $"{first.FullName} comes before its “{second}”.");
                else if (_ordering != Ordering.StaleReads || GoesToLeader(second))
                    AddFact(EndOf(first), EffectOf(second),
                        () => $"{first.FullName} is over before {second.FullName} begins.");
            }
        }

        // As in ZooKeeper, writes and syncs pass through the leader, so they keep real-time order.
        bool GoesToLeader(LitmusStep step) =>
            (step.IsWrite || step.Verb == LitmusVerb.Sync) && _execution.Steps.Contains(step);
    }

    private void AddSeenWrites(LitmusStep get, LitmusStep[] seenWrites)
    {
        string DescribeGet() => _execution.DescribeGet(get);
        foreach (var write in seenWrites)
            AddFact(EffectOf(write), EffectOf(get), () => $"{DescribeGet()}, so it comes after {write.FullName}.");
        if (_ordering == Ordering.AnyOldValue) return;
        foreach (var (first, second) in seenWrites.Zip(seenWrites.Skip(1)))
            AddFact(EffectOf(first), EffectOf(second),
                () => $"{DescribeGet()}, so {first.FullName} comes before {second.FullName}.");
    }

    /// <summary>
    /// Places each unseen write. It first takes those that have only one place left, and then tries
    /// both places for the next one.
    /// </summary>
    /// <returns>The facts with every write placed; null if each way ends in a cycle.</returns>
    private OrderCheck? PlaceWrites(List<UnseenWrite> unplacedWrites)
    {
        while (!HasCycle)
        {
            var forcedWrite = unplacedWrites.Find(CannotBeOverwritten) ?? unplacedWrites.Find(CannotBeLater);
            if (forcedWrite is null) break;

            if (CannotBeOverwritten(forcedWrite)) PlaceAfterGet(forcedWrite);
            else PlaceBeforeSeenPut(forcedWrite);
            unplacedWrites.Remove(forcedWrite);
        }

        if (HasCycle) return null;
        if (unplacedWrites.Count == 0) return this;
        return new OrderCheck(this).PlaceAfterGet(unplacedWrites[0]).PlaceWrites(unplacedWrites[1..])
            ?? new OrderCheck(this).PlaceBeforeSeenPut(unplacedWrites[0]).PlaceWrites(unplacedWrites[1..]);
    }

    private bool CannotBeOverwritten(UnseenWrite unseen)
    {
        if (unseen.SeenWrites is not [{ Verb: LitmusVerb.Put } put, ..]) return true;
        return IsBefore(EffectOf(put), EffectOf(unseen.Write));
    }

    private bool CannotBeLater(UnseenWrite unseen) =>
        IsBefore(EndOf(unseen.Write), EffectOf(unseen.Get))
        || IsBefore(EffectOf(unseen.Write), EffectOf(unseen.SeenWrites[^1]));

    private OrderCheck PlaceAfterGet(UnseenWrite unseen)
    {
        var (write, get, seenWrites) = unseen;
        var prefix = EndOf(write) == EffectOf(write) ? "" : "the end of ";
        var suffix = seenWrites is [{ Verb: LitmusVerb.Put } put, ..] ? $", which follows “{put}”" : "";
        AddFact(EffectOf(get), EndOf(write),
            () => $"{_execution.DescribeGet(get)}, so it comes before {prefix}{write.FullName}{suffix}.");
        if (seenWrites is [.., var last])
            AddFact(EffectOf(last), EffectOf(write),
                () => $"{_execution.DescribeGet(get)}, so {last.FullName} comes before {write.FullName}.");
        return this;
    }

    private OrderCheck PlaceBeforeSeenPut(UnseenWrite unseen)
    {
        var (write, get, seenWrites) = unseen;
        AddFact(EffectOf(write), EffectOf(seenWrites[0]),
            () => $"{_execution.DescribeGet(get)} after {write.FullName}, "
                + $"so {seenWrites[0].FullName} is the later write.");
        return this;
    }

    /// <summary>The steps in an order that keeps all facts, and earlier programs first.</summary>
    private List<LitmusStep> SortSteps()
    {
        var order = new List<LitmusStep>();
        var remainingSteps = Test.Steps.ToList();
        while (remainingSteps.Find(IsReady) is { } next)
        {
            order.Add(next);
            remainingSteps.Remove(next);
        }

        return order;

        bool IsReady(LitmusStep step) => !remainingSteps.Exists(other => IsBefore(EffectOf(other), EffectOf(step)));
    }

    private string ExplainFailure()
    {
        if (!HasCycle) return "Every order of the writes contradicts the result of some get.";
        var cycle = Enumerable.Range(0, _successors.Length).Where(moment => IsBefore(moment, moment))
            .Select(FindShortestCycle).MinBy(facts => facts.Count)!;
        var sentences = cycle.Select(fact => fact.Sentence()).Where(sentence => sentence.Length > 0);
        return $"{string.Join(' ', sentences)} No order of the steps fits all of this.";
    }

    /// <summary>Searches breadth first, from a moment that lies on a cycle.</summary>
    private List<Fact> FindShortestCycle(int start)
    {
        var paths = new Queue<List<Fact>>([[]]);
        var visitedMoments = new HashSet<int>();
        while (true)
        {
            var path = paths.Dequeue();
            var pathEnd = path is [.., var last] ? last.Second : start;
            foreach (var fact in _facts.Where(fact => fact.First == pathEnd))
            {
                if (fact.Second == start) return [.. path, fact];
                if (visitedMoments.Add(fact.Second)) paths.Enqueue([.. path, fact]);
            }
        }
    }
}
