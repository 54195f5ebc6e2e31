using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Tests.Conventions;

/// <summary>The form of a prediction, which the site, editors and GitHub all show.</summary>
internal static partial class PredictionRules
{
    /// <summary>Characters of one choice.</summary>
    public const int LongestChoice = 100;

    /// <summary>Characters of one reason: a sentence, or two.</summary>
    public const int LongestReason = 240;

    /// <summary>One sentence for each rule that a text cell breaks.</summary>
    public static IEnumerable<string> Broken(Cell cell)
    {
        if (!Prediction.IsPrediction(cell))
        {
            if (HasMark(cell.Source))
                yield return $"Cell {cell.Id} has the reasons of a prediction and is not tagged “{CellTag.Prediction}”.";
            yield break;
        }

        var prediction = Prediction.Of(cell);
        if ($"\n{cell.Source}".Contains("\n##", StringComparison.Ordinal))
            yield return $"Cell {cell.Id} is a prediction and has a heading: give the heading a cell of its own.";
        if (HasMark(prediction.Question) || (prediction.Choices.Count == 0 && ListOrFold().IsMatch(cell.Source)))
            yield return $"Cell {cell.Id} must end with two to five choices, each like “<details><summary>Twice.</summary>”, then its reason between blank lines, then “</details>”.";
        if (prediction.Choices.Count == 0) yield break;
        if (prediction.Answer is null || prediction.Choices.Any(choice => !choice.IsRight && !choice.IsWrong))
            yield return $"Cell {cell.Id} must begin one reason with “{Prediction.Right}”, and all others with “{Prediction.Wrong}”.";
        foreach (var broken in prediction.Choices.SelectMany(ChoiceRules)) yield return $"Cell {cell.Id} {broken}";
    }

    private static IEnumerable<string> ChoiceRules(Choice choice)
    {
        if (choice.PlainText.Length > LongestChoice)
            yield return $"has a choice of {choice.PlainText.Length} characters, {LongestChoice} is the most: one short line.";
        if (choice.Reason.Length is 0 or > LongestReason)
            yield return $"has a reason of {choice.Reason.Length} characters: write a sentence or two, of at most {LongestReason}.";
        if (Markdown().IsMatch(choice.Html))
            yield return $"has Markdown in the choice “{choice.Html}”, which editors don't read there: write <code> or <em>.";
        if (Place().Match($"{choice.PlainText}\n{choice.Reason}") is { Success: true } place)
            yield return $"says “{place}”, but choices are shuffled: name what you mean.";
    }

    private static bool HasMark(string text) =>
        text.Contains(Prediction.Right, StringComparison.Ordinal)
            || text.Contains(Prediction.Wrong, StringComparison.Ordinal);

    [GeneratedRegex(@"<details>|(^|\n)([-*]|\d\.) [^\n]*\s*\z")]
    private static partial Regex ListOrFold();

    [GeneratedRegex(@"`|\*\w|\]\(")]
    private static partial Regex Markdown();

    [GeneratedRegex(
        @"(?i)\b((first|second|third|fourth|last|previous|next) (choice|option)|(choice|option) ([1-5]|above|below)"
        + @"|(all|none|both|neither) of (the above|these)|the (former|latter))\b")]
    private static partial Regex Place();
}
