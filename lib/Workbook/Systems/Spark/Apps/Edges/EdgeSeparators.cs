using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>What may stand between the fields of an edge list.</summary>
internal static class EdgeSeparators
{
    /// <summary>Stands for any arrow, such as <c>-></c>, <c>=></c> or <c>&lt;-</c>.</summary>
    public const char Arrow = '→';

    /// <summary>
    /// The separators in their order of precedence. A name may contain the later ones. A space stands
    /// for any run of spaces and tabs.
    /// </summary>
    public const string All = "→\t;|, ";

    private static readonly Regex QuotedName = new("\"[^\"]*\"");
    private static readonly Regex RowOfNumbers = new(@"^\d+\s+\d+(\s[-+.,eE\d\s]*)?$");

    /// <summary>The first separator that most of the lines have, outside of quotes.</summary>
    public static char Find(IEnumerable<string> sample)
    {
        var lines = sample.Select(line => QuotedName.Replace(line, "name").Trim()).ToList();

        // Files of numbers mix spaces and tabs freely.
        if (Most(RowOfNumbers.IsMatch)) return ' ';
        return All.FirstOrDefault(separator => Most(line => Contains(line, separator)), defaultValue: ' ');

        bool Most(Func<string, bool> test) => 2 * lines.Count(test) > lines.Count;
    }

    public static bool Contains(string text, char separator) =>
        separator == Arrow ? Arrows.IsIn(ByteString.From(text).Span) : text.Contains(separator);

    /// <summary>The row's fields, or null if a quote is open.</summary>
    public static string[]? Split(string row, char separator)
    {
        List<ByteString> fields = [];
        return Split(ByteString.From(row), separator, fields, out _) ? [.. fields] : null;
    }

    /// <summary>Replaces a list's items with the row's fields. False means an open quote.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static bool Split(ByteString row, char separator, List<ByteString> fields, out bool isTwoWay)
    {
        isTwoWay = false;
        if (separator == Arrow) return Arrows.SplitRow(row.Span, fields, out isTwoWay);
        return Csv.SplitRow(row, separator, fields);
    }

    /// <summary>The separator as the argument of <c>separator:</c>.</summary>
    public static string ToLiteral(char separator) => separator == '\t' ? @"'\t'" : $"'{separator}'";

    public static string Describe(char separator) =>
        separator switch { ' ' => "white space", '\t' => "tabs", Arrow => "arrows", _ => ToLiteral(separator) };
}
