using Workbook.Sim;

namespace Workbook.Check;

/// <summary>One order of a scenario's events.</summary>
/// <param name="Summary">The run's result.</param>
/// <param name="PrefixLength">
/// The number of decisions that the schedule fixed. The others took the first option.
/// </param>
/// <param name="IsTruncated">It was longer than its bound.</param>
/// <param name="IsRedundant">It was abandoned because another run covers it.</param>
internal sealed record OrderRun(
    RunSummary Summary, IReadOnlyList<Decision> Decisions, int PrefixLength, bool IsTruncated, bool IsRedundant);

/// <summary>
/// Enumerates all orders of a scenario, depth first. A run gets a prefix of choices, takes the
/// first option from there on, and reports the alternatives. Each alternative makes a new prefix,
/// and no run occurs twice. This is stateless model checking, as in VeriSoft (Godefroid 1997).
/// </summary>
internal sealed class OrderSearch(Func<Schedule, ScenarioRun> scenario, Bounds bounds, int maxRuns)
{
    /// <summary>The prefixes that no run has tried yet. The first prefix is empty.</summary>
    private readonly Stack<int[]> _prefixes = new([Array.Empty<int>()]);

    public Tally Tally { get; } = new();

    public int TruncatedRuns { get; private set; }

    public bool IsComplete => _prefixes.Count == 0 && TruncatedRuns == 0 && Tally.Failures.Count == 0;

    /// <summary>Takes the next prefixes. Fails if none is left, or a limit is reached.</summary>
    public bool TryTakeBatch(int maxCount, out List<int[]> batch)
    {
        batch = [];
        if (Tally.Failures.HasTooManyEndlessRuns) return false;

        var runsLeft = maxRuns - Tally.Runs - Tally.Failures.Count;
        var batchSize = Math.Min(maxCount, runsLeft);
        while (batch.Count < batchSize && _prefixes.Count > 0) batch.Add(_prefixes.Pop());
        return batch.Count > 0;
    }

    public OrderRun PlayOrder(int[] prefix)
    {
        var schedule = Schedule.Choices(prefix, bounds) with { Trace = TraceLimit.Off };
        var run = Explore.PlayScenario(scenario, schedule);
        if (run.Run.ChosenOrder is not { } choices)
            throw new ArgumentException(
                "The scenario does not hand its schedule to its simulation: write new Simulation(schedule, …).");

        // A run that was stopped early might still have recovered. So a violation counts only if it
        // happened during that run, and not if the scenario found it afterwards.
        var isUnfinished = run.Run.Failure is null && (choices.IsTruncated || choices.IsRedundant);
        var violation = isUnfinished ? null : run.Message;
        return new OrderRun(
            RunSummary.Of(run with { Message = violation }, schedule),
            choices.Decisions,
            prefix.Length,
            choices.IsTruncated,
            choices.IsRedundant);
    }

    public void Add(OrderRun run)
    {
        if (!run.IsRedundant) Tally.Add(run.Summary);
        if (run.IsTruncated) TruncatedRuns++;
        int[] choices = [.. run.Decisions.Select(decision => decision.Chosen)];

        // The deepest alternatives come off the stack first, in their order.
        for (var index = run.PrefixLength; index < choices.Length; index++)
        {
            var alternatives = run.Decisions[index].Alternatives;
            foreach (var alternative in alternatives.Reverse()) _prefixes.Push([.. choices[..index], alternative]);
        }
    }
}
