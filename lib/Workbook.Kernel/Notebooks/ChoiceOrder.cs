using System.Globalization;
using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// Shuffles the choices of one notebook's predictions, because authors tend to write the right
/// answer last. The result doesn't depend on the written order, so the file and its page agree.
/// </summary>
internal sealed partial class ChoiceOrder
{
    private static readonly string[] NumberWords =
        ["none", "one", "two", "three", "four", "five", "six", "seven", "eight", "nine", "ten"];

    /// <summary>The places of the right answers in this notebook so far, counted from 0.</summary>
    private readonly List<int> _answerPositions = [];

    /// <summary>The notebook's next cell, with its choices shuffled if it has any.</summary>
    public Cell ShuffleChoices(Cell cell)
    {
        if (!Prediction.IsPrediction(cell) || Prediction.Of(cell) is not { Choices.Count: > 0 } prediction) return cell;
        var isNumeric = HasNumericChoices(prediction);
        var order = prediction.Choices.OrderBy(HashOf, StringComparer.Ordinal).ToList();
        if (isNumeric)
        {
            // Numbers are easier to compare in order. The hash decides whether they rise or fall.
            order = [.. order.OrderBy(FindFirstNumber)];
            if (string.CompareOrdinal(HashOf(order[0]), HashOf(order[^1])) > 0) order.Reverse();
        }

        if (prediction.Answer is { } answer)
        {
            // By chance, a notebook could get many right answers at the same position. So rotate
            // the choices until the answer's position was used at most once more than the rarest
            // one.
            var minAnswerCount = Enumerable.Range(0, order.Count).Min(CountAnswersAt);
            while (!isNumeric && CountAnswersAt(order.IndexOf(answer)) > minAnswerCount + 1)
                order = RotateLeft(order);
            _answerPositions.Add(order.IndexOf(answer));
        }

        return (prediction with { Choices = order }).WriteInto(cell);

        string HashOf(Choice choice) => TextHash.Of($"{cell.Id} {choice.PlainText}");
    }

    /// <summary>Whether each choice names a different number.</summary>
    public static bool HasNumericChoices(Prediction prediction) =>
        prediction.Choices.Select(FindFirstNumber).OfType<double>().Distinct().Count() == prediction.Choices.Count;

    private static List<Choice> RotateLeft(List<Choice> choices) => [.. choices[1..], choices[0]];

    private int CountAnswersAt(int place) => _answerPositions.Count(position => position == place);

    private static double? FindFirstNumber(Choice choice)
    {
        foreach (var word in WordPattern().Matches(choice.PlainText.ToLowerInvariant()).Select(match => match.Value))
        {
            if (double.TryParse(word, CultureInfo.InvariantCulture, out var number)) return number;
            if (NumberWords.Contains(word)) return Array.IndexOf(NumberWords, word);
        }

        return null;
    }

    [GeneratedRegex(@"\d+([,.]\d+)*|\w+")]
    private static partial Regex WordPattern();
}
