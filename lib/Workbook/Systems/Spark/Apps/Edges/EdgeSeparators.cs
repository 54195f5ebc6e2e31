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

    private const string ArrowPattern = "<?[-=–—]+>|<[-=–—]+|[→⟶⇒➔←↔]";
    private const string QuotedPattern = "\"[^\"]*\"";
    private const char UnitSeparator = '\u001F';

    private static readonly Regex AnyArrow = new(ArrowPattern);
    private static readonly Regex QuotedName = new(QuotedPattern);
    private static readonly Regex QuotedNameOrArrow = new($"{QuotedPattern}|{ArrowPattern}");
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
        separator == Arrow ? AnyArrow.IsMatch(text) : text.Contains(separator);

    /// <summary>
    /// The row's fields, or null if a quote is open. The field at an arrow's tail comes first.
    /// </summary>
    public static string[]? Split(string row, char separator)
    {
        if (separator != Arrow) return Csv.SplitRow(row, separator);

        var marked = QuotedNameOrArrow.Replace(row, part => part.Value[0] == '"' ? part.Value : $"{UnitSeparator}");
        var fields = Csv.SplitRow(marked, UnitSeparator);
        if (fields is not null && FindArrow(row) is ['<', .., not '>'] or "←") Array.Reverse(fields);
        return fields;
    }

    public static bool PointsBothWays(string row) => FindArrow(row) is ['<', .., '>'] or "↔";

    /// <summary>The separator as the argument of <c>separator:</c>.</summary>
    public static string ToLiteral(char separator) => separator == '\t' ? @"'\t'" : $"'{separator}'";

    public static string Describe(char separator) =>
        separator switch { ' ' => "white space", '\t' => "tabs", Arrow => "arrows", _ => ToLiteral(separator) };

    /// <summary>The first arrow outside of quotes; empty if there is none.</summary>
    private static ReadOnlySpan<char> FindArrow(string row)
    {
        foreach (var part in QuotedNameOrArrow.EnumerateMatches(row))
        {
            if (row[part.Index] != '"') return row.AsSpan(part.Index, part.Length);
        }

        return [];
    }
}
