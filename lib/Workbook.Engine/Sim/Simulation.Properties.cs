namespace Workbook.Sim;

// The properties that a run must keep, and the failure when one breaks.
public sealed partial class Simulation
{
    private readonly List<Func<Violation?>> _finalChecks = [];

    /// <summary>The <em>sometimes</em> properties, in the order they were stated.</summary>
    public IReadOnlyList<string> SometimesProperties => _properties.SometimesNames;

    /// <summary>
    /// The <em>sometimes</em> properties that came true, in the order in which they did.
    /// </summary>
    public IReadOnlyList<string> SometimesReached => _properties.ReachedNames;

    /// <summary>
    /// The <em>sometimes</em> properties that the reader has stated. The library's own are often
    /// rare, so they never change a verdict.
    /// </summary>
    internal IReadOnlyList<string> OwnSometimesProperties => _properties.OwnSometimesNames;

    /// <summary>The number of times that a property which can break was checked.</summary>
    internal long PropertyCheckCount { get; set; }

    /// <summary>The properties that <see cref="Always(Property, Func{bool})"/> watches.</summary>
    internal IReadOnlyList<(Property Property, Func<bool> Holds)> Invariants => _properties.Invariants;

    internal IEnumerable<string> InvariantNames => _properties.InvariantNames;

    /// <summary>
    /// Adds an invariant, which is checked after every event. If it is false, the run ends with a
    /// <see cref="SimulationException"/> that names it.
    /// </summary>
    public Simulation Always(Property property, Func<bool> holds)
    {
        _properties.AddAlways(property, holds);
        return this;
    }

    /// <summary>Adds an invariant, with a sentence that explains a violation.</summary>
    /// <param name="property">A string is enough: <c>"at most one leader"</c>.</param>
    /// <param name="holds">Called after every event. False ends the run.</param>
    /// <param name="otherwise">The facts that clash: <c>Alice has 5, and Bob has 7.</c></param>
    public Simulation Always(Property property, Func<bool> holds, Func<string> otherwise)
    {
        _properties.AddAlways(() => holds() ? null : new Violation(property, otherwise()), property.Name);
        return this;
    }

    /// <summary>Checks once more if a property was added after the last event.</summary>
    internal SimulationException? CheckNewInvariants()
    {
        if (_properties.HasUncheckedInvariants && Schedule.Until is null) _properties.Check();
        return Failure;
    }

    /// <summary>Whether a cluster will add its final checks when the present script ends.</summary>
    internal bool IsJudgedAtEnd { get; set; }

    /// <summary>
    /// Checks the state that the script's last moves have left, without an event.
    /// </summary>
    internal void CheckInvariantsAtEnd()
    {
        if (Schedule.Until is null && !IsAbandoned) _properties.Check();
    }

    /// <summary>
    /// Calls the function after every event. It returns a violation to end the run, or null while
    /// all is well.
    /// </summary>
    public Simulation Always(Func<Violation?> findViolation)
    {
        _properties.AddAlways(findViolation);
        return this;
    }

    /// <summary>
    /// Watches, after every event, for a situation that should occur in some runs. If it never
    /// occurs, the runs have not tested it, and their verdict is unknown.
    /// </summary>
    public Simulation Sometimes(string name, Func<bool> holds)
    {
        _properties.AddSometimes(name, holds);
        return this;
    }

    /// <summary>
    /// Like <see cref="Sometimes"/>, for a condition that stays true once it is true, such as a
    /// count above zero. It is checked only at the end, so it costs nothing during the run.
    /// </summary>
    public Simulation SometimesInTheEnd(string name, Func<bool> holds)
    {
        _properties.AddSometimesInTheEnd(name, holds);
        return this;
    }

    /// <summary>
    /// Adds a liveness property: the condition must become true within the given virtual time. The
    /// time counts from the end of the last planned fault, or from now if that is later. A missed
    /// deadline ends the run with a <see cref="SimulationException"/>.
    /// </summary>
    public Simulation Eventually(Property property, Func<bool> holds, TimeSpan within) =>
        Eventually(property, holds, () => "", within);

    /// <summary>
    /// Adds a liveness property whose function says what is still missing. It must return null
    /// within the given time after the last planned fault, or after now if that is later.
    /// </summary>
    public Simulation Eventually(Property property, Func<string?> missing, TimeSpan within)
    {
        // The function may have effects, so it is asked only once per check.
        string? lastAnswer = null;
        return Eventually(property, () => (lastAnswer = missing()) is null, () => lastAnswer, within);
    }

    /// <summary>Builds the sentence about what is missing only if the deadline is missed.</summary>
    internal Simulation Eventually(Property property, Func<bool> holds, Func<string?> missing, TimeSpan within)
    {
        _properties.AddEventually(property, holds, missing, within);
        return this;
    }

    /// <summary>
    /// Fails the run if there is a violation. Use it for a property of the whole run.
    /// </summary>
    /// <param name="property">
    /// A safety property, which must hold however early the run is cut off: for example, that the
    /// history is linearizable.
    /// </param>
    /// <param name="violation">One sentence about what went wrong; null when nothing did.</param>
    /// <exception cref="SimulationException">There is a violation.</exception>
    public Simulation Judge(Property property, string? violation) =>
        Judge(violation is null ? null : new Violation(property, ToSentence(violation)));

    /// <summary>Fails the run, unless the violation is null.</summary>
    /// <exception cref="SimulationException">There is a violation.</exception>
    public Simulation Judge(Violation? violation)
    {
        PropertyCheckCount++;
        if (violation is not null) ReportViolation(violation);
        ThrowIfFailed();
        return this;
    }

    /// <summary>
    /// Checks that a script has reached the situation that it was written to test. If not, the run
    /// fails as inconclusive.
    /// </summary>
    internal Simulation Require(bool isReached, string otherwise)
    {
        if (isReached || IsTruncated) return this;
        return Judge(new Violation("the run follows its script", otherwise) { IsInconclusive = true });
    }

    /// <summary>The time that a script allows for something that must happen.</summary>
    internal TimeSpan ScaleTimeout(TimeSpan timeout) => TimeSpan.FromTicks(timeout.Ticks * Schedule.DeadlineFactor);

    /// <summary>
    /// Adds a safety check that runs when a liveness property breaks. If it finds damage, such as a
    /// lost write, the run reports that instead.
    /// </summary>
    internal void AddFinalCheck(Func<Violation?> check) => _finalChecks.Add(check);

    /// <summary>
    /// Records a broken property: one that this event broke, or one that missed its deadline.
    /// </summary>
    internal void ReportViolation(Violation violation, Instant? deadline = null)
    {
        if (Failure is not null) return;
        if (violation.Kind == PropertyKind.Liveness) violation = FindDamage() ?? AddObstacles(violation);
        var seed = _schedule.UnwatchedSeed;
        Failure = new SimulationException(seed, deadline ?? Now, node: default, violation.ToString(), inner: null)
        {
            Run = this,
            Violation = violation,
        };
    }

    /// <summary>
    /// Names lasting damage, and a hold that has outlasted the repair of all faults.
    /// </summary>
    private Violation AddObstacles(Violation violation)
    {
        var isRepaired = FaultLog.Entries.Any(entry => entry.Fault is NetworkMadeReliable);
        var hold = isRepaired ? Network.DescribeHeldMessages() : null;
        string?[] sentences = [violation.Message, DescribeLastingDamage(), hold];
        return violation with { Message = string.Join(' ', sentences.OfType<string>()) };
    }

    private Violation? FindDamage() => _finalChecks.Select(check => check())
        .FirstOrDefault(violation => violation is { Kind: PropertyKind.Safety, IsInconclusive: false });

    internal static string ToSentence(string text) => text.EndsWith('?') ? text : $"{text.TrimEnd('.')}.";

    /// <summary>
    /// Stops checking the invariants, so that a run goes on after one has broken.
    /// </summary>
    internal void ForgetInvariants() => _properties.ForgetAlways();
}
