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
        var places = pairs.Where((_, number) => isKept(number))
            .SelectMany(pair => new[] { pair.Call.Place, pair.End?.Place ?? pair.Call.Place }).Distinct();
        return Joined(text, places, isJson: FormatGuess.Of(text) == HistoryFormat.Json);
    }

    /// <summary>Some operations of JSON that has one object for each.</summary>
    public static string OfOperations(string text, Func<int, bool> isKept)
    {
        var json = new JsonText(text);
        var places = new List<(int, int)>();
        for (var number = 0; json.Next([]); number++)
        {
            if (isKept(number)) places.Add(json.Place);
        }

        return Joined(text, places, isJson: true);
    }

    private static string Joined(string text, IEnumerable<(int From, int To)> places, bool isJson)
    {
        var bytes = isJson ? Encoding.UTF8.GetBytes(text) : [];
        return string.Concat(places.Order().Select(place =>
            (isJson ? Encoding.UTF8.GetString(bytes.AsSpan()[place.From..place.To]) : text[place.From..place.To])
            + "\n"));
    }
}
