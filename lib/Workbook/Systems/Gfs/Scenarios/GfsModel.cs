using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// The files as one computer would keep them. GFS must give the same answers while operations are
/// serial and succeed at once (Table 1). After an overlap or a retry, the model checks no more.
/// </summary>
internal sealed class GfsModel(Simulation run, GfsOptions options)
{
    public static readonly Property SerialSuccess = new(
        "Serial success",
        "While nothing fails and clients take turns, GFS acts like one file system.",
        "A client gets a wrong answer");

    /// <summary>The bytes of each file. Holes and padding are null, and match anything.</summary>
    private readonly Dictionary<string, List<byte?>> _files = [];
    private readonly List<DeletedFile> _deletedFiles = [];
    private int _openOperations;

    /// <summary>Whether GFS no longer promises exact answers. Once true, it stays true.</summary>
    private bool _isUndefined;

    private sealed record DeletedFile(string File, List<byte?> Bytes, Instant DeletedAt);

    /// <summary>The first wrong answer, or null.</summary>
    public Violation? Violation { get; private set; }

    public Action<Message> BeginMutation(string file, long? offset, byte[] bytes) => offset is { } start
        ? BeginOperation($"A write at byte {start} of {file}", file, reply => CheckWrite(file, start, bytes, reply))
        : BeginOperation($"An append to {file}", file, reply => CheckAppend(file, bytes, reply));

    public Action<Message> BeginRead(string file, long offset, int length) =>
        BeginOperation($"A read from byte {offset} of {file}", file, reply => CheckRead(file, offset, length, reply));

    public Action<Message> BeginOrder(FileOrder order) => order switch
    {
        Snapshot(var from, var to) =>
            BeginOperation($"A snapshot of {from} as {to}", to, reply => CheckSnapshot(from, to, reply)),
        Delete => BeginOperation($"Deleting {order.File}", order.File, reply => CheckDelete(order.File, reply)),
        _ => BeginOperation($"Restoring {order.File}", order.File, reply => CheckUndelete(order.File, reply)),
    };

    private Action<Message> BeginOperation(string operation, string file, Func<Message, bool> check)
    {
        var retryAt = run.Now + options.RpcTimeout;
        _openOperations++;
        var hasUnusualName = !file.StartsWith('/') || file.Any(letter => letter is <= ' ' or > '~');
        if (_openOperations > 1 || hasUnusualName) _isUndefined = true;

        return reply =>
        {
            _openOperations--;
            var mayHaveRetried = run.Now >= retryAt || reply is Refused { Error: GfsError.NotNow or GfsError.NotHere };
            var hasFaults = run.Faults.Count > 0 || run.Network.Options.Duplication > 0;
            if (mayHaveRetried || hasFaults) _isUndefined = true;
            if (_isUndefined) return;

            var isCorrect = check(reply);
            if (!isCorrect) Violation ??= new(SerialSuccess, $"{operation} {DescribeMistake(reply)}");
        };
    }

    private static string DescribeMistake(Message reply) => reply switch
    {
        Refused refused => $"is wrongly refused: {refused.Why}",
        Written written => $"wrongly lands at byte {written.Offset}.",
        ChunkData => "does not return the bytes that were written there.",
        _ => "succeeds, although a file is missing or in the way.",
    };

    // Each check applies its operation to the model, and returns whether GFS's reply was right.
    private bool CheckWrite(string file, long offset, byte[] bytes, Message reply)
    {
        // GFS may refuse a write only if a whole chunk is missing before the one that it goes to.
        var chunkStart = offset - (offset % options.ChunkSize);
        var leavesOutAChunk = chunkStart >= BytesOf(file).Count + options.ChunkSize;
        if (reply is not Written written) return leavesOutAChunk;
        if (bytes.Length > 0) StoreBytes(file, (int)offset, bytes);
        return written.Offset == offset;
    }

    /// <summary>GFS may choose any offset at which the record overwrites nothing (§3.3).</summary>
    private bool CheckAppend(string file, byte[] bytes, Message reply)
    {
        // A refusal is right only for a record that is too large.
        if (reply is not Written written || written.Offset < 0) return bytes.Length > options.MaxRecordSize;

        var offset = (int)written.Offset;
        var isFree = BytesOf(file).Skip(offset).Take(bytes.Length).All(oldByte => oldByte is null);
        StoreBytes(file, offset, bytes);
        return isFree;
    }

    private bool CheckRead(string file, long offset, int length, Message reply)
    {
        if (!_files.TryGetValue(file, out var bytes)) return length == 0 || IsNoSuchFile(reply);

        var start = (int)Math.Min(offset, bytes.Count);
        var expectedBytes = bytes.Skip(start).Take(length).ToList();
        if (reply is not ChunkData read || read.Bytes.Length != expectedBytes.Count) return false;

        foreach (var (expected, actual) in expectedBytes.Zip(read.Bytes))
        {
            if (expected is not null && expected != actual) return false;
        }

        return true;
    }

    private bool CheckSnapshot(string from, string to, Message reply)
    {
        if (!_files.TryGetValue(from, out var bytes) || _files.ContainsKey(to)) return reply is Refused;
        _files[to] = [.. bytes];
        return reply is Done;
    }

    private bool CheckDelete(string file, Message reply)
    {
        if (!_files.Remove(file, out var bytes)) return IsNoSuchFile(reply);

        // The operation took less than one timeout, so this is the earliest time at which the
        // master can have deleted the file.
        _deletedFiles.Add(new(file, bytes, run.Now - options.RpcTimeout));
        return reply is Done;
    }

    private bool CheckUndelete(string file, Message reply)
    {
        var newestIndex = _deletedFiles.FindLastIndex(deleted => deleted.File == file);
        if (newestIndex < 0 || _files.ContainsKey(file)) return reply is Refused;

        // A refusal is right only if the master may have forgotten the file by now.
        if (reply is not Done) return run.Now - _deletedFiles[newestIndex].DeletedAt >= options.KeepDeleted;
        _files[file] = _deletedFiles[newestIndex].Bytes;
        _deletedFiles.RemoveAt(newestIndex);
        return true;
    }

    private static bool IsNoSuchFile(Message reply) => reply is Refused { Error: GfsError.NoSuchFile };

    private List<byte?> BytesOf(string file) => _files.GetValueOrDefault(file) ?? [];

    private void StoreBytes(string file, int offset, byte[] bytes)
    {
        var contents = BytesOf(file);
        _files[file] = contents;
        while (contents.Count < offset + bytes.Length) contents.Add(null);
        for (var index = 0; index < bytes.Length; index++) contents[offset + index] = bytes[index];
    }
}
