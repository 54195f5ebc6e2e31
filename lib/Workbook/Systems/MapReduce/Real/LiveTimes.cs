using Workbook.Sim;

namespace Workbook.MapReduce.Real;

/// <summary>The timeouts of a coordinator and workers that are processes on one machine.</summary>
public sealed record LiveTimes
{
    /// <summary>The time between two pings to each worker.</summary>
    public TimeSpan PingEvery { get; init; } = 0.5.Seconds();

    /// <summary>
    /// A worker is presumed dead after this much silence. On a busy machine, a short timeout causes
    /// duplicate work, but the answer stays right.
    /// </summary>
    public TimeSpan WorkerTimeout { get; init; } = 3.Seconds();

    /// <summary>After this time, an idle worker may run a backup of a task.</summary>
    public TimeSpan BackupAfter { get; init; } = 5.Seconds();

    /// <summary>A worker gives up the job after this much silence from its coordinator.</summary>
    public TimeSpan GiveUpAfter { get; init; } = 10.Seconds();

    /// <summary>
    /// The timeout before a worker repeats a request to the coordinator, and the first timeout for
    /// fetching a segment.
    /// </summary>
    public TimeSpan Patience { get; init; } = 1.Seconds();

    /// <summary>The pause before a reducer asks for more map outputs.</summary>
    public TimeSpan PollEvery { get; init; } = 30.Milliseconds();
}
