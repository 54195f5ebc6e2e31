using System.Text;

namespace Workbook.Check;

/// <summary>
/// Copies some operations of a history from its original text, in the same format.
/// </summary>
internal static class Excerpt
{
    /// <summary>The events of some calls, one per line.</summary>
    /// <param name="pairs">All calls in the text, with their outcomes.</param>
    /// <param name="isKept">Whether a call is wanted, by its number.</param>
    public static string OfEvents(string text, IEnumerable<EventPairs.Pair> pairs, Func<int, bool> isKept)
    {
        var ranges = new HashSet<(int From, int To)>();
        foreach (var pair in pairs.Where((_, number) => isKept(number)))
        {
            ranges.Add(pair.Call.Range);
            if (pair.End is { } end) ranges.Add(end.Range);
        }

        return JoinRanges(text, ranges, isJson: FormatGuess.Of(text) == HistoryFormat.Json);
    }

    /// <summary>Some operations of JSON that has one object for each.</summary>
    public static string OfOperations(string text, Func<int, bool> isKept)
    {
        var json = new JsonObjectReader(text);
        var ranges = new List<(int, int)>();
        var number = 0;
        while (json.TryReadObject(members: []))
        {
            if (isKept(number)) ranges.Add(json.Range);
            number++;
        }

        return JoinRanges(text, ranges, isJson: true);
    }

    private static string JoinRanges(string text, IEnumerable<(int From, int To)> ranges, bool isJson)
    {
        // Ranges count bytes in JSON, and characters in all other formats.
        var bytes = isJson ? Encoding.UTF8.GetBytes(text) : [];
        var excerpt = new StringBuilder();
        foreach (var (from, to) in ranges.Order())
        {
            var line = isJson ? Encoding.UTF8.GetString(bytes, from, to - from) : text[from..to];
            excerpt.Append(line).Append('\n');
        }

        return excerpt.ToString();
    }
}
