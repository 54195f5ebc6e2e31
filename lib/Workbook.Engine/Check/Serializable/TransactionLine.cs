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
    private const string Marks = ",[]";

    private readonly int _number;
    private readonly List<Token> _tokens = [];
    private int _at;

    /// <summary>A word or a punctuation mark. A quoted word is never a mark.</summary>
    private readonly record struct Token(string Text, bool IsQuoted);

    private TransactionLine(int number, ReadOnlySpan<char> line)
    {
        _number = number;
        for (var at = 0; at < line.Length;)
        {
            if (line[at] == '#') break;
            if (char.IsWhiteSpace(line[at])) at++;
            else if (Marks.Contains(line[at])) _tokens.Add(new(line[at++].ToString(), false));
            else if (line[at] == '"') _tokens.Add(new(Unquoted(line, ref at), true));
            else _tokens.Add(new(Word(line, ref at), false));
        }
    }

    /// <summary>Whether the first line that says anything looks like one of these.</summary>
    public static bool Looks(string text)
    {
        var first = Texts.Lines(text)
            .Select(line => line.Line.ToString().Trim())
            .FirstOrDefault(line => line.Length > 0 && line[0] != '#') ?? "";
        return first.StartsWith(TransactionOperation.Initially, StringComparison.Ordinal)
            || (Colon(first) is > 0 and var colon
                && (colon == first.Length - 1 || first[colon + 1] == ' ')
                && Texts.Pieces(first.AsSpan(0, colon), " ").Count <= 3
                && first[0] is not ('{' or '[' or '(' or ';')
                && !DrawingReader.HasBars(first)
                && !LogEvents.IsLog(text));
    }

    /// <summary>Some of the lines, and those that say how things stood at first.</summary>
    public static string Excerpt(string text, Func<int, bool> isKept) =>
        string.Concat(Texts.Lines(text)
            .Where(line => isKept(line.Number) || line.Line.Span.TrimStart().StartsWith(TransactionOperation.Initially))
            .Select(line => $"{line.Line}\n"));

    public static TransactionHistory Read(string text)
    {
        var transactions = new List<RecordedTransaction>();
        var initially = new Dictionary<string, string>();
        var others = (string?)"0";
        foreach (var (number, line) in Texts.Lines(text))
        {
            var colon = Colon(line.Span);
            var head = new TransactionLine(number, colon < 0 ? line.Span : line.Span[..colon]);
            if (head._tokens.Count == 0 && colon < 0) continue;
            if (head._tokens is [{ Text: TransactionOperation.Initially }, ..])
            {
                if (transactions.Count > 0) throw head.Wrong("what was there initially stands before all transactions");
                if (colon >= 0) head._tokens.AddRange(new TransactionLine(number, line.Span[(colon + 1)..])._tokens);
                head.Beginning(initially, ref others);
                continue;
            }

            if (colon < 0) throw head.Wrong($"'{Texts.Shown(line.Span)}' has no colon after the transaction's name");
            transactions.Add(new TransactionLine(number, line.Span[(colon + 1)..]).Operations(head.Heading()));
        }

        return TransactionHistory.Of(transactions, initially, others, isInTicks: true);
    }

    /// <summary>Parses the initial values of registers: <c>0</c>, or <c>x 10, y 10</c>.</summary>
    public static (Dictionary<string, string> Initially, string? Others) ReadInitially(string values, string? others)
    {
        var initially = new Dictionary<string, string>();
        new TransactionLine(1, $"{TransactionOperation.Initially} {values}").Beginning(initially, ref others);
        return (initially, others);
    }

    /// <summary>The colon that ends the heading; -1 when there is none.</summary>
    private static int Colon(ReadOnlySpan<char> line) =>
        Texts.IndexOfAny(line, ":#") is >= 0 and var at && line[at] == ':' ? at : -1;

    private static string Word(ReadOnlySpan<char> line, ref int at)
    {
        var from = at;
        while (at < line.Length && !char.IsWhiteSpace(line[at]) && !Marks.Contains(line[at])) at++;
        return line[from..at].ToString();
    }

    private string Unquoted(ReadOnlySpan<char> line, ref int at) =>
        Texts.ReadQuoted(line, ref at) ?? throw Wrong($"'{Texts.Shown(line[(at + 1)..])}' has no closing quote");

    private void Beginning(Dictionary<string, string> initially, ref string? others)
    {
        for (_at = 1; _at < _tokens.Count; _at++)
        {
            var name = Text("a register and its value");
            // A value alone is that of all registers that are not named.
            if (_at == _tokens.Count || Is(","))
            {
                others = name;
            }
            else if (Is("["))
            {
                throw Wrong("lists begin empty, so only registers stand here");
            }
            else if (!initially.TryAdd(
                name ?? "nil", Text("a value") ?? throw Wrong("nothing is said by 'initially nil'")))
            {
                throw Wrong($"{name} has two first values");
            }

            if (_at < _tokens.Count && !Is(","))
                throw Wrong($"'{Texts.Shown(_tokens[_at].Text)}' stands where a comma should be");
        }
    }

    private RecordedTransaction Heading()
    {
        var words = _tokens.ConvertAll(token => token.Text);
        var from = 0L;
        var to = 0L;
        var isTimed = words.Count > 1 && Times(words[^1], out _, out _);
        if (isTimed)
        {
            Times(words[^1], out from, out to);
            words.RemoveAt(words.Count - 1);
        }

        if (words.Count is 0 or > 2) throw Wrong("before the colon stand a name and, if known, client and times");
        return new(words[0], words[^1], from, to) { Line = _number };
    }

    private static bool Times(string word, out long from, out long to)
    {
        var parts = word.Split('-');
        to = Operation.Never;
        return Time(parts[0], out from) & (parts.Length == 2 && (parts[1] is "" or "?" || Time(parts[1], out to)));
    }

    private static bool Time(string text, out long ticks)
    {
        var isTime = decimal.TryParse(
            text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var milliseconds)
            && milliseconds < 1e14m;
        ticks = isTime ? (long)(milliseconds * 1.Milliseconds().Ticks) : 0;
        return isTime;
    }

    private RecordedTransaction Operations(RecordedTransaction heading)
    {
        var operations = new List<TransactionOperation>();
        var outcome = heading.Returned == Operation.Never ? TransactionOutcome.Unknown : TransactionOutcome.Committed;
        while (_at < _tokens.Count)
        {
            if (Ending() is { } ending)
            {
                outcome = ending;
                if (++_at < _tokens.Count)
                    throw Wrong($"'{Texts.Shown(_tokens[_at].Text)}' stands after the end of the transaction");
                break;
            }

            operations.Add(Next());
            if (_at < _tokens.Count && Is(","))
                _at++;
            else if (_at < _tokens.Count && Ending() is null)
                throw Wrong($"'{Texts.Shown(_tokens[_at].Text)}' stands where a comma should be");
        }

        return heading with { Outcome = outcome, Operations = operations };
    }

    private TransactionOutcome? Ending() => _tokens[_at] is { IsQuoted: false } token
        ? token.Text switch { "aborted" => TransactionOutcome.Aborted, "?" => TransactionOutcome.Unknown, _ => null }
        : null;

    private TransactionOperation Next()
    {
        var name = Text("an operation");
        var function = TransactionEvents.Function(name)
            ?? throw Wrong($"'{Texts.Shown(name)}' is no operation; there are r (read), w (write) and a (append)");
        var key = Text("a record") ?? throw Wrong("nil is no record");
        if (function == TransactionFunction.Read && Is("[")) return new(function, key) { Elements = List() };
        var value = Text("a value");
        if (function != TransactionFunction.Read || !Is("by")) return new(function, key, value);
        _at++;
        return new(function, key, value) { Writer = Text("the writer") };
    }

    private List<string> List()
    {
        var elements = new List<string>();
        for (_at++; !Is("]");)
        {
            if (Is(",")) _at++;
            else elements.Add(Text("the end of the list, ]") ?? "nil");
        }

        _at++;
        return elements;
    }

    private bool Is(string mark) => _at < _tokens.Count && _tokens[_at] == new Token(mark, false);

    /// <summary>The next word; null for nil.</summary>
    private string? Text(string wanted)
    {
        if (_at == _tokens.Count
            || (!_tokens[_at].IsQuoted && Marks.Contains(_tokens[_at].Text, StringComparison.Ordinal)))
        {
            throw Wrong(
                $"{(_at == _tokens.Count ? "the line ends" : $"'{_tokens[_at].Text}' stands")} where {wanted} should be");
        }

        var token = _tokens[_at++];
        return token is { IsQuoted: false, Text: "nil" } ? null : token.Text;
    }

    private HistoryFormatException Wrong(string sentence) =>
        new(_number, $"{sentence}; a transaction is written {Example}.");
}
