using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Tests.Conventions;

/// <summary>The shape of a lecture: a main path, and then sections that its page folds.</summary>
internal static partial class LectureRules
{
    private static readonly string[] Practice = ["## Exercises", MainPath.TestHeading];

    /// <summary>One sentence for each rule that a lecture breaks.</summary>
    public static IEnumerable<string> Broken(Notebook lecture)
    {
        var rest = lecture.Cells.SkipWhile(cell => !MainPath.HasLastHeading(cell)).ToList();
        if (rest.Count == 0) return [$"{lecture.Name} has no section “{MainPath.LastHeading}” to end its main path."];
        var unmarked =
            from cell in rest.Skip(1)
            where lecture.Name != "00-start"
            let paragraphs = cell.Source.TrimEnd().Split("\n\n")
            where paragraphs[0].StartsWith("## ", StringComparison.Ordinal) && !Practice.Contains(paragraphs[0])
            where !MainPath.Marks.Any(mark => paragraphs.ElementAtOrDefault(1) == $"*{mark}.*")
            select $"{lecture.Name}: begin “{paragraphs[0]}” with *{string.Join(".* or *", MainPath.Marks)}.*";
        return unmarked.Concat(
            from cell in rest
            where cell.Kind == CellKind.Markdown
            from heading in SectionHeading().Matches(cell.Source)
            where heading.Index > 0
            select $"Cell {cell.Id} has “{heading.Value}” below its first line: begin a new cell there.");
    }

    /// <summary>A sentence if a lecture's main path does not end with its questions.</summary>
    public static IEnumerable<string> Untested(Notebook lecture)
    {
        var test = MainPath.Of(lecture.Cells).SkipWhile(cell => !MainPath.BeginsTest(cell)).ToList();
        var proposals = lecture.Cells.Where(cell => cell.Source.Contains("Proposals.For(", StringComparison.Ordinal));
        var lacksExercise = lecture.Name != "00-start" && !test.Any(cell => cell.HasTag(CellTag.Exercise));
        if (lacksExercise || proposals.Except(test).Any())
            yield return $"{lecture.Name}: put its proposals and one exercise under “{MainPath.TestHeading}”.";
    }

    [GeneratedRegex("^## .*", RegexOptions.Multiline)]
    private static partial Regex SectionHeading();
}
