using System.Globalization;

namespace Workbook.Draw;

/// <summary>One server's log in a <see cref="LogGrid"/>.</summary>
/// <param name="Name">The server.</param>
/// <param name="Cells">Its entries, in order.</param>
/// <param name="First">The index of the first of them.</param>
public sealed record LogRow(string Name, IReadOnlyList<LogCell> Cells, long First = 1)
{
    /// <summary>The index up to which this log's entries are committed; 0 if none are.</summary>
    public long Committed { get; init; }

    /// <summary>
    /// The last index that is in its snapshot instead of its log; 0 without a snapshot.
    /// </summary>
    public long Snapshot { get; init; }

    /// <summary>
    /// A few words at the end of the row. A note like <c>leader of term 6</c> also gives the
    /// server a crown.
    /// </summary>
    public string Note { get; init; } = "";

    /// <summary>Whether the server is down; its row is then pale.</summary>
    public bool IsDown { get; init; }

    /// <summary>The indexes to ring, because their entries are wrong or missing.</summary>
    public IReadOnlyList<long> RingedIndexes { get; init; } = [];

    /// <summary>
    /// The index of the last entry; one below <see cref="First"/> when there is none.
    /// </summary>
    public long Last => First + Cells.Count - 1;

    /// <summary>
    /// A copy of this row, circled wherever the two logs have different entries or one has none.
    /// Entries in a snapshot are not compared.
    /// </summary>
    public LogRow ComparedTo(LogRow other)
    {
        var firstEntryIndex = Math.Min(First, other.First);
        var lastSnapshotIndex = Math.Max(Snapshot, other.Snapshot);
        var firstIndex = Math.Max(firstEntryIndex, lastSnapshotIndex + 1);
        var lastIndex = Math.Max(Last, other.Last);

        var differingIndexes = new List<long>();
        for (var index = firstIndex; index <= lastIndex; index++)
        {
            if (this[index] != other[index]) differingIndexes.Add(index);
        }

        return this with { RingedIndexes = differingIndexes };
    }

    /// <summary>
    /// Parses a log in a short notation: terms separated by spaces, each
    /// optionally followed by a colon and a label.
    /// </summary>
    /// <param name="name">The server.</param>
    /// <param name="entries"><c>3 3 4</c>, or <c>1:x=3 1:y=1</c>.</param>
    /// <param name="first">The index of the first entry.</param>
    /// <exception cref="FormatException">An entry does not begin with a term, a whole
    /// number.</exception>
    public static LogRow Of(string name, string entries, long first = 1)
    {
        var words = entries.Split().Where(word => word.Length > 0);
        return new(name, [.. words.Select(ParseCell)], first);
    }

    /// <summary>The entry at the index; null when the row has none.</summary>
    internal LogCell? this[long index] => index >= First && index <= Last ? Cells[(int)(index - First)] : null;

    private static LogCell ParseCell(string entry)
    {
        var parts = entry.Split(':', 2);
        if (!long.TryParse(parts[0], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var term))
            throw new FormatException($"'{entry}' is not a log entry; write its term, a colon and its label: 3:x=1.");
        return new(term, Label: parts.Length > 1 ? parts[1] : "");
    }
}

/// <summary>One entry of a replicated log, as pictures show it.</summary>
/// <param name="Term">The term in which a leader created the entry. It decides the color.</param>
/// <param name="Label">The command, in a few characters; may be empty.</param>
public readonly record struct LogCell(long Term, string Label = "")
{
    public override string ToString() => Label is { Length: > 0 } ? $"{Term}:{Label}" : $"{Term}";
}
