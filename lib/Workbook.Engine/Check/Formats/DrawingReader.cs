using System.Globalization;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// Reads histories drawn with bars, as on a whiteboard: <c>|-Wx1-|</c> is an operation
/// from its call to its return, and the screen's columns are time. A row may have a label
/// (<c>C1:</c>), whose columns count too. A bar without an end never returned. Operations with ends
/// in the same column overlap, unless they are in the same row.
/// </summary>
internal static class DrawingReader
{
    /// <summary>Whether there is a bar anywhere, or a piece of one.</summary>
    public static bool HasBars(ReadOnlySpan<char> text)
    {
        var drawing = NormalizeBars(text.ToString());
        return drawing.Contains("|-", StringComparison.Ordinal) || drawing.Contains("-|", StringComparison.Ordinal);
    }

    public static IEnumerable<(Operation Operation, int Line)> Read(string text)
    {
        var bars = ReadBars(text).ToList();

        // MIT's exams draw operations on a single string without a name: Ax appends the letter x.
        var isOneString = bars.Exists(bar => bar.AppendsLetters);
        var entries = bars.ConvertAll(bar => (Operation: bar.ToOperation(isOneString), bar.Line));

        // A drawing with an append is about a key/value store, where W and R mean put and get.
        var hasAppend = entries.Exists(entry => entry.Operation.Function == "append");
        return hasAppend ? entries.Select(entry => (ToKeyValueOperation(entry.Operation), entry.Line)) : entries;
    }

    /// <summary>The rows with some of their bars, in the same columns as before.</summary>
    public static string CopyExcerpt(string text, Func<int, bool> isKept)
    {
        var lines = Texts.SplitLines(text).Select(line => NormalizeRow(line.Line.Span)).ToList();

        // Only an append such as Ax tells the parser that Rxy reads the letters xy. So if the
        // drawing has such appends, the excerpt keeps at least one.
        var appends = ReadBars(text).Index().Where(bar => bar.Item.AppendsLetters).Select(bar => bar.Index).ToList();
        int? extraAppend = appends.Count == 0 || appends.Any(isKept) ? null : appends[0];

        var rows = Read(text)
            .Where((_, index) => isKept(index) || index == extraAppend)
            .GroupBy(entry => entry.Line, entry => entry.Operation);
        return string.Concat(rows.Select(row => CopyBars(lines[row.Key - 1], row) + "\n"));
    }

    /// <summary>Copies a row's label and the bars of some operations. The rest is blank.</summary>
    private static string CopyBars(string row, IEnumerable<Operation> operations)
    {
        var columns = new ScreenColumns(row);
        var index = row.IndexOf('|');
        var copy = new StringBuilder(row[..index]);
        var barColumns = Enumerable.Range(0, row.Length)
            .Where(at => row[at] == '|')
            .Select(columns.ColumnOf)
            .ToHashSet();
        foreach (var operation in operations)
        {
            // If this bar shares its | with the previous bar, its call counts as one column later.
            // The copy must still begin at the |.
            var start = (int)operation.Invoked;
            if (!barColumns.Contains(start)) start--;

            for (; index < row.Length && columns.ColumnOf(index) <= operation.Returned; index++)
            {
                var column = columns.ColumnOf(index);
                if (column >= start) copy.Append(row[index]);
                else copy.Append(' ', columns.ColumnOf(index + 1) - column);
            }
        }

        return copy.ToString().TrimEnd();
    }

    private static Operation ToKeyValueOperation(Operation operation) => operation.Function switch
    {
        "write" => operation with { Function = "put" },
        "read" => operation with { Function = "get" },
        _ => operation,
    };

    private static IEnumerable<DrawnOperation> ReadBars(string text)
    {
        var rows = Texts.SplitLines(text)
            .Select(line => (line.Number, Text: NormalizeRow(line.Line.Span)))
            .Where(row => row.Text.Length > 0 && !IsComment(row.Text))
            .ToList();
        if (rows.Count == 0)
            throw new HistoryFormatException(line: 1, "no operation is drawn here; one is drawn |-Wx1-|.");

        foreach (var (index, (number, row)) in rows.Index())
        {
            var firstBar = row.IndexOf('|');
            if (firstBar < 0)
            {
                throw new HistoryFormatException(number,
                    $"there is no bar in '{Texts.Abbreviate(row)}'; an operation is drawn |-Wx1-|, "
                    + "and a line of words begins with #.");
            }

            var client = ParseClient(row[..firstBar], number, index + 1);
            var drawnRow = new DrawnRow(row, number, client, isOnlyRow: rows.Count == 1);
            foreach (var bar in drawnRow.Read(firstBar)) yield return bar;
        }
    }

    public static bool IsComment(string row)
    {
        var text = row.TrimStart();
        return text.StartsWith('#') || text.StartsWith(';') || text.StartsWith("//", StringComparison.Ordinal);
    }

    private static string ParseClient(string prefix, int lineNumber, int row)
    {
        var label = prefix.Trim();
        if (label.Length == 0) return string.Create(CultureInfo.InvariantCulture, $"row {row}");
        if (label.Length > 1 && label[^1] is ':' or '：') return label[..^1].TrimEnd();
        throw new HistoryFormatException(lineNumber,
            $"'{Texts.Abbreviate(label)}' comes before the first bar; the label of a row ends with a colon, C1:, "
            + "and a bar begins with |-.");
    }

    /// <summary>
    /// Replaces the dashes and bars of word processors with the ones on a keyboard.
    /// </summary>
    private static string NormalizeBars(string text)
    {
        foreach (var dash in "─—–‐") text = text.Replace(dash, '-');
        foreach (var bar in "│├┤┃¦") text = text.Replace(bar, '|');
        return text;
    }

    /// <summary>Replaces tabs and wide blanks with plain blanks, and keeps all columns.</summary>
    private static string NormalizeRow(ReadOnlySpan<char> line) =>
        NormalizeBars(ScreenColumns.ExpandTabs(line)).Replace("\u3000", "  ").TrimEnd();
}
