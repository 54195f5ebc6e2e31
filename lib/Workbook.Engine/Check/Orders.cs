using Workbook.Sim;

namespace Workbook.Check;

/// <summary>One order of a scenario's events.</summary>
/// <param name="Summary">The run's result.</param>
/// <param name="Told">
/// The number of decisions that the schedule fixed. The others took the first option.
/// </param>
/// <param name="IsCut">It was longer than its bound.</param>
/// <param name="IsRedundant">It was abandoned because another run covers it.</param>
internal sealed record OrderRun(
    Summary Summary, IReadOnlyList<Decision> Decisions, int Told, bool IsCut, bool IsRedundant);

/// <summary>
/// Enumerates all orders of a scenario, depth first. A run gets its first choices, takes the first
/// option from there on, and reports the alternatives. Each alternative starts other runs, and no
/// run occurs twice.
/// </summary>
internal sealed class Orders
{
    private readonly Func<Schedule, ScenarioRun> _scenario;
    private readonly Bounds _bounds;
    private readonly int _most;
    private readonly Stack<int[]> _beginnings = new([[]]);

    public Orders(Func<Schedule, ScenarioRun> scenario, Bounds bounds, int most) =>
        (_scenario, _bounds, _most) = (scenario, bounds, most);

    public Tally Tally { get; } = new();

    public int CutOff { get; private set; }

    public bool IsComplete => _beginnings.Count == 0 && CutOff == 0 && Tally.Failures.Count == 0;

    /// <summary>The next beginnings to try; none when all are done, or enough.</summary>
    public IReadOnlyList<int[]> NextLot(int count)
    {
        var lot = new List<int[]>();
        if (Tally.Failures.AreTooMany) return lot;
        var played = Tally.Runs + Tally.Failures.Count;
        while (lot.Count < count && played + lot.Count < _most && _beginnings.TryPop(out var beginning))
            lot.Add(beginning);
        return lot;
    }

    public OrderRun Run(int[] beginning)
    {
        var given = Schedule.Choices(beginning, _bounds) with { Trace = TraceLimit.Off };
        var run = Explore.Guarded(_scenario, given);
        if (run.Run.Chosen is not { } chosen)
            throw new ArgumentException(
                "The scenario does not hand its schedule to its simulation: write new Simulation(schedule, …).");

        // An unfinished run is not judged at its end, because it might still have recovered.
        var violation = run.Run.Failure is null && (chosen.IsCut || chosen.IsRedundant) ? null : run.Violation;
        return new OrderRun(
            Summary.Of(run with { Violation = violation }, given),
            chosen.Made,
            beginning.Length,
            chosen.IsCut,
            chosen.IsRedundant);
    }

    public void Add(OrderRun run)
    {
        if (!run.IsRedundant) Tally.Add(run.Summary);
        if (run.IsCut) CutOff++;
        int[] choices = [.. run.Decisions.Select(decision => decision.Chosen)];

        // The deepest alternatives come off the stack first, in their order.
        for (var index = run.Told; index < choices.Length; index++)
        {
            foreach (var other in run.Decisions[index].Others.Reverse()) _beginnings.Push([.. choices[..index], other]);
        }
    }
}
