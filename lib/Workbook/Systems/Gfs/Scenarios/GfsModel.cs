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
    private readonly List<(string File, List<byte?> Bytes, Instant At)> _deleted = [];
    private int _open;
    private bool _isUndefined;

    /// <summary>The first wrong answer, or null.</summary>
    public Violation? Broken { get; private set; }

    public Action<Message> BeginMutation(string file, long? offset, byte[] bytes) => offset is { } at
        ? Begin($"A write at byte {at} of {file}", file, reply => CheckWrite(file, at, bytes, reply))
        : Begin($"An append to {file}", file, reply => CheckAppend(file, bytes, reply));

    public Action<Message> BeginRead(string file, long offset, int length) =>
        Begin($"A read from byte {offset} of {file}", file, reply => CheckRead(file, offset, length, reply));

    public Action<Message> BeginOrder(FileOrder order) => order switch
    {
        Snapshot(var from, var to) => Begin($"A snapshot of {from} as {to}", to, reply => CheckCopy(from, to, reply)),
        Delete => Begin($"Deleting {order.File}", order.File, reply => CheckDelete(order.File, reply)),
        _ => Begin($"Restoring {order.File}", order.File, reply => CheckUndelete(order.File, reply)),
    };

    private Action<Message> Begin(string operation, string file, Func<Message, bool> check)
    {
        var retryAt = run.Now + options.RpcTimeout;
        _open++;
        _isUndefined |= _open > 1 || !file.StartsWith('/') || file.Any(letter => letter is <= ' ' or > '~');
        return reply =>
        {
            _open--;
            _isUndefined |= run.Now >= retryAt || reply is Refused { Error: GfsError.NotNow or GfsError.NotHere };
            _isUndefined |= run.Faults.Count > 0 || run.Network.Options.Duplication > 0;
            if (!_isUndefined && !check(reply)) Broken ??= new(SerialSuccess, $"{operation} {DescribeMistake(reply)}");
        };
    }

    private static string DescribeMistake(Message reply) => reply switch
    {
        Refused refused => $"is wrongly refused: {refused.Why}",
        Written written => $"wrongly lands at byte {written.Offset}.",
        ChunkData => "does not return the bytes that were written there.",
        _ => "succeeds, although a file is missing or in the way.",
    };

    private bool CheckWrite(string file, long offset, byte[] bytes, Message reply)
    {
        var leavesOutAChunk = offset - (offset % options.ChunkSize) >= BytesOf(file).Count + options.ChunkSize;
        if (reply is not Written written) return leavesOutAChunk;
        if (bytes.Length > 0) StoreBytes(file, (int)offset, bytes);
        return written.Offset == offset;
    }

    /// <summary>GFS may choose any offset at which the record overwrites nothing (§3.3).</summary>
    private bool CheckAppend(string file, byte[] bytes, Message reply)
    {
        if (reply is not Written { Offset: >= 0 and var offset }) return bytes.Length > options.MaxRecordSize;
        var isFree = BytesOf(file).Skip((int)offset).Take(bytes.Length).All(old => old is null);
        StoreBytes(file, (int)offset, bytes);
        return isFree;
    }

    private bool CheckRead(string file, long offset, int length, Message reply)
    {
        if (!_files.TryGetValue(file, out var bytes)) return length == 0 || IsNoSuchFile(reply);
        var expected = bytes.Skip((int)Math.Min(offset, bytes.Count)).Take(length).ToList();
        if (reply is not ChunkData read || read.Bytes.Length != expected.Count) return false;
        return expected.Zip(read.Bytes).All(pair => pair.First is null || pair.First == pair.Second);
    }

    private bool CheckCopy(string from, string to, Message reply) =>
        _files.TryGetValue(from, out var bytes) && _files.TryAdd(to, [.. bytes]) ? reply is Done : reply is Refused;

    private bool CheckDelete(string file, Message reply)
    {
        if (!_files.Remove(file, out var bytes)) return IsNoSuchFile(reply);
        // The master has deleted the file at this time or later.
        _deleted.Add((file, bytes, run.Now - options.RpcTimeout));
        return reply is Done;
    }

    private bool CheckUndelete(string file, Message reply)
    {
        var newest = _deleted.FindLastIndex(deleted => deleted.File == file);
        if (newest < 0 || _files.ContainsKey(file)) return reply is Refused;
        if (reply is not Done) return run.Now - _deleted[newest].At >= options.KeepDeleted;
        _files[file] = _deleted[newest].Bytes;
        _deleted.RemoveAt(newest);
        return true;
    }

    private static bool IsNoSuchFile(Message reply) => reply is Refused { Error: GfsError.NoSuchFile };

    private List<byte?> BytesOf(string file) => _files.GetValueOrDefault(file) ?? [];

    private void StoreBytes(string file, int offset, byte[] bytes)
    {
        var stored = _files[file] = BytesOf(file);
        while (stored.Count < offset + bytes.Length) stored.Add(null);
        for (var at = 0; at < bytes.Length; at++) stored[offset + at] = bytes[at];
    }
}
