using System.Buffers;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// Quotes and splits text for all formats. In a list such as <c>[1 "New York"]</c>, an item with
/// blanks or punctuation is written in quotes.
/// </summary>
internal static class Texts
{
    public const char ByteOrderMark = '\uFEFF';
    public const char ReplacementCharacter = '\uFFFD';

    private const string Signs = "=<>→←⇒";
    private const int MaxAbbreviatedLength = 40;
    private const int LastUnicodeBlank = 0x3000;

    /// <summary>Parsers trim all of Unicode's blanks, so all of them are delimiters.</summary>
    private static readonly SearchValues<char> Delimiters =
        SearchValues.Create([.. ",:;#()[]{}\"", .. Signs, .. ListBlanks()]);

    /// <summary>
    /// Formats an item of a list: in quotes if it is empty or has delimiters, and <c>nil</c> for
    /// null.
    /// </summary>
    public static string Quote(string? text)
    {
        if (text is null) return "nil";
        if (text.Length > 0 && text != "nil" && !text.AsSpan().ContainsAny(Delimiters)) return text;

        var escapedText = text.Replace("\\", "\\\\")
            .Replace("\"", "\\\"")
            .Replace("\n", "\\n")
            .Replace("\r", "\\r")
            .Replace("\t", "\\t");
        return $"\"{escapedText}\"";
    }

    /// <summary>
    /// Formats a value for a sentence: in quotes only if it would otherwise be invisible or
    /// ambiguous.
    /// </summary>
    public static string QuoteIfUnclear(string? text) =>
        string.IsNullOrWhiteSpace(text) || Unquote(text) != text || HasStraySign(text) ? Quote(text) : text;

    /// <summary>The inverse of <see cref="Quote"/>.</summary>
    public static string? Unquote(string text)
    {
        if (text == "nil") return null;
        if (!text.StartsWith('"')) return text;

        var position = 0;
        var content = ReadQuoted(text, ref position);
        return position == text.Length ? content : text;
    }

    /// <summary>
    /// Whether a handwritten value has an arrow or an equals sign outside quotes. Its author most
    /// likely meant that as punctuation, as in <c>Rx->1</c>, and not as a part of the value.
    /// </summary>
    public static bool HasStraySign(string value) => IndexOfAny(value, Signs) >= 0;

    /// <summary>
    /// Reads the quoted string at a position, and moves past it. Returns null, and does not move,
    /// if the closing quote is missing.
    /// </summary>
    public static string? ReadQuoted(ReadOnlySpan<char> text, ref int at)
    {
        var end = FindClosingQuote(text, at);
        if (end == text.Length) return null;

        var content = new StringBuilder();
        for (var index = at + 1; index < end; index++)
        {
            var letter = text[index];
            if (letter == '\\')
            {
                index++;
                letter = text[index] switch { 'n' => '\n', 'r' => '\r', 't' => '\t', _ => text[index] };
            }

            content.Append(letter);
        }

        at = end + 1;
        return content.ToString();
    }

    /// <summary>The position of the first mark outside quotes; -1 when there is none.</summary>
    public static int IndexOfAny(ReadOnlySpan<char> text, ReadOnlySpan<char> marks)
    {
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == '"') at = FindClosingQuote(text, at);
            else if (marks.Contains(text[at])) return at;
        }

        return -1;
    }

    /// <summary>Splits a text at separators, except inside quotes or brackets.</summary>
    public static List<string> Split(ReadOnlySpan<char> text, ReadOnlySpan<char> separators)
    {
        var pieces = new List<string>();
        var from = 0;
        var depth = 0;
        for (var at = 0; at < text.Length; at++)
        {
            if (text[at] == '"')
            {
                at = FindClosingQuote(text, at);
            }
            else if (text[at] is '(' or '[' or '{')
            {
                depth++;
            }
            else if (text[at] is ')' or ']' or '}')
            {
                depth = Math.Max(0, depth - 1);
            }
            else if (depth == 0 && separators.Contains(text[at]))
            {
                AddPiece(text[from..at]);
                from = at + 1;
            }
        }

        AddPiece(text[from..]);
        return pieces;

        void AddPiece(ReadOnlySpan<char> piece)
        {
            if (piece.Trim() is { Length: > 0 } trimmedPiece) pieces.Add(trimmedPiece.ToString());
        }
    }

    /// <summary>
    /// The elements of a collection such as <c>#{1 2 "New York"}</c>, <c>[1, 2]</c> or <c>1 2</c>.
    /// </summary>
    public static IEnumerable<string?> ParseElements(string? text)
    {
        const string blanks = " ,\t\r\n";
        var pieces = Split(text, blanks);
        if (pieces.Count == 1)
        {
            var collection = pieces[0].AsSpan().TrimStart('#');
            var hasBrackets = collection is ['(' or '[' or '{', .., ')' or ']' or '}'];
            if (hasBrackets) pieces = Split(collection[1..^1], blanks);
        }

        return pieces.Select(Unquote);
    }

    /// <summary>
    /// The position of the closing quote; the length of the text if it is missing.
    /// </summary>
    public static int FindClosingQuote(ReadOnlySpan<char> text, int start)
    {
        for (var at = start + 1; at < text.Length; at++)
        {
            if (text[at] == '"') return at;
            if (text[at] == '\\') at++;
        }

        return text.Length;
    }

    /// <summary>
    /// Shortens a piece of input for an error message, and replaces invisible characters.
    /// </summary>
    public static string Abbreviate(ReadOnlySpan<char> text)
    {
        text = text.Trim();
        var result = new StringBuilder();
        foreach (var letter in text[..Math.Min(text.Length, MaxAbbreviatedLength)])
        {
            if (letter == '\t') result.Append(' ');
            else if (char.IsControl(letter) || char.IsSurrogate(letter)) result.Append(ReplacementCharacter);
            else result.Append(letter);
        }

        if (text.Length > MaxAbbreviatedLength) result.Append('…');
        return result.ToString();
    }

    /// <summary>Lines and their numbers, without their ends; the text is not copied.</summary>
    public static IEnumerable<(int Number, ReadOnlyMemory<char> Line)> SplitLines(string text)
    {
        var number = 0;
        var start = 0;
        while (start < text.Length)
        {
            LongWork.ThrowIfInterrupted();
            var end = text.IndexOf('\n', start);
            if (end < 0) end = text.Length;
            number++;
            yield return (number, text.AsMemory(start, end - start).TrimEnd('\r'));
            start = end + 1;
        }
    }

    private static IEnumerable<char> ListBlanks() =>
        Enumerable.Range(0, LastUnicodeBlank + 1).Select(code => (char)code).Where(char.IsWhiteSpace);
}

/// <summary>
/// Reuses one string for equal texts. A history of a million operations has only a few clients,
/// functions and values.
/// </summary>
internal sealed class TextPool
{
    private const int MaxTexts = 4096;

    private readonly HashSet<string> _texts = [];
    private readonly HashSet<string>.AlternateLookup<ReadOnlySpan<char>> _lookup;

    public TextPool() => _lookup = _texts.GetAlternateLookup<ReadOnlySpan<char>>();

    public string Intern(ReadOnlySpan<char> text)
    {
        if (_lookup.TryGetValue(text, out var pooledText)) return pooledText;
        var newText = text.ToString();
        if (_texts.Count < MaxTexts) _texts.Add(newText);
        return newText;
    }
}
