using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>Reads the predictions of one page.</summary>
internal sealed class Predictions(PageIds ids, MarkdownText markdown)
{
    private readonly ChoiceOrder _order = new();

    /// <summary>The block of a prediction.</summary>
    public PredictionBlock Read(Cell cell)
    {
        var prediction = Prediction.Of(_order.ShuffleChoices(cell));
        var choices = prediction.Choices.OrderBy(choice => choice.Number).ToList();
        var id = ids.Allocate("cell-" + cell.Id);
        var questionHtml = markdown.ToHtml(prediction.Question, linksTerms: false);
        var choicesHtml = choices.ConvertAll(choice => markdown.ToPhrase(choice.Markdown, isSearched: true));

        return new PredictionBlock(id, cell.Id, questionHtml, choicesHtml, prediction.Answer?.Number)
        {
            Reasons = choices.Any(choice => choice.Reason.Length > 0)
                ? [.. choices.Select(choice => markdown.ToPhrase(choice.Reason, isSearched: false))]
                : [],
            Order = [.. prediction.Choices.Select(choice => choice.Number)],
            Version = $"{prediction.Answer?.Number} of {choices.Count}, {HashWords(prediction.Question, choices)}",
        };
    }

    /// <summary>Readers have stored this hash, so another one would ask them all again.</summary>
    private static string HashWords(string question, List<Choice> choices)
    {
        // The layout may have a stand-in for a picture's bytes.
        var texts = choices.Select(choice => choice.Html).Prepend(question).Select(GitHubMarkdown.RemovePictureBytes);
        return TextHash.Of(string.Join('\n', texts.Select(text => string.Concat(text.Split()))))[..12];
    }
}
