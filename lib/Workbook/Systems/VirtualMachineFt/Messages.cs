using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>The kinds of event in the log.</summary>
public enum EntryKind
{
    /// <summary>A timer interrupt.</summary>
    Timer,

    /// <summary>A packet interrupt. The data is the packet's words.</summary>
    Packet,

    /// <summary>
    /// The end of a disk operation. The data is the block that was read, or empty after a write.
    /// </summary>
    Disk,

    /// <summary>The result of a <c>clock</c> instruction.</summary>
    Clock,

    /// <summary>
    /// The guest produces output here. The backup must replay up to this point before it goes live
    /// (§2.2).
    /// </summary>
    Output,

    /// <summary>
    /// A single word entered memory without an interrupt. This never appears in the log; see
    /// <see cref="FtRules.UseBounceBuffer"/>.
    /// </summary>
    Word,
}

/// <summary>An event, and the instruction at which it happened.</summary>
/// <param name="Kind">The kind of event.</param>
/// <param name="At">The number of instructions executed before the event.</param>
/// <param name="Data">The event's data.</param>
public sealed record LogEntry(EntryKind Kind, long At, IReadOnlyList<int> Data)
{
    /// <summary>
    /// The entry's size in bytes: 4 for kind and length, 8 for the instruction count, and 4 per
    /// word.
    /// </summary>
    public int Bytes => 4 + 8 + (4 * Data.Count);

    /// <summary><c>Packet at 14: 1 1</c></summary>
    public override string ToString()
    {
        var heading = FormattableString.Invariant($"{Kind} at {At:N0}");
        return Data.Count == 0 ? heading : $"{heading}: {string.Join(' ', Data)}";
    }
}

/// <summary>
/// A request or an answer of at most 8 words: the client's number, the request's number, and the
/// data.
/// </summary>
public sealed record Packet(IReadOnlyList<int> Words) : Message;

/// <summary>The primary sends log entries to its backup.</summary>
/// <param name="Pair">The pair's number. Each new backup starts a new pair.</param>
/// <param name="First">The number of the first entry, counted from 1.</param>
public sealed record LogEntries(int Pair, long First, IReadOnlyList<LogEntry> Entries) : Message;

/// <summary>
/// The backup has all entries up to this one. It need not have executed them (§3.2).
/// </summary>
/// <param name="UpTo">The number of the last entry before the first gap.</param>
/// <param name="Executed">The number of instructions that the backup has executed.</param>
public sealed record LogAck(int Pair, long UpTo, long Executed) : Message;

/// <summary>Primary and backup tell each other that they are alive.</summary>
public sealed record Heartbeat(int Pair) : Message;

/// <summary>A computer without a virtual machine offers itself as a backup.</summary>
/// <param name="Offer">
/// A random number per boot, so that the spare can ignore a clone for an earlier boot.
/// </param>
public sealed record Spare(int Offer) : Message;

/// <summary>
/// The whole machine between two instructions, for a new backup (FT VMotion, §3.1).
/// </summary>
/// <param name="Pair">The new pair.</param>
/// <param name="Offer">The offer that this clone answers.</param>
/// <param name="Machine">The machine. The receiver makes its own copy.</param>
[InProcess]
public sealed record Clone(int Pair, int Offer, Cpu Machine) : Message;

/// <summary>A new server tells all clients to send their requests to it (§2.3).</summary>
public sealed record Advertise : Message;

/// <summary>Asks the shared disk for a block.</summary>
public sealed record ReadBlock(int Block) : Message;

/// <summary>Writes a block to the shared disk.</summary>
/// <param name="Executed">
/// The instruction count at the write. Both machines count alike, so the disk can recognize an old
/// write.
/// </param>
/// <param name="Block">The block's number.</param>
/// <param name="Words">The block's new contents.</param>
public sealed record WriteBlock(long Executed, int Block, IReadOnlyList<int> Words) : Message;

/// <summary>The disk has completed a read or a write.</summary>
/// <param name="Words">The block that was read; empty after a write.</param>
public sealed record DiskReply(IReadOnlyList<int> Words) : Message;

/// <summary>
/// The disk refuses a write because it has a newer one. So another computer serves by now.
/// </summary>
public sealed record TooOld : Message;

/// <summary>
/// Asks the disk for permission to go live. Only the first of a pair to ask gets it (§2.3).
/// </summary>
public sealed record TestAndSet(int Pair) : Message;

/// <summary>Whether the asker was the first.</summary>
public sealed record TestAndSetReply(bool Won) : Message;
