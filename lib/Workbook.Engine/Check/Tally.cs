using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The facts that are kept about a finished run.</summary>
internal sealed record RunSummary(
    Schedule Schedule,
    string? Violation,
    string? Property,
    long Events,
    IReadOnlyList<string> SometimesReached,
    IReadOnlyList<string> SometimesProperties,
    IReadOnlyList<string> OwnSometimesProperties,
    long TimingHash,
    RunCoverage Coverage,
    ulong Seed,
    BlindSpot? BlindSpot,
    Severity Severity)
{
    public static RunSummary Of(ScenarioRun run, Schedule givenSchedule)
    {
        // A search of all orders gives a run only its first choices. To repeat a failure, we keep
        // the run's own schedule, which has all of them.
        var isFailedOrder = run.HasFinding && run.Run.ChosenOrder is not null;
        return new(
            isFailedOrder ? run.Run.Schedule : givenSchedule,
            run.Message,
            run.Property,
            run.Run.Events,
            run.SometimesReached,
            run.SometimesProperties,
            run.Run.OwnSometimesProperties,
            run.Run.TimingHash,
            RunCoverage.Of(run),
            run.Run.Seed,
            run.Run.BlindSpot,
            run.Severity);
    }
}

/// <summary>Counts runs, in the order in which they are added.</summary>
internal sealed class Tally
{
    private readonly List<Finding> _violations = [];
    private readonly SortedDictionary<string, int> _reachedCountByName = new(StringComparer.Ordinal);
    private readonly HashSet<string> _knownNames = [];
    private readonly List<string> _sometimesProperties = [];
    private readonly HashSet<string> _ownSometimesProperties = [];
    private readonly List<RunSummary> _samples = [];
    private readonly List<BlindSpot> _blindSpots = [];
    private RunCoverage _coverage;
    private bool _hasVariedSchedules;
    private bool _hasVariedSeeds;

    public int Runs { get; private set; }

    public bool HasViolation => _violations.Count > 0;

    /// <summary>The runs that threw, which <see cref="Runs"/> leaves out.</summary>
    public ScenarioFailures Failures { get; } = new();

    private IEnumerable<string> NeverReached => _sometimesProperties.Except(_reachedCountByName.Keys);

    public void Add(RunSummary run)
    {
        Runs++;
        _coverage = _coverage.Plus(run.Coverage);

        // Runs 1, 2, 4, 8 … are later played again, to check that they are deterministic. That
        // costs little, even among millions.
        if (int.IsPow2(Runs)) _samples.Add(run);
        if (run.BlindSpot is { } spot) _blindSpots.Add(spot);
        _hasVariedSchedules |= run.Schedule.Seed != _samples[0].Schedule.Seed;
        _hasVariedSeeds |= run.Seed != _samples[0].Seed;

        foreach (var name in run.SometimesReached.Distinct())
            _reachedCountByName[name] = _reachedCountByName.GetValueOrDefault(name) + 1;
        foreach (var name in run.SometimesProperties)
        {
            var isNew = _knownNames.Add(name);
            if (isNew) _sometimesProperties.Add(name);
        }

        _ownSometimesProperties.UnionWith(run.OwnSometimesProperties);
        if (run.Violation is not { } violation) return;
        _violations.Add(
            new Finding(run.Schedule.Seed, violation, run.Events)
            {
                Schedule = run.Schedule,
                Property = run.Property,
                TimingHash = run.TimingHash,
                Severity = run.Severity,
            });
    }

    /// <summary>The shortest of the gravest failures.</summary>
    public IEnumerable<Finding> ListSmallestFailures(int count)
    {
        var maxSeverity = _violations.Select(finding => finding.Severity).DefaultIfEmpty().Max();
        return _violations
            .Where(finding => finding.Severity == maxSeverity)
            .OrderBy(finding => finding.Events)
            .Take(count);
    }

    /// <exception cref="ScenarioException">A run threw, and none broke a property.</exception>
    public Exploration ToExploration(TimeSpan elapsed, Func<Schedule, ScenarioRun> scenario)
    {
        if (_violations.Count == 0 && Failures.First is { } failure)
        {
            // Only a run with a trace can say who waits for whom. It throws in the failure's place.
            if (failure.InnerException is BlockedException)
                scenario(failure.Schedule with { Trace = TraceLimit.Unlimited });
            throw failure;
        }

        return new(Runs + Failures.Count, elapsed, _violations, _reachedCountByName)
        {
            Coverage = _coverage,
            Omissions = Omissions.Of(_coverage),
            Failures = Failures,
            UnknownReason = LongWork.Defer(() => FindUnknownReason(scenario)),
            NeverReached = [.. NeverReached],
        };
    }

    /// <summary>Finds a reason why runs without a violation prove nothing, if any.</summary>
    private string? FindUnknownReason(Func<Schedule, ScenarioRun> scenario)
    {
        if (BlindSpot.FindFirstWarning(_blindSpots) is { } blindSpot) return blindSpot;
        if (_coverage.UnknownReason is { } gap) return gap;
        if (_hasVariedSchedules && !_hasVariedSeeds)
            return $"Every run had the seed {_samples[0].Seed}. Hand the scenario's schedule to its simulation.";
        if (NeverReached.FirstOrDefault(_ownSometimesProperties.Contains) is { } name)
            return $"No run has reached “{name}”. Play more runs, or change the scenario so that it can happen.";
        return Determinism.FindUnrepeatableRun(scenario, _samples);
    }
}
