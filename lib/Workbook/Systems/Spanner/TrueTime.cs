using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>An interval that contains the true time.</summary>
public readonly record struct TimeInterval(TimeSpan Earliest, TimeSpan Latest);

/// <summary>
/// A clock that reports a bound on its own error (§3). It polls better clocks now and then. In
/// between it may drift, so its interval grows in a sawtooth.
/// </summary>
/// <param name="readTrueTime">The true time, which nobody else knows.</param>
/// <param name="options">The width of the interval.</param>
/// <param name="errorShare">
/// The actual error, as a share of the bound. A negative value makes the clock slow. Beyond ±1, the
/// interval misses the true time.
/// </param>
public sealed class TrueTime(Func<Instant> readTrueTime, TrueTimeOptions options, double errorShare)
{
    /// <inheritdoc cref="TrueTime" path="/param[@name='errorShare']"/>
    public double ErrorShare { get; set; } = errorShare;

    /// <summary>The clock's own reading, in the middle of the interval.</summary>
    public TimeSpan Reading => readTrueTime().SinceStart + (ErrorShare * Error);

    /// <summary>The current bound on the error: the paper's ε.</summary>
    public TimeSpan Error
    {
        get
        {
            var ticksSincePoll = Math.Abs(readTrueTime().SinceStart.Ticks % options.PollEvery.Ticks);
            var shareOfPeriod = (double)ticksSincePoll / options.PollEvery.Ticks;
            return options.AfterPoll + (shareOfPeriod * (options.BeforePoll - options.AfterPoll));
        }
    }

    /// <summary>The interval now.</summary>
    public TimeInterval Now() => new(Reading - Error, Reading + Error);

    /// <summary>Whether that time has surely passed.</summary>
    public bool After(TimeSpan time) => Now().Earliest > time;

    /// <summary>A timestamp as traces and pictures show it, in milliseconds.</summary>
    internal static string Format(TimeSpan time) => $"{time.TotalMilliseconds:0.#}";
}

/// <summary>The bound on a clock's error: the paper's ε, or half an interval.</summary>
/// <param name="AfterPoll">The bound just after a poll.</param>
/// <param name="BeforePoll">The bound just before the next poll.</param>
/// <param name="PollEvery">The time between two polls.</param>
public sealed record TrueTimeOptions(TimeSpan AfterPoll, TimeSpan BeforePoll, TimeSpan PollEvery)
{
    /// <summary>The paper's values: 1 to 7 ms, with a poll every 30 s (§3).</summary>
    public static readonly TrueTimeOptions Paper = new(1.Milliseconds(), 7.Milliseconds(), 30.Seconds());

    /// <summary>A bound that never changes.</summary>
    public static TrueTimeOptions Fixed(TimeSpan error) => new(error, error, 30.Seconds());
}
