namespace Workbook.Sim;

// What is to hold in a run, and what happens when it does not.
public sealed partial class Simulation
{
    /// <summary>The <em>sometimes</em> properties, in the order they were stated.</summary>
    public IReadOnlyList<string> Wanted => _properties.Wanted;

    /// <summary>Those of them that came true, in the order they did.</summary>
    public IReadOnlyList<string> Met => _properties.Met;

    /// <summary>The properties that <see cref="Always(Guarantee, Func{bool})"/> watches.</summary>
    internal IReadOnlyList<(string Name, Func<bool> Holds)> Watched =>
        [.. _properties.Always.Select(watched => (watched.Property.Name, watched.Holds))];

    /// <summary>
    /// Watches a property after every event; the run ends, with an exception that names it, when it
    /// does not hold.
    /// </summary>
    public Simulation Always(Guarantee property, Func<bool> holds)
    {
        _properties.AddAlways(property, holds);
        return this;
    }

    /// <summary>
    /// Watches after every event for what is broken, where the system itself says which property,
    /// and how: null while all is well.
    /// </summary>
    public Simulation Always(Func<Violation?> look)
    {
        _properties.AddAlways(look);
        return this;
    }

    /// <summary>
    /// Watches, after every event, for something that ought to come true in some runs; where it
    /// never does, they have shown nothing.
    /// </summary>
    public Simulation Sometimes(string name, Func<bool> holds)
    {
        _properties.AddSometimes(name, holds);
        return this;
    }

    /// <summary>
    /// The same for what stays true once it came true, as what was counted does: it is looked at
    /// when the run is over, and costs nothing before.
    /// </summary>
    public Simulation SometimesInTheEnd(string name, Func<bool> holds)
    {
        _properties.AddInTheEnd(name, holds);
        return this;
    }

    /// <summary>
    /// Demands that something comes true once, within that much time after the last planned fault
    /// is over, or after now where that is later. The run ends, with an exception that names it,
    /// when time passes beyond that and it did not.
    /// </summary>
    public Simulation Eventually(Guarantee property, Func<bool> holds, TimeSpan within)
    {
        _properties.AddEventually(property, holds, within);
        return this;
    }

    /// <summary>
    /// The same where a sentence says what is missing: null as soon as nothing is.
    /// </summary>
    public Simulation Eventually(Guarantee property, Func<string?> missing, TimeSpan within)
    {
        _properties.AddEventually(property, missing, within);
        return this;
    }

    /// <summary>
    /// Ends the run as one that broke a property, unless there is no sentence about what went
    /// wrong: for what is judged as a whole.
    /// </summary>
    /// <param name="property">What was to hold of whatever happened so far, however early the run
    /// is cut off: a history is linearizable.</param>
    /// <param name="violation">One sentence about what went wrong; null when nothing did.</param>
    /// <exception cref="SimulationException">There is such a sentence.</exception>
    public Simulation Judge(Guarantee property, string? violation) =>
        Judge(violation is null ? null : new Violation(property, Sentence(violation)));

    /// <summary>Ends the run as one that broke that property, unless nothing is broken.</summary>
    /// <exception cref="SimulationException">Something is.</exception>
    public Simulation Judge(Violation? violation)
    {
        if (violation is not null) Break(violation);
        ThrowIfFailed();
        return this;
    }

    /// <summary>
    /// A property is broken: by what happened just now, or by what did not happen up to the
    /// deadline.
    /// </summary>
    internal void Break(Violation violation, Instant? deadline = null) =>
        Failure ??= new SimulationException(Seed, deadline ?? Now, default, violation.ToString(), null)
        {
            Run = this,
            Violation = violation,
        };

    internal static string Sentence(string text) => $"{text.TrimEnd('.')}.";
}
