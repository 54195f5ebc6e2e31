using System.Buffers;
using System.Text;

namespace Workbook.Check;

/// <summary>
/// Quotes and splits text for all formats. In a list such as <c>[1 "New York"]</c>, an item with
/// blanks or punctuation is written in quotes.
/// </summary>
internal static class Texts
{
    private const int MaxAbbreviatedLength = 40;

    /// <summary>Readers trim all of Unicode's blanks, so all of them are marks.</summary>
    private static readonly SearchValues<char> Delimiters = SearchValues.Create(
        [.. ",:;=#()[]{}\"", .. Enumerable.Range(0, 0x3001).Select(code => (char)code).Where(char.IsWhiteSpace)]);

    /// <summary>
    /// Formats an item of a list: in quotes if it is empty or has blanks or marks, and <c>nil</c>
    /// for null.
    /// </summary>
    public static string Quoted(string? text) => text switch
    {
        null => "nil",
        _ when text.Length > 0 && text != "nil" && !text.AsSpan().ContainsAny(Delimiters) => text,
        _ =>
            $"\"{text.Replace("\\", "\\\\").Replace("\"", "\\\"").Replace("\n", "\\n").Replace("\r", "\\r").Replace("\t", "\\t")}\"",
    };

    /// <summary>
    /// Formats a value for a sentence: in quotes only if it would otherwise be invisible or
    /// ambiguous.
    /// </summary>
    public static string QuoteIfUnclear(string? text) =>
        string.IsNullOrWhiteSpace(text) || Unquoted(text) != text ? Quoted(text) : text;

    /// <summary>The inverse of <see cref="Quoted"/>.</summary>
    public static string? Unquoted(string text)
    {
        var at = 0;
        if (text == "nil") return null;
        return text.StartsWith('"') && ReadQuoted(text, ref at) is { } inside && at == text.Length ? inside : text;
    }

    /// <summary>
    /// Reads the quoted string at a position, and moves past it. Returns null, and does not move,
    /// if the closing quote is missing.
    /// </summary>
    public static string? ReadQuoted(ReadOnlySpan<char> text, ref int at)
    {
        var end = FindClosingQuote(text, at);
        if (end == text.Length) return null;
        var read = new StringBuilder();
        for (at++; at < end; at++)
        {
            read.Append(text[at] != '\\'
                ? text[at]
                : text[++at] switch { 'n' => '\n', 'r' => '\r', 't' => '\t', var letter => letter });
        }

        at++;
        return read.ToString();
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
    public static List<string> Pieces(ReadOnlySpan<char> text, ReadOnlySpan<char> separators)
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
        var pieces = Pieces(text, blanks);
        if (pieces is [var only] && only.TrimStart('#') is ['(' or '[' or '{', .. var inside, ')' or ']' or '}'])
            pieces = Pieces(inside, blanks);
        return pieces.Select(Unquoted);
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
    public static string Shown(ReadOnlySpan<char> text)
    {
        text = text.Trim();
        var shown = new StringBuilder();
        foreach (var letter in text[..Math.Min(text.Length, MaxAbbreviatedLength)])
            shown.Append(letter == '\t' ? ' ' : char.IsControl(letter) || char.IsSurrogate(letter) ? '\uFFFD' : letter);
        return shown.Append(text.Length > MaxAbbreviatedLength ? "…" : "").ToString();
    }

    /// <summary>Lines and their numbers, without their ends; the text is not copied.</summary>
    public static IEnumerable<(int Number, ReadOnlyMemory<char> Line)> Lines(string text)
    {
        var number = 0;
        for (var at = 0; at < text.Length;)
        {
            var end = text.IndexOf('\n', at);
            if (end < 0) end = text.Length;
            yield return (++number, text.AsMemory(at, end - at).TrimEnd('\r'));
            at = end + 1;
        }
    }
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
