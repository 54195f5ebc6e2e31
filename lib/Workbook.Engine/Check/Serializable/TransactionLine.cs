using System.Globalization;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Parses one transaction per line: <c>T1 c1 0-8: r x 10, w x 11, a log 3, r log [1 3]</c>,
/// optionally followed by <c>aborted</c> or <c>?</c>. The client and the times (milliseconds) may
/// be missing. The text may begin with <c>initially x 10, y 10</c>.
/// </summary>
internal sealed class TransactionLine
{
    private const string Example = "T1 0-8: r x 10, w x 11, a log 3, r log [1 3]";
    private const string Punctuation = ",[]";

    private readonly int _lineNumber;
    private readonly List<Token> _tokens = [];
    private int _position;

    /// <summary>A word or a punctuation mark. A quoted word is never a mark.</summary>
    private readonly record struct Token(string Text, bool IsQuoted);

    private TransactionLine(int number, ReadOnlySpan<char> line)
    {
        _lineNumber = number;
        for (var at = 0; at < line.Length;)
        {
            if (line[at] == '#') break;
            if (char.IsWhiteSpace(line[at])) at++;
            else if (Punctuation.Contains(line[at])) _tokens.Add(new(line[at++].ToString(), false));
            else if (line[at] == '"') _tokens.Add(new(ReadQuoted(line, ref at), true));
            else _tokens.Add(new(ReadWord(line, ref at), false));
        }
    }

    /// <summary>Whether the first line that says anything looks like one of these.</summary>
    public static bool CanParse(string text)
    {
        var first = Texts.Lines(text)
            .Select(line => line.Line.ToString().Trim())
            .FirstOrDefault(line => line.Length > 0 && line[0] != '#') ?? "";
        return first.StartsWith(TransactionOperation.Initially, StringComparison.Ordinal)
            || (FindColon(first) is > 0 and var colon
                && (colon == first.Length - 1 || first[colon + 1] == ' ')
                && Texts.Pieces(first.AsSpan(0, colon), " ").Count <= 3
                && first[0] is not ('{' or '[' or '(' or ';')
                && !DrawingReader.HasBars(first)
                && !LogEvents.IsLog(text));
    }

    /// <summary>Some of the lines, and those that say how things stood at first.</summary>
    public static string CopyExcerpt(string text, Func<int, bool> isKept) =>
        string.Concat(Texts.Lines(text)
            .Where(line => isKept(line.Number) || line.Line.Span.TrimStart().StartsWith(TransactionOperation.Initially))
            .Select(line => $"{line.Line}\n"));

    public static TransactionHistory Read(string text)
    {
        var transactions = new List<RecordedTransaction>();
        var initialValues = new Dictionary<string, string>();
        var defaultValue = (string?)"0";
        foreach (var (number, line) in Texts.Lines(text))
        {
            var colon = FindColon(line.Span);
            var head = new TransactionLine(number, colon < 0 ? line.Span : line.Span[..colon]);
            if (head._tokens.Count == 0 && colon < 0) continue;
            if (head._tokens is [{ Text: TransactionOperation.Initially }, ..])
            {
                if (transactions.Count > 0) throw head.CreateError("what was there initially stands before all transactions");
                if (colon >= 0) head._tokens.AddRange(new TransactionLine(number, line.Span[(colon + 1)..])._tokens);
                head.ParseInitialValues(initialValues, ref defaultValue);
                continue;
            }

            if (colon < 0) throw head.CreateError($"'{Texts.Shown(line.Span)}' has no colon after the transaction's name");
            transactions.Add(new TransactionLine(number, line.Span[(colon + 1)..]).ParseOperations(head.ParseHeading()));
        }

        return TransactionHistory.Of(transactions, initialValues, defaultValue, isInTicks: true);
    }

    /// <summary>Parses the initial values of registers: <c>0</c>, or <c>x 10, y 10</c>.</summary>
    public static (Dictionary<string, string> Initially, string? Others) ReadInitially(string values, string? defaultValue)
    {
        var initialValues = new Dictionary<string, string>();
        new TransactionLine(1, $"{TransactionOperation.Initially} {values}").ParseInitialValues(initialValues, ref defaultValue);
        return (initialValues, defaultValue);
    }

    /// <summary>The colon that ends the heading; -1 when there is none.</summary>
    private static int FindColon(ReadOnlySpan<char> line) =>
        Texts.IndexOfAny(line, ":#") is >= 0 and var at && line[at] == ':' ? at : -1;

    private static string ReadWord(ReadOnlySpan<char> line, ref int at)
    {
        var from = at;
        while (at < line.Length && !char.IsWhiteSpace(line[at]) && !Punctuation.Contains(line[at])) at++;
        return line[from..at].ToString();
    }

    private string ReadQuoted(ReadOnlySpan<char> line, ref int at) =>
        Texts.ReadQuoted(line, ref at) ?? throw CreateError($"'{Texts.Shown(line[(at + 1)..])}' has no closing quote");

    private void ParseInitialValues(Dictionary<string, string> initialValues, ref string? defaultValue)
    {
        for (_position = 1; _position < _tokens.Count; _position++)
        {
            var name = ExpectWord("a register and its value");
            // A value alone is that of all registers that are not named.
            if (_position == _tokens.Count || IsAt(","))
            {
                defaultValue = name;
            }
            else if (IsAt("["))
            {
                throw CreateError("lists begin empty, so only registers stand here");
            }
            else if (!initialValues.TryAdd(
                name ?? "nil", ExpectWord("a value") ?? throw CreateError("nothing is said by 'initially nil'")))
            {
                throw CreateError($"{name} has two first values");
            }

            if (_position < _tokens.Count && !IsAt(","))
                throw CreateError($"'{Texts.Shown(_tokens[_position].Text)}' stands where a comma should be");
        }
    }

    private RecordedTransaction ParseHeading()
    {
        var words = _tokens.ConvertAll(token => token.Text);
        var from = 0L;
        var to = 0L;
        var isTimed = words.Count > 1 && TryParseInterval(words[^1], out _, out _);
        if (isTimed)
        {
            TryParseInterval(words[^1], out from, out to);
            words.RemoveAt(words.Count - 1);
        }

        if (words.Count is 0 or > 2) throw CreateError("before the colon stand a name and, if known, client and times");
        return new(words[0], words[^1], from, to) { Line = _lineNumber };
    }

    private static bool TryParseInterval(string word, out long from, out long to)
    {
        var parts = word.Split('-');
        to = Operation.Never;
        return TryParseTime(parts[0], out from) & (parts.Length == 2 && (parts[1] is "" or "?" || TryParseTime(parts[1], out to)));
    }

    private static bool TryParseTime(string text, out long ticks)
    {
        var isTime = decimal.TryParse(
            text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var milliseconds)
            && milliseconds < 1e14m;
        ticks = isTime ? (long)(milliseconds * 1.Milliseconds().Ticks) : 0;
        return isTime;
    }

    private RecordedTransaction ParseOperations(RecordedTransaction heading)
    {
        var operations = new List<TransactionOperation>();
        var outcome = heading.Returned == Operation.Never ? TransactionOutcome.Unknown : TransactionOutcome.Committed;
        while (_position < _tokens.Count)
        {
            if (PeekOutcome() is { } ending)
            {
                outcome = ending;
                if (++_position < _tokens.Count)
                    throw CreateError($"'{Texts.Shown(_tokens[_position].Text)}' stands after the end of the transaction");
                break;
            }

            operations.Add(ParseOperation());
            if (_position < _tokens.Count && IsAt(","))
                _position++;
            else if (_position < _tokens.Count && PeekOutcome() is null)
                throw CreateError($"'{Texts.Shown(_tokens[_position].Text)}' stands where a comma should be");
        }

        return heading with { Outcome = outcome, Operations = operations };
    }

    private TransactionOutcome? PeekOutcome() => _tokens[_position] is { IsQuoted: false } token
        ? token.Text switch { "aborted" => TransactionOutcome.Aborted, "?" => TransactionOutcome.Unknown, _ => null }
        : null;

    private TransactionOperation ParseOperation()
    {
        var name = ExpectWord("an operation");
        var function = TransactionEvents.ParseFunction(name)
            ?? throw CreateError($"'{Texts.Shown(name)}' is no operation; there are r (read), w (write) and a (append)");
        var key = ExpectWord("a record") ?? throw CreateError("nil is no record");
        if (function == TransactionFunction.Read && IsAt("[")) return new(function, key) { Elements = ParseList() };
        var value = ExpectWord("a value");
        if (function != TransactionFunction.Read || !IsAt("by")) return new(function, key, value);
        _position++;
        return new(function, key, value) { Writer = ExpectWord("the writer") };
    }

    private List<string> ParseList()
    {
        var elements = new List<string>();
        for (_position++; !IsAt("]");)
        {
            if (IsAt(",")) _position++;
            else elements.Add(ExpectWord("the end of the list, ]") ?? "nil");
        }

        _position++;
        return elements;
    }

    private bool IsAt(string mark) => _position < _tokens.Count && _tokens[_position] == new Token(mark, false);

    /// <summary>The next word; null for nil.</summary>
    private string? ExpectWord(string expectation)
    {
        if (_position == _tokens.Count
            || (!_tokens[_position].IsQuoted && Punctuation.Contains(_tokens[_position].Text, StringComparison.Ordinal)))
        {
            throw CreateError(
                $"{(_position == _tokens.Count ? "the line ends" : $"'{_tokens[_position].Text}' stands")} where {expectation} should be");
        }

        var token = _tokens[_position++];
        return token is { IsQuoted: false, Text: "nil" } ? null : token.Text;
    }

    private HistoryFormatException CreateError(string sentence) =>
        new(_lineNumber, $"{sentence}; a transaction is written {Example}.");
}
