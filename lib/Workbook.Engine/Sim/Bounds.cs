namespace Workbook.Sim;

/// <summary>
/// The available choices and their limits, for a run in which every step is chosen.
/// </summary>
public sealed record Bounds
{
    /// <summary>The number of events after which a run is cut off; 10,000 by default.</summary>
    public int Steps { get; init; } = 10_000;

    /// <summary>
    /// The maximum number of lost messages per run; 0 by default. If the scenario's own network
    /// loses messages, a search with 0 has the verdict unknown.
    /// </summary>
    public int Losses { get; init; }

    /// <summary>
    /// The maximum number of messages per run that arrive twice; 0 by default. If the scenario's
    /// own network duplicates messages, a search with 0 has the verdict unknown.
    /// </summary>
    public int Duplicates { get; init; }

    /// <summary>
    /// The maximum number of crashes per run; 0 by default. A node may crash at any step, and
    /// restart at any later step.
    /// </summary>
    public int Crashes { get; init; }

    /// <summary>The nodes that may crash; all of them when empty.</summary>
    public IReadOnlyList<NodeId> Crashing { get; init; } = [];

    /// <summary>
    /// The maximum number of times per run that a timer overtakes the messages in flight, however
    /// long its timeout. Timers keep their own order, so those that are due before it fire too, and
    /// don't count. A thread's sleep overtakes the steps of other threads in the same way. Unless
    /// you set this or <see cref="Slack"/>, a search allows 1. It goes on to 2 if that has taken at
    /// most 100 orders, because each one multiplies their number.
    /// </summary>
    /// <remarks>
    /// The network is to blame for such a delay, so a deadline gets ten times its length again
    /// after an early timer, and so does <c>RunUntil</c>. The end of a <c>RunFor</c> is a timer,
    /// too. Later messages on a link may wait behind a late one without counting. A message that
    /// no timer overtakes takes no time.
    /// </remarks>
    public int? EarlyTimers { get; init; }

    /// <summary>
    /// The distance that time may run ahead of pending events. With 0, timers wait for all
    /// messages. If you set it without <see cref="EarlyTimers"/>, any number of events may come
    /// that early, and one node's timer may also overtake another's.
    /// </summary>
    public TimeSpan Slack
    {
        get => GivenSlack ?? TimeSpan.Zero;
        init => GivenSlack = value;
    }

    /// <summary>
    /// The number of seeds with which a search tries every order, if the scenario uses its seed:
    /// through <c>Random</c>, a random plan of faults, or a crash with unflushed writes. Seeds only
    /// sample those draws, so such a search is never complete. With 0, the default, it tries one
    /// seed, and its verdict is no or unknown.
    /// </summary>
    public int Seeds { get; init; }

    /// <summary>
    /// Nodes that interact with others only through messages: they share no variable, and no
    /// history that records which came first. If runs differ only in the order of events at two
    /// nodes, and one of those nodes is listed here, exploring one run is enough (sleep sets,
    /// Godefroid 1996) and still reaches every state. An empty list treats all orders as different.
    /// </summary>
    public IReadOnlyList<NodeId> Independent { get; init; } = [];

    /// <summary>
    /// Skips equivalent runs of threads that share memory. If runs differ only in the order of
    /// steps that share no data, or only read it, exploring one run is enough.
    /// </summary>
    public bool SkipEquivalent { get; init; }

    /// <summary>The slack; null if nobody has set it.</summary>
    internal TimeSpan? GivenSlack { get; init; }

    /// <summary>
    /// Whether a search uses its default for early timers. A schedule has no such default: it
    /// allows them only if it says so.
    /// </summary>
    internal bool LeavesTimersOpen => EarlyTimers is null && GivenSlack is null;

    /// <exception cref="ArgumentException">A bound is negative.</exception>
    internal void Validate()
    {
        long[] limits = [Steps, Losses, Duplicates, Crashes, EarlyTimers ?? 0, Slack.Ticks, Seeds];
        if (limits.Min() < 0) throw new ArgumentException("A bound cannot be negative: give 0 or more.");
    }
}
