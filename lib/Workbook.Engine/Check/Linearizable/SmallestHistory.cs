namespace Workbook.Check;

/// <summary>
/// Finds the smallest part of a history that shows its problem to others. It is not enough that the
/// part has no order, because a read without its write has none either.
/// </summary>
/// <remarks>
/// The first return that no order gets past is kept. Other operations are removed as long as three
/// things hold: there is no order with that return, there is one without it, and its result can be
/// explained if times are ignored.
/// </remarks>
internal sealed class SmallestHistory
{
    private readonly Model _model;
    private readonly SearchLimits _limits;
    private readonly SearchClock _clock;
    private readonly List<Operation> _partition;

    // The answered operations, in the order of their returns.
    private readonly List<Operation> _returns;

    /// <param name="partition">The operations of an object that has no order.</param>
    /// <param name="model">The object's model.</param>
    /// <param name="limits">The search's limits.</param>
    public SmallestHistory(IEnumerable<Operation> partition, Model model, SearchLimits limits)
    {
        _model = model;
        _limits = limits;
        _clock = new(limits.Time);
        _partition = [.. partition];
        var answeredOperations = _partition.Where(operation => operation.Outcome == Outcome.Ok);
        _returns = [.. answeredOperations.OrderBy(operation => operation.Returned)];
    }

    public IReadOnlyList<Operation> Find()
    {
        var stuck = _returns[CountReturnsUntilStuck() - 1];
        var earlierReturns = ToIdentitySet(_returns.TakeWhile(operation => operation != stuck));

        // Remove later operations first, because a write can't go while its readers remain.
        var others = _partition.FindAll(operation => operation != stuck);
        others.Reverse();
        var mustExplainResult = CanExplainResult(stuck, others);
        DeltaDebugging.Minimize(others, CanRemove, _clock.HasEnded);
        return [.. others.Append(stuck).OrderBy(operation => operation.Invoked)];

        bool CanRemove(IReadOnlyList<Operation> group)
        {
            var removals = ToIdentitySet(group);
            var rest = others.FindAll(operation => !removals.Contains(operation));
            var prefix = KeepOnlyReturns(rest, earlierReturns);
            if (SearchForOrder([.. prefix, stuck]) != SearchEnd.NoOrder) return false;
            if (SearchForOrder([.. prefix, stuck.ToPending()]) != SearchEnd.Found) return false;
            return !mustExplainResult || CanExplainResult(stuck, rest);
        }
    }

    /// <summary>Whether the others can explain the result, if they may come at any time.</summary>
    private bool CanExplainResult(Operation stuck, List<Operation> others)
    {
        var untimedOthers = others.Select(operation => operation.ToPending() with { Invoked = long.MinValue });
        return SearchForOrder([stuck, .. untimedOthers]) == SearchEnd.Found;
    }

    /// <summary>Bisects to count the returns up to the first that no order gets past.</summary>
    private int CountReturnsUntilStuck()
    {
        var countWithOrder = 0;
        var countWithoutOrder = _returns.Count;
        while (countWithoutOrder - countWithOrder > 1)
        {
            var middle = (countWithOrder + countWithoutOrder) / 2;
            var prefix = KeepOnlyReturns(_partition, ToIdentitySet(_returns.Take(middle)));
            if (SearchForOrder(prefix) == SearchEnd.NoOrder) countWithoutOrder = middle;
            else countWithOrder = middle;
        }

        return countWithoutOrder;
    }

    /// <summary>Makes all operations pending, except the given ones.</summary>
    private static List<Operation> KeepOnlyReturns(List<Operation> operations, HashSet<Operation> returns) =>
        operations.ConvertAll(operation => returns.Contains(operation) ? operation : operation.ToPending());

    private static HashSet<Operation> ToIdentitySet(IEnumerable<Operation> operations) =>
        new(operations, ReferenceEqualityComparer.Instance);

    private SearchEnd SearchForOrder(IReadOnlyList<Operation> operations) =>
        PartitionVerdict.Of(operations, _model, _limits, _clock.HasEnded).End;
}
