namespace Workbook.Check;

/// <summary>The result of searching one object's operations.</summary>
internal sealed record PartitionVerdict(SearchEnd End)
{
    /// <summary>The order found; when there is none, the longest part of one.</summary>
    public IReadOnlyList<Operation> Order { get; init; } = [];

    /// <summary>
    /// The first operation to return that was not in the longest order; null when an order was
    /// found.
    /// </summary>
    public Operation? StuckOperation { get; init; }

    /// <summary>The reason why there is no order, if it was found without a search.</summary>
    public Explanation? Explanation { get; init; }

    public long Steps { get; init; }

    public long Configurations { get; init; }

    public bool WasMemoryFull { get; init; }

    /// <summary>
    /// The reason why the model could not judge, such as an exception in a user's own model;
    /// otherwise null.
    /// </summary>
    public string? Failure { get; init; }

    public static PartitionVerdict Of(
        IReadOnlyList<Operation> partition, Model model, SearchLimits limits, Func<bool>? shouldStop)
    {
        if (model.CheckWithoutSearch(partition) is { } verdict) return verdict;
        try
        {
            var space = model.Compile(partition);
            var timeline = new Timeline(partition.Select(Entry.Of), space);
            var search = new LinearizationSearch(timeline, space, limits.Memory);
            var end = search.Run(limits.Steps, shouldStop);
            var order = end == SearchEnd.Found ? search.Order : search.LongestPrefix;
            return new(end)
            {
                Order = timeline.ToOperations(order),
                StuckOperation = end == SearchEnd.NoOrder ? search.StuckOperation : null,
                Steps = search.Steps,
                Configurations = search.ConfigurationCount,
                WasMemoryFull = search.WasMemoryFull,
            };
        }
        catch (ModelFailedException exception)
        {
            return new(SearchEnd.Stopped) { Failure = exception.Message };
        }
        catch (OutOfMemoryException)
        {
            return new(SearchEnd.OutOfMemory);
        }
    }
}
