using System.Globalization;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Html;

namespace Workbook.Cells;

/// <summary>Shows a list of named tuples as one table, with one precision per column.</summary>
internal static class TupleTable
{
    private const int MaxRows = 100;
    private const int MaxDecimals = 9;

    /// <param name="tuples">They hold only numbers, texts and similar values. The list may be endless.</param>
    internal static HtmlString Of(IReadOnlyList<string> names, IEnumerable<ITuple?> tuples)
    {
        var rows = tuples.Take(MaxRows + 1).ToList();
        var more = rows.Count > MaxRows ? $"<tr><td colspan=\"{names.Count}\"><i>… (more)</i></td></tr>" : "";
        rows = [.. rows.Take(MaxRows)];
        var columns = names.Select((_, index) => FormatColumn(rows.ConvertAll(row => row?[index]))).ToList();
        var body = rows.Select((_, index) => FormatRow("td", columns.Select(column => column[index])));
        return new($"<table><thead>{FormatRow("th", names)}</thead><tbody>{string.Concat(body)}{more}</tbody></table>");
    }

    private static string FormatRow(string tag, IEnumerable<string> cells) =>
        $"<tr>{string.Concat(cells.Select(cell => $"<{tag}>{WebUtility.HtmlEncode(cell)}</{tag}>"))}</tr>";

    private static List<string> FormatColumn(List<object?> values)
    {
        var decimals = values.OfType<double>().Select(CountDecimals).DefaultIfEmpty().Max();
        var format = decimals > MaxDecimals ? "G6" : $"F{decimals}";
        return values.ConvertAll(value => value is double number
            ? number.ToString(format, CultureInfo.InvariantCulture)
            : Convert.ToString(value, CultureInfo.InvariantCulture) ?? "");
    }

    /// <summary>The decimals among a number's first six digits, without zeros at the end.</summary>
    private static int CountDecimals(double number)
    {
        if (!double.IsFinite(number)) return 0;
        var rounded = double.Parse(number.ToString("G6", CultureInfo.InvariantCulture), CultureInfo.InvariantCulture);
        return Enumerable.Range(0, MaxDecimals + 1)
            .FirstOrDefault(decimals => Math.Round(rounded, decimals) == rounded, MaxDecimals + 1);
    }
}
