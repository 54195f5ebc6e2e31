using System.Globalization;
using System.Text.RegularExpressions;

namespace Workbook.Site.Notebooks;

/// <summary>
/// Shuffles the choices of one notebook's predictions, because authors tend to write the right
/// answer last. The result doesn't depend on the written order, so the file and its page agree.
/// </summary>
internal sealed partial class ChoiceOrder
{
    private static readonly string[] NumberWords =
        ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

    /// <summary>The places of the right answers in this notebook so far, counted from 0.</summary>
    private readonly List<int> _places = [];

    /// <summary>The notebook's next cell, with its choices shuffled if it has any.</summary>
    public Cell Shuffled(Cell cell)
    {
        if (!Prediction.IsOne(cell) || Prediction.Of(cell) is not { Choices.Count: > 0 } prediction) return cell;
        var isScale = IsScale(prediction);
        var order = prediction.Choices.OrderBy(Lot, StringComparer.Ordinal).ToList();
        if (isScale)
        {
            // Numbers are easier to compare in order. The lot decides whether they rise or fall.
            order = [.. order.OrderBy(FirstNumber)];
            if (string.CompareOrdinal(Lot(order[0]), Lot(order[^1])) > 0) order.Reverse();
        }

        if (prediction.Answer is { } answer)
        {
            // Chance alone would give some notebook five answers in the same place.
            var fewest = Enumerable.Range(0, order.Count).Min(Uses);
            while (!isScale && Uses(order.IndexOf(answer)) > fewest + 1) order = [.. order[1..], order[0]];
            _places.Add(order.IndexOf(answer));
        }

        return (prediction with { Choices = order }).Into(cell);

        string Lot(Choice choice) => TextHash.Of($"{cell.Id} {choice.PlainText}");
    }

    /// <summary>Whether each choice names a different number.</summary>
    public static bool IsScale(Prediction prediction) =>
        prediction.Choices.Select(FirstNumber).OfType<double>().Distinct().Count() == prediction.Choices.Count;

    private int Uses(int place) => _places.Count(used => used == place);

    private static double? FirstNumber(Choice choice)
    {
        foreach (var word in Words().Matches(choice.PlainText.ToLowerInvariant()).Select(match => match.Value))
        {
            if (double.TryParse(word, CultureInfo.InvariantCulture, out var number)) return number;
            if (NumberWords.Contains(word)) return Array.IndexOf(NumberWords, word);
        }

        return null;
    }

    [GeneratedRegex(@"\d+([,.]\d+)*|\w+")]
    private static partial Regex Words();
}
