using System.Globalization;
using System.Text;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>A file's metadata: its chunks in order, and the time of its deletion.</summary>
/// <param name="Chunks">The chunks' handles.</param>
/// <param name="DeletedAt">The time of deletion, or null for a live file.</param>
internal sealed record GfsFile(IReadOnlyList<long> Chunks, Instant? DeletedAt = null);

/// <summary>
/// The master's persistent state (§2.6.3): the chunks of each file, and the versions that were
/// handed out. Each change is a line that reaches the disk before anybody hears of it. Each boot
/// writes a checkpoint.
/// </summary>
internal sealed class MasterLog
{
    private const string FileName = "log";

    private readonly IDisk _disk;
    private readonly SortedDictionary<string, GfsFile> _files = new(StringComparer.Ordinal);
    private readonly SortedDictionary<long, (long Version, long Promised)> _versions = [];
    private readonly Dictionary<long, int> _referenceCounts = [];

    /// <summary>Why each order was refused; the empty text if it was executed.</summary>
    private readonly Dictionary<DataId, string> _refusalByOrder = [];

    /// <summary>Replays the log on the disk, and replaces it with a checkpoint.</summary>
    public MasterLog(IDisk disk)
    {
        _disk = disk;
        var changes = Encoding.UTF8.GetString(disk.Read(FileName) ?? []).Split("\n\n");

        // An empty line ends each change. Any text after the last one was torn by a crash.
        foreach (var change in changes[..^1]) Apply(change);

        var files = _files.Select(file => FormatLine(file.Key, file.Value));
        var chunks = _versions.Select(chunk => FormatLine(chunk.Key, chunk.Value));
        var orders = _refusalByOrder.Select(order => FormatLine(order.Key, order.Value));
        var checkpoint = string.Concat([.. files, .. chunks, .. orders, "\n"]);
        disk.WriteAtomically(FileName, Encoding.UTF8.GetBytes(checkpoint));
        disk.Flush();
    }

    /// <summary>All files by their paths, deleted ones too, under hidden names.</summary>
    public IReadOnlyDictionary<string, GfsFile> Files => _files;

    /// <summary>Each chunk's version, and the highest that a server may have heard of.</summary>
    public IReadOnlyDictionary<long, (long Version, long Promised)> Versions => _versions;

    /// <summary>The reply that a client's order has got; null if the order is new.</summary>
    public Message? OutcomeOf(DataId order) => _refusalByOrder.GetValueOrDefault(order) switch
    {
        null => null,
        "" => new Done(),
        var why => new Refused(GfsError.NoSuchFile, why),
    };

    /// <summary>Notes that an order was refused, because a file is missing or in the way.</summary>
    public void RecordRefusal(DataId order, string why) => Write(FormatLine(order, why));

    /// <summary>A chunk's reference count, which a snapshot raises (§3.4).</summary>
    public int CountReferences(long handle) => _referenceCounts.GetValueOrDefault(handle);

    /// <summary>Makes a file, or changes it.</summary>
    public void SetFile(string path, GfsFile file) => Write(FormatLine(path, file));

    /// <summary>Makes a file, because a client has ordered it.</summary>
    public void SetFile(string path, GfsFile file, DataId order) => Write(FormatLine(path, file) + FormatLine(order));

    /// <summary>Renames a file, and sets or clears its time of deletion.</summary>
    public void Rename(string path, string newPath, Instant? deletedAt, DataId order) =>
        Write($"rename\t{path}\t{newPath}\t{FormatTime(deletedAt)}\n" + FormatLine(order));

    /// <summary>Forgets a file.</summary>
    public void Remove(string path) => Write($"remove\t{path}\n");

    /// <summary>
    /// Logs a chunk's current version, and the highest one that any server may have heard of
    /// (<paramref name="promised"/>).
    /// </summary>
    public void SetVersions(long handle, long version, long promised) => Write(FormatLine(handle, (version, promised)));

    private void Write(string lines)
    {
        _disk.Append(FileName, Encoding.UTF8.GetBytes(lines + "\n"));
        _disk.Flush();
        Apply(lines);
    }

    private void Apply(string change)
    {
        foreach (var line in change.Split('\n', StringSplitOptions.RemoveEmptyEntries)) ApplyLine(line.Split('\t'));
    }

    private void ApplyLine(string[] fields)
    {
        switch (fields)
        {
            case ["file", var path, var handles, var deletedAt, ..]:
                var chunks = handles.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(ParseNumber);
                StoreFile(path, new GfsFile([.. chunks], ParseTime(deletedAt)));
                break;
            case ["rename", var path, var newPath, var deletedAt, ..]:
                var file = TakeFile(path);
                StoreFile(newPath, file! with { DeletedAt = ParseTime(deletedAt) });
                break;
            case ["remove", var path, ..]:
                TakeFile(path);
                break;
            case ["order", var client, var number, var refusal, ..]:
                _refusalByOrder[new DataId(client, ParseNumber(number))] = refusal;
                break;
            default:
                // The only other kind of line is "chunk".
                var handle = ParseNumber(fields[1]);
                _versions[handle] = (Version: ParseNumber(fields[2]), Promised: ParseNumber(fields[3]));
                break;
        }
    }

    private void StoreFile(string path, GfsFile file)
    {
        TakeFile(path);
        _files[path] = file;
        foreach (var handle in file.Chunks) _referenceCounts[handle] = CountReferences(handle) + 1;
    }

    /// <summary>Removes a file and its references. Returns null if there is no such file.</summary>
    private GfsFile? TakeFile(string path)
    {
        if (!_files.Remove(path, out var file)) return null;
        foreach (var handle in file.Chunks) _referenceCounts[handle]--;
        return file;
    }

    private static string FormatLine(string path, GfsFile file) =>
        $"file\t{path}\t{string.Join(' ', file.Chunks)}\t{FormatTime(file.DeletedAt)}\n";

    private static string FormatLine(long handle, (long Version, long Promised) chunk) =>
        $"chunk\t{handle}\t{chunk.Version}\t{chunk.Promised}\n";

    private static string FormatLine(DataId order, string why = "") =>
        $"order\t{order.Client}\t{order.Number}\t{why}\n";

    private static string FormatTime(Instant? time) =>
        time?.Ticks.ToString(CultureInfo.InvariantCulture) ?? "-";

    private static Instant? ParseTime(string text) => text == "-" ? null : new Instant(ParseNumber(text));

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
