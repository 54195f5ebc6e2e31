using System.Text;

namespace Workbook.Check;

/// <summary>
/// Copies some operations of a history from its original text, in the same format.
/// </summary>
internal static class Excerpt
{
    /// <summary>The events of some calls, one per line.</summary>
    /// <param name="pairs">All calls in it.</param>
    /// <param name="isKept">Whether a call is wanted, by its number.</param>
    public static string OfEvents(string text, IEnumerable<EventPairs.Pair> pairs, Func<int, bool> isKept)
    {
        var ranges = pairs.Where((_, number) => isKept(number))
            .SelectMany(pair => new[] { pair.Call.Range, pair.End?.Range ?? pair.Call.Range }).Distinct();
        return JoinRanges(text, ranges, isJson: FormatGuess.Of(text) == HistoryFormat.Json);
    }

    /// <summary>Some operations of JSON that has one object for each.</summary>
    public static string OfOperations(string text, Func<int, bool> isKept)
    {
        var json = new JsonObjectReader(text);
        var ranges = new List<(int, int)>();
        for (var number = 0; json.TryReadObject([]); number++)
        {
            if (isKept(number)) ranges.Add(json.Range);
        }

        return JoinRanges(text, ranges, isJson: true);
    }

    private static string JoinRanges(string text, IEnumerable<(int From, int To)> ranges, bool isJson)
    {
        var bytes = isJson ? Encoding.UTF8.GetBytes(text) : [];
        return string.Concat(ranges.Order().Select(place =>
            (isJson ? Encoding.UTF8.GetString(bytes.AsSpan()[place.From..place.To]) : text[place.From..place.To])
            + "\n"));
    }
}
