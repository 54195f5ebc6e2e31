using System.Globalization;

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

    /// <summary>A heading has a name, a client and the times.</summary>
    private const int MaxHeadingWords = 3;

    /// <summary>Times stay below this limit, so that their ticks fit into 64 bits.</summary>
    private const decimal MaxMilliseconds = 1e14m;

    private readonly int _lineNumber;
    private readonly List<Token> _tokens = [];
    private int _position;

    /// <summary>A word or a punctuation mark. A quoted word is never a mark.</summary>
    private readonly record struct Token(string Text, bool IsQuoted);

    private TransactionLine(int number, ReadOnlySpan<char> line)
    {
        _lineNumber = number;
        var at = 0;
        while (at < line.Length && line[at] != '#')
        {
            if (char.IsWhiteSpace(line[at])) at++;
            else _tokens.Add(ReadToken(line, ref at));
        }
    }

    private bool IsAtEnd => _position >= _tokens.Count;

    /// <summary>
    /// Whether the text has this format, judged by its first line that is not blank or a comment.
    /// </summary>
    public static bool CanParse(string text)
    {
        var first = Texts.SplitLines(text)
            .Select(line => line.Line.ToString().Trim())
            .FirstOrDefault(line => line.Length > 0 && line[0] != '#') ?? "";
        if (first.StartsWith(TransactionOperation.Initially, StringComparison.Ordinal)) return true;

        var colon = FindColon(first);
        if (colon <= 0) return false;
        if (colon + 1 < first.Length && first[colon + 1] != ' ') return false;
        if (Texts.Split(first.AsSpan(0, colon), " ").Count > MaxHeadingWords) return false;

        var isEdnOrJson = first[0] is '{' or '[' or '(' or ';';
        return !isEdnOrJson && !DrawingReader.HasBars(first) && !LogEvents.IsLog(text);
    }

    /// <summary>Whether one line is a well-formed transaction, or gives initial values.</summary>
    public static bool IsValid(string line)
    {
        if (!CanParse(line)) return false;
        try
        {
            Read(line);
            return true;
        }
        catch (HistoryFormatException)
        {
            return false;
        }
    }

    /// <summary>Copies the chosen lines, and those that give the initial values.</summary>
    public static string CopyExcerpt(string text, Func<int, bool> isKept) =>
        string.Concat(Texts.SplitLines(text)
            .Where(line => isKept(line.Number) || line.Line.Span.TrimStart().StartsWith(TransactionOperation.Initially))
            .Select(line => $"{line.Line}\n"));

    public static TransactionHistory Read(string text)
    {
        var transactions = new List<RecordedTransaction>();
        var initialValues = new Dictionary<string, string>();
        string? defaultValue = "0";
        foreach (var (number, line) in Texts.SplitLines(text))
        {
            var colon = FindColon(line.Span);
            var head = new TransactionLine(number, colon < 0 ? line.Span : line.Span[..colon]);
            if (head._tokens.Count == 0 && colon < 0) continue;
            if (head._tokens is [{ Text: TransactionOperation.Initially }, ..])
            {
                if (transactions.Count > 0)
                    throw head.CreateError("the initial values must come before all transactions");
                if (colon >= 0) head._tokens.AddRange(new TransactionLine(number, line.Span[(colon + 1)..])._tokens);
                head.ParseInitialValues(initialValues, ref defaultValue);
                continue;
            }

            if (colon < 0)
                throw head.CreateError($"'{Texts.Abbreviate(line.Span)}' has no colon after the transaction's name");
            var body = new TransactionLine(number, line.Span[(colon + 1)..]);
            transactions.Add(body.ParseOperations(head.ParseHeading()));
        }

        return TransactionHistory.Of(transactions, initialValues, defaultValue, isInTicks: true);
    }

    /// <summary>Parses the initial values of registers: <c>0</c>, or <c>x 10, y 10</c>.</summary>
    public static (Dictionary<string, string> InitialValues, string? DefaultValue) ReadInitially(
        string values, string? defaultValue)
    {
        var initialValues = new Dictionary<string, string>();
        var line = new TransactionLine(number: 1, $"{TransactionOperation.Initially} {values}");
        line.ParseInitialValues(initialValues, ref defaultValue);
        return (initialValues, defaultValue);
    }

    /// <summary>The colon that ends the heading; -1 when there is none.</summary>
    private static int FindColon(ReadOnlySpan<char> line)
    {
        var colonOrComment = Texts.IndexOfAny(line, ":#");
        return colonOrComment >= 0 && line[colonOrComment] == ':' ? colonOrComment : -1;
    }

    private Token ReadToken(ReadOnlySpan<char> line, ref int at)
    {
        var letter = line[at];
        if (letter == '"') return new(ReadQuoted(line, ref at), IsQuoted: true);
        if (!Punctuation.Contains(letter)) return new(ReadWord(line, ref at), IsQuoted: false);

        at++;
        return new(letter.ToString(), IsQuoted: false);
    }

    private static string ReadWord(ReadOnlySpan<char> line, ref int at)
    {
        var from = at;
        while (at < line.Length && !char.IsWhiteSpace(line[at]) && !Punctuation.Contains(line[at])) at++;
        return line[from..at].ToString();
    }

    private string ReadQuoted(ReadOnlySpan<char> line, ref int at) =>
        Texts.ReadQuoted(line, ref at)
            ?? throw CreateError($"'{Texts.Abbreviate(line[(at + 1)..])}' has no closing quote");

    private void ParseInitialValues(Dictionary<string, string> initialValues, ref string? defaultValue)
    {
        // Token 0 is the word "initially". The loop's increment skips each comma.
        for (_position = 1; _position < _tokens.Count; _position++)
        {
            var name = ExpectWord("a register and its value");

            // A single word is no name, but the default value of all registers.
            if (IsAtEnd || IsAt(","))
            {
                defaultValue = name;
            }
            else if (IsAt("["))
            {
                throw CreateError("lists begin empty, so only registers belong here");
            }
            else
            {
                var value = ExpectWord("a value") ?? throw CreateError("nothing is said by 'initially nil'");
                if (!initialValues.TryAdd(name ?? "nil", value)) throw CreateError($"{name} has two first values");
            }

            if (!IsAtEnd && !IsAt(",")) throw CreateTokenError("where a comma should be");
        }
    }

    private RecordedTransaction ParseHeading()
    {
        var words = _tokens.ConvertAll(token => token.Text);
        var interval = words.Count > 1 ? TryParseInterval(words[^1]) : null;
        if (interval is not null) words.RemoveAt(words.Count - 1);
        if (words.Count is 0 or > 2)
            throw CreateError("before the colon, write a name and, if known, client and times");

        var (invoked, returned) = interval ?? (0, 0);

        // Without a second word, the transaction's name is also its client's.
        return new(Name: words[0], Client: words[^1], invoked, returned) { Line = _lineNumber };
    }

    /// <summary>Parses <c>0-8</c>, <c>0-</c> or <c>0-?</c>.</summary>
    private static (long Invoked, long Returned)? TryParseInterval(string word)
    {
        if (word.Split('-') is not [var start, var end]) return null;
        if (TryParseTicks(start) is not { } invoked) return null;
        if (end is "" or "?") return (invoked, Operation.Never);
        return TryParseTicks(end) is { } returned ? (invoked, returned) : null;
    }

    private static long? TryParseTicks(string text)
    {
        if (!decimal.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var milliseconds))
            return null;
        return milliseconds < MaxMilliseconds ? (long)(milliseconds * TimeSpan.TicksPerMillisecond) : null;
    }

    private RecordedTransaction ParseOperations(RecordedTransaction heading)
    {
        var operations = new List<TransactionOperation>();
        var outcome = heading.Returned == Operation.Never ? TransactionOutcome.Unknown : TransactionOutcome.Committed;
        while (!IsAtEnd)
        {
            if (PeekOutcome() is { } ending)
            {
                outcome = ending;
                _position++;
                if (!IsAtEnd) throw CreateTokenError("after the end of the transaction");
                break;
            }

            operations.Add(ParseOperation());
            if (IsAt(",")) _position++;
            else if (!IsAtEnd && PeekOutcome() is null) throw CreateTokenError("where a comma should be");
        }

        return heading with { Outcome = outcome, Operations = operations };
    }

    private TransactionOutcome? PeekOutcome()
    {
        if (IsAt("aborted")) return TransactionOutcome.Aborted;
        if (IsAt("?")) return TransactionOutcome.Unknown;
        return null;
    }

    private TransactionOperation ParseOperation()
    {
        var name = ExpectWord("an operation");
        var function = TransactionEvents.ParseFunction(name)
            ?? throw CreateError(
                $"'{Texts.Abbreviate(name)}' is not an operation; use r (read), w (write) and a (append)");
        var key = ExpectWord("a record") ?? throw CreateError("nil cannot name a record");
        if (function == TransactionFunction.Read && IsAt("[")) return new(function, key) { Elements = ParseList() };
        var value = ExpectWord("a value");
        if (function != TransactionFunction.Read || !IsAt("by")) return new(function, key, value);
        _position++;
        return new(function, key, value) { Writer = ExpectWord("the writer") };
    }

    private List<string> ParseList()
    {
        var elements = new List<string>();
        _position++;
        while (!IsAt("]"))
        {
            if (IsAt(",")) _position++;
            else elements.Add(ExpectWord("the end of the list, ]") ?? "nil");
        }

        _position++;
        return elements;
    }

    private bool IsAt(string text) => !IsAtEnd && _tokens[_position] == new Token(text, IsQuoted: false);

    /// <summary>The next word; null for nil.</summary>
    private string? ExpectWord(string expectation)
    {
        if (IsAtEnd) throw CreateError($"the line ends where {expectation} should be");

        var token = _tokens[_position];
        var isPunctuation = !token.IsQuoted
            && (Punctuation.Contains(token.Text, StringComparison.Ordinal) || Texts.HasStraySign(token.Text));
        if (isPunctuation) throw CreateTokenError($"where {expectation} should be");

        _position++;
        return token is { IsQuoted: false, Text: "nil" } ? null : token.Text;
    }

    private HistoryFormatException CreateTokenError(string location) =>
        CreateError($"'{Texts.Abbreviate(_tokens[_position].Text)}' appears {location}");

    private HistoryFormatException CreateError(string sentence) =>
        new(_lineNumber, $"{sentence}; a transaction is written {Example}.");
}
