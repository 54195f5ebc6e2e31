namespace Workbook.Sim;

/// <summary>
/// The seed and the choices of next event that, together with the code and configuration, determine
/// a run. With a seed alone, the randomly drawn times decide the order; with
/// <see cref="Priorities"/> and <see cref="Choices"/>, the order takes precedence over the times.
/// Either a number or a string can be a schedule: <c>Scenarios.Election(4127)</c>,
/// <c>Scenarios.Election("0 0 2 1")</c>.
/// </summary>
public sealed record Schedule
{
    private Schedule(ulong seed) => Seed = seed;

    /// <summary>The seed for all random draws.</summary>
    public ulong Seed
    {
        get
        {
            OnSeedUsed?.Invoke();
            return UnwatchedSeed;
        }
        init => UnwatchedSeed = value;
    }

    /// <summary>The seed, for engine code that lets nothing in the run depend on it.</summary>
    internal ulong UnwatchedSeed { get; private init; }

    /// <summary>
    /// Is called when the scenario reads the seed, or its run draws a random number. A search of
    /// all orders learns from it that another seed might give another run.
    /// </summary>
    internal Action? OnSeedUsed { get; init; }

    /// <summary>
    /// The amount of trace to keep. With null the scenario decides, and the default is the whole
    /// trace. It does not affect the run.
    /// </summary>
    public TraceLimit? Trace { get; init; }

    /// <summary>
    /// Is called with each new run that has this schedule. It may record the run, but must not
    /// change it.
    /// </summary>
    internal Action<Simulation>? Observer { get; init; }

    /// <summary>
    /// The time at which the run is cut off, counted from its start; null for no limit.
    /// </summary>
    public TimeSpan? Until { get; init; }

    /// <summary>The planned faults to keep, by their places in the plan; null keeps all.</summary>
    public PositionSet? Faults { get; init; }

    /// <summary>
    /// The scripted operations to keep, by their places in the script; null keeps all.
    /// </summary>
    public PositionSet? Operations { get; init; }

    /// <summary>
    /// The messages to keep; all others are lost, except those that a node sends to itself. Null
    /// keeps all.
    /// </summary>
    public MessageSet? Messages { get; init; }

    /// <summary>
    /// Whether the hard scenario also attacks leases, and demands answers from a bare quorum. Some
    /// seeds then get other faults. As text: <c>seed 7 harsh</c>.
    /// </summary>
    public bool IsHarsh { get; init; }

    /// <summary>
    /// Whether the library's own processes send copies, as an edited system does. A liar tells a
    /// copy from its original, so only then can a run be compared with that of an edited system.
    /// The schedule's text leaves it out.
    /// </summary>
    public bool CopiesMessages { get; init; }

    internal PriorityRule? Priority { get; init; }

    internal ChoiceRule? Choice { get; init; }

    /// <summary>Multiplies the scenario's deadlines, to tell a slow run from a stuck one.</summary>
    internal int DeadlineFactor { get; init; } = 1;

    /// <summary>A schedule in which random delays alone decide the order of events.</summary>
    public static Schedule FromSeed(ulong seed) => new(seed);

    /// <summary>
    /// Probabilistic concurrency testing (Burckhardt and others, ASPLOS 2010). Links, nodes and the
    /// script get random priorities. Among the events due within the slack, the one with the
    /// highest priority goes next. At <paramref name="depth"/> - 1 random steps, the leading
    /// priority drops below all others. With n links and nodes and k steps, this finds a bug that
    /// needs <paramref name="depth"/> orderings within the slack with probability at least
    /// 1/(n·k^(depth-1)).
    /// </summary>
    /// <param name="seed">
    /// Decides the priorities, the steps at which they change, and all other random draws.
    /// </param>
    /// <param name="depth">The number of orderings that the bug may need; 1 or more.</param>
    /// <param name="steps">The approximate number of events in the run; 1 or more.</param>
    /// <param name="slack">
    /// The longest time that an event may be postponed; 20 ms by default.
    /// </param>
    public static Schedule Priorities(ulong seed, int depth, long steps, TimeSpan? slack = null)
    {
        if (depth < 1)
            throw new ArgumentOutOfRangeException(
                nameof(depth), depth, "A bug needs one ordering at least; give a depth of 1 or more.");
        if (steps < 1)
            throw new ArgumentOutOfRangeException(
                nameof(steps), steps, "Estimate the run's number of events: 1 or more.");
        var rule = new PriorityRule(depth, steps, SimulatedHost.RequireNonNegative(slack ?? PriorityRule.DefaultSlack));
        return new(seed) { Priority = rule };
    }

    /// <summary>
    /// A schedule that lists every choice. Wherever several events may come next, the next number
    /// picks one, counted from 0 in the order of their times. After the last number, the choice is
    /// 0. Messages take no time: they arrive when they are chosen.
    /// </summary>
    /// <param name="choices">One number per decision, each 0 or more.</param>
    /// <param name="bounds">The available choices; by default, only the order of events,
    /// with no early timer.</param>
    /// <param name="seed">Decides all other random draws.</param>
    public static Schedule Choices(IEnumerable<int> choices, Bounds? bounds = null, ulong seed = 0)
    {
        int[] numbers = [.. choices];
        if (Array.Exists(numbers, number => number < 0))
            throw new ArgumentException("A choice cannot be negative.");

        // Zeros at the end are implied.
        var length = Array.FindLastIndex(numbers, number => number != 0) + 1;
        return new(seed) { Choice = new ChoiceRule(numbers[..length], bounds ?? new Bounds()) };
    }

    /// <summary>
    /// Reads what <see cref="ToString"/> wrote: <c>seed 4127</c>, <c>seed 17 priorities depth 3
    /// steps 600</c>, <c>0 0 2 1</c>.
    /// </summary>
    /// <exception cref="FormatException">The text is not a schedule.</exception>
    public static Schedule Parse(string text) => ScheduleText.Read(text);

    public static implicit operator Schedule(ulong seed) => new(seed);

    /// <summary>Lets a loop's counter be a seed.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The seed is negative.</exception>
    public static implicit operator Schedule(int seed)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(seed);
        return new((ulong)seed);
    }

    public static implicit operator Schedule(string text) => Parse(text);

    /// <summary>A short text that can be pasted into a cell, and read back.</summary>
    public override string ToString() => ScheduleText.Write(this);
}

/// <summary>See <see cref="Schedule.Priorities"/>.</summary>
internal sealed record PriorityRule(int Depth, long Steps, TimeSpan Slack)
{
    public static readonly TimeSpan DefaultSlack = 20.Milliseconds();
}

/// <summary>See <see cref="Schedule.Choices"/>.</summary>
internal sealed record ChoiceRule(IReadOnlyList<int> Choices, Bounds Bounds);
