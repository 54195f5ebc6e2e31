using System.Globalization;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>Writes and reads the text of a <see cref="Recording"/>.</summary>
internal static class RecordingText
{
    private const string TransactionPrefix = "transaction ";

    /// <summary>A call has a key, an argument and an expected value, at most.</summary>
    private const int MaxOperands = 3;

    /// <summary>Any time below this limit fits into a long as ticks.</summary>
    private const decimal MillisecondsLimit = 1e14m;

    /// <summary>The words are in the order of <see cref="Outcome"/>'s values.</summary>
    private static readonly string[] OutcomeWords = ["ok", "failed", "unknown"];

    public static string Write(Recording recording)
    {
        string[] lines =
        [
            "# A trial of real servers. Times are milliseconds.",
            $"recorded {recording.Date:O}",
            .. recording.Faults.Select(FormatFault),
            .. recording.History.Operations.Select(FormatCall),
            .. recording.Transactions.Transactions.Select(FormatTransaction),
        ];
        return string.Concat(lines.Select(line => $"{line.TrimEnd()}\n"));
    }

    /// <summary>Whether the first line after the comments is a recording's date.</summary>
    public static bool IsRecording(string text)
    {
        foreach (var (_, line) in Texts.SplitLines(text))
        {
            var content = line.Span.Trim();
            if (!IsBlankOrComment(content)) return content.StartsWith("recorded ", StringComparison.Ordinal);
        }

        return false;
    }

    public static Recording Read(string text)
    {
        var calls = new List<(int Line, Operation Call)>();
        var faults = new List<RecordedFault>();
        DateOnly? date = null;
        var lines = HistoryTitle.Remove(text).Split('\n', StringSplitOptions.TrimEntries);
        foreach (var (index, line) in lines.Index())
        {
            if (IsBlankOrComment(line) || IsTransaction(line)) continue;

            switch (Texts.Split(line, " ").ToArray())
            {
                case ["recorded", var day] when DateOnly.TryParseExact(day, "O", out var parsedDate):
                    date = parsedDate;
                    break;
                case ["fault", .. var words] when ParseFault(words) is { } fault:
                    faults.Add(fault);
                    break;
                case ["call", .. var words] when ParseCall(words) is { } call:
                    calls.Add((index + 1, call));
                    break;
                default:
                    throw new HistoryFormatException(
                        index + 1,
                        $"“{Texts.Abbreviate(line)}” is not a line of a recording; "
                        + "load a file that Recording.Save wrote.");
            }
        }

        var operations = calls.ConvertAll(call => call.Call);
        if (History.FindError(operations) is { } error)
            throw new HistoryFormatException(calls[error.Index].Line, error.Message);

        var history = new History(operations);
        var transactions = ParseTransactions(lines);
        if (date is null)
            throw new HistoryFormatException(line: 1, "The date is missing: add a line such as “recorded 2026-01-31”.");
        return new(history, transactions, faults, date.Value);
    }

    private static bool IsBlankOrComment(ReadOnlySpan<char> line) => line.IsEmpty || line[0] == '#';

    private static bool IsTransaction(string line) => line.StartsWith(TransactionPrefix, StringComparison.Ordinal);

    /// <summary>
    /// Parses the lines of transactions. All other lines are made blank, and not removed, so that
    /// errors have the right line numbers.
    /// </summary>
    private static TransactionHistory ParseTransactions(string[] lines)
    {
        if (!lines.Any(IsTransaction)) return new([]);

        var transactionLines = lines.Select(line => IsTransaction(line) ? line[TransactionPrefix.Length..] : "");
        return TransactionHistory.Parse(string.Join('\n', transactionLines));
    }

    private static string FormatFault(RecordedFault fault)
    {
        var interval = FormatInterval(fault.From.Ticks, fault.To?.Ticks ?? Operation.Never);
        var line = $"fault {interval} {Texts.Quote(fault.Where)} {Texts.Quote(fault.What)}";
        return fault.IsIdle ? $"{line} idle" : line;
    }

    private static string FormatTransaction(RecordedTransaction transaction)
    {
        var name = Texts.Quote(transaction.Name);
        var client = Texts.Quote(transaction.Client);
        var interval = FormatInterval(transaction.Invoked, transaction.Returned);
        var steps = string.Join(", ", transaction.Operations) + transaction.OutcomeSuffix;
        return $"{TransactionPrefix}{name} {client} {interval}: {steps.Trim()}";
    }

    private static string FormatCall(Operation call)
    {
        List<string?> words = [call.Function, call.Key, call.Argument, call.Expected];
        while (words[^1] is null) words.RemoveAt(words.Count - 1);

        var interval = FormatInterval(call.Invoked, call.Returned);
        var outcome = OutcomeWords[(int)call.Outcome];
        var request = string.Join(' ', words.Select(Texts.Quote));
        var line = $"call {Texts.Quote(call.Client)} {interval} {outcome} {request}";
        return call.Result is null ? line : $"{line} = {Texts.Quote(call.Result)}";
    }

    /// <summary>Parses the words <c>FROM-TO WHERE WHAT [idle]</c>.</summary>
    private static RecordedFault? ParseFault(string[] words)
    {
        if (words is not [var intervalText, var where, var what, .. var flags]) return null;
        if (ParseInterval(intervalText) is not { } interval) return null;

        var isIdle = flags is ["idle"];
        if (flags.Length > 0 && !isIdle) return null;

        return new(ParseName(where), ParseName(what), new Instant(interval.From))
        {
            To = interval.To == Operation.Never ? null : new Instant(interval.To),
            IsIdle = isIdle,
        };
    }

    /// <summary>
    /// Parses the words <c>CLIENT FROM-TO OUTCOME FUNCTION [OPERANDS] [= RESULT]</c>.
    /// </summary>
    private static Operation? ParseCall(string[] words)
    {
        string? result = null;
        if (words is [.. var requestWords, "=", var resultText])
        {
            words = requestWords;
            result = Texts.Unquote(resultText);
        }

        if (words is not [var client, var intervalText, var outcome, var function, .. var operands]) return null;
        if (operands.Length > MaxOperands || operands.Contains("=")) return null;
        if (ParseInterval(intervalText) is not { } interval) return null;
        if (!OutcomeWords.Contains(outcome)) return null;

        var values = operands.Select(Texts.Unquote).ToList();
        return new(ParseName(client), ParseName(function), interval.From, interval.To)
        {
            Key = values.ElementAtOrDefault(0),
            Argument = values.ElementAtOrDefault(1),
            Expected = values.ElementAtOrDefault(2),
            Result = result,
            Outcome = (Outcome)Array.IndexOf(OutcomeWords, outcome),
        };
    }

    private static string ParseName(string word) => Texts.Unquote(word) ?? word;

    private static string FormatInterval(long from, long to) =>
        to == Operation.Never ? $"{FormatTime(from)}-" : $"{FormatTime(from)}-{FormatTime(to)}";

    private static (long From, long To)? ParseInterval(string word)
    {
        if (word.Split('-') is not [var fromText, var toText]) return null;

        var from = ParseTime(fromText);
        var to = toText.Length == 0 ? Operation.Never : ParseTime(toText);
        if (from is null || to is null || from > to) return null;
        return (from.Value, to.Value);
    }

    private static string FormatTime(long ticks) =>
        (ticks / (decimal)TimeSpan.TicksPerMillisecond).ToString("0.####", CultureInfo.InvariantCulture);

    private static long? ParseTime(string word)
    {
        if (!decimal.TryParse(word, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var milliseconds))
            return null;
        if (milliseconds >= MillisecondsLimit) return null;
        return (long)(milliseconds * TimeSpan.TicksPerMillisecond);
    }
}
