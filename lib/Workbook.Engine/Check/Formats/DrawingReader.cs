using System.Globalization;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// Reads histories drawn with bars, as on a whiteboard: <c>|-Wx1-|</c> is an operation
/// from its call to its return, and columns are time. A row may have a label (<c>C1:</c>), whose
/// columns count too. A bar without an end never returned. Operations with ends in the same column
/// overlap, unless they are in the same row.
/// </summary>
internal static class DrawingReader
{
    private const int TabStop = 8;

    /// <summary>Whether there is a bar anywhere, or a piece of one.</summary>
    public static bool HasBars(ReadOnlySpan<char> text) => NormalizeBars(text.ToString()) is var plain
        && (plain.Contains("|-", StringComparison.Ordinal) || plain.Contains("-|", StringComparison.Ordinal));

    public static IEnumerable<(Operation Operation, int Line)> Read(string text)
    {
        var bars = ReadBars(text).ToList();
        var isOneString = bars.Exists(bar => bar.AppendsLetters);
        var read = bars.ConvertAll(bar => (Operation: bar.ToOperation(isOneString), bar.Line));
        // A drawing with an append is about a key/value store, where W and R mean put and get.
        return read.Exists(drawn => drawn.Operation.Function == "append")
            ? read.Select(drawn => (ToKeyValueOperation(drawn.Operation), drawn.Line))
            : read;
    }

    /// <summary>The rows with some of their bars, in the same columns as before.</summary>
    public static string CopyExcerpt(string text, Func<int, bool> isKept)
    {
        var lines = Texts.Lines(text).Select(line => NormalizeBars(ExpandTabs(line.Line.Span)).TrimEnd()).ToList();
        // Without any append of letters, the reads that are left could not be parsed.
        var appends = ReadBars(text).Index().Where(bar => bar.Item.AppendsLetters).Select(bar => bar.Index).ToList();
        var needed = appends.Exists(number => isKept(number)) ? -1 : appends.FirstOrDefault(-1);
        var kept = Read(text).Where((_, number) => isKept(number) || number == needed);
        return string.Concat(kept.GroupBy(drawn => drawn.Line).Select(row =>
        {
            var whole = lines[row.Key - 1];
            var part = new char[whole.Length];
            Array.Fill(part, ' ');
            whole.CopyTo(0, part, 0, whole.IndexOf('|'));
            foreach (var (operation, _) in row)
            {
                // Two bars may share an end, which then belongs to both.
                var from = (int)operation.Invoked - (whole[(int)operation.Invoked] == '|' ? 0 : 1);
                whole.CopyTo(from, part, from, (int)Math.Min(operation.Returned + 1, whole.Length) - from);
            }

            return new string(part).TrimEnd() + "\n";
        }));
    }

    private static Operation ToKeyValueOperation(Operation operation) => operation.Function switch
    {
        "write" => operation with { Function = "put" },
        "read" => operation with { Function = "get" },
        _ => operation,
    };

    private static IEnumerable<DrawnOperation> ReadBars(string text)
    {
        var rowCount = 0;
        foreach (var (number, line) in Texts.Lines(text))
        {
            var row = NormalizeBars(ExpandTabs(line.Span)).TrimEnd();
            var first = row.IndexOf('|');
            if (row.Length == 0 || IsComment(row)) continue;
            if (first < 0)
            {
                // A heading, as the notes have above each drawing.
                if (rowCount == 0 && row[^1] == ':') continue;
                throw new HistoryFormatException(number,
                    $"there is no bar in '{Texts.Shown(row)}'; an operation is drawn |-Wx1-|, and a line of words begins with #.");
            }

            rowCount++;
            foreach (var bar in new DrawnRow(row, number, ParseClient(row[..first], number, rowCount)).Read(first))
                yield return bar;
        }

        if (rowCount == 0) throw new HistoryFormatException(1, "no operation is drawn here; one is drawn |-Wx1-|.");
    }

    private static bool IsComment(string row) => row.TrimStart() is var start
        && (start.StartsWith('#') || start.StartsWith(';') || start.StartsWith("//", StringComparison.Ordinal));

    private static string ParseClient(string prefix, int lineNumber, int row)
    {
        var label = prefix.Trim();
        if (label.Length == 0) return string.Create(CultureInfo.InvariantCulture, $"row {row}");
        if (label.Length > 1 && label[^1] == ':') return label[..^1].TrimEnd();
        throw new HistoryFormatException(lineNumber,
            $"'{Texts.Shown(label)}' stands before the first bar; the label of a row ends with a colon, C1:, and a bar begins with |-.");
    }

    /// <summary>
    /// Replaces the dashes and bars of word processors with the ones on a keyboard.
    /// </summary>
    private static string NormalizeBars(string text) => text.AsSpan().ContainsAny("─—–‐│├┤┃¦")
        ? text.Replace('─', '-').Replace('—', '-').Replace('–', '-').Replace('‐', '-')
            .Replace('│', '|').Replace('├', '|').Replace('┤', '|').Replace('┃', '|').Replace('¦', '|')
        : text;

    private static string ExpandTabs(ReadOnlySpan<char> line)
    {
        if (!line.Contains('\t')) return line.ToString();
        var text = new StringBuilder();
        foreach (var letter in line)
        {
            if (letter == '\t') text.Append(' ', TabStop - text.Length % TabStop);
            else text.Append(letter);
        }

        return text.ToString();
    }
}

/// <summary>One row of a drawing.</summary>
internal readonly struct DrawnRow(string row, int line, string client)
{
    /// <summary>The operations, from the first bar on.</summary>
    public IEnumerable<DrawnOperation> Read(int first)
    {
        var from = first;
        for (var at = first; at < row.Length;)
        {
            var bar = FindBarEnd(at);
            var label = row[(at + 1)..bar.LabelEnd].Trim('-', ' ');
            // If a client makes another call after an unanswered one, it has given up on the first.
            var next = FindNextBar(bar.End);
            var returned = bar.IsClosed ? bar.End : next >= 0 ? next - 1 : Operation.Never;
            yield return new DrawnOperation(label, line, client, from, returned, bar.IsClosed);
            // Two bars may share an end; the second call comes after the first return then.
            from = next == bar.End ? next + 1 : next;
            at = next < 0 ? row.Length : next;
        }
    }

    private (int LabelEnd, int End, bool IsClosed) FindBarEnd(int start)
    {
        if (start + 1 == row.Length || row[start + 1] != '-')
            throw new HistoryFormatException(line,
                $"a bar begins with |-, but in column {start + 1} stands '{Texts.Shown(row.AsSpan(start, Math.Min(2, row.Length - start)))}'.");
        for (var at = start + 1; at < row.Length; at++)
        {
            if (row[at] == '"') at = Texts.FindClosingQuote(row, at);
            if (at == row.Length) throw CreateMissingEndError(start, at);
            if (row[at] == '|' && row[at - 1] == '-' && at > start + 2) return (at, at, true);
            // An end that is missing: blanks follow the dashes, and then perhaps another bar.
            if (row[at] == ' ' && row[at - 1] is '-' or '>' && IsGapAfterBar(at)) return (at, at, false);
            if (row[at] == '|') throw CreateMissingEndError(start, at);
        }

        if (row[^1] is not ('-' or '>')) throw CreateMissingEndError(start, row.Length);
        return (row[^1] == '>' ? row.Length - 1 : row.Length, row.Length, false);
    }

    private bool IsGapAfterBar(int at) => row.AsSpan(at).TrimStart() is [] or ['|', ..] or ['#', ..];

    private HistoryFormatException CreateMissingEndError(int start, int end) =>
        new(line,
            $"the bar '{Texts.Shown(row.AsSpan(start, end - start))}' in column {start + 1} has no end; it ends with -|, or with dashes where no reply came.");

    /// <summary>The column of the next bar; -1 when there is none.</summary>
    private int FindNextBar(int end)
    {
        for (var at = end + 1; at < row.Length && row[at] != '#'; at++)
        {
            if (row[at] == '|') return at;
            if (row[at] is not (' ' or '-'))
                throw new HistoryFormatException(line,
                    $"'{Texts.Shown(row.AsSpan(at))}' stands where the next bar should begin, |-; words after the bars begin with #.");
            if (row[at] == '-' && (at != end + 1 || row[end] != '|'))
                throw new HistoryFormatException(
                    line, $"'{Texts.Shown(row.AsSpan(at))}' stands where the next bar should begin, |-.");
            if (row[at] == '-') return end;
        }

        return -1;
    }
}
