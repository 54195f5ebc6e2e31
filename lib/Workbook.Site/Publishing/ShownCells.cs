using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// A notebook and its run without the code and the outputs that the author has removed. Pages
/// and downloads are made from this, so they never see that code.
/// </summary>
/// <param name="Notebook">The cells. Removed code is replaced by a comment.</param>
/// <param name="Run">Their results.</param>
/// <param name="HiddenSetup">The removed <c>#r</c> and <c>using</c> lines, for the colors.</param>
internal sealed record ShownCells(Notebook Notebook, NotebookRun Run, string HiddenSetup)
{
    private const string HiddenReason = "The details are left out, because they may quote removed code.";

    public static ShownCells Of(Notebook notebook, NotebookRun run)
    {
        var cellsById = notebook.Cells.ToLookup(cell => cell.Id);
        var removedPlaces = run.Cells.Index()
            .Where(result => cellsById[result.Item.CellId].Any(cell => cell.IsPrivateCode))
            .Select(result => $"cell {result.Index + 1}, line ")
            .ToList();
        var setup = notebook.Cells.Where(cell => cell.IsPrivateCode)
            .SelectMany(cell => cell.Source.Split('\n').Take(SetupLines.Count(cell.Source)))
            .Where(line => line.StartsWith('#') || line.StartsWith("using ", StringComparison.Ordinal))
            .OrderBy(line => !line.StartsWith('#'));
        return new(
            RemoveCode(notebook),
            run with { Cells = [.. run.Cells.Select(Filter)] },
            string.Join('\n', setup));

        CellRun Filter(CellRun result)
        {
            var isCodeRemoved = cellsById[result.CellId].Any(cell => cell.IsPrivateCode);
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

    /// <summary>The notebook with a comment in place of each cell's private code.</summary>
    public static Notebook RemoveCode(Notebook notebook)
    {
        return notebook with { Cells = [.. notebook.Cells.Select(cell => cell.IsPrivateCode ? Replace(cell) : cell)] };

        Cell Replace(Cell cell)
        {
            // A site has the library, which plays its stages, only if a notebook names it.
            var namesLibrary = new NamedFiles(notebook with { Cells = [cell] }).Libraries.Any(LibraryFiles.IsWorkbook);
            var reference = namesLibrary ? $"\n#r \"{LibraryPackages.LibraryFile}\"" : "";
            return cell.WithoutTag(CellTag.Protocol) with { Source = CellPlan.RemovedCode + reference };
        }
    }

    private static bool HasRemovedOutput(Cell cell) => cell.HasTag(CellTag.RemoveCell, CellTag.RemoveOutput);
}
