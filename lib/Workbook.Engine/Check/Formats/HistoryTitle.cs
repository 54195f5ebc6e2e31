using System.Text.RegularExpressions;

namespace Workbook.Check;

/// <summary>
/// Removes the title above a history in any format. The title is everything above the first line
/// that is clearly part of a history. If a line of the title resembles data, it may be a mistyped
/// operation, so we refuse it: dropping it could change the verdict.
/// </summary>
internal static partial class HistoryTitle
{
    /// <summary>If no history begins within this many lines, we don't look any further.</summary>
    private const int MaxLines = 200;

    private enum LineKind
    {
        Words,
        Drawing,

        /// <summary>EDN, JSON, or a line of Jepsen's history.txt.</summary>
        Data,
        Log,
        Recording,
        Session,
        Transaction,

        /// <summary>Both a title and a transaction, such as "Exercise 3: a stale read".</summary>
        WordsOrTransaction,
    }

    private sealed record Line(int Number, string Text, LineKind Kind);

    /// <summary>
    /// The text without its title and byte order mark. The title's lines become empty, so all
    /// others keep their numbers. A line that ends in CR alone gets an LF instead.
    /// </summary>
    /// <exception cref="HistoryFormatException">A line may be a title or mistyped data.</exception>
    public static string Remove(string text)
    {
        text = text.TrimStart(Texts.ByteOrderMark);
        text = LoneReturnsPattern().Replace(text, returns => new string('\n', returns.Length));
        var title = new List<Line>();
        foreach (var (number, content) in Texts.SplitLines(text).Take(MaxLines))
        {
            var trimmedLine = content.Span.Trim().ToString();
            if (trimmedLine.Length == 0 || IsComment(trimmedLine)) continue;

            // FormatGuess refuses binary data.
            if (trimmedLine.Contains('\0')) return text;

            var line = new Line(number, trimmedLine, Classify(trimmedLine));
            if (line.Kind is not (LineKind.Words or LineKind.WordsOrTransaction)) return Remove(text, title, line);
            title.Add(line);
        }

        var firstTransaction = title.Find(line => line.Kind == LineKind.WordsOrTransaction);
        if (firstTransaction is null) return text;
        return Remove(text, title, firstTransaction with { Kind = LineKind.Transaction });
    }

    private static string Remove(string text, List<Line> title, Line firstLine)
    {
        // The reader of a log skips other lines by itself, whatever they look like.
        var isEvent = firstLine.Kind == LineKind.Data && EventPattern().IsMatch(firstLine.Text);
        var isLog = title.Count > 0 && !isEvent && LogEvents.IsLog(text);
        if (isLog) return ClearLinesAbove(title[0].Number, text);

        var start = firstLine.Kind == LineKind.Transaction
            ? title.Find(line => line.Kind == LineKind.WordsOrTransaction) ?? firstLine
            : firstLine;
        foreach (var line in title.TakeWhile(line => line.Number <= start.Number))
        {
            var isInDoubt = line == start
                ? line.Number < firstLine.Number && !NamesKeyOfOthers(line, text)
                : MayBeMistyped(line.Text, firstLine.Kind);
            if (!isInDoubt) continue;
            throw new HistoryFormatException(line.Number,
                $"'{Texts.Abbreviate(line.Text)}' may be a title or a mistyped part of the history; "
                    + $"write it like line {firstLine.Number}, or begin it with # if it is a title.");
        }

        return ClearLinesAbove(start.Number, text);
    }

    /// <summary>Whether a line's first key, as in "Exercise 3: a stale read", occurs in another line.</summary>
    private static bool NamesKeyOfOthers(Line line, string text) =>
        line.Text.Split(':')[^1].Split(' ', StringSplitOptions.RemoveEmptyEntries) is not [_, var key, ..]
        || Regex.Count(text, $@"\s{Regex.Escape(key)}\s") > 1;

    private static string ClearLinesAbove(int lineNumber, string text)
    {
        if (lineNumber == 1) return text;

        var start = 0;
        for (var line = 1; line < lineNumber; line++) start = text.IndexOf('\n', start) + 1;
        return string.Concat(new string('\n', lineNumber - 1), text.AsSpan(start));
    }

    private static bool IsComment(string line) => DrawingReader.IsComment(line) && !EdnTagPattern().IsMatch(line);

    private static LineKind Classify(string line)
    {
        if (DataStartPattern().IsMatch(line) || line[0] == '#' || LogEvents.StartsWithBareEvent(line))
            return LineKind.Data;
        if (LogEvents.IsLog(line)) return LineKind.Log;
        if (RecordingPattern().IsMatch(line)) return LineKind.Recording;
        if (CausalHistory.IsSessionLine(line)) return LineKind.Session;
        if (DrawingReader.HasBars(line)) return LineKind.Drawing;
        if (!TransactionLine.IsValid(line)) return LineKind.Words;

        if (MayBeMistyped(line, LineKind.Transaction)) return LineKind.Transaction;
        var isHeading = line[^1] == ':' && !StepPattern().IsMatch(line);
        return isHeading ? LineKind.Words : LineKind.WordsOrTransaction;
    }

    private static bool MayBeMistyped(string line, LineKind historyKind)
    {
        if (InitialValuePattern().IsMatch(line)) return true;

        // A colon at the end announces what follows.
        if (line[^1] == ':') return false;
        if (OperationPattern().IsMatch(line)) return true;
        return historyKind is LineKind.Session or LineKind.Transaction && StepPattern().IsMatch(line);
    }

    [GeneratedRegex(@"^#(_|jepsen|knossos|[a-z][\w./-]*\s*(\{|\[\s*\{))")]
    private static partial Regex EdnTagPattern();

    /// <summary>Matches the start of EDN or JSON, but not "(a) Reads" or "[10 points]".</summary>
    [GeneratedRegex(@"^(\{|[\[(][\[(\s,]*($|[{#;/""\])]))")]
    private static partial Regex DataStartPattern();

    [GeneratedRegex(@"\b(invoke|info)\b")]
    private static partial Regex EventPattern();

    [GeneratedRegex(@"^(recorded \d{4}-|(call|fault|transaction) .*\d-)")]
    private static partial Regex RecordingPattern();

    /// <summary>Matches "x is initially 0" and "x starts at 0", which a verdict depends on.</summary>
    [GeneratedRegex(@"\binitial.*\d|\b(start|begin)s?\ (at|as|with)\ \d", RegexOptions.IgnoreCase)]
    private static partial Regex InitialValuePattern();

    /// <summary>Matches a piece of an operation or an event, in any format.</summary>
    [GeneratedRegex(
        """
        [{}│├┤┃¦｜] | (?<!\ )\| | \|(?!\ )                # a brace, or a bar's end
        | (^|[\s:\[(<])-+\w\S*- | ^[Cc]\d+:\s*\S          # --Ax--, C1: Ax
        | \b([WR][a-z]*|[wr][a-z]?|A[a-z])(\d+|nil)\b     # Wx1
        | \b[WR][a-z]-(\s|$) | \w>\w                      # Rx-, Cx1>2
        | [A-Za-z]\( | \w\s*=\s*\S                        # put(x, 1), x = 0
        | (^|[\s\[(]):\w | "\s*:                          # :invoke, "type":
        | ^\d+(\t|\s+(?i:invoke|ok|fail|info)\b)          # 0 invoke write 1
        | \b(r|w|read|write|get|put)\ \w+\ [\d\[]         # w x 1
        | ^(?i:initially\b)                               # Initially, x is empty.
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OperationPattern();

    /// <summary>Matches the looser signs of a session or a transaction.</summary>
    [GeneratedRegex(
        """
        ^[TtCc]\d+\b | \d-[\d.?]*:                        # T1, 0-8:
        | ^[^\s:]+:.+(?<!\w[.?!])$                        # one name, and then no sentence
        | ^\S+\s+[rwa]\ \S+\ \S+\s*(,|$)                  # Anna a log pen
        | [:,]\s*([b-zRW]|read|write|append|get|put)\ \S+(\ \S+)?\s*(,|$)   # w x
        | [:,]\s*\S+\ \S+\ (-?\d+|nil|\[.*\])\s*(,|$)     # wirte stock 5
        | \b[a-z]\ (\d|nil\b|\[)                          # x 10
        | ^(ini|.{1,4}tially\b)                           # intially 5
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex StepPattern();

    /// <summary>A whole run of CRs that no LF follows.</summary>
    [GeneratedRegex(@"\r(?<!\r\r)(?>\r*)(?!\n)")]
    private static partial Regex LoneReturnsPattern();
}
