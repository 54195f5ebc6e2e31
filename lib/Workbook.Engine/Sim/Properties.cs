namespace Workbook.Sim;

/// <summary>
/// The properties of a run: always, sometimes, and eventually. They are checked after every event.
/// </summary>
internal sealed class Properties(Simulation run)
{
    /// <summary>Stands for an unnamed invariant in error messages.</summary>
    private const string DefaultName = "what is watched";

    private readonly List<(Property Property, Func<bool> Holds)> _invariants = [];
    private readonly List<(string Name, Func<bool> Holds)> _unreachedSometimes = [];

    /// <summary>Invariants that describe their own violations.</summary>
    private readonly List<(string Name, Func<Violation?> FindViolation)> _monitors = [];
    private readonly List<(string Name, Func<bool> Holds)> _sometimesAtEnd = [];
    private readonly List<Goal> _goals = [];
    private readonly List<string> _sometimesNames = [];
    private readonly List<string> _ownSometimesNames = [];
    private readonly List<string> _reachedNames = [];

    /// <summary>The number of invariants that existed at the last check.</summary>
    private int _checkedInvariantCount;

    /// <summary>A property that must become true before a deadline.</summary>
    private sealed record Goal(
        Property Property, Func<bool> Holds, Func<string?> DescribeMissing, Instant Since, TimeSpan Within)
    {
        public string Name => Property.Name;

        public Instant StartIn(Simulation run) => run.FaultLog.EndOf(FaultSource.Plan, notBefore: Since);

        /// <summary>A fault that a viewer adds by hand postpones the deadline, too.</summary>
        public Instant DeadlineIn(Simulation run) =>
            run.FaultLog.EndOf(FaultSource.Viewer, notBefore: StartIn(run)) + Within;

        /// <summary>The deadline, or a later one if a search has let a timer come early.</summary>
        public Instant LastChanceIn(Simulation run) => run.PostponeForEarlyTimers(DeadlineIn(run), Within);
    }

    private int InvariantCount => _invariants.Count + _monitors.Count;

    public bool HasUncheckedInvariants => InvariantCount > _checkedInvariantCount;

    public bool HasAnythingToCheck => InvariantCount + _unreachedSometimes.Count + _goals.Count > 0;

    public bool HasGoals => _goals.Count > 0;

    public IReadOnlyList<(Property Property, Func<bool> Holds)> Invariants => _invariants;

    public IEnumerable<string> InvariantNames => _invariants.Select(invariant => invariant.Property.Name)
        .Concat(_monitors.Select(monitor => monitor.Name).Where(name => name != DefaultName));

    public IReadOnlyList<string> SometimesNames => _sometimesNames;

    public IReadOnlyList<string> OwnSometimesNames => _ownSometimesNames;

    public IReadOnlyList<string> ReachedNames
    {
        get
        {
            if (_sometimesAtEnd.Count == 0) return _reachedNames;
            var reachedAtEnd = _sometimesAtEnd.Where(property => property.Holds()).Select(property => property.Name);
            return [.. _reachedNames, .. reachedAtEnd];
        }
    }

    /// <summary>
    /// The latest deadline of any open goal; the start of the run when none is left.
    /// </summary>
    public Instant LastDeadline => _goals.Count == 0 ? Instant.Start : _goals.Max(goal => goal.DeadlineIn(run));

    /// <summary>The same, with the extra time that early timers have earned.</summary>
    public Instant LastChance => _goals.Count == 0 ? Instant.Start : _goals.Max(goal => goal.LastChanceIn(run));

    public void AddAlways(Property property, Func<bool> holds) => _invariants.Add((property, holds));

    public void AddAlways(Func<Violation?> check, string name = DefaultName) => _monitors.Add((name, check));

    public void ForgetAlways()
    {
        _invariants.Clear();
        _monitors.Clear();
    }

    public void AddSometimes(string name, Func<bool> holds)
    {
        AddSometimesName(name, holds);
        _unreachedSometimes.Add((name, holds));
    }

    public void AddSometimesInTheEnd(string name, Func<bool> holds)
    {
        AddSometimesName(name, holds);
        _sometimesAtEnd.Add((name, holds));
    }

    /// <param name="missing">Is called only if the deadline is missed.</param>
    public void AddEventually(Property property, Func<bool> holds, Func<string?> missing, TimeSpan within)
    {
        var timeout = SimulatedHost.RequireNonNegative(run.ScaleTimeout(within));
        _goals.Add(new Goal(property, holds, missing, run.Now, timeout));
    }

    public void Check()
    {
        if (InvariantCount + _goals.Count > 0) run.PropertyCheckCount++;
        _checkedInvariantCount = InvariantCount;

        CheckInvariants();
        CheckSometimesProperties();
        RemoveReachedGoals();
    }

    private void AddSometimesName(string name, Func<bool> holds)
    {
        _sometimesNames.Add(name);
        if (!CodePlace.IsLibraryCode(holds.Method.DeclaringType)) _ownSometimesNames.Add(name);
    }

    private void CheckInvariants()
    {
        // A run keeps only its first failure. So if a process threw in this event, the reports
        // below have no effect.
        foreach (var (property, holds) in _invariants)
        {
            if (EvaluateCondition(property.Name, holds)) continue;
            var milliseconds = run.Now.SinceStart.TotalMilliseconds;
            var message = FormattableString.Invariant($"The property broke after {milliseconds:#,0.###} ms.");
            run.ReportViolation(new(property, message) { MessageWithoutTime = "" });
        }

        foreach (var (name, check) in _monitors)
        {
            if (RunCheck(name, check) is { } violation) run.ReportViolation(violation);
        }
    }

    private void CheckSometimesProperties()
    {
        for (var index = 0; index < _unreachedSometimes.Count; index++)
        {
            var (name, holds) = _unreachedSometimes[index];
            if (!EvaluateCondition(name, holds)) continue;

            _reachedNames.Add(name);
            _unreachedSometimes.RemoveAt(index);
            index--;
        }
    }

    private void RemoveReachedGoals()
    {
        for (var index = 0; index < _goals.Count; index++)
        {
            var goal = _goals[index];
            if (goal.StartIn(run) > run.Now) continue;
            if (!EvaluateCondition(goal.Name, goal.Holds)) continue;

            _goals.RemoveAt(index);
            index--;
        }
    }

    /// <summary>
    /// Fails the run if a goal's deadline is before the given time and the goal is not met.
    /// </summary>
    public void CheckDeadlines(Instant time)
    {
        for (var index = 0; index < _goals.Count; index++)
        {
            var goal = _goals[index];
            if (goal.LastChanceIn(run) >= time) continue;
            _goals.RemoveAt(index);
            index--;

            if (EvaluateCondition(goal.Name, goal.Holds)) continue;
            var missing = RunCheck(goal.Name, goal.DescribeMissing) ?? "";
            run.ReportViolation(CreateTimeoutViolation(goal.Property, goal.Within, missing), goal.LastChanceIn(run));
        }
    }

    /// <summary>The violation of a liveness property after a wait of that length.</summary>
    public static Violation CreateTimeoutViolation(Property property, TimeSpan within, string missing = "")
    {
        var duration = within.TotalHours >= 2
            ? FormattableString.Invariant($"{within.TotalHours:0.###} hours")
            : FormattableString.Invariant($"{within.TotalSeconds:0.###} s");
        var waitSentence = $"The run waited {duration} for a change.";
        var facts = missing.Length == 0 ? "" : Simulation.ToSentence(missing);
        return new(property, $"{facts} {waitSentence}".TrimStart()) { IsLiveness = true, MessageWithoutTime = facts };
    }

    private bool EvaluateCondition(string name, Func<bool> holds)
    {
        try
        {
            return holds();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            ReportFailedCheck(name, exception);
            return true;
        }
    }

    private T? RunCheck<T>(string name, Func<T?> check) where T : class
    {
        try
        {
            return check();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            ReportFailedCheck(name, exception);
            return null;
        }
    }

    private void ReportFailedCheck(string name, Exception exception)
    {
        var sentence = $"{exception.GetType().Name}{CodePlace.Locate(exception)}: {exception.Message}";
        run.ReportViolation(new(name, Simulation.ToSentence(sentence))
        {
            Headline = $"“{name}” cannot be checked",
            IsInconclusive = true,
        });
    }
}
