using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>One file of an edge list. Its first lines are read several times.</summary>
/// <param name="Name">The file's name in errors.</param>
/// <param name="ReadLines">A function, because a stored sequence would keep its buffer.</param>
internal sealed record EdgeFile(string Name, Func<IEnumerable<ByteString>> ReadLines);

/// <summary>Cuts a file into rows of fields, and passes over empty rows and comments.</summary>
/// <param name="file">The file.</param>
/// <param name="separator">One of <see cref="EdgeSeparators"/>, or the caller's own.</param>
/// <param name="options">They say whether the file has comments.</param>
/// <param name="firstLine">The lines above this one hold no rows.</param>
internal sealed class EdgeRows(EdgeFile file, char separator, EdgeOptions options, int firstLine) : IDisposable
{
    private const int MaxLinesInRow = 1_000;
    private const int LinesPerInterruptCheck = 1_024;
    private const string BalancedParentheses = @"^([^()]|\([^()]*\))+$";
    private const string TrailingAttributes = @"(?<=\S)[ \t,;]\{('.*)?\}$";

    private readonly IEnumerator<ByteString> _lines = file.ReadLines().GetEnumerator();
    private int _linesRead;
    private bool _isTwoWay;

    /// <summary>The row's fields. The next row overwrites the list, and the bytes of its fields.</summary>
    public List<ByteString> Fields { get; } = [];

    /// <summary>The line in which the row begins, from 1.</summary>
    public int Line { get; private set; }

    /// <summary>Whether the row has an arrow with two heads.</summary>
    public bool IsTwoWay => _isTwoWay;

    /// <summary>What networkx has written after the link, such as <c>{'weight': 3}</c>.</summary>
    public string? Attributes { get; private set; }

    /// <summary>The first line of the first row that quotes have joined from several lines.</summary>
    public int? FirstJoinedLine { get; private set; }

    /// <summary>Gets the number and the text of each comment.</summary>
    public Action<int, string>? OnComment { get; init; }

    /// <summary>
    /// Whether a trimmed line begins with # or %. A URL escape, as in <c>%C3%85land</c>, doesn't count.
    /// </summary>
    public static bool IsComment(ReadOnlySpan<byte> text, EdgeOptions options)
    {
        if (text is not [(byte)'#' or (byte)'%', ..] || options.Comments == false) return false;

        var isUrlEscape = text is [(byte)'%', var high, var low, ..]
            && char.IsAsciiHexDigitUpper((char)high) && char.IsAsciiHexDigitUpper((char)low);
        return !isUrlEscape;
    }

    /// <summary>
    /// Removes what other tools put around a row: Spark's parentheses in <c>(a,b)</c>, or networkx's
    /// trailing attributes.
    /// </summary>
    public static (string Row, string? Attributes) Unwrap(string line)
    {
        if (line.TrimEnd(',') is ['(', .. var pair, ')'] && Regex.IsMatch(pair, BalancedParentheses))
            return (pair, null);

        var braces = line.EndsWith('}') ? Regex.Match(line, TrailingAttributes) : Match.Empty;
        return braces.Success ? (line[..braces.Index], braces.Value) : (line, null);
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public bool MoveNext()
    {
        while (_lines.MoveNext())
        {
            Line = ++_linesRead;
            if (Line % LinesPerInterruptCheck == 1) LongWork.ThrowIfInterrupted();

            // A file that was joined from several may have a byte order mark in any line.
            var line = _lines.Current;
            while (line.Span is [0xEF, 0xBB, 0xBF, ..]) line = line.Slice(3, line.Length - 3);

            var text = Csv.Trim(line);
            if (IsComment(text.Span, options))
            {
                OnComment?.Invoke(Line, text);
            }
            else if (text.Length > 0 && Line >= firstLine)
            {
                Split(line);

                // Spreadsheets write an empty row as ",,".
                if (Fields is [{ Length: > 0 }, ..] || Fields.Exists(field => field.Length > 0)) return true;
            }
        }

        return false;
    }

    public void Dispose() => _lines.Dispose();

    public SparkException CreateOpenQuoteError() =>
        new($"{file.Name} has a quote in line {Line} that is not closed: close it or remove it.");

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void Split(ByteString line)
    {
        Attributes = null;
        var mayBeWrapped = line.Span is [(byte)'(', ..] or [.., (byte)'}'];
        if (mayBeWrapped || !TrySplit(line)) SplitText(line);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TrySplit(ByteString row) => EdgeSeparators.Split(row, separator, Fields, out _isTwoWay);

    private void SplitText(string line)
    {
        (var row, Attributes) = Unwrap(line);

        // While a quote is open, the row continues on the next line.
        while (!TrySplit(ByteString.From(row)))
        {
            if (!_lines.MoveNext() || ++_linesRead - Line > MaxLinesInRow) throw CreateOpenQuoteError();
            FirstJoinedLine ??= Line;
            row += $"\n{_lines.Current}";
        }
    }
}
