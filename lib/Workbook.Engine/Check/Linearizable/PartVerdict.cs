namespace Workbook.Check;

/// <summary>The result of searching one object's operations.</summary>
internal sealed record PartVerdict(SearchEnd End)
{
    /// <summary>The order found; when there is none, the longest part of one.</summary>
    public IReadOnlyList<Operation> Order { get; init; } = [];

    /// <summary>
    /// The first operation to return that was not in the longest order; null when an order was
    /// found.
    /// </summary>
    public Operation? Stuck { get; init; }

    /// <summary>The reason why there is no order, if it was found without a search.</summary>
    public Explanation? Why { get; init; }

    public long Steps { get; init; }

    public long Situations { get; init; }

    public bool WasFull { get; init; }

    /// <summary>The exception of a reader's model, as a sentence.</summary>
    public string? Failure { get; init; }

    public static PartVerdict Of(IReadOnlyList<Operation> part, Model model, SearchLimits limits, Func<bool>? stop)
    {
        if (model.Judge(part) is { } judged) return judged;
        try
        {
            var space = model.Compile(part);
            var line = new Timeline(part.Select(Entry.Of), space);
            var search = new Search(line, space, limits.Memory);
            var end = search.Run(limits.Steps, stop);
            var order = end == SearchEnd.Found ? search.Order : search.Longest;
            return new(end)
            {
                Order = [.. order.ToArray().Select(operation => line.Entries[operation].Operation)],
                Stuck = end == SearchEnd.NoOrder ? line.Entries[line.Returning[search.LatestMoment]].Operation : null,
                Steps = search.Steps,
                Situations = search.Count,
                WasFull = search.WasFull,
            };
        }
        catch (ModelFailedException failed)
        {
            return new(SearchEnd.Stopped) { Failure = failed.Message };
        }
        catch (OutOfMemoryException)
        {
            return new(SearchEnd.OutOfMemory);
        }
    }
}
