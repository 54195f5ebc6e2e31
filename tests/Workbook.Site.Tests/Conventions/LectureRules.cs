using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Tests.Notebooks;

namespace Workbook.Site.Tests.Conventions;

/// <summary>The shape of a lecture: a main path, and then the extras that its page folds.</summary>
internal static class LectureRules
{
    private const string SummaryTitle = "What you now know";
    private const string TestTitle = "Test yourself";

    private static readonly string[] Ending = [SummaryTitle, TestTitle, MainPath.ExtrasTitle];

    /// <summary>One sentence for each rule that a lecture breaks.</summary>
    public static IEnumerable<string> Broken(Notebook lecture) =>
        CheckSections(lecture).Concat(CheckCells(lecture)).Select(advice => $"{lecture.Name}: {advice}");

    /// <summary>A sentence if a lecture's main path does not end with its questions.</summary>
    public static IEnumerable<string> Untested(Notebook lecture)
    {
        var test = MainPath.Of(lecture.Cells)
            .SkipWhile(cell => !MainPath.ListHeadings(cell).Contains((MainPath.SectionLevel, TestTitle)))
            .ToList();
        var proposals = lecture.Cells.Where(cell => cell.Source.Contains("Proposals.For(", StringComparison.Ordinal));
        var lacksExercise = lecture.Name != "00-start" && !test.Any(cell => cell.HasTag(CellTag.Exercise));
        if (lacksExercise || proposals.Except(test).Any())
            yield return $"{lecture.Name}: put its proposals and one exercise under “{TestTitle}”.";
    }

    private static IEnumerable<string> CheckSections(Notebook lecture)
    {
        var ending = lecture.Cells.SelectMany(MainPath.ListHeadings)
            .Where(heading => heading.Level == MainPath.SectionLevel)
            .Select(heading => heading.Text)
            .SkipWhile(title => !Ending.Contains(title))
            .ToList();
        if (!ending.Contains(SummaryTitle) || !ending.SequenceEqual(Ending.Intersect(ending)))
            yield return $"end with the sections {string.Join(", ", Ending)}.";

        foreach (var cell in lecture.Cells.Except(MainPath.Of(lecture.Cells)))
        {
            var laterHeadings = MainPath.ListHeadings(cell).Skip(cell.Source.StartsWith('#') ? 1 : 0);
            foreach (var (_, title) in laterHeadings.Where(heading => heading.Level <= MainPath.FoldLevel))
                yield return $"begin a new cell at “{title}”.";
        }
    }

    private static IEnumerable<string> CheckCells(Notebook lecture)
    {
        var opening = lecture.Cells.TakeWhile(cell => !cell.Source.Contains("The problem", StringComparison.Ordinal));
        if (lecture.Name != "00-start" && opening.Any(cell => cell is { Kind: CellKind.Code, IsCodeFolded: false }))
            yield return "state “The problem” before any visible code.";

        foreach (var (above, cell) in lecture.Cells.Zip(lecture.Cells.Skip(1)))
        {
            if (cell.Id == BuildIt.CheckId && (above.Id != BuildIt.ProtocolId || !cell.HasTag(CellTag.HideInput)))
                yield return "put the check right below its protocol, with the tag hide-input.";
            if (cell.Kind == CellKind.Markdown && cell.HasTag(CellTag.HideCell))
                yield return $"show the text of cell {cell.Id}.";
        }
    }
}
