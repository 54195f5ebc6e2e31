namespace Workbook.Sim;

/// <summary>
/// A resource that serves one job at a time, first come first served: a processor, a disk, a
/// network card or a switch.
/// </summary>
internal sealed class ServiceQueue
{
    private Instant _freeAt;

    /// <summary>
    /// Queues a job of the given length, and returns the time at which it will be done.
    /// </summary>
    public Instant Serve(Instant now, TimeSpan length)
    {
        var begin = _freeAt > now ? _freeAt : now;
        _freeAt = begin + length;
        return _freeAt;
    }

    /// <summary>Drops all jobs, after a crash.</summary>
    public void Clear() => _freeAt = Instant.Start;

    /// <summary>
    /// The time that an amount takes at a rate per second; zero if the rate is null.
    /// </summary>
    public static TimeSpan ComputeServiceTime(long amount, double? perSecond) =>
        perSecond is { } rate
            ? new TimeSpan((long)Math.Ceiling(amount / rate * TimeSpan.TicksPerSecond))
            : TimeSpan.Zero;
}
