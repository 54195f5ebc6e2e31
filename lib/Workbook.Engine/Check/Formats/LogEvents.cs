using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;

namespace Workbook.Check;

/// <summary>
/// Events as Jepsen prints them: process, type, function, value, and the error if there was one.
/// <c>history.txt</c> has only such lines. <c>jepsen.log</c> has a logger's name before each, as in
/// <c>INFO jepsen.util - 2 :invoke :cas [3 0]</c>, and many lines about other things.
/// </summary>
internal static partial class LogEvents
{
    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789");

    /// <summary>Whether a text begins as <c>history.txt</c> does, with a bare event.</summary>
    public static bool IsBare(ReadOnlySpan<char> text) => BareEvent().IsMatch(text.TrimStart());

    /// <summary>Whether a text has a line from one of Jepsen's loggers.</summary>
    public static bool IsLog(ReadOnlySpan<char> text) =>
        EventLogger().IsMatch(text) || text.Contains(" jepsen.core", StringComparison.Ordinal);

    public static IEnumerable<RecordedEvent> Read(string text) => IsBare(text) ? ReadBare(text) : ReadLog(text);

    private static IEnumerable<RecordedEvent> ReadBare(string text)
    {
        var pool = new TextPool();
        var mayContinue = false;
        foreach (var (number, line) in Texts.Lines(text))
        {
            var fields = line.Span.Trim();
            if (fields.IsEmpty || (mayContinue && !MayBeEvent(fields))) continue;
            var recorded = Event(number, fields, pool) with { Place = Place(line) };
            // An error, in the fifth column, may go on for many lines. So may a fault's value.
            mayContinue = recorded.IsNemesis || line.Span.Count('\t') >= 4;
            yield return recorded;
        }
    }

    private static IEnumerable<RecordedEvent> ReadLog(string text)
    {
        var pool = new TextPool();
        var hasEvents = false;
        foreach (var (number, line) in Texts.Lines(text))
        {
            var loggers = EventLogger().EnumerateMatches(line.Span);
            var fields = loggers.MoveNext() ? line.Span[(loggers.Current.Index + loggers.Current.Length)..] : [];
            if (MayBeEvent(fields))
            {
                hasEvents = true;
                yield return Event(number, fields, pool) with { Place = Place(line) };
            }
            else if (LooksLikeEvent().IsMatch(line.Span))
            {
                throw new HistoryFormatException(
                    number, "this event lacks the logger's name, jepsen.util; use the run's history.edn.");
            }
            else if (hasEvents && TestStart().IsMatch(line.Span))
            {
                throw new HistoryFormatException(
                    number, "a second test begins here; use the history.edn of one run.");
            }
        }
    }

    /// <summary>A damaged event counts, too, so that it is refused and not skipped.</summary>
    private static bool MayBeEvent(ReadOnlySpan<char> fields) =>
        EventStart().IsMatch(fields) || BareEvent().IsMatch(fields) || LooksLikeEvent().IsMatch(fields);

    private static (int From, int To) Place(ReadOnlyMemory<char> line)
    {
        MemoryMarshal.TryGetString(line, out _, out var from, out var length);
        return (from, from + length);
    }

    private static RecordedEvent Event(int number, ReadOnlySpan<char> fields, TextPool pool)
    {
        var process = Field(ref fields).TrimStart(':');
        var type = Field(ref fields);
        var function = Field(ref fields);
        if (LooksLikeEvent().IsMatch(fields))
            throw new HistoryFormatException(number, "this line holds two events; give each its own line.");
        // A fault may have any name and any value, even one that is not EDN.
        if (process is RecordedEvent.Nemesis) return RecordedEvent.Fault(number);
        if (process.IsEmpty || type is not [':', ..] || function is not [':', _, ..])
            throw new HistoryFormatException(number,
                "an event has a process, a type and a function, as in 2 :invoke :write 4; was the line cut off?");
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

    /// <summary>Jepsen has moved its logging of events from one namespace to another.</summary>
    [GeneratedRegex(@"jepsen\.(util|print)(:|[ \t]+[-:])?[ \t]+")]
    private static partial Regex EventLogger();

    [GeneratedRegex(@"jepsen\.core\W+Running test")]
    private static partial Regex TestStart();

    [GeneratedRegex(@"^:?[\w-]+[ \t]+:(invoke|ok|fail|info)[ \t]")]
    private static partial Regex BareEvent();

    [GeneratedRegex(@"^(\d+(\t| +:|$)|\S*\s*:(invoke|ok|fail|info)\s+:)")]
    private static partial Regex EventStart();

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
