using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>Lets a render run each check a second time, without its protocol's key line.</summary>
internal static class KeyLineRuns
{
    /// <summary>
    /// Inserts a copy of each protocol and its check, without the key line. The copies run just
    /// before the originals, so they see the same names, and the originals then hide the copies'
    /// classes from all later cells.
    /// </summary>
    public static Notebook AddCopies(Notebook notebook)
    {
        var cells = notebook.Cells.ToList();
        foreach (var section in ProtocolSection.FindAll(notebook))
            cells.InsertRange(cells.IndexOf(section.Protocol), section.CopyWithoutKeyLine());
        return notebook with { Cells = cells };
    }

    /// <summary>Moves the result of each copy into that of its original.</summary>
    public static NotebookRun MergeCopies(Notebook withCopies, NotebookRun run)
    {
        var copies = from cell in withCopies.Cells
                     where cell.CopyOf is not null
                     join result in run.Cells on cell.Id equals result.CellId
                     select (OriginalId: cell.CopyOf!, Result: result);
        var copiesByOriginalId = copies.ToDictionary(copy => copy.OriginalId, copy => copy.Result);
        var originals = run.Cells.Where(cell => !copiesByOriginalId.ContainsValue(cell));
        return run with { Cells = [.. originals.Select(MergeCopy)] };

        CellRun MergeCopy(CellRun original)
        {
            if (original.Outcome == CellOutcome.Failed) return original;
            if (!copiesByOriginalId.TryGetValue(original.CellId, out var copy)) return original;
            return copy.Outcome == CellOutcome.Failed
                ? original with { Outcome = copy.Outcome, Reason = $"It fails without the key line. {copy.Reason}" }
                : original with { WithoutKeyLine = copy.Outputs };
        }
    }
}
