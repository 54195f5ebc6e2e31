using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>A cell that asks questions, with all that it needs outside its lecture.</summary>
/// <param name="Section">The heading above it; null when there is none.</param>
/// <param name="Context">The blocks that a reader needs before the question.</param>
/// <param name="Question">A prediction, or a code cell whose output holds questions.</param>
/// <param name="Run">The blocks that show a prediction's answer.</param>
public sealed record PracticeCell(
    Heading? Section, IReadOnlyList<PageBlock> Context, PageBlock Question, IReadOnlyList<PageBlock> Run)
{
    /// <summary>Picks the cells with questions from a lecture's visible cells.</summary>
    internal static IReadOnlyList<PracticeCell> FindAll(List<ShownCell> cells)
    {
        var practiceCells = new List<PracticeCell>();
        foreach (var (index, cell) in cells.Index())
        {
            if (!LectureTasks.FindQuestions(cell).Any()) continue;

            var context = FindContext(cell, cells[..index]);
            var run = cell.Block is PredictionBlock ? FindAnswerCells(cells[(index + 1)..]) : [];
            practiceCells.Add(
                new PracticeCell(cell.Section, ToReadOnlyBlocks(context), cell.Block, ToReadOnlyBlocks(run)));
        }

        return practiceCells;
    }

    /// <summary>The tagged cells since the previous prediction, or else the cell above.</summary>
    private static IEnumerable<ShownCell> FindContext(ShownCell question, List<ShownCell> cellsAbove)
    {
        var previousPrediction = cellsAbove.FindLastIndex(cell => cell.Block is PredictionBlock);
        var candidates = cellsAbove[(previousPrediction + 1)..];
        var taggedCells = candidates.FindAll(cell => cell.Cell.HasTag(CellTag.Context));
        var hasExplicitContext = taggedCells.Count > 0 || question.Cell.HasTag(CellTag.Context);
        return hasExplicitContext ? taggedCells : candidates.TakeLast(1);
    }

    /// <summary>The next code cells, perhaps after one text that introduces them.</summary>
    private static IEnumerable<ShownCell> FindAnswerCells(List<ShownCell> cellsBelow)
    {
        var hasIntroduction = cellsBelow.FirstOrDefault()?.Block is TextBlock { Level: null, Kind: null };
        var textCount = hasIntroduction ? 1 : 0;
        var code = cellsBelow.Skip(textCount).TakeWhile(cell => cell.Block is CodeCellBlock { IsUntried: false });
        return code.Any() ? cellsBelow.Take(textCount).Concat(code) : [];
    }

    private static PageBlock[] ToReadOnlyBlocks(IEnumerable<ShownCell> cells) =>
    [
        .. cells.Select(cell => cell.Block switch
        {
            CodeCellBlock code =>
                code with { CanRun = false, IsInputFolded = code.IsInputFolded || code.IsIllustration },
            var other => other,
        }),
    ];
}

/// <summary>A cell that a lecture's page shows.</summary>
/// <param name="Cell">The cell.</param>
/// <param name="Block">Its block; of a text with headings, the last one.</param>
/// <param name="Section">The heading of that block's section; null when there is none.</param>
/// <param name="IsMain">Whether it is on the main path, and not folded.</param>
internal sealed record ShownCell(Cell Cell, PageBlock Block, Heading? Section, bool IsMain);
