namespace Workbook.Sim;

/// <summary>
/// A node's own clock, which may be wrong and may run fast or slow. The node's timers, sleeps and
/// timeouts follow its rate: they fire late on a clock that runs 10 % slow. They ignore the time
/// that it shows, so a jump does not move them (a monotonic clock).
/// </summary>
public sealed class Clock
{
    private readonly Node _node;
    private Instant _setAt;
    private TimeSpan _offsetWhenSet;
    private double _drift;

    internal Clock(Node node) => _node = node;

    /// <summary>The time that the clock shows.</summary>
    public Instant Now => _node.Simulation.Now + Offset;

    /// <summary>The clock's lead over true time; negative when it is behind.</summary>
    public TimeSpan Offset =>
        _drift == 0 ? _offsetWhenSet : _offsetWhenSet + _drift * (_node.Simulation.Now - _setAt);

    /// <summary>The rate at which the clock gains time, in seconds per second.</summary>
    public double Drift => _drift;

    /// <summary>Sets the clock's lead over true time. No timer moves.</summary>
    public void SetOffset(TimeSpan ahead) => SetOffsetAndDrift(ahead, _drift);

    /// <summary>
    /// Sets the rate at which the clock gains time, in seconds per second: <c>200e-6</c> gains 200
    /// µs per second, and <c>-0.1</c> runs 10 % slow. Pending timers follow the new rate from now
    /// on.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">
    /// The drift is -1 or less, so the clock would stop or go backwards.
    /// </exception>
    public void SetDrift(double secondsPerSecond)
    {
        if (secondsPerSecond <= -1 || !double.IsFinite(secondsPerSecond))
            throw new ArgumentOutOfRangeException(nameof(secondsPerSecond), secondsPerSecond,
                "A clock has to go forward; give a drift above -1, such as -0.1 for 10 % slow.");

        var factor = (1 + _drift) / (1 + secondsPerSecond);
        SetOffsetAndDrift(Offset, secondsPerSecond);
        if (factor != 1) _node.Simulation.ScaleTimers(_node, factor);
    }

    /// <summary>Converts a duration on this clock to true time.</summary>
    internal TimeSpan ToTrueLength(TimeSpan localLength) =>
        _drift == 0 ? localLength : ScaleDuration(localLength, 1 / (1 + _drift));

    /// <summary>
    /// Multiplies a duration by a factor. An overflow gives the longest duration.
    /// </summary>
    internal static TimeSpan ScaleDuration(TimeSpan length, double factor)
    {
        var ticks = length.Ticks * factor;
        return ticks < long.MaxValue ? new TimeSpan((long)Math.Round(ticks)) : TimeSpan.MaxValue;
    }

    private void SetOffsetAndDrift(TimeSpan offset, double drift)
    {
        _offsetWhenSet = offset;
        _drift = drift;
        _setAt = _node.Simulation.Now;
    }
}
