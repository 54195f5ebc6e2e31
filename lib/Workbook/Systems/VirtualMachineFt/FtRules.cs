namespace Workbook.VirtualMachineFt;

/// <summary>
/// The rules of fault-tolerant virtual machines, all switched on. Switch one off and look for
/// a run that goes wrong.
/// </summary>
public sealed partial record FtRules
{
    /// <summary>All rules.</summary>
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
