using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The facts that are kept about a finished run.</summary>
internal sealed record Summary(
    Schedule Schedule,
    string? Violation,
    string? Property,
    long Events,
    IReadOnlyList<string> Met,
    IReadOnlyList<string> Wanted,
    long Course,
    Exercised Exercised)
{
    public static Summary Of(SceneRun run, Schedule given) => new(
        run.Violation is null || run.Run.Chosen is null ? given : run.Run.Schedule,
        run.Violation,
        run.Property,
        run.Run.Events,
        run.Met,
        run.Wanted,
        run.Run.Course,
        Exercised.Of(run));
}

/// <summary>Counts runs, in the order in which they are added.</summary>
internal sealed class Tally
{
    private readonly List<Finding> _violations = [];
    private readonly SortedDictionary<string, int> _met = new(StringComparer.Ordinal);
    private readonly HashSet<string> _known = [];
    private readonly List<string> _wanted = [];
    private readonly List<Summary> _samples = [];
    private Exercised _exercised;

    public int Runs { get; private set; }

    public void Add(Summary run)
    {
        Runs++;
        _exercised = _exercised.Plus(run.Exercised);
        // Runs 1, 2, 4, 8 … are played again before a yes. That costs little, even among millions.
        if (int.IsPow2(Runs)) _samples.Add(run);
        foreach (var name in run.Met.Distinct()) _met[name] = _met.GetValueOrDefault(name) + 1;
        foreach (var name in run.Wanted)
        {
            if (_known.Add(name)) _wanted.Add(name);
        }

        if (run.Violation is not { } violation) return;
        _violations.Add(
            new Finding(run.Schedule.Seed, violation, run.Events)
            {
                Schedule = run.Schedule,
                Property = run.Property,
                Course = run.Course,
            });
    }

    public IEnumerable<Finding> Smallest(int count) => _violations.OrderBy(finding => finding.Events).Take(count);

    public Exploration ToExploration(TimeSpan elapsed, Func<Schedule, SceneRun> scene) => new(
        Runs, elapsed, _violations, _met)
    {
        Exercised = _exercised,
        Doubt = new(() => _exercised.Gap ?? Repeats.Doubt(scene, _samples)),
        NeverMet = [.. _wanted.Where(name => !_met.ContainsKey(name))],
    };
}
