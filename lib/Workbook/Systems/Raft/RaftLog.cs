using System.Text;

namespace Workbook.Raft;

/// <summary>
/// A server's log: entries numbered from 1, of which the first may have been replaced by a snapshot
/// (§7).
/// </summary>
public sealed class RaftLog
{
    /// <summary>
    /// <c>_entries[i]</c> has the index <c>FirstIndex + i</c>. Terms never decrease along the list,
    /// and none is below <c>SnapshotTerm</c>.
    /// </summary>
    private readonly List<LogEntry> _entries = [];

    /// <summary>The last index that the snapshot covers; 0 without a snapshot.</summary>
    public long SnapshotIndex { get; private set; }

    /// <summary>The term of the entry at that index.</summary>
    public long SnapshotTerm { get; private set; }

    /// <summary>The index of the first entry after the snapshot.</summary>
    public long FirstIndex => SnapshotIndex + 1;

    /// <summary>The index of the last entry; 0 when there was never one.</summary>
    public long LastIndex => SnapshotIndex + _entries.Count;

    /// <summary>The term of the last entry; 0 when there was never one.</summary>
    public long LastTerm => _entries.Count > 0 ? _entries[^1].Term : SnapshotTerm;

    /// <summary>The entries after the snapshot, starting at <see cref="FirstIndex"/>.</summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    /// <summary>The entry at that index, which the log must have: see <see cref="Has"/>.</summary>
    public LogEntry this[long index] => _entries[(int)(index - FirstIndex)];

    /// <summary>
    /// Whether the log has the entry: it is neither beyond the end nor replaced by the snapshot.
    /// </summary>
    public bool Has(long index) => index >= FirstIndex && index <= LastIndex;

    /// <summary>The term at that index; 0 at index 0, and null where it is not known.</summary>
    public long? TermAt(long index)
    {
        if (index == SnapshotIndex) return SnapshotTerm;
        return Has(index) ? this[index].Term : null;
    }

    /// <summary>Adds an entry at the end.</summary>
    public void Append(LogEntry entry) => _entries.Add(entry);

    /// <summary>Removes the entry at that index and all entries after it.</summary>
    public void TruncateFrom(long index)
    {
        _entries.RemoveRange((int)(index - FirstIndex), (int)(LastIndex - index + 1));
        Rewrites++;
    }

    /// <summary>
    /// Discards the entries that a snapshot up to <paramref name="index"/> covers. If the log does
    /// not have that term at that index, it discards all entries.
    /// </summary>
    public void DiscardTo(long index, long term)
    {
        if (TermAt(index) == term)
        {
            _entries.RemoveRange(0, (int)(index - SnapshotIndex));
        }
        else
        {
            _entries.Clear();
            Rewrites++;
        }

        SnapshotIndex = index;
        SnapshotTerm = term;
    }

    /// <summary>At most <paramref name="maxCount"/> entries, starting at that index.</summary>
    public IReadOnlyList<LogEntry> GetEntries(long index, int maxCount)
    {
        var count = (int)Math.Min(maxCount, LastIndex - index + 1);
        return count <= 0 ? [] : _entries.GetRange((int)(index - FirstIndex), count);
    }

    /// <summary>
    /// The first index that has the term of the entry at <paramref name="index"/>.
    /// </summary>
    public long FirstOfSameTerm(long index)
    {
        var term = this[index].Term;
        while (index > FirstIndex && this[index - 1].Term == term) index--;
        return index;
    }

    /// <summary>The last index with that term; null when no entry here has it.</summary>
    public long? LastOfTerm(long term)
    {
        for (var index = LastIndex; index >= FirstIndex && this[index].Term >= term; index--)
        {
            if (this[index].Term == term) return index;
        }

        return null;
    }

    /// <summary>
    /// The terms, as the lecture writes a log: <c>3 3 5</c>, after a snapshot <c>[10] 3 5</c>.
    /// </summary>
    public override string ToString()
    {
        var text = new StringBuilder();
        if (SnapshotIndex > 0) text.Append('[').Append(SnapshotIndex).Append(']');
        foreach (var entry in _entries)
        {
            if (text.Length > 0) text.Append(' ');
            text.Append(entry.Term);
        }

        return text.ToString();
    }

    /// <summary>
    /// The number of times that entries were removed from the end. When it changes, a checker
    /// compares the whole log again.
    /// </summary>
    public int Rewrites { get; private set; }
}
