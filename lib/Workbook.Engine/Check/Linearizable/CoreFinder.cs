namespace Workbook.Check;

/// <summary>
/// Finds the <em>core</em>: the few operations that make an order impossible. It relaxes
/// operations, large groups first (delta debugging, Zeller and Hildebrandt 2002). A relaxed
/// operation may happen at any time or never, with any result. That only allows more orders, so if
/// there is still none, the operation does not matter.
/// </summary>
/// <remarks>
/// Removing operations would not work. A read without its write has no order, but that says nothing
/// about the history.
/// </remarks>
internal sealed class CoreFinder
{
    /// <summary>
    /// The budget for all searches together. Each costs its steps, plus one per operation.
    /// </summary>
    private const long MaxWork = 3_000_000;
    private const long MaxStepsPerSearch = 30_000;
    private const long MaxMemoryBytes = 256L << 20;

    private readonly Model _model;
    private readonly Func<bool>? _shouldStop;
    private readonly Operation[] _operations;
    private readonly Entry[] _entries;
    private readonly Entry[] _relaxedEntries;
    private readonly bool[] _isRelaxed;
    private long _work;

    /// <param name="partition">The operations of an object.</param>
    /// <param name="stuck">
    /// The operation that no order gets past. Operations invoked after its return do not matter,
    /// and those that return after it are optional.
    /// </param>
    /// <param name="model">The object's model.</param>
    /// <param name="shouldStop">Returns true to stop with the result so far.</param>
    public CoreFinder(IReadOnlyList<Operation> partition, Operation stuck, Model model, Func<bool>? shouldStop)
    {
        _model = model;
        _shouldStop = shouldStop;
        var relevantOperations = partition.Where(operation => operation.Invoked <= stuck.Returned);
        _operations = [.. relevantOperations.OrderBy(operation => operation.Invoked)];
        _entries = Array.ConvertAll(_operations, operation => ToEntry(operation, stuck.Returned));
        _relaxedEntries = Array.ConvertAll(_operations, ToRelaxedEntry);
        _isRelaxed = new bool[_operations.Length];
    }

    private List<int> CoreIndexes => [.. Enumerable.Range(0, _operations.Length).Where(index => !_isRelaxed[index])];

    /// <summary>
    /// The operations that could not be relaxed, by time; empty if even the first search was too
    /// hard.
    /// </summary>
    public IReadOnlyList<Operation> Find()
    {
        if (!HasNoOrder()) return [];

        // Relax the reads first, and then the other operations.
        var reads = CoreIndexes.Where(index => _model.AccessOf(_operations[index]) is { Writes: false }).ToList();
        Shrink(reads);
        Shrink([.. CoreIndexes.Except(reads)]);
        return [.. CoreIndexes.Select(index => _operations[index])];
    }

    private static Entry ToEntry(Operation operation, long endTime) =>
        Entry.Of(operation) with { IsRequired = operation.Outcome == Outcome.Ok && operation.Returned <= endTime };

    private static Entry ToRelaxedEntry(Operation operation) =>
        new(operation with { Outcome = Outcome.Unknown, Result = null }, IsRequired: false, Invoked: long.MinValue);

    private void Shrink(List<int> indexes) =>
        DeltaDebugging.Minimize(indexes, TryRelax, () => _work >= MaxWork || _shouldStop?.Invoke() == true);

    /// <summary>Relaxes the operations if there is certainly still no order then.</summary>
    private bool TryRelax(IReadOnlyList<int> group)
    {
        foreach (var index in group) _isRelaxed[index] = true;
        if (HasNoOrder()) return true;
        foreach (var index in group) _isRelaxed[index] = false;
        return false;
    }

    private bool HasNoOrder()
    {
        List<Entry> entries = [.. Enumerable.Range(0, _operations.Length)
            .Select(index => _isRelaxed[index] ? _relaxedEntries[index] : _entries[index])];
        var space = _model.Compile([.. entries.Select(entry => entry.Operation)]);
        var search = new LinearizationSearch(new Timeline(entries, space), space, MaxMemoryBytes);
        var end = search.Run(MaxStepsPerSearch, _shouldStop);
        _work += _operations.Length + search.Steps;
        return end == SearchEnd.NoOrder;
    }
}
