using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

// The primary gives each input to the guest and logs it, and holds each output until the backup has
// the log. A live server runs the same code, but logs and holds nothing.
public sealed partial class Hypervisor
{
    private const double MinSpeed = 0.05;
    private const double SlowdownFactor = 0.97;

    /// <summary>All entries after number <see cref="_lastAcked"/>, in order.</summary>
    private readonly List<LogEntry> _unackedEntries = [];

    /// <summary>Each waiting output, oldest first, with the last entry that led to it.</summary>
    private readonly Queue<(long LastEntry, Action Release)> _heldOutputs = [];
    private long _lastAcked;
    private Instant _lastProgressAt;
    private TimerHandle? _resendTimer;
    private TimeSpan _resendTimeout;
    private Clone? _unackedClone;

    /// <summary>The guest's speed, as a fraction of its full speed.</summary>
    private double _speed = 1;

    /// <summary>
    /// The number of packets and disk writes that wait for the backup's acknowledgment.
    /// </summary>
    public int HeldOutputs => _heldOutputs.Count;

    /// <summary>The value that the guest's <c>clock</c> reads, in microseconds.</summary>
    private int Clock => (int)Now.SinceStart.TotalMicroseconds;

    private long LastLogged => _lastAcked + _unackedEntries.Count;

    /// <summary>
    /// Whether the backup has acknowledged nothing for a whole timeout. Then all output is stuck,
    /// even if heartbeats still arrive.
    /// </summary>
    private bool IsAckOverdue =>
        _unackedEntries.Count > 0 && Now - _lastProgressAt >= options.FailureTimeout;

    /// <summary>
    /// Gives the guest the input that is due between two instructions. Returns the instruction
    /// count up to which the guest may run.
    /// </summary>
    private long DeliverInput(Cpu guest)
    {
        // The log buffer is full, so a limit of 0 pauses the guest (§3.2).
        if (_unackedEntries.Count >= options.LogBuffer) return 0;
        if (NeedsIo(guest)) EmulateIo(guest);
        if (TakeDueInput(guest) is { } entry)
        {
            AppendToLog(entry);
            DeliverToGuest(entry);
        }

        // A waiting interrupt comes right after the current handler ends. Otherwise an interrupt
        // may fall on any instruction.
        var isInterruptWaiting = guest.InHandler && (_packets.Count > 0 || IsTickDue(guest));
        var instructionsToRun = isInterruptWaiting ? 1 : Random.Next(1, 100);
        return guest.Executed + instructionsToRun;
    }

    private static bool NeedsIo(Cpu guest) => guest.Next.Op switch
    {
        Op.Clock or Op.Send => true,
        Op.Read or Op.Write => guest.Busy is null,
        _ => false,
    };

    /// <summary>
    /// Executes an instruction that needs the outside world. Only these instructions are
    /// non-deterministic, or visible to others.
    /// </summary>
    private void EmulateIo(Cpu guest)
    {
        var opcode = guest.Next.Op;
        var instructionCount = guest.Executed;
        if (opcode == Op.Clock)
        {
            var time = new LogEntry(EntryKind.Clock, instructionCount, [Clock]);
            AppendToLog(time);
            DeliverToGuest(time);
            return;
        }

        if (opcode != Op.Read && rules.LogOutput)
        {
            var output = new LogEntry(EntryKind.Output, instructionCount, []);
            AppendToLog(output);
            DeliverToGuest(output);
        }

        var packet = guest.ExecuteIo();
        var operation = guest.Busy;
        if (opcode == Op.Read && IsServing)
            StartDiskOperation(operation!);
        else if (opcode == Op.Write)
            HoldOrReleaseOutput(() => StartDiskOperation(operation!));
        else if (packet is [var clientNumber, ..] && clientNumber > 0 && clientNumber <= clients.Count)
            HoldOrReleaseOutput(() => Send(clients[clientNumber - 1], new Packet(packet)));
    }

    /// <summary>
    /// The next buffered input that the guest can take now; null if there is none.
    /// </summary>
    private LogEntry? TakeDueInput(Cpu guest)
    {
        if (_diskResult is { } block && guest.WaitsForDisk)
        {
            _diskResult = null;
            return new LogEntry(EntryKind.Disk, guest.Executed, block);
        }

        if (guest.InHandler) return null;
        if (IsTickDue(guest)) return new LogEntry(EntryKind.Timer, guest.Executed, []);
        if (!_packets.TryDequeue(out var packet)) return null;
        return new LogEntry(EntryKind.Packet, guest.Executed, packet);
    }

    /// <summary>
    /// The guest counts its own ticks, so the ticks that fall due during a failover are not lost.
    /// </summary>
    private bool IsTickDue(Cpu guest)
    {
        if (program.TimerHandler is null) return false;
        var elapsedTimerPeriods = Now.Ticks / options.Tick.Ticks;
        return guest.Ticks < elapsedTimerPeriods;
    }

    /// <summary>Appends an entry to the log, and sends it to the backup.</summary>
    private void AppendToLog(LogEntry entry)
    {
        if (Role != FtRole.Primary) return;

        // The backup replays the event at exactly this instruction (§2.1).
        AssertInvariant(entry.At == Guest!.Executed);
        if (_unackedEntries.Count == 0) _lastProgressAt = Now;
        _unackedEntries.Add(entry);
        Send(_peer, new LogEntries(PairNumber, LastLogged, [entry]));
        if (_resendTimer is null) ScheduleResend(options.ResendAfter);
    }

    private void ScheduleResend(TimeSpan timeout)
    {
        _resendTimeout = timeout;
        _resendTimer = After(timeout, ResendUnacknowledged);
    }

    private void ResendUnacknowledged()
    {
        _resendTimer = null;
        var isAllAcknowledged = _unackedEntries.Count == 0 && _unackedClone is null;
        if (Role != FtRole.Primary || isAllAcknowledged) return;

        if (_unackedClone is not null) Send(_peer, _unackedClone);
        if (_unackedEntries.Count > 0) Send(_peer, new LogEntries(PairNumber, _lastAcked + 1, [.. _unackedEntries]));

        var nextTimeout = _resendTimeout < options.FailureTimeout ? 2 * _resendTimeout : _resendTimeout;
        ScheduleResend(nextTimeout);
    }

    /// <summary>
    /// The Output Rule (§2.2): releases a packet or a disk write once the backup has all entries
    /// that led to it. The guest keeps running meanwhile.
    /// </summary>
    private void HoldOrReleaseOutput(Action output)
    {
        if (Role == FtRole.Backup) return;
        var lastCause = LastLogged;
        if (Role == FtRole.Live || !rules.HoldOutput || _lastAcked == lastCause) Release();
        else _heldOutputs.Enqueue((lastCause, Release));

        void Release()
        {
            AssertInvariant(lastCause <= _lastAcked || Role == FtRole.Live);
            output();
        }
    }

    private void OnLogAck(LogAck ack)
    {
        _lastHeardAt = Now;
        _unackedClone = null;
        if (ack.UpTo > _lastAcked)
        {
            _unackedEntries.RemoveRange(0, (int)(ack.UpTo - _lastAcked));
            _lastAcked = ack.UpTo;
            _lastProgressAt = Now;
            _resendTimeout = options.ResendAfter;
        }

        while (_heldOutputs.TryPeek(out var output) && output.LastEntry <= _lastAcked)
        {
            _heldOutputs.Dequeue();
            output.Release();
        }

        AdjustSpeed(Guest!.Executed - ack.Executed);
        RunGuest();
    }

    /// <summary>
    /// Slows the primary by 3% per acknowledgment while the backup is far behind, and speeds it up
    /// again afterwards (§3.2).
    /// </summary>
    private void AdjustSpeed(long instructionsBehind)
    {
        if (!rules.SlowPrimary) return;

        // An instruction takes one microsecond at full speed.
        var isFarBehind = instructionsBehind > options.MaxLag.TotalMicroseconds;
        _speed = isFarBehind ? Math.Max(MinSpeed, _speed * SlowdownFactor) : Math.Min(1, _speed / SlowdownFactor);
    }

    /// <summary>
    /// Releases all held output and drops the log, because this computer now serves alone.
    /// </summary>
    private void StopReplicating()
    {
        while (_heldOutputs.TryDequeue(out var output)) output.Release();
        _resendTimer?.Cancel();
        _unackedEntries.Clear();
        _lastAcked = 0;
        _resendTimer = null;
        _unackedClone = null;
        _speed = 1;
    }

    /// <summary>
    /// Makes a spare the backup of a new pair. From now on, output is held until the spare has the
    /// clone and all later entries (§3.1).
    /// </summary>
    private void CloneTo(NodeId spare, int offer)
    {
        // The clone replaces all history, so the new pair starts with an empty log.
        AssertInvariant(LastLogged == 0 && HeldOutputs == 0);
        JoinPair(FtRole.Primary, PairNumber + 1, spare, Guest!);
        _lastProgressAt = Now;
        _unackedClone = new Clone(PairNumber, offer, Guest!.Copy());
        Send(spare, _unackedClone);
        if (_resendTimer is null) ScheduleResend(options.ResendAfter);
    }
}
