using System.Text.RegularExpressions;

namespace Workbook.Data;

/// <summary>Writes CSV in which a user's text stays text when a spreadsheet opens it.</summary>
internal static partial class CsvText
{
    /// <summary>Excel reads a file as UTF-8 only when it starts with this.</summary>
    internal const string ByteOrderMark = "\uFEFF";

    internal static string Format(IEnumerable<IEnumerable<object?>> rows) =>
        string.Concat(rows.Select(row => string.Join(',', row.Select(FormatField)) + "\r\n"));

    /// <summary>
    /// A spreadsheet computes a field that starts with =, +, - or @, so an apostrophe goes in
    /// front. In many countries it ends fields at semicolons, and then ignores our quotes. So the
    /// same holds after a semicolon or a line break.
    /// </summary>
    internal static string EscapeFormulas(string text) => FormulaStartPattern().Replace(text, "'");

    private static string FormatField(object? value)
    {
        // A negative number must not be escaped.
        if (value is double number) return RecordType.FormatScalar(number);

        const string Quote = "\"";
        var field = EscapeFormulas(RecordType.FormatScalar(value));
        var needsQuotes = field.AsSpan().ContainsAny(",;\"\t\r\n");
        return needsQuotes ? Quote + field.Replace(Quote, Quote + Quote) + Quote : field;
    }

    /// <summary>A lone dash is no formula. Moodle writes one for a missing date.</summary>
    [GeneratedRegex("""(?<=^|[;\r\n])(?!-\z)(?=[^\S\r\n]*"*[-=+@])""")]
    private static partial Regex FormulaStartPattern();
}
