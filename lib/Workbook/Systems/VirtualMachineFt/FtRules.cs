using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>The timeouts, speeds and buffer size of a pair.</summary>
public sealed record FtOptions
{
    /// <summary>
    /// The failure timeout: after this much silence, the other side is presumed dead. The paper
    /// waits a few seconds.
    /// </summary>
    public TimeSpan Silence { get; init; } = 1.Seconds();

    /// <summary>The interval between heartbeats, on both sides of a pair.</summary>
    public TimeSpan Heartbeat { get; init; } = 50.Milliseconds();

    /// <summary>The time after which a client resends its request.</summary>
    public TimeSpan RetryAfter { get; init; } = 200.Milliseconds();

    /// <summary>
    /// The time after which unacknowledged entries are resent. It doubles with each try, until it
    /// reaches <see cref="Silence"/>.
    /// </summary>
    public TimeSpan ResendAfter { get; init; } = 5.Milliseconds();

    /// <summary>The interval between timer interrupts.</summary>
    public TimeSpan Tick { get; init; } = 10.Milliseconds();

    /// <summary>
    /// The guest pauses when this many entries wait for an acknowledgement (§3.2).
    /// </summary>
    public int LogBuffer { get; init; } = 1000;

    /// <summary>
    /// The backup's speed as a fraction of the primary's: above 0, and at most 1.
    /// </summary>
    public double BackupSpeed { get; init; } = 1;

    /// <summary>The primary slows down when the backup lags by more than this (§3.2).</summary>
    public TimeSpan MostLag { get; init; } = 1.Seconds();

    /// <summary>Rejects settings that cannot work, before a run can hang on them.</summary>
    internal FtOptions Checked()
    {
        (string Name, TimeSpan Time)[] times =
        [
            (nameof(Heartbeat), Heartbeat), (nameof(RetryAfter), RetryAfter), (nameof(ResendAfter), ResendAfter),
            (nameof(Tick), Tick),
        ];
        foreach (var (name, time) in times)
        {
            if (time <= TimeSpan.Zero) throw new ArgumentException($"{name} is {time}: give it more than no time.");
        }

        if (Silence <= Heartbeat)
            throw new ArgumentException("Make Silence longer than Heartbeat, or each side seems dead between two.");
        if (LogBuffer < 1)
            throw new ArgumentException("Without room in the log the guest never begins: give LogBuffer 1 or more.");
        if (BackupSpeed is not (> 0 and <= 1))
            throw new ArgumentException($"BackupSpeed is {BackupSpeed}: give it a number above 0, and 1 at most.");
        return this;
    }
}

/// <summary>
/// The precautions of fault-tolerant virtual machines, all switched on. Switch one off and look for
/// a run that goes wrong.
/// </summary>
public sealed partial record FtRules
{
    /// <summary>All precautions.</summary>
    public static readonly FtRules All = new();

    /// <summary>
    /// The Output Rule (§2.2): the primary holds each output until the backup has the log entries
    /// that led to it. Without it, two clients get the same number.
    /// </summary>
    public bool HoldOutput { get; init; } = true;

    /// <summary>
    /// The log also marks each output (§2.2). Without it, the new server may contradict an answer
    /// that a client already has.
    /// </summary>
    public bool LogOutput { get; init; } = true;

    /// <summary>
    /// The backup takes each event at the logged instruction (§2.1). Without it, the backup follows
    /// its own clock and sees events in another order.
    /// </summary>
    public bool ReplayAtInstruction { get; init; } = true;

    /// <summary>
    /// The log holds the result of each clock reading (§2.1). Without it, the backup reads a
    /// different time.
    /// </summary>
    public bool ReplayClock { get; init; } = true;

    /// <summary>
    /// Incoming data waits outside the guest's memory until its interrupt (§3.4). Without it, only
    /// the primary sees half a packet.
    /// </summary>
    public bool UseBounceBuffer { get; init; } = true;

    /// <summary>
    /// The backup never runs ahead of the log that it has received (§3.2). Without it, an interrupt
    /// arrives for an instruction that the backup passed long ago.
    /// </summary>
    public bool StayBehindLog { get; init; } = true;

    /// <summary>
    /// The backup replays all acknowledged entries before it goes live (§2.3). Without it, the new
    /// server forgets requests.
    /// </summary>
    public bool ReplayWholeLog { get; init; } = true;

    /// <summary>
    /// A backup that goes live reissues its unfinished disk operation (§3.4). Without it, the guest
    /// waits forever.
    /// </summary>
    public bool ReissueDisk { get; init; } = true;

    /// <summary>
    /// A computer asks the shared disk before it goes live (§2.3). Without it, a partition causes
    /// split brain.
    /// </summary>
    public bool TestAndSet { get; init; } = true;

    /// <summary>
    /// The disk refuses a write that is older than its last. Without it an old server's write lands
    /// on newer data.
    /// </summary>
    public bool NumberWrites { get; init; } = true;

    /// <summary>
    /// The primary slows down for a backup that is far behind (§3.2). Without it, the lag keeps
    /// growing, and so does the time for a failover.
    /// </summary>
    public bool SlowPrimary { get; init; } = true;
}
