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
    Exercised Exercised,
    ulong Seed,
    BlindSpot? BlindSpot,
    Severity Severity)
{
    public static Summary Of(ScenarioRun run, Schedule given) => new(
        run.Violation is null || run.Run.Chosen is null ? given : run.Run.Schedule,
        run.Violation,
        run.Property,
        run.Run.Events,
        run.SometimesReached,
        run.SometimesProperties,
        run.Run.Course,
        Exercised.Of(run),
        run.Run.Seed,
        run.Run.BlindSpot,
        run.Severity);
}

/// <summary>Counts runs, in the order in which they are added.</summary>
internal sealed class Tally
{
    private readonly List<Finding> _violations = [];
    private readonly SortedDictionary<string, int> _met = new(StringComparer.Ordinal);
    private readonly HashSet<string> _known = [];
    private readonly List<string> _wanted = [];
    private readonly List<Summary> _samples = [];
    private readonly List<BlindSpot> _blindSpots = [];
    private Exercised _exercised;
    private bool _wasGivenSeeds;
    private bool _hasUsedSeeds;

    public int Runs { get; private set; }

    /// <summary>The runs that threw, which <see cref="Runs"/> leaves out.</summary>
    public ScenarioFailures Failures { get; } = new();

    private string? OneSeed => _wasGivenSeeds && !_hasUsedSeeds
        ? $"Every run had the seed {_samples[0].Seed}. Hand the scenario's schedule to its simulation."
        : null;

    public void Add(Summary run)
    {
        Runs++;
        _exercised = _exercised.Plus(run.Exercised);
        // Runs 1, 2, 4, 8 … are played again before a yes. That costs little, even among millions.
        if (int.IsPow2(Runs)) _samples.Add(run);
        if (run.BlindSpot is { } spot) _blindSpots.Add(spot);
        _wasGivenSeeds |= run.Schedule.Seed != _samples[0].Schedule.Seed;
        _hasUsedSeeds |= run.Seed != _samples[0].Seed;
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
                Severity = run.Severity,
            });
    }

    /// <summary>The shortest of the gravest failures.</summary>
    public IEnumerable<Finding> Smallest(int count)
    {
        var gravest = _violations.Select(finding => finding.Severity).DefaultIfEmpty().Max();
        return _violations.Where(finding => finding.Severity == gravest).OrderBy(finding => finding.Events).Take(count);
    }

    /// <exception cref="ScenarioException">A run threw, and none broke a property.</exception>
    public Exploration ToExploration(TimeSpan elapsed, Func<Schedule, ScenarioRun> scenario)
    {
        if (_violations.Count == 0 && Failures.First is { } failure) throw failure;
        return new(Runs + Failures.Count, elapsed, _violations, _met)
        {
            Exercised = _exercised,
            Failures = Failures,
            Doubt = new(() => BlindSpot.FirstOf(_blindSpots) ?? _exercised.Gap ?? OneSeed
                ?? Repeats.Doubt(scenario, _samples)),
            NeverReached = [.. _wanted.Where(name => !_met.ContainsKey(name))],
        };
    }
}
