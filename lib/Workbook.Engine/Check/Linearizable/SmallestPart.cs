namespace Workbook.Check;

/// <summary>
/// Finds the few operations that make an order impossible. It lets operations off, large groups
/// first (delta debugging, Zeller and Hildebrandt 2002). Those may then happen at any time or
/// never, with any result. That only allows more orders, so if there is still none, they do not
/// matter.
/// </summary>
/// <remarks>
/// Removing operations would not work. A read without its write has no order, but that says nothing
/// about the history.
/// </remarks>
internal sealed class SmallestPart
{
    private const long MaxWork = 3_000_000;
    private const long MaxStepsOfOne = 30_000;
    private const long Memory = 256L << 20;

    private readonly Model _model;
    private readonly Func<bool>? _stop;
    private readonly Operation[] _part;
    private readonly Entry[] _entries;
    private readonly Entry[] _letOffEntries;
    private readonly bool[] _letOff;
    private long _work;

    /// <param name="part">The operations of an object.</param>
    /// <param name="stuck">
    /// The operation that no order gets past. Operations invoked after its return do not matter,
    /// and those that return after it are optional.
    /// </param>
    /// <param name="model">The object's model.</param>
    /// <param name="stop">Returns true to stop with the result so far.</param>
    public SmallestPart(IReadOnlyList<Operation> part, Operation stuck, Model model, Func<bool>? stop)
    {
        _model = model;
        _stop = stop;
        _part =
            [.. part.Where(operation => operation.Invoked <= stuck.Returned).OrderBy(operation => operation.Invoked)];
        _entries = [.. _part.Select(operation => Entry.Of(operation) with
        {
            IsRequired = operation.Outcome == Outcome.Ok && operation.Returned <= stuck.Returned,
        })];
        _letOffEntries = [.. _part.Select(
            operation => new Entry(operation with { Outcome = Outcome.Unknown, Result = null }, false, long.MinValue))];
        _letOff = new bool[_part.Length];
    }

    private List<int> Kept => [.. Enumerable.Range(0, _part.Length).Where(index => !_letOff[index])];

    /// <summary>
    /// The operations that could not be let off, by time; empty if even the first search was too
    /// hard.
    /// </summary>
    public IReadOnlyList<Operation> Find()
    {
        if (!LetOff([])) return [];
        var seeing = Kept.Where(index => _model.AccessOf(_part[index]) is { Writes: false }).ToList();
        Shrink(seeing);
        Shrink([.. Kept.Except(seeing)]);
        return [.. Kept.Select(index => _part[index])];
    }

    private void Shrink(List<int> kept) =>
        Thinning.Thin(kept, LetOff, () => _work >= MaxWork || _stop?.Invoke() == true);

    /// <summary>Lets the operations off when there is still no order, for certain.</summary>
    private bool LetOff(IReadOnlyList<int> group)
    {
        foreach (var index in group) _letOff[index] = true;
        if (HasNoOrder()) return true;
        foreach (var index in group) _letOff[index] = false;
        return false;
    }

    private bool HasNoOrder()
    {
        List<Entry> entries = [.. Enumerable.Range(0, _part.Length)
            .Select(index => _letOff[index] ? _letOffEntries[index] : _entries[index])];
        var space = _model.Compile([.. entries.Select(entry => entry.Operation)]);
        var search = new Search(new Timeline(entries, space), space, Memory);
        var end = search.Run(MaxStepsOfOne, _stop);
        _work += _part.Length + search.Steps;
        return end == SearchEnd.NoOrder;
    }
}
