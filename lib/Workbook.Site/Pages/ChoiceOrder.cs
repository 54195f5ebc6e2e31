using System.Globalization;
using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Shuffles the choices of one page's predictions, because authors tend to write the right answer
/// last. Every render gives the same order.
/// </summary>
internal sealed partial class ChoiceOrder
{
    private static readonly string[] NumberWords =
        ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

    /// <summary>The places of the right answers on this page so far, counted from 0.</summary>
    private readonly List<int> _places = [];

    /// <summary>The author's numbers of the choices, from 1, in the order to show them.</summary>
    public IReadOnlyList<int> Of(Cell prediction)
    {
        var choices = MarkdownText.Choices(prediction.Source);
        var order = Enumerable.Range(1, choices.Count).ToList();
        var isScale = AreNumbersInOrder(choices);
        if (!isScale) order = [.. order.OrderBy(Lot, StringComparer.Ordinal)];
        if (prediction.Answer is not { } answer || answer > choices.Count) return order;

        // Chance alone would give some page five answers in the same place.
        var fewest = Enumerable.Range(0, order.Count).Min(Uses);
        while (!isScale && Uses(order.IndexOf(answer)) > fewest + 1) order = [.. order[1..], order[0]];
        _places.Add(order.IndexOf(answer));
        return order;

        string Lot(int number) => TextHash.Of($"{prediction.Id} {choices[number - 1]}");
    }

    private int Uses(int place) => _places.Count(used => used == place);

    private static bool AreNumbersInOrder(IReadOnlyList<string> choices)
    {
        var numbers = choices.Select(FirstNumber).ToList();
        return !numbers.Contains(null)
            && numbers.Distinct().Count() > 1
            && (numbers.SequenceEqual(numbers.Order()) || numbers.SequenceEqual(numbers.OrderDescending()));
    }

    private static double? FirstNumber(string choice)
    {
        foreach (var word in Words().Matches(choice.ToLowerInvariant()).Select(match => match.Value))
        {
            if (double.TryParse(word, CultureInfo.InvariantCulture, out var number)) return number;
            if (NumberWords.Contains(word)) return Array.IndexOf(NumberWords, word);
        }

        return null;
    }

    [GeneratedRegex(@"\d+([,.]\d+)*|\w+")]
    private static partial Regex Words();
}
