using CsvHelper;

namespace Workbook.Data;

/// <summary>Cuts a row of CSV into its fields. CsvHelper reads the rows that have quotes.</summary>
internal static class Csv
{
    /// <summary>The trimmed fields, or null if a quoted one goes on in the next line.</summary>
    /// <param name="row">The row, which is not blank.</param>
    /// <param name="separator">A space stands for any run of spaces and tabs.</param>
    public static string[]? SplitRow(string row, char separator)
    {
        var hasQuotes = row.Contains('"');
        if (separator != ' ')
            return hasQuotes ? SplitQuotedRow(row, separator) : row.Split(separator, StringSplitOptions.TrimEntries);
        if (!hasQuotes) return row.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);

        var fields = SplitQuotedRow(row.Replace('\t', ' '), separator);
        return fields?.Where(field => field.Length > 0).ToArray();
    }

    private static string[]? SplitQuotedRow(string row, char separator)
    {
        // We append a second row. If a quote is still open, it swallows that row.
        var options = new CsvReaderOptions { Separator = separator, HasHeader = false, TrimWhitespace = true };
        using var reader = CsvReader.FromText($"{row}\nnext", options);
        reader.Read();
        var fields = new string[reader.FieldCount];
        for (var column = 0; column < fields.Length; column++) fields[column] = reader.GetString(column).Trim();

        var hasSecondRow = reader.Read();
        return hasSecondRow ? fields : null;
    }
}
