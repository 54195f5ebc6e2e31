using System.Text;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Gfs;

internal sealed record RecordAppendCall(string File, GfsRecord Record) : ObservedCall<Message>;

/// <summary>A program writes bytes at an offset, or appends them if there is none.</summary>
internal sealed record MutationCall(string File, long? Offset, byte[] Bytes) : ObservedCall<Message>;

/// <summary>A program reads a file for the first time since it has opened it.</summary>
internal sealed record FirstReadCall(string File, long Offset, int Length) : ObservedCall<Message>;

/// <summary>A program opens a file, and reads all its records without duplicates.</summary>
internal sealed record ScanCall(string File) : ObservedCall<(IReadOnlyList<GfsRecord>? Records, Refused? Why)>;

internal sealed record OrderCall(FileOrder Order) : ObservedCall<Message>;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class GfsClient
{
    /// <summary>
    /// The files that were read since they were last opened. The client may have cached a stale
    /// replica's location for these. GFS allows that, so further reads are not judged.
    /// </summary>
    private readonly HashSet<string> _readFiles = [];
    private int _recordCount;

    /// <summary>
    /// Appends a record, at least once: <see cref="Written"/> with its place in the file.
    /// </summary>
    /// <param name="text">The record's text. The default is the record's id.</param>
    /// <seealso cref="AppendBytes"/>
    public async Task<Message> Append(string file, string? text = null)
    {
        // A client forgets its counter in a crash, so each boot has a new unique name.
        _recordCount++;
        var id = $"{UniqueName}.{_recordCount}";
        var record = new GfsRecord(id, text ?? id);
        var reply = RunObserved(new RecordAppendCall(file, record), () => Append(file, record.ToBytes()));
        return await ReportOutcome($"append to {file}", reply);
    }

    /// <summary>Appends bytes as they are, at least once and in one piece.</summary>
    /// <seealso cref="AppendBytes"/>
    public Task<Message> Append(string file, byte[] bytes) => ReportOutcome(
        $"append to {file}", RunObserved(new MutationCall(file, Offset: null, bytes), () => AppendBytes(file, bytes)));

    /// <summary>Writes text at an offset, as UTF-8.</summary>
    /// <inheritdoc cref="Write(string, long, byte[])"/>
    /// <seealso cref="WriteParts"/>
    public Task<Message> Write(string file, long offset, string text) =>
        Write(file, offset, Encoding.UTF8.GetBytes(text));

    /// <summary>
    /// Writes at an offset in a file. A write that is long, or crosses the end of a chunk, becomes
    /// several operations, and other writes may come between them.
    /// </summary>
    /// <seealso cref="WriteParts"/>
    public Task<Message> Write(string file, long offset, byte[] bytes)
    {
        CheckRange(offset, bytes.Length);
        var reply = RunObserved(new MutationCall(file, offset, bytes), () => WriteParts(file, offset, bytes));
        return ReportOutcome($"write to {file}", reply);
    }

    /// <summary>
    /// Forgets the cached locations of the file's chunks, so that the next access asks the master.
    /// </summary>
    /// <seealso cref="ForgetLocations"/>
    public void Open(string file)
    {
        if (rules.ForgetLocations) _readFiles.Remove(file);
        ForgetLocations(file);
    }

    /// <summary>Reads a part of a file, as far as the file goes: <see cref="ChunkData"/>.</summary>
    /// <seealso cref="ReadParts"/>
    public Task<Message> Read(string file, long offset, int length)
    {
        CheckRange(offset, length);
        return ReportOutcome($"read of {file}", ReadAndMark());

        async Task<Message> ReadAndMark()
        {
            var isFirstRead = _readFiles.Add(file);
            var reply = isFirstRead
                ? await RunObserved(new FirstReadCall(file, offset, length), () => ReadParts(file, offset, length))
                : await ReadParts(file, offset, length);

            // Another program may have opened the file meanwhile. A missing file has no locations.
            if (isFirstRead && reply is Refused { Error: GfsError.NoSuchFile }) _readFiles.Remove(file);
            else _readFiles.Add(file);
            return reply;
        }
    }

    /// <summary>Reads all records of a file.</summary>
    /// <param name="filter">Whether to drop duplicate records (§2.7.2).</param>
    /// <param name="open">
    /// Whether to open the file first, and so ask the master where the chunks are.
    /// </param>
    /// <returns>The records, or null and a reason if a part cannot be read.</returns>
    /// <seealso cref="ScanRecords"/>
    public async Task<(IReadOnlyList<GfsRecord>? Records, Refused? Why)> ReadRecords(
        string file, bool filter = true, bool open = true)
    {
        if (open) Open(file);
        _readFiles.Add(file);

        // GFS's promise holds only for a reader that opens the file and drops duplicates.
        var result = filter && open
            ? await RunObserved(new ScanCall(file), () => ScanRecords(file, filter))
            : await ScanRecords(file, filter);
        _readFiles.Add(file);
        return result;
    }

    /// <summary>
    /// Asks the master for an operation on metadata: <see cref="Snapshot"/>, <see cref="Delete"/>
    /// or <see cref="Undelete"/>.
    /// </summary>
    /// <seealso cref="AskMasterOnce"/>
    public Task<Message> SendOrder(FileOrder order) =>
        ReportOutcome("order", RunObserved(new OrderCall(order), () => AskMasterOnce(order)));

    private async Task<Message> ReportOutcome(string name, Task<Message> operation)
    {
        var reply = await operation;
        RecordOutcome(name, reply);
        return reply;
    }

    private void CheckRange(long offset, int length)
    {
        if (length < 0) throw new ArgumentException($"The length is {length}: give 0 or more.");

        // A chunk's index is an int.
        var maxOffset = (long)int.MaxValue * options.ChunkSize - length;
        if (offset < 0 || offset > maxOffset)
            throw new ArgumentException($"The offset is {offset}: give one from 0 to {maxOffset}.");
    }
}
