using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// The reason why one object's operations have no valid order: the smallest part that has none, and
/// a sentence about it.
/// </summary>
internal sealed record Explanation(string Reason)
{
    private const long MaxSteps = 4_000_000;
    private const long MaxMemoryBytes = 512L << 20;
    private const int MaxListedStates = 5;
    private const int RecentOperationCount = 20;

    public IReadOnlyList<Operation> Core { get; init; } = [];

    public IReadOnlyList<Constraint> Cycle { get; init; } = [];

    public IReadOnlyList<Operation> LongestPrefix { get; init; } = [];

    public required Operation Stuck { get; init; }

    /// <summary>A value that was seen, and that nothing wrote, if that is the reason.</summary>
    public string? UnwrittenValue { get; init; }

    /// <summary>
    /// Explains the search's result, with bounded effort. If that is not enough, it names only the
    /// operation at which the search got stuck.
    /// </summary>
    public static Explanation Of(IReadOnlyList<Operation> partition, Model model, PartitionVerdict verdict, Func<bool> shouldStop)
    {
        try
        {
            return Explain(partition, model, verdict, shouldStop);
        }
        catch (Exception exception) when (exception is ModelFailedException or OutOfMemoryException)
        {
            return new(DescribeDeadEnd(verdict.Stuck!, [], model)) { Stuck = verdict.Stuck!, LongestPrefix = verdict.Order };
        }
    }

    private static Explanation Explain(IReadOnlyList<Operation> partition, Model model, PartitionVerdict verdict, Func<bool> shouldStop)
    {
        // The first search looks ahead and gives up early. This one goes as far as any order can.
        var space = model.Compile(partition, exact: true);
        var line = new Timeline(partition.Select(Entry.Of), space);
        var search = new LinearizationSearch(line, space, MaxMemoryBytes, looksAhead: false);
        var isTold = search.Run(MaxSteps, shouldStop) == SearchEnd.NoOrder;
        var stuck = isTold ? line.Entries[line.ReturningAt[search.LatestMoment]].Operation : verdict.Stuck!;
        var longest = isTold
            ? search.LongestPrefix.ToArray().Select(operation => line.Entries[operation].Operation).ToList()
            : verdict.Order;
        var states = isTold ? search.StatesAt(search.LatestMoment).Select(space.Describe).Distinct().ToList() : [];

        if ((FindGarbageRead([stuck], partition, model) ?? AppendAnomalies.Find(stuck, partition, model.InitialValue)) is { } finding)
        {
            return new(finding.Sentence)
            {
                Stuck = stuck,
                LongestPrefix = longest,
                Core = finding.Operations,
                UnwrittenValue = finding.UnwrittenValue,
            };
        }

        var last = isTold
            ? stuck
            : partition.Where(operation => operation.Outcome == Outcome.Ok).MaxBy(operation => operation.Returned)!;
        if (partition.Count > RecentOperationCount && ValueOrder.FindCycle(FindRecentOperations(partition, last), partition, model) is { Count: > 0 } recent)
        {
            var told = new CycleWords(recent, model);
            return new($"{told}") { Stuck = stuck, LongestPrefix = longest, Cycle = recent, Core = told.Operations };
        }

        var core = new CoreFinder(partition, last, model, shouldStop).Find();
        var circle = ValueOrder.FindCycle(core, partition, model);
        var words = new CycleWords(circle, model);
        var nowhere = FindGarbageRead(core, partition, model);
        return new(nowhere?.Sentence ?? (circle.Count > 0 ? $"{words}" : DescribeDeadEnd(stuck, states, model)))
        {
            Stuck = stuck,
            UnwrittenValue = nowhere?.UnwrittenValue,
            LongestPrefix = longest,
            Cycle = circle,
            Core = [.. core.Concat(words.Operations)
                .Distinct(ReferenceEqualityComparer.Instance)
                .Cast<Operation>()
                .OrderBy(operation => operation.Invoked)],
        };
    }

    /// <summary>
    /// The last operations that returned before the given one. In a long history, the conflict is
    /// usually with one of them.
    /// </summary>
    private static List<Operation> FindRecentOperations(IReadOnlyList<Operation> partition, Operation last) =>
        [.. partition.Where(operation => operation.Outcome == Outcome.Ok && operation.Returned <= last.Returned)
            .OrderByDescending(operation => operation.Returned).Take(RecentOperationCount)];

    /// <summary>A value was read that nothing wrote.</summary>
    private static AppendAnomalies.Finding? FindGarbageRead(
        IReadOnlyList<Operation> core, IReadOnlyList<Operation> partition, Model model)
    {
        if (core.Count > ValueOrder.MaxOperations
            || partition.Any(operation => FunctionNames.Name(operation) == FunctionNames.Append))
        {
            return null;
        }

        foreach (var operation in core)
        {
            if (model.AccessOf(operation) is not { Reads: true } access
                || operation.Outcome != Outcome.Ok
                || access.ValueRead == model.InitialValue)
            {
                continue;
            }

            if (!ValueOrder.FindWriters(access.ValueRead, partition, model).Any())
            {
                return new(
                    $"{operation.Description} saw {(access.ValueRead is null ? "nothing" : Texts.QuoteIfUnclear(access.ValueRead))}, which nothing writes{To(operation)}.",
                    operation)
                {
                    UnwrittenValue = access.ValueRead,
                };
            }
        }

        return null;
    }

    private static string To(Operation operation) => operation.Key is { } key ? $" to {key}" : "";

    private static string DescribeDeadEnd(Operation stuck, List<string> states, Model model)
    {
        var description = stuck.Description;
        if (states.Count == 0) return $"No order gets past {description}.";
        var noun = stuck.Key is { } key ? $"{model.Noun} {key}" : model.Noun;
        return states.Count <= MaxListedStates
            ? $"{description} is impossible: in every order, the {noun} {string.Join(" or ", states)} by then."
            : $"{description} is impossible: the {noun} is in one of {Words.Number(states.Count)} states by then, "
                + $"and none of them allows it. For example, it {states[0]}.";
    }
}
