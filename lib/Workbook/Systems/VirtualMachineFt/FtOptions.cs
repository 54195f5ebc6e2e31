using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>The timeouts, speeds and buffer size of a pair.</summary>
public sealed record FtOptions
{
    /// <summary>
    /// The failure timeout: after this much silence, the other side is presumed dead. The paper
    /// waits a few seconds. The default is 1 s.
    /// </summary>
    public TimeSpan FailureTimeout { get; init; } = 1.Seconds();

    /// <summary>
    /// The interval between heartbeats, on both sides of a pair; 50 ms by default.
    /// </summary>
    public TimeSpan HeartbeatInterval { get; init; } = 50.Milliseconds();

    /// <summary>The time after which a client resends its request; 200 ms by default.</summary>
    public TimeSpan RetryAfter { get; init; } = 200.Milliseconds();

    /// <summary>
    /// The time after which unacknowledged entries are resent. It doubles with each attempt, until
    /// it reaches <see cref="FailureTimeout"/>. The default is 5 ms.
    /// </summary>
    public TimeSpan ResendAfter { get; init; } = 5.Milliseconds();

    /// <summary>The interval between timer interrupts; 10 ms by default.</summary>
    public TimeSpan Tick { get; init; } = 10.Milliseconds();

    /// <summary>
    /// The guest pauses when this many entries wait for an acknowledgment (§3.2); 1,000 by default.
    /// </summary>
    public int LogBuffer { get; init; } = 1000;

    /// <summary>
    /// The backup's speed as a fraction of the primary's: above 0, and at most 1.
    /// </summary>
    public double BackupSpeed { get; init; } = 1;

    /// <summary>
    /// The primary slows down when the backup lags by more than this (§3.2); 1 s by default.
    /// </summary>
    public TimeSpan MaxLag { get; init; } = 1.Seconds();

    /// <summary>Rejects settings that cannot work, before a run can hang on them.</summary>
    internal FtOptions Validate()
    {
        (string Name, TimeSpan Time)[] times =
        [
            (nameof(HeartbeatInterval), HeartbeatInterval), (nameof(RetryAfter), RetryAfter),
            (nameof(ResendAfter), ResendAfter),
            (nameof(Tick), Tick),
        ];
        foreach (var (name, time) in times)
        {
            if (time <= TimeSpan.Zero) throw new ArgumentException($"{name} is {time}: give it more than no time.");
        }

        if (FailureTimeout <= HeartbeatInterval)
            throw new ArgumentException(
                "Make FailureTimeout longer than HeartbeatInterval, or each side seems dead between two.");
        if (LogBuffer < 1)
            throw new ArgumentException("Without room in the log the guest never begins: give LogBuffer 1 or more.");
        if (BackupSpeed is not (> 0 and <= 1))
            throw new ArgumentException($"BackupSpeed is {BackupSpeed}: give it a number above 0, and 1 at most.");
        return this;
    }
}
