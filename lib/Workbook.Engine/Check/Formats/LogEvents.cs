using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Workbook.Check;

/// <summary>
/// Events in Jepsen's text log. Old logs write <c>INFO jepsen.util - 2 :invoke :cas [3 0]</c>,
/// later ones put time and thread before it; after <c>jepsen.util</c> the fields are the same:
/// process, type, function, value, and the error if there was one. All other lines are the log of
/// something else.
/// </summary>
internal static partial class LogEvents
{
    public const string Mark = "jepsen.util";

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789");

    public static IEnumerable<RecordedEvent> Read(string text)
    {
        var pool = new TextPool();
        foreach (var (number, line) in Texts.Lines(text))
        {
            var at = line.Span.IndexOf(Mark, StringComparison.Ordinal);
            if (at < 0 ? LooksLikeEvent().IsMatch(line.Span) : line.Span.Count(Mark) > 1)
                throw new HistoryFormatException(
                    number, "a line should hold one event, after one jepsen.util; was it damaged?");
            if (at < 0) continue;
            var fields = line.Span[(at + Mark.Length)..].TrimStart();
            // A colon or a dash separates the logger's name from its message. A keyword's colon has
            // a letter after it.
            if (fields is ['-' or ':', ' ' or '\t', ..]) fields = fields[1..].TrimStart();
            MemoryMarshal.TryGetString(line, out _, out var from, out var length);
            yield return Event(number, fields, pool) with { Place = (from, from + length) };
        }
    }

    private static RecordedEvent Event(int number, ReadOnlySpan<char> fields, TextPool pool)
    {
        var process = Field(ref fields).TrimStart(':');
        var type = Field(ref fields);
        var function = Field(ref fields);
        if (process.IsEmpty || type is not [':', ..] || function is not [':', _, ..])
            throw new HistoryFormatException(number,
                "after jepsen.util there should be a process, a type and a function, as in 2 :invoke :write 4; was the line cut off?");
        if (RecordedEvent.TypeOf(type[1..]) is not { } known)
            throw new HistoryFormatException(
                number, $"an event cannot be of the type '{Texts.Shown(type)}'; it is :invoke, :ok, :fail or :info.");
        var value = Value(number, fields, pool, isCertain: known is EventType.Invoke or EventType.Ok);
        return new(number, pool.Of(process), known, pool.Of(function[1..])) { Value = value };
    }

    private static Datum? Value(int number, ReadOnlySpan<char> fields, TextPool pool, bool isCertain)
    {
        if (fields.IsEmpty) return null;
        if (!fields.ContainsAnyExcept(Digits)) return new Datum(DatumKind.Word, pool.Of(fields));
        if (fields is "nil") return Datum.Nil;

        // A tab ends the value. An error message may follow, and we don't parse it.
        var tab = fields.IndexOf('\t');
        var edn = new EdnText((tab < 0 ? fields : fields[..tab]).ToString(), number, pool);
        var value = edn.Read();
        return edn.AtEnd() || edn.Peek() == ':' || !isCertain ? value : throw new HistoryFormatException(
            number, $"'{Texts.Shown(fields)}' is more than one value; put several into brackets, [3 0].");
    }

    [GeneratedRegex(@"\d\s+:(invoke|ok|fail|info)\s+:\w")]
    private static partial Regex LooksLikeEvent();

    private static ReadOnlySpan<char> Field(ref ReadOnlySpan<char> rest)
    {
        var end = rest.IndexOfAny(' ', '\t');
        var field = end < 0 ? rest : rest[..end];
        rest = end < 0 ? [] : rest[end..].TrimStart();
        return field;
    }
}
