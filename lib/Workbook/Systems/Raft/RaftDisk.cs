using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>The persistent state that a server reads from its disk when it boots.</summary>
/// <param name="CurrentTerm">The latest term it has seen.</param>
/// <param name="VotedFor">Its vote in that term.</param>
/// <param name="Snapshot">The state of the service as of the log's
/// <see cref="RaftLog.SnapshotIndex"/>; null without one.</param>
/// <param name="SnapshotConfiguration">The group's configuration at the snapshot's index.</param>
public sealed record RaftState(
    long CurrentTerm, NodeId? VotedFor, RaftLog Log, string? Snapshot = null, string SnapshotConfiguration = "");

/// <summary>
/// Keeps Figure 2's persistent state in a journal. Each change appends one record, with one
/// checksum for its length and one for the rest. If the file ends inside a record, a crash tore
/// that write. The server never acknowledged it, so it is safe to drop. If a complete record has a
/// wrong checksum, the disk is damaged. The server then halts, because otherwise it might vote
/// twice or forget an acknowledged entry. It also halts when the disk refuses a write. A snapshot
/// starts a new journal, which is written under another name and then renamed.
/// </summary>
/// <param name="halt">Stops the server, and says why; never returns.</param>
internal sealed class RaftDisk(IDisk disk, Action<NodeHalted> halt)
{
    private const string JournalFile = "raft";
    private const string NextJournalFile = "raft-next";

    // A record's header holds the body's length, the checksum of that length, and that of the body.
    private const int LengthChecksumOffset = 4;
    private const int BodyChecksumOffset = 8;
    private const int HeaderSize = 12;

    // Its body holds a tag, two numbers and a text.
    private const int FirstNumberOffset = 1;
    private const int SecondNumberOffset = 9;
    private const int TextOffset = 17;

    private readonly ArrayBufferWriter<byte> _recordBuffer = new(initialCapacity: 256);
    private bool _hasLogChanged;

    private enum Tag : byte
    {
        Vote = 1,
        Entry,
        Truncate,
        Snapshot,
    }

    /// <summary>A decoded record. The tag says what the numbers and the text mean.</summary>
    private readonly record struct JournalRecord(Tag Tag, long FirstNumber, long SecondNumber, string Text);

    /// <summary>
    /// The size of the journal's entries in bytes, without the snapshot. Lab 3B compares it with
    /// <c>maxraftstate</c>.
    /// </summary>
    public long LogBytes { get; private set; }

    public void AppendVote(long term, NodeId? votedFor) => Append(EncodeVote(term, votedFor));

    public void AppendEntry(LogEntry entry)
    {
        var record = EncodeEntry(entry);
        LogBytes += record.Length;
        _hasLogChanged = true;
        Append(record);
    }

    public void TruncateFrom(long index)
    {
        _hasLogChanged = true;
        Append(EncodeRecord(Tag.Truncate, index));
    }

    public void Flush() => WriteOrHalt(static disk => disk.Flush());

    /// <summary>Flushes only if the log has changed, so that a heartbeat costs no write.</summary>
    public void FlushLog()
    {
        if (_hasLogChanged) Flush();
        _hasLogChanged = false;
    }

    /// <summary>Replaces snapshot and log in one step.</summary>
    /// <param name="state">The state that the new journal holds.</param>
    /// <param name="inOneStep">
    /// If false, the old journal is emptied first, and the new one is not flushed.
    /// </param>
    public void Replace(RaftState state, bool inOneStep)
    {
        var journal = EncodeJournal(state);
        if (inOneStep) RewriteAtomically(journal);
        else WriteInPlace(journal);
    }

    /// <summary>Reads the state. An empty disk first gets the initial state, if any.</summary>
    public RaftState ReadOrCreate(RaftState? initial)
    {
        var state = Read();
        if (initial is null || state is not { CurrentTerm: 0, Log.LastIndex: 0 }) return state;
        Replace(initial, inOneStep: true);
        return Read();
    }

    public RaftState Read()
    {
        var log = new RaftLog();
        var term = 0L;
        var configuration = "";
        NodeId? votedFor = null;
        string? snapshot = null;
        LogBytes = 0;

        var bytes = disk.Read(JournalFile) ?? [];
        var offset = 0;
        while (!IsEndOrTorn(bytes, offset))
        {
            if (!TryDecodeRecord(bytes, offset, out var record, out var size)) halt(new JournalDamaged(offset));
            offset += size;
            switch (record)
            {
                case (Tag.Vote, var voteTerm, _, var candidate):
                    term = voteTerm;
                    votedFor = candidate.Length > 0 ? new NodeId(candidate) : (NodeId?)null;
                    break;
                case (Tag.Entry, var entryTerm, var kind, var command):
                    log.Append(new LogEntry(entryTerm, command, (EntryKind)kind));
                    LogBytes += size;
                    break;
                case (Tag.Truncate, var index, _, _):
                    log.TruncateFrom(index);
                    break;
                case (Tag.Snapshot, var snapshotIndex, var snapshotTerm, var text):
                    log.DiscardTo(snapshotIndex, snapshotTerm);
                    var lineEnd = text.IndexOf('\n', StringComparison.Ordinal);
                    configuration = text[..lineEnd];
                    snapshot = text[(lineEnd + 1)..];
                    break;
            }
        }

        // Remove a torn record, because new records must follow the last complete one directly. The
        // rewrite is safe against a crash at any point.
        if (offset < bytes.Length) RewriteAtomically(bytes[..offset]);
        return new RaftState(term, votedFor, log, snapshot, configuration);
    }

    /// <summary>The old journal stays until the new one is whole.</summary>
    private void RewriteAtomically(byte[] journal) => WriteOrHalt(disk =>
    {
        disk.Write(NextJournalFile, journal);
        disk.Flush();
        disk.Rename(NextJournalFile, JournalFile);
        disk.Flush();
    });

    /// <summary>The mistake that <see cref="RaftRules.PersistSnapshotWithLog"/> prevents.</summary>
    private void WriteInPlace(byte[] journal) => WriteOrHalt(disk =>
    {
        disk.Write(JournalFile, []);
        disk.Flush();
        disk.Write(JournalFile, journal);
    });

    /// <summary>
    /// Encodes the vote, the snapshot and the entries, and updates <see cref="LogBytes"/>. A
    /// snapshot's text has the configuration in its first line, and then the service's state.
    /// </summary>
    private byte[] EncodeJournal(RaftState state)
    {
        var journal = new MemoryStream();
        journal.Write(EncodeVote(state.CurrentTerm, state.VotedFor));
        if (state.Snapshot is not null)
        {
            journal.Write(EncodeRecord(
                Tag.Snapshot,
                state.Log.SnapshotIndex,
                state.Log.SnapshotTerm,
                state.SnapshotConfiguration + "\n" + state.Snapshot));
        }

        var logOffset = journal.Length;
        foreach (var entry in state.Log.Entries) journal.Write(EncodeEntry(entry));
        LogBytes = journal.Length - logOffset;
        return journal.ToArray();
    }

    private void Append(ReadOnlySpan<byte> record)
    {
        try
        {
            disk.Append(JournalFile, record);
        }
        catch (IOException failure)
        {
            halt(new DiskRefusedWrite(failure.Message));
        }
    }

    /// <summary>
    /// Halts if the disk refuses a write, because memory has already changed and a retry may fail
    /// too.
    /// </summary>
    private void WriteOrHalt(Action<IDisk> write)
    {
        try
        {
            write(disk);
        }
        catch (IOException failure)
        {
            halt(new DiskRefusedWrite(failure.Message));
        }
    }

    private ReadOnlySpan<byte> EncodeVote(long term, NodeId? votedFor) =>
        EncodeRecord(Tag.Vote, term, text: votedFor?.Name ?? "");

    private ReadOnlySpan<byte> EncodeEntry(LogEntry entry) =>
        EncodeRecord(Tag.Entry, entry.Term, (long)entry.Kind, entry.Command);

    /// <summary>The result is valid until the next call, which reuses the buffer.</summary>
    private ReadOnlySpan<byte> EncodeRecord(Tag tag, long firstNumber, long secondNumber = 0, string text = "")
    {
        var bodyLength = TextOffset + Encoding.UTF8.GetByteCount(text);
        var size = HeaderSize + bodyLength;
        _recordBuffer.ResetWrittenCount();
        var record = _recordBuffer.GetSpan(size)[..size];

        var body = record[HeaderSize..];
        body[0] = (byte)tag;
        BinaryPrimitives.WriteInt64LittleEndian(body[FirstNumberOffset..], firstNumber);
        BinaryPrimitives.WriteInt64LittleEndian(body[SecondNumberOffset..], secondNumber);
        Encoding.UTF8.GetBytes(text, body[TextOffset..]);

        BinaryPrimitives.WriteInt32LittleEndian(record, bodyLength);
        BinaryPrimitives.WriteUInt32LittleEndian(record[LengthChecksumOffset..], ChecksumOf(record[..sizeof(int)]));
        BinaryPrimitives.WriteUInt32LittleEndian(record[BodyChecksumOffset..], ChecksumOf(body));
        return record;
    }

    /// <summary>
    /// Whether the file ends here, or inside the record that begins here. A damaged length is not
    /// trusted, so it does not count as torn.
    /// </summary>
    private static bool IsEndOrTorn(byte[] bytes, int offset)
    {
        var bytesAfterHeader = bytes.Length - offset - HeaderSize;
        return bytesAfterHeader < 0 || (TryReadLength(bytes, offset, out var length) && length > bytesAfterHeader);
    }

    private static bool TryReadLength(byte[] bytes, int offset, out int length)
    {
        var header = bytes.AsSpan(offset);
        length = BinaryPrimitives.ReadInt32LittleEndian(header);
        var storedChecksum = BinaryPrimitives.ReadUInt32LittleEndian(header[LengthChecksumOffset..]);
        return ChecksumOf(header[..sizeof(int)]) == storedChecksum && length >= TextOffset;
    }

    private static bool TryDecodeRecord(byte[] bytes, int offset, out JournalRecord record, out int size)
    {
        record = default;
        size = 0;
        if (!TryReadLength(bytes, offset, out var length)) return false;
        var body = bytes.AsSpan(offset + HeaderSize, length);
        var storedChecksum = BinaryPrimitives.ReadUInt32LittleEndian(bytes.AsSpan(offset + BodyChecksumOffset));
        if (ChecksumOf(body) != storedChecksum) return false;

        record = new JournalRecord(
            (Tag)body[0],
            BinaryPrimitives.ReadInt64LittleEndian(body[FirstNumberOffset..]),
            BinaryPrimitives.ReadInt64LittleEndian(body[SecondNumberOffset..]),
            Encoding.UTF8.GetString(body[TextOffset..]));
        size = HeaderSize + length;
        return true;
    }

    /// <summary>CRC-32C, for which processors have an instruction.</summary>
    private static uint ChecksumOf(ReadOnlySpan<byte> body)
    {
        var sum = uint.MaxValue;
        for (; body.Length >= sizeof(ulong); body = body[sizeof(ulong)..])
            sum = BitOperations.Crc32C(sum, BinaryPrimitives.ReadUInt64LittleEndian(body));

        foreach (var octet in body) sum = BitOperations.Crc32C(sum, octet);
        return ~sum;
    }
}
