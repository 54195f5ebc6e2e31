using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Standalone;

/// <summary>
/// A notebook and its run without the code and the outputs that the author has removed. A site
/// keeps such code for Run. A file's layout begins here, so it never sees that code.
/// </summary>
/// <param name="Notebook">The cells. Removed code is replaced by a comment.</param>
/// <param name="Run">Their results.</param>
/// <param name="HiddenSetup">The removed <c>#r</c> and <c>using</c> lines, for the colors.</param>
internal sealed record ShownCells(Notebook Notebook, NotebookRun Run, string HiddenSetup)
{
    /// <summary>A reader sees this only in a cell that has failed.</summary>
    private const string StandIn = "// The author has removed this code.";

    private const string HiddenReason = "The details are left out, because they may quote removed code.";

    public static ShownCells Of(Notebook notebook, NotebookRun run)
    {
        var cellsById = notebook.Cells.ToLookup(cell => cell.Id);
        var removedPlaces = run.Cells.Index()
            .Where(result => cellsById[result.Item.CellId].Any(HasRemovedCode))
            .Select(result => $"cell {result.Index + 1}, line ")
            .ToList();
        var cells = notebook.Cells.Select(cell => HasRemovedCode(cell) ? cell with { Source = StandIn } : cell);
        var setup = notebook.Cells.Where(HasRemovedCode)
            .SelectMany(cell => cell.Source.Split('\n').Take(SetupLines.Count(cell.Source)))
            .Where(line => line.StartsWith('#') || line.StartsWith("using ", StringComparison.Ordinal))
            .OrderBy(line => !line.StartsWith('#'));
        return new(
            notebook with { Cells = [.. cells] },
            run with { Cells = [.. run.Cells.Select(Filter)] },
            string.Join('\n', setup));

        CellRun Filter(CellRun result)
        {
            var isCodeRemoved = cellsById[result.CellId].Any(HasRemovedCode);
            var isOutputRemoved = cellsById[result.CellId].Any(HasRemovedOutput);
            return result with
            {
                Reason = isCodeRemoved && result.Reason is not null ? HiddenReason : result.Reason,
                Outputs = FilterOutputs(result.Outputs),
                WithoutKeyLine = result.WithoutKeyLine is { } outputs ? FilterOutputs(outputs) : null,
            };

            List<CellOutput> FilterOutputs(IEnumerable<CellOutput> outputs) =>
                [.. outputs.Where(IsShown).Select(output => output is ErrorOutput error ? Trim(error) : output)];

            bool IsShown(CellOutput output) =>
                !isOutputRemoved || (output is ErrorOutput && result.Outcome == CellOutcome.Failed);

            ErrorOutput Trim(ErrorOutput error) => isCodeRemoved
                ? new(error.Name, HiddenReason, Trace: "")
                : error with { Trace = string.Join('\n', error.Trace.Split('\n').Where(IsOutsideRemovedCode)) };
        }

        bool IsOutsideRemovedCode(string frame) => !removedPlaces.Exists(frame.Contains);
    }

    private static bool HasRemovedCode(Cell cell) =>
        cell.IsFilledCode && cell.HasTag(CellTag.RemoveCell, CellTag.RemoveInput);

    private static bool HasRemovedOutput(Cell cell) => cell.HasTag(CellTag.RemoveCell, CellTag.RemoveOutput);
}
