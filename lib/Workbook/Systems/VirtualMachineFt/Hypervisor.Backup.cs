using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

// The backup replays each logged event at the logged instruction, and never runs ahead of the log.
public sealed partial class Hypervisor
{
    private const int MaxInstructionsPerSlice = 1000;

    private readonly Queue<LogEntry> _log = [];

    /// <summary>The number of the last entry that has arrived without a gap before it.</summary>
    private long _lastReceived;
    private bool _isTakingOver;

    /// <summary>
    /// The number of log entries that the backup has received but not yet replayed.
    /// </summary>
    public int EntriesToReplay => _log.Count;

    /// <summary>A final output entry may remain, because the backup repeats that output.</summary>
    private bool HasReplayedAllInput => _log.Count == 0 || (_log.Count == 1 && _log.Peek().Kind == EntryKind.Output);

    /// <summary>
    /// A spare ignores a clone that answers an offer from an earlier boot. The entries that
    /// followed that clone may have been acknowledged, and then lost in the crash.
    /// </summary>
    internal bool CanAccept(Clone clone) => Role == FtRole.Spare && clone.Offer == _offerId;

    private void OnClone(Clone clone, NodeId from)
    {
        if (CanAccept(clone)) JoinPair(FtRole.Backup, clone.Pair, from, clone.Machine.Copy());
        if (Role == FtRole.Backup && clone.Pair == PairNumber) SendAck();
    }

    private void OnLogEntries(LogEntries entries)
    {
        if (_isTakingOver) return;
        _lastHeardAt = Now;
        for (var index = 0; index < entries.Entries.Count; index++)
        {
            // Accept entries only up to the first gap, so an acknowledgment covers all earlier
            // entries.
            if (entries.First + index != _lastReceived + 1) continue;
            _lastReceived++;
            EnqueueEntry(entries.Entries[index]);
        }

        SendAck();
        RunGuest();
    }

    /// <summary>
    /// Queues an entry for replay. Without <see cref="FtRules.ReplayAtInstruction"/>, the backup
    /// keeps only the data, and gives it to the guest whenever it can, as a primary does.
    /// </summary>
    private void EnqueueEntry(LogEntry entry)
    {
        if (rules.ReplayAtInstruction) _log.Enqueue(entry);
        else if (entry.Kind == EntryKind.Packet) _packets.Enqueue(entry.Data);
        else if (entry.Kind == EntryKind.Disk) _diskResult = entry.Data;
    }

    private void SendAck() => Send(_peer, new LogAck(PairNumber, _lastReceived, Guest!.Executed));

    /// <summary>
    /// Gives the guest the entries for its current instruction. Returns the instruction count up to
    /// which the guest may run: as far as the next entry, and no further if there is none (§3.2).
    /// </summary>
    private long ReplayLog(Cpu guest)
    {
        while (_log.TryPeek(out var entry))
        {
            if (guest.Executed < entry.At) return Math.Min(entry.At, guest.Executed + MaxInstructionsPerSlice);
            var isInLockStep = guest.Executed == entry.At && guest.CanTake(entry);
            AssertInvariant(isInLockStep);
            if (!isInLockStep)
            {
                // The guest has diverged from the primary's, and continues as well as it can.
                var isInterrupt = entry.Kind is EntryKind.Timer or EntryKind.Packet;
                if (guest.InHandler && isInterrupt) return guest.Executed + 1;
                if (entry.Kind is EntryKind.Clock or EntryKind.Output)
                {
                    _log.Dequeue();
                    continue;
                }
            }

            // The primary sends a packet here, but may have crashed first. So the backup stops just
            // before the send, and sends the packet again if it takes over. VMware's backup drops
            // it, and relies on the guest's TCP (§2.2).
            if (entry.Kind == EntryKind.Output && guest.Next.Op == Op.Send && _log.Count == 1) break;

            _log.Dequeue();
            var readsOwnClock = entry.Kind == EntryKind.Clock && !rules.ReplayClock;
            DeliverToGuest(readsOwnClock ? entry with { Data = [Clock] } : entry);
            if (entry.Kind == EntryKind.Output) return guest.Executed + 1;
        }

        // Nothing is left to replay. A limit of 0 pauses the guest until more entries come.
        if (!_isTakingOver) return rules.StayBehindLog ? 0 : guest.Executed + MaxInstructionsPerSlice;
        GoLive();
        return DeliverInput(guest);
    }

    /// <summary>
    /// The backup may go live. It first replays all entries that it has acknowledged, because the
    /// primary may have acted on them (§2.3).
    /// </summary>
    private void TakeOver()
    {
        _isTakingOver = true;
        if (!Obeys(rules.ReplayWholeLog, orNote: new LogSkipped())) _log.Clear();
        if (!IsReplaying) GoLive();
    }
}
