using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// The text of a prediction: a question, and then one <c>details</c> element per choice. Any viewer
/// of notebooks can open such a choice, and shows whether it is right and why.
/// </summary>
/// <param name="Question">The Markdown above the choices.</param>
/// <param name="Choices">Two to five choices, as the cell orders them; or none.</param>
internal sealed partial record Prediction(string Question, IReadOnlyList<Choice> Choices)
{
    /// <summary>The words that open the reason of the right choice.</summary>
    internal const string Right = "**✓ Right.**";

    /// <summary>The words that open the reason of a wrong choice.</summary>
    internal const string Wrong = "**✗ Wrong.**";

    /// <summary>The right choice; null when there is no single one.</summary>
    internal Choice? Answer => Choices.Where(choice => choice.IsRight).ToList() is [var only] ? only : null;

    /// <summary>Whether a cell asks its reader for a prediction.</summary>
    internal static bool IsPrediction(Cell cell) =>
        cell.Kind == CellKind.Markdown && cell.Tags.Contains(CellTag.Prediction);

    internal static Prediction Of(Cell cell)
    {
        // The choices are the folds that follow each other at the very end of the cell.
        var folds = new List<Match>();
        var end = cell.Source.Length;
        foreach (var fold in FoldPattern().Matches(cell.Source).Reverse())
        {
            if (fold.Index + fold.Length < end) break;
            folds.Insert(0, fold);
            end = fold.Index;
        }

        if (folds.Count is < 2 or > 5) return new(cell.Source, []);
        var defaultNumbers = Enumerable.Range(1, folds.Count).ToList();
        IReadOnlyList<int> numbers = defaultNumbers;
        if (cell.ChoiceNumbers is { } savedNumbers && savedNumbers.Order().SequenceEqual(defaultNumbers))
            numbers = savedNumbers;

        var question = cell.Source[..end].TrimEnd();
        return new(question, [.. folds.Zip(numbers, ToChoice)]);
    }

    private static Choice ToChoice(Match fold, int number) =>
        new(number, fold.Groups["text"].Value, fold.Groups["body"].Value.Trim());

    /// <summary>The cell with this question and these choices.</summary>
    internal Cell WriteInto(Cell cell) => cell with
    {
        Source = string.Join("\n\n", Choices.Select(choice => choice.FoldHtml).Prepend(Question)).TrimStart(),
        ChoiceNumbers = [.. Choices.Select(choice => choice.Number)],
    };

    [GeneratedRegex(@"(?s)<details>\s*<summary>(?<text>[^\n]*?)</summary>(?<body>.*?)</details>\s*")]
    private static partial Regex FoldPattern();
}

/// <summary>One choice of a prediction.</summary>
/// <param name="Number">The number under which a reader's progress saves this pick, from 1.</param>
/// <param name="Html">Its words. Viewers read no Markdown in a <c>summary</c>.</param>
/// <param name="Body">The Markdown in its fold: right or wrong, and the reason.</param>
internal sealed partial record Choice(int Number, string Html, string Body)
{
    internal bool IsRight => Body.StartsWith(Prediction.Right, StringComparison.Ordinal);

    internal bool IsWrong => Body.StartsWith(Prediction.Wrong, StringComparison.Ordinal);

    internal string Reason
    {
        get
        {
            if (IsRight) return Body[Prediction.Right.Length..].Trim();
            if (IsWrong) return Body[Prediction.Wrong.Length..].Trim();
            return Body.Trim();
        }
    }

    /// <summary>Its words, with code between backticks.</summary>
    internal string Markdown => CodePattern().Replace(Html, code => $"`{WebUtility.HtmlDecode(code.Groups[1].Value)}`");

    internal string PlainText => WebUtility.HtmlDecode(TagPattern().Replace(Html, ""));

    internal string FoldHtml => $"<details><summary>{Html}</summary>\n\n{Body}\n\n</details>";

    [GeneratedRegex("<code>(.*?)</code>")]
    private static partial Regex CodePattern();

    [GeneratedRegex(@"</?\w+>")]
    private static partial Regex TagPattern();
}
