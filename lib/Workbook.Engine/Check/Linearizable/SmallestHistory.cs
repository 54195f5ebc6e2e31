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
    private readonly List<Operation> _returns;

    /// <param name="partition">The operations of an object that has no order.</param>
    /// <param name="model">The object's model.</param>
    /// <param name="limits">The search's limits.</param>
    public SmallestHistory(IEnumerable<Operation> partition, Model model, SearchLimits limits)
    {
        (_model, _limits, _clock) = (model, limits, new(limits.Time));
        _partition = [.. partition];
        _returns =
            [.. _partition.Where(operation => operation.Outcome == Outcome.Ok).OrderBy(operation => operation.Returned)];
    }

    public IReadOnlyList<Operation> Find()
    {
        var last = _returns[CountReturnsUntilStuck() - 1];
        var known = _returns.TakeWhile(operation => operation != last)
            .ToHashSet<object>(ReferenceEqualityComparer.Instance);
        // Remove later operations first, because a write can't go while its readers remain.
        var others = _partition.FindAll(operation => operation != last);
        others.Reverse();
        var isExplained = IsExplained(others);
        Thinning.Thin(others, group =>
        {
            var left = group.ToHashSet<object>(ReferenceEqualityComparer.Instance);
            var fewer = others.FindAll(operation => !left.Contains(operation));
            var seen = fewer.ConvertAll(operation => known.Contains(operation) ? operation : ToPending(operation));
            return SearchForOrder([.. seen, last]) == SearchEnd.NoOrder && SearchForOrder([.. seen, ToPending(last)]) == SearchEnd.Found
                && (!isExplained || IsExplained(fewer));
        }, _clock.HasEnded);
        return [.. others.Append(last).OrderBy(operation => operation.Invoked)];

        bool IsExplained(List<Operation> by) =>
            SearchForOrder([last, .. by.Select(operation => ToPending(operation) with { Invoked = long.MinValue })])
            == SearchEnd.Found;
    }

    /// <summary>The number of returns up to the first that no order gets past.</summary>
    private int CountReturnsUntilStuck()
    {
        var possible = 0;
        var impossible = _returns.Count;
        while (impossible - possible > 1)
        {
            var middle = (possible + impossible) / 2;
            var known = _returns.Take(middle).ToHashSet<object>(ReferenceEqualityComparer.Instance);
            if (SearchForOrder(_partition.ConvertAll(operation => known.Contains(operation) ? operation : ToPending(operation)))
                == SearchEnd.NoOrder)
            {
                impossible = middle;
            }
            else
            {
                possible = middle;
            }
        }

        return impossible;
    }

    /// <summary>The operation as it was before it returned.</summary>
    private static Operation ToPending(Operation operation) =>
        operation with { Returned = Operation.Never, Outcome = Outcome.Unknown, Result = null };

    private SearchEnd SearchForOrder(IReadOnlyList<Operation> operations) =>
        PartitionVerdict.Of(operations, _model, _limits, _clock.HasEnded).End;
}
