namespace Workbook.Check;

/// <summary>Guesses the format of a text from its beginning.</summary>
internal static class FormatGuess
{
    /// <summary>
    /// The number of characters to look at. A log may begin with pages about other things.
    /// </summary>
    private const int MaxInspectedLength = 1 << 20;

    public static HistoryFormat Of(string text)
    {
        var head = text.AsSpan(0, Math.Min(text.Length, MaxInspectedLength));
        if (FindBinaryData(head) is { } place)
            throw new HistoryFormatException(
                head[..place].Count('\n') + 1, "this is no text but binary data, which no format of histories is.");
        var first = head.TrimStart();
        if (first.IsEmpty)
            throw new HistoryFormatException(
                1, "there is nothing here but blanks; a history has at least one operation.");
        var line = first[..(first.IndexOf('\n') is var end and >= 0 ? end : first.Length)];
        // An error in EDN or JSON may quote a logger's name, but a log may begin with "[main]".
        var isData = first.TrimStart("[( \t\r\n") is [] or ['{' or ';' or '#', ..];
        if (LogEvents.IsBare(line) || (!isData && LogEvents.IsLog(head))) return HistoryFormat.JepsenLog;
        if (first[0] is '{' or '[') return IsJson(first) ? HistoryFormat.Json : HistoryFormat.Edn;
        if (first[0] is '('
            || first.StartsWith("#jepsen", StringComparison.Ordinal)
            || first.StartsWith("#knossos", StringComparison.Ordinal)
            || (first[0] == ';' && !DrawingReader.HasBars(head)))
        {
            return HistoryFormat.Edn;
        }

        if (DrawingReader.HasBars(head)) return HistoryFormat.Drawing;
        throw new HistoryFormatException(head[..(head.Length - first.Length)].Count('\n') + 1,
            $"'{Texts.Shown(line)}' begins no history; there should be a drawing (|-Wx1-|), "
            + "a line of Jepsen's history.txt or log (2 :invoke :cas [3 0]), EDN ({:process 0, :type :invoke, :f :read, :value nil}) or JSON.");
    }

    /// <summary>
    /// JSON has member names in double quotes. A name with single quotes, or followed by a colon,
    /// is also meant as JSON: in EDN the colon comes before the name. An empty array is valid in
    /// both.
    /// </summary>
    private static bool IsJson(ReadOnlySpan<char> text)
    {
        var start = text.IndexOfAnyExcept("[{ \t\r\n");
        if (start < 0) return false;
        var name = 0;
        while (start + name < text.Length && char.IsLetterOrDigit(text[start + name])) name++;
        return text[start] is '"' or '\'' || (name > 0 && start + name < text.Length && text[start + name] == ':');
    }

    private static int? FindBinaryData(ReadOnlySpan<char> text)
    {
        var oddCharacters = 0;
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == '\0') return at;
            if (text[at] == '\uFFFD'
                || (char.IsControl(text[at]) && text[at] is not ('\n' or '\r' or '\t' or '\f' or '\v')))
            {
                oddCharacters++;
            }

            // A value may hold a few odd characters, but more than one in ten means binary data.
            if (oddCharacters > 16 && oddCharacters * 10 > at) return at;
        }

        return null;
    }
}
