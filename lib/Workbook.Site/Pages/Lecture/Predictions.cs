using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// Reads the predictions of one page, and covers what would give their answers away.
/// </summary>
internal sealed class Predictions(PageIds ids, MarkdownText markdown)
{
    private readonly ChoiceOrder _order = new();

    /// <summary>The block of a prediction.</summary>
    public PredictionBlock Read(Cell cell)
    {
        var prediction = Prediction.Of(_order.Shuffled(cell));
        var choices = prediction.Choices.OrderBy(choice => choice.Number).ToList();
        return new PredictionBlock(
            ids.Take("cell-" + cell.Id), cell.Id, markdown.ToHtml(prediction.Question, linksTerms: false),
            [.. choices.Select(choice => markdown.ToPhrase(choice.Markdown, isSearched: true))],
            prediction.Answer?.Number)
        {
            Reasons = choices.Any(choice => choice.Reason.Length > 0)
                ? [.. choices.Select(choice => markdown.ToPhrase(choice.Reason, isSearched: false))]
                : [],
            Order = [.. prediction.Choices.Select(choice => choice.Number)],
            CoverId = ids.Take("after-" + cell.Id),
        };
    }

    /// <summary>
    /// Covers the blocks that would give away the answer to a prediction. A cover ends at the next
    /// heading of the same or a higher level, or at the next prediction. If that prediction has its
    /// own heading, the heading and the introduction stay visible.
    /// </summary>
    public static IReadOnlyList<PageBlock> Cover(IReadOnlyList<PageBlock> blocks)
    {
        blocks = [.. blocks.Select(block => block switch
        {
            FoldBlock fold => fold with { Blocks = Cover(fold.Blocks) },
            DeeperBlock section => section with { Blocks = Cover(section.Blocks) },
            _ => block,
        })];
        var all = new List<PageBlock>();
        int? level = null;
        for (var at = 0; at < blocks.Count; at++)
        {
            level = LevelOf(blocks[at]) ?? level;
            all.Add(blocks[at]);
            if (blocks[at] is not PredictionBlock prediction
                || End(blocks, at + 1, level ?? 2) is var end && end == at + 1)
            {
                continue;
            }

            all[^1] = prediction with { Covers = true };
            all.Add(new CoverBlock(prediction.CoverId, prediction.Cell, [.. blocks.Take(end).Skip(at + 1)]));
            at = end - 1;
        }

        return all;
    }

    private static int End(IReadOnlyList<PageBlock> blocks, int from, int level)
    {
        int? heading = null;
        for (var at = from; at < blocks.Count; at++)
        {
            if (LevelOf(blocks[at]) <= level) return at;
            if (LevelOf(blocks[at]) is not null) heading = at;
            if (blocks[at] is PredictionBlock) return heading ?? at;
        }

        return blocks.Count;
    }

    /// <summary>
    /// The level of the heading that a block begins with. A page's title is above its sections, and
    /// ends none of them.
    /// </summary>
    private static int? LevelOf(PageBlock block) => block switch
    {
        TextBlock { Level: { } level } => Math.Max(2, level),
        DeeperBlock => 2,
        _ => null,
    };
}
