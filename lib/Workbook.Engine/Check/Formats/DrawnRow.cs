namespace Workbook.Check;

/// <summary>
/// One row of a drawing. It is parsed by the indexes of its characters, but its times are columns
/// on the screen.
/// </summary>
internal readonly struct DrawnRow(string row, int line, string client, bool isOnlyRow)
{
    private readonly ScreenColumns _columns = new(row);

    /// <param name="LabelEnd">The index after the label and its dashes.</param>
    /// <param name="Index">The index at which the bar ends.</param>
    /// <param name="IsClosed">Whether it ends with <c>-|</c>, which means a return.</param>
    private readonly record struct BarEnd(int LabelEnd, int Index, bool IsClosed);

    /// <summary>The operations, from the index of the first bar on.</summary>
    public IEnumerable<DrawnOperation> Read(int start)
    {
        var invoked = TimeAt(start);
        while (true)
        {
            var end = FindBarEnd(start);
            var label = row[(start + 1)..end.LabelEnd].Trim('-', ' ');
            var nextStart = FindNextBar(end.Index);

            // If a client makes another call after an unanswered one, it has given up on the first.
            var gaveUpAt = nextStart >= 0 ? TimeAt(nextStart) - 1 : Operation.Never;
            var returned = end.IsClosed ? TimeAt(end.Index) : gaveUpAt;
            yield return new DrawnOperation(label, line, client, invoked, returned, end.IsClosed);
            if (nextStart < 0) yield break;

            // Two bars may share an end; the second call comes after the first return then.
            invoked = TimeAt(nextStart) + (nextStart == end.Index ? 1 : 0);
            start = nextStart;
        }
    }

    /// <summary>
    /// The column of a bar's end. It must be certain if there are other rows to compare it with.
    /// </summary>
    private int TimeAt(int index)
    {
        if (!isOnlyRow && _columns.FirstUncertain is { } uncertain && uncertain.Index < index)
        {
            throw new HistoryFormatException(line,
                $"the character U+{uncertain.Character.Value:X4} in column {_columns.ColumnOf(uncertain.Index) + 1} "
                    + "has no certain width, so it is unclear which bars overlap; use plain letters in its place.");
        }

        return _columns.ColumnOf(index);
    }

    private BarEnd FindBarEnd(int start)
    {
        var opening = row.AsSpan(start, Math.Min(2, row.Length - start));
        if (opening is not "|-")
            throw new HistoryFormatException(
                line,
                $"a bar begins with |-, but column {_columns.ColumnOf(start) + 1} has '{Texts.Abbreviate(opening)}'.");

        for (var at = start + 1; at < row.Length; at++)
        {
            if (row[at] == '"') at = Texts.FindClosingQuote(row, at);
            if (at == row.Length) throw CreateMissingEndError(start, at);
            var isPastOpening = at > start + opening.Length;
            if (row[at] == '|' && row[at - 1] == '-' && isPastOpening) return new(at, at, IsClosed: true);
            if (IsGapAfterBar(at)) return new(at, at, IsClosed: false);
            if (row[at] == '|') throw CreateMissingEndError(start, at);
        }

        // A bar without a return may run to the end of the row, as in |-Wx1--- or |-Wx1-->.
        if (row[^1] is not ('-' or '>')) throw CreateMissingEndError(start, row.Length);
        var labelEnd = row[^1] == '>' ? row.Length - 1 : row.Length;
        return new(labelEnd, row.Length, IsClosed: false);
    }

    /// <summary>Whether blanks follow the dashes, and then at most a bar or a comment.</summary>
    private bool IsGapAfterBar(int at)
    {
        if (row[at] != ' ' || row[at - 1] is not ('-' or '>')) return false;
        var rest = row.AsSpan(at).TrimStart();
        return rest.IsEmpty || rest[0] is '|' or '#';
    }

    private HistoryFormatException CreateMissingEndError(int start, int end) =>
        new(line,
            $"the bar '{Texts.Abbreviate(row.AsSpan(start, end - start))}' "
            + $"in column {_columns.ColumnOf(start) + 1} has no end; "
            + "it ends with -|, or with dashes where no reply came.");

    /// <summary>The index of the next bar; -1 when there is none.</summary>
    private int FindNextBar(int end)
    {
        for (var at = end + 1; at < row.Length && row[at] != '#'; at++)
        {
            if (row[at] == '|') return at;
            if (row[at] is not (' ' or '-'))
                throw new HistoryFormatException(line,
                    $"'{Texts.Abbreviate(row.AsSpan(at))}' appears where the next bar should begin, |-; "
                    + "words after the bars begin with #.");
            if (row[at] == ' ') continue;

            var isSharedEnd = at == end + 1 && row[end] == '|';
            if (isSharedEnd) return end;
            throw new HistoryFormatException(
                line, $"'{Texts.Abbreviate(row.AsSpan(at))}' appears where the next bar should begin, |-.");
        }

        return -1;
    }
}
