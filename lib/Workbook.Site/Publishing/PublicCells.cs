using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// A page's cells without their private parts. The run, the page, the search and the download all
/// begin here, so none of them can show what this has taken out. Removed code must still run, so it
/// is only marked here, and <see cref="ShownCells"/> takes it out.
/// </summary>
/// <param name="Cells">
/// The cells. A private one is empty, so that the others keep the numbers that the author sees.
/// </param>
/// <param name="WithheldSolutions">The number of cells that are empty because they are solutions.</param>
internal sealed record PublicCells(IReadOnlyList<Cell> Cells, int WithheldSolutions)
{
    /// <param name="cells">The cells as the author wrote them.</param>
    /// <param name="file">Their file.</param>
    /// <param name="course">The course of the page.</param>
    /// <exception cref="NotebookException">
    /// The file is a draft, or has a private part whose end is unknown.
    /// </exception>
    public static PublicCells Of(IReadOnlyList<Cell> cells, string file, Course course)
    {
        var path = course.PublicPathOf(file);
        var written = new Notebook(file, cells);
        var firstText = cells.FirstOrDefault(HasText);
        var publicCells = cells.Select(ToPublicCell).ToList();
        if (course.Policy.RunsCells) MarkDependentCells(publicCells);
        return new(publicCells, cells.Count(IsWithheld));

        bool IsWithheld(Cell cell) => cell.IsSolution && !course.Policy.Publishes(path, cell);

        int? FindHidingSetting(Cell cell) => cells.Any(HidingOptions.IsOrHoldsCode)
            ? HidingOptions.FindInSettings(cell.Source[..(FindFrontMatter([cell])?.Length ?? 0)])
            : null;

        Cell ToPublicCell(Cell cell)
        {
            // Even a removed cell can say that the page is a draft, or that its code is private.
            var isFirstText = ReferenceEquals(cell, firstText);
            if (isFirstText && FindHidingSetting(cell) is { } settingLine)
                throw CreateError(cell, settingLine, DescribeHidingOption(file));
            var shown = isFirstText ? WithoutFrontMatter(cell, course.LabelOf(file)) : cell;
            if (IsWithheld(cell) || IsRemoved(cell))
                return new Cell(cell.Id, cell.Kind, Source: "", Tags: []) { IsWithheld = true };

            if (shown.Kind != CellKind.Code || shown.Language == "html")
            {
                var hiddenText = new HiddenText(shown.Source);
                if (hiddenText.FindEndlessPart() is { } line)
                    throw CreateError(cell, line, "a hidden block that has no end; close it on a line of its own");
                shown = shown with { Source = hiddenText.Remove() };
            }

            if (HidingOptions.FindInCode(shown) is { } optionLine)
                throw CreateError(cell, optionLine, DescribeHidingOption(file));
            if (cell.IsFilledCode && cell.HasTag(CellTag.RemoveCell, CellTag.RemoveInput))
                shown = shown with { IsPrivateCode = !course.Policy.KeepsForRun(cell) };

            if (SolutionMarks.FindHiddenTests(shown.Source) is { } testLine)
                throw CreateError(cell, testLine, "hidden tests; publish the students' version of the assignment");
            if (course.Policy.Solutions == true || cell.IsSolution) return shown;

            var solutionLine = cell.IsGradedAnswer ? 1 : SolutionMarks.FindLine(shown.Source);
            if (solutionLine is null) return shown;

            var solutionMark = DibFile.IsDib(file) ? $"the first line “{CellTag.SolutionLine}”" : "the tag “solution”";
            var place = NotebookFile.IsMarkdown(file) ? "a file of its own" : $"a cell with {solutionMark}";
            throw CreateError(
                cell, solutionLine.Value, $"a solution; move that into {place}, or {course.Policy.SolutionsAdvice}");
        }

        NotebookException CreateError(Cell cell, int line, string problem) =>
            new($"{course.LabelOf(file)}, {TextPlace.Describe(written, cell, line - 1)} would publish {problem}.");
    }

    /// <summary>The settings in the first cell with any text; null if it has none.</summary>
    public static FrontMatter? FindFrontMatter(IEnumerable<Cell> cells) =>
        cells.FirstOrDefault(HasText) is { Kind: not CellKind.Code } cell ? FrontMatter.Read(cell.Source) : null;

    private static bool HasText(Cell cell) => !string.IsNullOrWhiteSpace(cell.Source);

    private static string DescribeHidingOption(string file) => NotebookFile.IsMarkdown(file)
        ? "code that another tool would hide; delete the option and that code"
        : "code or output that another tool would hide; replace the option with "
            + CellTag.Describe(file, CellTag.RemoveCell, CellTag.RemoveInput, CellTag.RemoveOutput);

    private static void MarkDependentCells(List<Cell> cells)
    {
        var privateCells = Enumerable.Range(0, cells.Count).Where(number => cells[number].IsPrivateCode).ToList();
        if (privateCells.Count == 0) return;

        var plan = new CellPlan(cells.Select(cell => Runs(cell) ? cell.Submission : ""));
        foreach (var number in plan.ListDependentCells(privateCells).Where(number => Runs(cells[number])))
            cells[number] = cells[number] with { NeedsPrivateCode = true };

        static bool Runs(Cell cell) => cell is { IsFilledCode: true, WhyNotRun: null };
    }

    private static bool IsRemoved(Cell cell) =>
        cell.IsSpeakerNote || (cell.Kind != CellKind.Code && cell.HasTag(CellTag.RemoveCell, CellTag.RemoveInput));

    /// <summary>Replaces a page's settings by their title.</summary>
    private static Cell WithoutFrontMatter(Cell cell, string label)
    {
        if (FindFrontMatter([cell]) is not { } frontMatter) return cell;
        if (frontMatter.Draft == DraftState.Draft)
            throw new NotebookException($"{label} is a draft; remove “draft: true”, or leave the page out.");
        if (frontMatter.Draft == DraftState.Unclear)
            throw new NotebookException($"{label} {FrontMatter.UnclearDraft}.");

        // Blank lines take the settings' place, so that warnings name the right lines.
        var lineCount = cell.Source.AsSpan(0, frontMatter.Length).Count('\n');
        var rest = new string('\n', lineCount) + cell.Source[frontMatter.Length..];
        var title = frontMatter.Title.ReplaceLineEndings(" ").Trim();
        var needsHeading = title.Length > 0 && !rest.TrimStart().StartsWith($"# {title}", StringComparison.Ordinal);
        return cell with { Kind = CellKind.Markdown, Source = needsHeading ? $"# {title}{rest}" : rest };
    }
}
