using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

// The backup: it does what the log says, at the instruction that the log says, and is never ahead
// of it.
public sealed partial class Hypervisor
{
    internal const string SkipsLog = "skips the rest of its log";
    private const int Stretch = 1000;

    private readonly Queue<LogEntry> _log = [];
    private long _received;
    private bool _takesOver;

    /// <summary>How many entries of the log it has not come to yet.</summary>
    public int Behind => _log.Count;

    private void Receive(Clone clone, NodeId from)
    {
        // An offer of an earlier boot is void: that copy was good once, and entries that followed
        // it were acknowledged and forgotten.
        if (Role == FtRole.Spare && clone.Offer == _offer) Join(FtRole.Backup, clone.Pair, from, clone.Machine.Copy());
        if (Role == FtRole.Backup && clone.Pair == Pair) Acknowledge();
    }

    private void Receive(LogEntries entries)
    {
        if (_takesOver) return;
        _heard = Now;
        for (var index = 0; index < entries.Entries.Count; index++)
        {
            // Only up to the first gap: what is acknowledged is all there.
            if (entries.First + index != _received + 1) continue;
            _received++;
            Enter(entries.Entries[index]);
        }

        Acknowledge();
        GoOn();
    }

    private void Enter(LogEntry entry)
    {
        if (rules.ReplayAtInstruction) _log.Enqueue(entry);
        else if (entry.Kind == EntryKind.Packet) _packets.Enqueue(entry.Data);
        else if (entry.Kind == EntryKind.Disk) _block = entry.Data;
    }

    private void Acknowledge() => Send(_peer, new LogAck(Pair, _received, Guest!.Executed));

    /// <summary>
    /// Gives the guest what the log has for right here. Returns how far it may go then: up to the
    /// next entry, and not without one (§3.2).
    /// </summary>
    private long Follow(Cpu guest)
    {
        while (_log.TryPeek(out var entry))
        {
            if (guest.Executed < entry.At) return Math.Min(entry.At, guest.Executed + Stretch);
            if (guest.Executed > entry.At || !guest.CanTake(entry))
            {
                // Only without one of the rules: this guest is another one than the primary's by
                // now.
                Believe(rules != FtRules.All);
                if (guest.InHandler && entry.Kind is EntryKind.Timer or EntryKind.Packet) return guest.Executed + 1;
                if (entry.Kind is EntryKind.Clock or EntryKind.Output)
                {
                    _log.Dequeue();
                    continue;
                }
            }

            // A packet leaves here. Whether it did nobody knows until there is more: whoever takes
            // over begins right before it, and sends it again.
            if (entry.Kind == EntryKind.Output && guest.Next.Op == Op.Send && _log.Count == 1) break;
            _log.Dequeue();
            Take(entry.Kind == EntryKind.Clock && !rules.ReplayClock ? entry with { Data = [Clock] } : entry);
            if (entry.Kind == EntryKind.Output) return guest.Executed + 1;
        }

        if (!_takesOver) return rules.StayBehindLog ? 0 : guest.Executed + Stretch;
        GoLive();
        return Serve(guest);
    }

    /// <summary>
    /// It may go live, and does so when it has replayed all that it has acknowledged (§2.3): the
    /// primary may have acted on it.
    /// </summary>
    private void TakeOver()
    {
        _takesOver = true;
        if (!rules.ReplayWholeLog)
        {
            Note(SkipsLog);
            _log.Clear();
        }

        if (!Follows) GoLive();
    }
}
