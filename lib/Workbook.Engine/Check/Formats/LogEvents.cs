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
    public static bool StartsWithBareEvent(ReadOnlySpan<char> text) => BareEventPattern().IsMatch(text.TrimStart());

    /// <summary>Whether a text has a line from one of Jepsen's loggers.</summary>
    public static bool IsLog(ReadOnlySpan<char> text) =>
        LoggerPattern().IsMatch(text) || text.Contains(" jepsen.core", StringComparison.Ordinal);

    public static IEnumerable<RecordedEvent> Read(string text) =>
        StartsWithBareEvent(text) ? ReadBare(text) : ReadLog(text);

    private static IEnumerable<RecordedEvent> ReadBare(string text)
    {
        var pool = new TextPool();
        var mayContinue = false;
        foreach (var (lineNumber, line) in Texts.SplitLines(text))
        {
            var fields = line.Span.Trim();
            if (fields.IsEmpty) continue;
            var continuesLastEvent = mayContinue && !MayBeEvent(fields);
            if (continuesLastEvent) continue;

            var logEvent = ParseEvent(lineNumber, fields, pool) with { Range = RangeOf(line) };

            // An error, in the fifth column, may go on for many lines. So may the value of an event
            // from the nemesis, Jepsen's fault injector.
            mayContinue = logEvent.IsNemesis || line.Span.Count('\t') >= 4;
            yield return logEvent;
        }
    }

    private static IEnumerable<RecordedEvent> ReadLog(string text)
    {
        var pool = new TextPool();
        var hasEvents = false;
        foreach (var (lineNumber, line) in Texts.SplitLines(text))
        {
            var fields = SkipLoggerName(line.Span);
            if (MayBeEvent(fields))
            {
                hasEvents = true;
                yield return ParseEvent(lineNumber, fields, pool) with { Range = RangeOf(line) };
            }
            else if (EventAnywherePattern().IsMatch(line.Span))
            {
                throw new HistoryFormatException(
                    lineNumber, "this event lacks the logger's name, jepsen.util; use the run's history.edn.");
            }
            else if (hasEvents && TestStartPattern().IsMatch(line.Span))
            {
                throw new HistoryFormatException(
                    lineNumber, "a second test begins here; use the history.edn of one run.");
            }
        }
    }

    /// <summary>The text after the logger's name; empty if the line has no such name.</summary>
    private static ReadOnlySpan<char> SkipLoggerName(ReadOnlySpan<char> line)
    {
        var matches = LoggerPattern().EnumerateMatches(line);
        if (!matches.MoveNext()) return [];
        return line[(matches.Current.Index + matches.Current.Length)..];
    }

    /// <summary>A damaged event counts, too, so that it is refused and not skipped.</summary>
    private static bool MayBeEvent(ReadOnlySpan<char> fields) =>
        EventStartPattern().IsMatch(fields)
        || BareEventPattern().IsMatch(fields)
        || EventAnywherePattern().IsMatch(fields);

    private static (int From, int To) RangeOf(ReadOnlyMemory<char> line)
    {
        MemoryMarshal.TryGetString(line, out _, out var from, out var length);
        return (from, from + length);
    }

    private static RecordedEvent ParseEvent(int lineNumber, ReadOnlySpan<char> fields, TextPool pool)
    {
        var process = TakeField(ref fields).TrimStart(':');
        var type = TakeField(ref fields);
        var function = TakeField(ref fields);
        if (EventAnywherePattern().IsMatch(fields))
            throw new HistoryFormatException(lineNumber, "this line holds two events; give each its own line.");
        // A fault may have any name and any value, even one that is not EDN.
        if (process is RecordedEvent.Nemesis) return RecordedEvent.OfNemesis(lineNumber);
        if (process.IsEmpty || type is not [':', ..] || function is not [':', _, ..])
            throw new HistoryFormatException(lineNumber,
                "an event has a process, a type and a function, as in 2 :invoke :write 4; was the line cut off?");
        if (RecordedEvent.ParseType(type[1..]) is not { } eventType)
            throw new HistoryFormatException(
                lineNumber,
                $"an event cannot be of the type '{Texts.Abbreviate(type)}'; it is :invoke, :ok, :fail or :info.");
        var value = ParseValue(lineNumber, fields, pool, mayHaveError: eventType is EventType.Fail or EventType.Info);
        return new(lineNumber, pool.Intern(process), eventType, pool.Intern(function[1..])) { Value = value };
    }

    private static Datum? ParseValue(int lineNumber, ReadOnlySpan<char> fields, TextPool pool, bool mayHaveError)
    {
        if (fields.IsEmpty) return null;
        if (!fields.ContainsAnyExcept(Digits)) return new Datum(DatumKind.Word, pool.Intern(fields));
        if (fields is "nil") return Datum.Nil;

        // A tab ends the value. An error message may follow, and we don't parse it.
        var tab = fields.IndexOf('\t');
        var valueField = tab < 0 ? fields : fields[..tab];
        var edn = new EdnReader(valueField.ToString(), lineNumber, pool);
        var value = edn.ReadValue();

        // Only an error may follow the value: a keyword, or any text after a fail or an info.
        if (edn.IsAtEnd() || edn.Peek() == ':' || mayHaveError) return value;
        throw new HistoryFormatException(
            lineNumber, $"'{Texts.Abbreviate(fields)}' is more than one value; put several into brackets, [3 0].");
    }

    /// <summary>Jepsen has moved its logging of events from one namespace to another.</summary>
    [GeneratedRegex(@"jepsen\.(util|print)(:|[ \t]+[-:])?[ \t]+")]
    private static partial Regex LoggerPattern();

    [GeneratedRegex(@"jepsen\.core\W+Running test")]
    private static partial Regex TestStartPattern();

    /// <summary>Matches a process and a type at the start: <c>2 :invoke</c>.</summary>
    [GeneratedRegex(@"^:?[\w-]+[ \t]+:(invoke|ok|fail|info)[ \t]")]
    private static partial Regex BareEventPattern();

    /// <summary>
    /// Matches the start of an event, even if it is cut off after its process, or lacks one.
    /// </summary>
    [GeneratedRegex(@"^(\d+(\t| +:|$)|\S*\s*:(invoke|ok|fail|info)\s+:)")]
    private static partial Regex EventStartPattern();

    /// <summary>Matches an event anywhere in a line: <c>2 :invoke :read</c>.</summary>
    [GeneratedRegex(@"\d\s+:(invoke|ok|fail|info)\s+:\w")]
    private static partial Regex EventAnywherePattern();

    private static ReadOnlySpan<char> TakeField(ref ReadOnlySpan<char> rest)
    {
        var end = rest.IndexOfAny(' ', '\t');
        var field = end < 0 ? rest : rest[..end];
        rest = end < 0 ? [] : rest[end..].TrimStart();
        return field;
    }
}
