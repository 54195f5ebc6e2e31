using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The way in which a lab's test treats the safety properties in Figure 3 of the Raft paper.
/// </summary>
public enum Figure3Mode
{
    /// <summary>
    /// They are not checked, because the labs' own tests cannot look inside a server.
    /// </summary>
    Off,

    /// <summary>The first that is broken is noted, and the test goes on.</summary>
    Noted,

    /// <summary>The test fails when one is broken.</summary>
    Required,
}

/// <summary>The settings of one run of a test.</summary>
public sealed record HarnessOptions
{
    /// <summary>A run from a seed without a trace, which is the fastest kind.</summary>
    public HarnessOptions(ulong seed) => Schedule = Schedule.FromSeed(seed) with { Trace = TraceLimit.Off };

    /// <summary>Decides every random choice of the network, the servers and the test.</summary>
    public Schedule Schedule { get; init; }

    /// <summary>The limit on the run's trace.</summary>
    public TraceLimit TraceLimit
    {
        get => Schedule.Trace ?? TraceLimit.Unlimited;
        init => Schedule = Schedule with { Trace = value };
    }

    /// <summary>The numbers of the steps that the test leaves out.</summary>
    public IReadOnlySet<int> LeftOut { get; init; } = new HashSet<int>();

    /// <summary>
    /// The real time that a server may take for one event before the run is given up. A correct
    /// server needs microseconds.
    /// </summary>
    public TimeSpan EventTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The real time that a whole run may take. Most runs take a few milliseconds.
    /// </summary>
    internal TimeSpan RunTimeout => 15 * EventTimeout;

    /// <summary>
    /// Whether the properties of Figure 3 are watched as well, where the servers are the library's
    /// own.
    /// </summary>
    public Figure3Mode Figure3 { get; init; }

    /// <summary>Whether a <see cref="RuleMonitor"/> looks for the cause of a failure.</summary>
    internal bool ExplainsFailure { get; init; }

    /// <summary>Whether lab 2's monitor watches the run, to warn even if the test passes.</summary>
    internal bool LooksForWarnings { get; init; }

    /// <summary>
    /// The one round to play of a test that has several, and the seed of the whole test; null
    /// plays them all.
    /// </summary>
    internal (int Number, ulong TestSeed)? Round { get; private init; }

    /// <summary>The settings of one round, which has a seed of its own.</summary>
    /// <param name="number">The round's number, from 1.</param>
    internal HarnessOptions ForRound(int number) => this with
    {
        Round = (number, Schedule.Seed),
        Schedule = Schedule with { Seed = new Rng(Schedule.Seed).Fork(number).NextUInt64() },
    };

    /// <summary>The length of a repeated run, for its progress; null for a new run.</summary>
    internal long? ExpectedEvents { get; init; }

    /// <summary>Lets another thread watch the run; null if none does.</summary>
    internal WatchdogHandle? Watchdog { get; init; }

    /// <summary>
    /// The search for a smaller run that this one belongs to; null for a run of its own.
    /// </summary>
    internal ShrinkSearch? ShrinkSearch { get; init; }
}
