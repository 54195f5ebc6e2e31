namespace Workbook.Draw;

/// <summary>
/// The logs of several servers, one per row and aligned by index, as in Raft's Figures 6 to 8.
/// Each entry is a cell, colored by term, and solid once
/// committed. Long logs show only their last 40 indexes, and the grid says so.
/// </summary>
[TypeFormatterSource]
public sealed record LogGrid : IDisplay
{
    /// <summary>At most this many indexes are drawn, counted from the end.</summary>
    public const int MaxIndexes = 40;

    /// <summary>The legend's text for a ring.</summary>
    internal const string RingLegend = "different or missing";

    /// <param name="title">The title above the grid.</param>
    /// <param name="rows">The logs, the first at the top.</param>
    /// <exception cref="ArgumentException">There is no row, a first index is below 0, or an entry
    /// lies inside its row's snapshot.</exception>
    public LogGrid(string title, params IEnumerable<LogRow> rows)
    {
        Title = Figure.Wanted(title, "a title");
        Rows = [.. rows];
        if (Rows.Count == 0) throw new ArgumentException("A log grid needs at least one log.", nameof(rows));
        if (Rows.FirstOrDefault(row => row.First < 0) is { } early)
            throw new ArgumentException(
                $"The log of {early.Name} begins at index {early.First}; indexes begin at 0 or 1.", nameof(rows));
        if (Rows.FirstOrDefault(row => row.Cells.Count > 0 && row.Snapshot >= row.First) is { } doubled)
            throw new ArgumentException(
                $"The log of {doubled.Name} begins at index {doubled.First}, but its snapshot reaches to {doubled.Snapshot}; "
                    + "an entry cannot be in both.", nameof(rows));
    }

    /// <summary>The title above the grid. It also begins the text alternative.</summary>
    public string Title { get; }

    /// <summary>The logs, the first at the top.</summary>
    public IReadOnlyList<LogRow> Rows { get; }

    /// <summary>The text alternative.</summary>
    public string Alt =>
        $"{(Title[^1] is '.' or '?' or '!' ? Title : Title + ".")} Logs of {Words.Count(ServerNames.Count, "server")} ({Words.List(ServerNames)}), "
            + FormattableString.Invariant(
                $"indexes {FirstShownIndex} to {LastShownIndex}{(FirstShownIndex > FirstIndex ? "; earlier ones are not shown" : "")}.");

    private List<string> ServerNames => [.. Rows.Select(row => row.Name).Distinct()];

    /// <summary>The first index that is drawn.</summary>
    internal long FirstShownIndex => Math.Max(Math.Max(FirstIndex, MinSnapshotIndex - 1), LastShownIndex - MaxIndexes + 1);

    /// <summary>The last index that is drawn.</summary>
    internal long LastShownIndex => Math.Max(FirstIndex, Rows.Max(row => Math.Max(row.Last, row.Snapshot)));

    /// <summary>
    /// Every running server has a snapshot up to this index. Only the last two of those indexes are
    /// drawn.
    /// </summary>
    private long MinSnapshotIndex => Rows.Where(row => !row.IsDown).Select(row => row.Snapshot).DefaultIfEmpty().Min();

    private long FirstIndex => Rows.Min(row => row.Snapshot > 0 ? Math.Min(1, row.First) : row.First);

    /// <summary>
    /// The grid as one self-contained SVG element, which follows the light or dark theme.
    /// </summary>
    public string ToSvg() => new LogGridSvg(this, Svg.PageWidth).ToString();

    /// <summary>The logs as lines of text, index under index, under the text alternative.</summary>
    public string ToText()
    {
        var names = Rows.Max(row => row.Name.Length);
        var shown = Rows.Select(row => (Row: row, Cells: ListShownIndexes().Select(index => FormatCell(row, index)).ToList()))
            .ToList();
        var widths = ListShownIndexes().Select(
            (index, at) => shown.Select(row => row.Cells[at].Length).Append($"{index}".Length).Max()).ToList();
        var lines = shown.Select(row => Line(row.Row.Name, row.Cells) + FormatRemarks(row.Row));
        return string.Join(
            '\n', [Alt, Line("", ListShownIndexes().Select(index => $"{index}")), .. lines.Select(line => line.TrimEnd())]);

        string Line(string name, IEnumerable<string> cells) =>
            $"{name.PadRight(names)}  {string.Join(' ', cells.Zip(widths, (cell, width) => cell.PadRight(width)))}";
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() =>
        Fitting.Bundle(Title, room => new LogGridSvg(this, room).ToString(), ToText(), note: "");

    public override string ToString() => Alt;

    internal IEnumerable<long> ListShownIndexes()
    {
        for (var index = FirstShownIndex; index <= LastShownIndex; index++) yield return index;
    }

    /// <summary>A row's notes, in words.</summary>
    private static string FormatRemarks(LogRow row)
    {
        List<string> remarks =
        [
            row.Note, row.IsDown ? "down" : "", row.Committed > 0 ? $"committed up to {row.Committed}" : "",
            row.Ringed.Count > 0 ? $"{RingLegend}: {Words.List(row.Ringed.Select(index => $"{index}"))}" : "",
            row.Snapshot > 0 ? $"snapshot up to {row.Snapshot}" : "",
        ];
        return string.Concat(remarks.Where(remark => remark.Length > 0).Select(remark => $"  ({remark})"));
    }

    private static string FormatCell(LogRow row, long index) => index <= row.Snapshot ? "~"
        : row[index]?.ToString() ?? "";
}
