using System.Globalization;
using Workbook.Check;

namespace Workbook.Trials;

/// <summary>Writes and reads the text of a <see cref="Recording"/>.</summary>
internal static class RecordingText
{
    private const string Transaction = "transaction ";

    private static readonly string[] Outcomes = ["ok", "failed", "unknown"];

    public static string Write(Recording recording)
    {
        string[] lines =
        [
            "# A trial of real servers. Times are milliseconds.",
            $"recorded {recording.Date:O}",
            .. recording.Faults.Select(fault =>
                $"fault {Span(fault.From.Ticks, fault.To?.Ticks ?? Operation.Never)} {Texts.Quoted(fault.Where)} {Texts.Quoted(fault.What)}"
                    + (fault.IsIdle ? " idle" : "")),
            .. recording.History.Operations.Select(Line),
            .. recording.Transactions.Transactions.Select(transaction =>
                $"{Transaction}{Texts.Quoted(transaction.Name)} {Texts.Quoted(transaction.Client)} {Span(transaction.Invoked, transaction.Returned)}: "
                + $"{string.Join(", ", transaction.Operations)}{transaction.Ending}".Trim()),
        ];
        return string.Concat(lines.Select(line => $"{line.TrimEnd()}\n"));
    }

    /// <summary>Whether the first line after the comments is a recording's date.</summary>
    public static bool Looks(string text) => Texts.Lines(text).Select(line => line.Line.Trim())
        .FirstOrDefault(line => line.Span is not ([] or ['#', ..]))
        .Span.StartsWith("recorded ", StringComparison.Ordinal);

    public static Recording Read(string text)
    {
        var calls = new List<(int Line, Operation Call)>();
        var faults = new List<RecordedFault>();
        var date = (DateOnly?)null;
        var lines = text.Split('\n', StringSplitOptions.TrimEntries);
        foreach (var (index, line) in lines.Index())
        {
            if (line is "" or ['#', ..] || IsTransaction(line)) continue;
            switch (Texts.Pieces(line, " ").ToArray())
            {
                case ["recorded", var day] when DateOnly.TryParseExact(day, "O", out var read):
                    date = read;
                    break;
                case ["fault", var span, var where, var what, .. ([] or ["idle"]) and var rest]
                    when Span(span) is var (from, to):
                    var begun = new RecordedFault(Name(where), Name(what), new(from)) { IsIdle = rest.Length > 0 };
                    faults.Add(to == Operation.Never ? begun : begun with { To = new(to) });
                    break;
                case ["call", .. var words] when Call(words) is { } call:
                    calls.Add((index + 1, call));
                    break;
                default:
                    throw new HistoryFormatException(
                        index + 1,
                        $"“{Texts.Shown(line)}” is no line of a recording; load a file that Recording.Save wrote.");
            }
        }

        var operations = calls.ConvertAll(call => call.Call);
        if (History.FindError(operations) is { } flaw)
            throw new HistoryFormatException(calls[flaw.Index].Line, flaw.Message);
        return new(new(operations), Transactions(lines), faults, date
            ?? throw new HistoryFormatException(1, "The date is missing: add a line such as “recorded 2026-01-31”."));
    }

    private static bool IsTransaction(string line) => line.StartsWith(Transaction, StringComparison.Ordinal);

    /// <summary>All other lines stay as blank ones, so errors name the right line.</summary>
    private static TransactionHistory Transactions(string[] lines) => lines.Any(IsTransaction)
        ? TransactionHistory.Parse(
            string.Join('\n', lines.Select(line => IsTransaction(line) ? line[Transaction.Length..] : "")))
        : new([]);

    private static string Line(Operation call)
    {
        List<string?> words = [call.Function, call.Key, call.Argument, call.Expected];
        while (words[^1] is null) words.RemoveAt(words.Count - 1);
        return $"call {Texts.Quoted(call.Client)} {Span(call.Invoked, call.Returned)} {Outcomes[(int)call.Outcome]} "
            + string.Join(' ', words.Select(Texts.Quoted))
            + (call.Result is null ? "" : $" = {Texts.Quoted(call.Result)}");
    }

    private static Operation? Call(string[] words)
    {
        var (asked, result) = words is [.. var before, "=", var last] ? (before, Texts.Unquoted(last)) : (words, null);
        if (asked is not [var client, var span, var outcome, var function, .. { Length: <= 3 } rest]
            || Span(span) is not var (from, to) || !Outcomes.Contains(outcome) || rest.Contains("="))
        {
            return null;
        }

        var values = rest.Select(Texts.Unquoted).ToList();
        return new(Name(client), Name(function), from, to)
        {
            Key = values.ElementAtOrDefault(0),
            Argument = values.ElementAtOrDefault(1),
            Expected = values.ElementAtOrDefault(2),
            Result = result,
            Outcome = (Outcome)Array.IndexOf(Outcomes, outcome),
        };
    }

    private static string Name(string word) => Texts.Unquoted(word) ?? word;

    private static string Span(long from, long to) => $"{Time(from)}-{(to == Operation.Never ? "" : Time(to))}";

    private static (long From, long To)? Span(string word) =>
        word.Split('-') is [var first, var last] && Ticks(first) is { } from
        && (last.Length == 0 ? Operation.Never : Ticks(last)) is { } to && from <= to
            ? (from, to)
            : null;

    private static string Time(long ticks) =>
        (ticks / (decimal)TimeSpan.TicksPerMillisecond).ToString("0.####", CultureInfo.InvariantCulture);

    private static long? Ticks(string word) =>
        decimal.TryParse(word, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var time)
        && time < 1e14m
            ? (long)(time * TimeSpan.TicksPerMillisecond)
            : null;
}
