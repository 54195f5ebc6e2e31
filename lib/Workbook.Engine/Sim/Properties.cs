namespace Workbook.Sim;

/// <summary>
/// The properties of a run: always, sometimes, and eventually. They are checked after every event.
/// </summary>
internal sealed class Properties(Simulation run)
{
    private const string Unnamed = "what is watched";

    private readonly List<(Property Property, Func<bool> Holds)> _always = [];
    private readonly List<(string Name, Func<bool> Holds)> _unmet = [];
    private readonly List<(string Name, Func<Violation?> Look)> _looks = [];
    private readonly List<(string Name, Func<bool> Holds)> _inTheEnd = [];
    private readonly List<Goal> _goals = [];
    private readonly List<string> _sometimes = [];
    private readonly List<string> _met = [];

    /// <summary>A property that must become true before a deadline.</summary>
    private sealed record Goal(Property Property, Func<string?> Missing, Instant Since, TimeSpan Within)
    {
        public string Name => Property.Name;

        public Instant Start(Simulation run) => run.FaultsEnd > Since ? run.FaultsEnd : Since;

        public Instant Deadline(Simulation run) => (run.LastMove > Start(run) ? run.LastMove : Start(run)) + Within;
    }
    private int _checked;

    public bool HasUnchecked => _always.Count + _looks.Count > _checked;

    public bool Any => _always.Count + _looks.Count + _unmet.Count + _goals.Count > 0;

    public bool HasGoals => _goals.Count > 0;

    public IReadOnlyList<(Property Property, Func<bool> Holds)> Always => _always;

    public IEnumerable<string> InvariantNames => _always.Select(invariant => invariant.Property.Name)
        .Concat(_looks.Select(look => look.Name).Where(name => name != Unnamed));

    public IReadOnlyList<string> Wanted => _sometimes;

    public IReadOnlyList<string> Met =>
        _inTheEnd.Count == 0
            ? _met
            : [.. _met, .. _inTheEnd.Where(property => property.Holds()).Select(property => property.Name)];

    /// <summary>
    /// The latest deadline of any open goal; the start of the run when none is left.
    /// </summary>
    public Instant LastDeadline => _goals.Count == 0 ? Instant.Start : _goals.Max(goal => goal.Deadline(run));

    public void AddAlways(Property property, Func<bool> holds) => _always.Add((property, holds));

    public void AddAlways(Func<Violation?> look, string name = Unnamed) => _looks.Add((name, look));

    public void ForgetAlways()
    {
        _always.Clear();
        _looks.Clear();
    }

    public void AddSometimes(string name, Func<bool> holds)
    {
        _sometimes.Add(name);
        _unmet.Add((name, holds));
    }

    public void AddInTheEnd(string name, Func<bool> holds)
    {
        _sometimes.Add(name);
        _inTheEnd.Add((name, holds));
    }

    public void AddEventually(Property property, Func<bool> holds, TimeSpan within) =>
        AddEventually(property, () => holds() ? null : "", within);

    public void AddEventually(Property property, Func<string?> missing, TimeSpan within) =>
        _goals.Add(new Goal(property, missing, run.Now, SimulatedHost.Ahead(run.Deadline(within))));

    public void Check()
    {
        if (_always.Count + _looks.Count + _goals.Count > 0) run.Checks++;
        _checked = _always.Count + _looks.Count;

        // If a process threw in this event, the run reports that exception and not a broken
        // property.
        foreach (var (property, holds) in _always)
        {
            if (!Holds(property.Name, holds)) run.Break(new(property, $"The property broke at {run.Now}."));
        }

        foreach (var (name, look) in _looks)
        {
            if (Checked(name, look) is { } violation) run.Break(violation);
        }

        for (var index = 0; index < _unmet.Count; index++)
        {
            if (!Holds(_unmet[index].Name, _unmet[index].Holds)) continue;
            _met.Add(_unmet[index].Name);
            _unmet.RemoveAt(index--);
        }

        for (var index = 0; index < _goals.Count; index++)
        {
            if (_goals[index].Start(run) <= run.Now && Checked(_goals[index].Name, _goals[index].Missing) is null)
                _goals.RemoveAt(index--);
        }
    }

    /// <summary>
    /// Fails the run if a goal's deadline is before the given time and the goal is not met.
    /// </summary>
    public void Expire(Instant time)
    {
        for (var index = 0; index < _goals.Count; index++)
        {
            var goal = _goals[index];
            if (goal.Deadline(run) >= time) continue;
            _goals.RemoveAt(index--);
            if (Checked(goal.Name, goal.Missing) is not { } missing) continue;
            run.Break(MissDeadline(goal.Property, goal.Within, missing), goal.Deadline(run));
        }
    }

    /// <summary>The violation of a liveness property after a wait of that length.</summary>
    public static Violation MissDeadline(Property property, TimeSpan within, string missing = "")
    {
        var (amount, unit) = within.TotalHours >= 2 ? (within.TotalHours, "hours") : (within.TotalSeconds, "s");
        var waited = FormattableString.Invariant($"The run waited {amount:0.###} {unit} for a change.");
        var sentence = missing.Length == 0 ? waited : $"{Simulation.Sentence(missing)} {waited}";
        return new(property, sentence) { IsLiveness = true };
    }

    private bool Holds(string name, Func<bool> holds)
    {
        try
        {
            return holds();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            CannotCheck(name, exception);
            return true;
        }
    }

    private T? Checked<T>(string name, Func<T?> look) where T : class
    {
        try
        {
            return look();
        }
        catch (Exception exception) when (exception is not SimulationException)
        {
            CannotCheck(name, exception);
            return null;
        }
    }

    private void CannotCheck(string name, Exception exception)
    {
        var sentence = $"{exception.GetType().Name}{CodePlace.Locate(exception)}: {exception.Message}";
        run.Break(new(name, Simulation.Sentence(sentence))
        {
            Headline = $"“{name}” cannot be checked",
            IsInconclusive = true,
        });
    }
}
