using System.Collections;
using System.Globalization;
using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Finds the log among the fields of a reader's Raft, and the index of its first entry. A list may
/// begin with a dummy entry, or after a snapshot. The run's AppendEntries messages tell where.
/// </summary>
internal sealed partial class OwnLogs
{
    private const int LongestLabel = 40;

    /// <summary>The index of each entry that was sent, or seen in a log.</summary>
    private readonly Dictionary<object, long> _indexes = new(ReferenceEqualityComparer.Instance);

    /// <summary>The same for copies of an entry; 0 if equal entries have several.</summary>
    private readonly Dictionary<(long Term, string Command), long> _indexesOfCopies = [];

    /// <summary>The index with which each log began when it was last seen.</summary>
    private readonly Dictionary<(RaftPeer Peer, string Field), long> _firsts = [];

    public OwnLogs(Simulation run) => run.Network.Sending += delivery =>
    {
        if (delivery.Message is not AppendEntries { Entries: { } entries } request) return;
        foreach (var (place, entry) in entries.Index().Where(entry => entry.Item is not null))
        {
            var (key, index) = ((entry.Term, entry.Command), request.PrevLogIndex + place + 1);
            _indexes[entry] = index;
            _indexesOfCopies[key] = _indexesOfCopies.GetValueOrDefault(key, index) == index ? index : 0;
        }
    };

    /// <summary>A field of a Raft as a log; null if it is none.</summary>
    /// <param name="peer">The Raft.</param>
    /// <param name="fields">All its fields, among which the commit index may be.</param>
    public ReplayLog? View(
        RaftPeer peer, (string Name, object? Value) field, IEnumerable<(string Name, object? Value)> fields)
    {
        if (Entries(field.Value) is not { } entries) return null;
        var hasDummy = entries is [{ Term: <= 0 } or { Command: "" }, ..];
        if (hasDummy) entries.RemoveAt(0);

        // A log that is empty, or has just been read from disk, begins after its snapshot.
        var known = entries.FindLastIndex(entry => IndexOf(entry) > 0);
        var first = _firsts[(peer, field.Name)] = known >= 0 ? Math.Max(0, IndexOf(entries[known]) - known)
            : entries.Count > 0 && _firsts.TryGetValue((peer, field.Name), out var before) ? before
            : peer.HandedOver + 1;
        if (entries.Count == 0 && field.Value is not IEnumerable<LogEntry>) return null;
        foreach (var (place, entry) in entries.Index())
        {
            if (entry.Item is not (null or ValueType)) _indexes.TryAdd(entry.Item, first + place);
        }

        var cells = entries.Select(entry => new LogCell(entry.Term, ProcessFields.Short(entry.Command, LongestLabel)));
        return new([.. cells], Number(fields, CommitIndex()), first);
    }

    private long IndexOf(Entry entry) => entry.Item is not null && _indexes.TryGetValue(entry.Item, out var index)
        ? index
        : _indexesOfCopies.GetValueOrDefault((entry.Term, entry.Command));

    /// <summary>The items of a list whose type of item has a term and a command.</summary>
    private static List<Entry>? Entries(object? value)
    {
        if (value is IEnumerable<LogEntry?> usual)
            return [.. usual.Select(entry => new Entry(entry, entry?.Term ?? 0, entry?.Command ?? ""))];
        if (value is not IList list) return null;
        List<Entry> entries = [];
        foreach (var item in list)
        {
            var members = item is null ? [] : ObjectFields.ReadDeclared(item, isFlat: false).ToList();
            if (!members.Exists(member => EntryTerm().IsMatch(member.Name))) return null;
            var command = members.Find(member => member.Value is string).Value as string;
            entries.Add(new(item, Number(members, EntryTerm()), command ?? ""));
        }

        return entries.Skip(1).All(entry => entry.Command.Length > 0) ? entries : null;
    }

    private static long Number(IEnumerable<(string Name, object? Value)> fields, Regex name) => Convert.ToInt64(
        fields.FirstOrDefault(field => field.Value is long or int or uint or ulong && name.IsMatch(field.Name)).Value,
        CultureInfo.InvariantCulture);

    [GeneratedRegex("^_?term$", RegexOptions.IgnoreCase)]
    private static partial Regex EntryTerm();

    [GeneratedRegex("commit", RegexOptions.IgnoreCase)]
    private static partial Regex CommitIndex();

    private readonly record struct Entry(object? Item, long Term, string Command);
}
