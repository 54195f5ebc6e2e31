using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// The reason why one object's operations have no valid order: the smallest part that has none, and
/// a sentence about it.
/// </summary>
internal sealed record Explanation(string Reason)
{
    private const long MaxSteps = 4_000_000;
    private const long Memory = 512L << 20;
    private const int MaxStates = 5;
    private const int FewOperations = 20;

    public IReadOnlyList<Operation> Core { get; init; } = [];

    public IReadOnlyList<Constraint> Cycle { get; init; } = [];

    public IReadOnlyList<Operation> Longest { get; init; } = [];

    public required Operation Stuck { get; init; }

    /// <summary>A value that was seen, and that nothing wrote, if that is the reason.</summary>
    public string? Nowhere { get; init; }

    /// <summary>
    /// Explains the search's result, with bounded effort. If that is not enough, it names only the
    /// operation at which the search got stuck.
    /// </summary>
    public static Explanation Of(IReadOnlyList<Operation> part, Model model, PartVerdict verdict, Func<bool> stop)
    {
        try
        {
            return Found(part, model, verdict, stop);
        }
        catch (Exception failed) when (failed is ModelFailedException or OutOfMemoryException)
        {
            return new(Told(verdict.Stuck!, [], model)) { Stuck = verdict.Stuck!, Longest = verdict.Order };
        }
    }

    private static Explanation Found(IReadOnlyList<Operation> part, Model model, PartVerdict verdict, Func<bool> stop)
    {
        // The first search looks ahead and gives up early. This one goes as far as any order can.
        var space = model.Compile(part, exact: true);
        var line = new Timeline(part.Select(Entry.Of), space);
        var search = new Search(line, space, Memory, looksAhead: false);
        var isTold = search.Run(MaxSteps, stop) == SearchEnd.NoOrder;
        var stuck = isTold ? line.Entries[line.Returning[search.LatestMoment]].Operation : verdict.Stuck!;
        var longest = isTold
            ? search.Longest.ToArray().Select(operation => line.Entries[operation].Operation).ToList()
            : verdict.Order;
        var states = isTold ? search.StatesAt(search.LatestMoment).Select(space.Describe).Distinct().ToList() : [];

        if ((OutOfNothing([stuck], part, model) ?? TextReasons.Of(stuck, part, model.InitialValue)) is { } finding)
        {
            return new(finding.Sentence)
            {
                Stuck = stuck,
                Longest = longest,
                Core = finding.Operations,
                Nowhere = finding.Nowhere,
            };
        }

        var last = isTold
            ? stuck
            : part.Where(operation => operation.Outcome == Outcome.Ok).MaxBy(operation => operation.Returned)!;
        if (part.Count > FewOperations && ValueOrder.Circle(Recent(part, last), part, model) is { Count: > 0 } recent)
        {
            var told = new CycleWords(recent, model);
            return new($"{told}") { Stuck = stuck, Longest = longest, Cycle = recent, Core = told.Operations };
        }

        var core = new SmallestPart(part, last, model, stop).Find();
        var circle = ValueOrder.Circle(core, part, model);
        var words = new CycleWords(circle, model);
        var nowhere = OutOfNothing(core, part, model);
        return new(nowhere?.Sentence ?? (circle.Count > 0 ? $"{words}" : Told(stuck, states, model)))
        {
            Stuck = stuck,
            Nowhere = nowhere?.Nowhere,
            Longest = longest,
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
    private static List<Operation> Recent(IReadOnlyList<Operation> part, Operation last) =>
        [.. part.Where(operation => operation.Outcome == Outcome.Ok && operation.Returned <= last.Returned)
            .OrderByDescending(operation => operation.Returned).Take(FewOperations)];

    /// <summary>A value was read that nothing wrote.</summary>
    private static TextReasons.Finding? OutOfNothing(
        IReadOnlyList<Operation> core, IReadOnlyList<Operation> part, Model model)
    {
        if (core.Count > ValueOrder.MaxOperations
            || part.Any(operation => FunctionNames.Name(operation) == FunctionNames.Append))
        {
            return null;
        }

        foreach (var operation in core)
        {
            if (model.AccessOf(operation) is not { Reads: true } access
                || operation.Outcome != Outcome.Ok
                || access.Seen == model.InitialValue)
            {
                continue;
            }

            if (!ValueOrder.Writers(access.Seen, part, model).Any())
            {
                return new(
                    $"{operation.Description} saw {(access.Seen is null ? "nothing" : Texts.QuoteIfUnclear(access.Seen))}, which nothing writes{To(operation)}.",
                    operation)
                {
                    Nowhere = access.Seen,
                };
            }
        }

        return null;
    }

    private static string To(Operation operation) => operation.Key is { } key ? $" to {key}" : "";

    private static string Told(Operation stuck, List<string> states, Model model)
    {
        var who = stuck.Description;
        if (states.Count == 0) return $"No order gets past {who}.";
        var noun = stuck.Key is { } key ? $"{model.Noun} {key}" : model.Noun;
        return states.Count <= MaxStates
            ? $"{who} is impossible: in every order, the {noun} {string.Join(" or ", states)} by then."
            : $"{who} is impossible: the {noun} is in one of {Words.Number(states.Count)} states by then, "
                + $"and none of them allows it. For example, it {states[0]}.";
    }
}
