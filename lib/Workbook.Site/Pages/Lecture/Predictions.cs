using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Reads the predictions of one page, and covers what would give their answers away.
/// </summary>
internal sealed class Predictions(PageIds ids, MarkdownText markdown)
{
    /// <summary>The heading level of a lecture's sections.</summary>
    private const int SectionLevel = 2;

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
            CoverId = ids.Allocate("after-" + cell.Id),
        };
    }

    /// <summary>
    /// Covers the blocks that would give away the answer to a prediction. A cover ends at the next
    /// heading of the same or a higher level, or at the next prediction. If that prediction has its
    /// own heading, the heading and the introduction stay visible.
    /// </summary>
    public static IReadOnlyList<PageBlock> CoverAnswers(IReadOnlyList<PageBlock> blocks)
    {
        blocks = [.. blocks.Select(CoverInsideFold)];
        var result = new List<PageBlock>();
        var level = SectionLevel;
        var next = 0;
        while (next < blocks.Count)
        {
            var block = blocks[next];
            next++;
            level = LevelOf(block) ?? level;
            result.Add(block);
            if (block is not PredictionBlock prediction) continue;

            var end = FindCoverEnd(blocks, next, level);
            if (end == next) continue;

            result[^1] = prediction with { HasCover = true };
            result.Add(new CoverBlock(prediction.CoverId, prediction.Cell, [.. blocks.Take(next..end)]));
            next = end;
        }

        return result;
    }

    private static PageBlock CoverInsideFold(PageBlock block) => block switch
    {
        FoldBlock fold => fold with { Blocks = CoverAnswers(fold.Blocks) },
        DeeperBlock section => section with { Blocks = CoverAnswers(section.Blocks) },
        _ => block,
    };

    private static int FindCoverEnd(IReadOnlyList<PageBlock> blocks, int start, int level)
    {
        int? lastHeadingIndex = null;
        for (var index = start; index < blocks.Count; index++)
        {
            if (LevelOf(blocks[index]) <= level) return index;
            if (LevelOf(blocks[index]) is not null) lastHeadingIndex = index;
            if (blocks[index] is PredictionBlock) return lastHeadingIndex ?? index;
        }

        return blocks.Count;
    }

    /// <summary>
    /// The level of the heading that a block begins with; null without one. A page's title counts
    /// as a section's heading, so a cover below the title ends at the next section.
    /// </summary>
    private static int? LevelOf(PageBlock block) => block switch
    {
        TextBlock { Level: { } level } => Math.Max(SectionLevel, level),
        DeeperBlock => SectionLevel,
        _ => null,
    };
}
