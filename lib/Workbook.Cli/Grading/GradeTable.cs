using Workbook.Data;

namespace Workbook.Cli.Grading;

/// <summary>Writes <c>grades.csv</c>, which has all results.</summary>
internal static class GradeTable
{
    internal static string Format(GradeSettings settings, Points points, IEnumerable<StudentResult> results)
    {
        var rows = BuildRows(settings, points, results).Select(row => row.Select(SubmissionProcess.ToSafeLine));
        return CsvText.ByteOrderMark + CsvText.Format(rows);
    }

    private static IEnumerable<string[]> BuildRows(
        GradeSettings settings, Points points, IEnumerable<StudentResult> results)
    {
        var parts = settings.ListTests().GroupBy(test => test.Part).ToList();
        yield return
        [
            "student", "number", "late", "points", "possible points", .. parts.Select(part => $"points in {part.Key}"),
            "seeds", .. settings.ListTests().Select(test => test.Name), "likely missing rule", "problem", "notes",
        ];
        foreach (var (student, work) in results)
        {
            string[] identity = [student.Name, student.Number, student.IsLate ? "yes" : ""];
            string[] totals = [points.FormatEarned(work), Points.Format(points.SumPossible())];
            var pointsPerPart = parts.Select(part => points.FormatEarned(work, part));
            var passesPerTest = settings.ListTests().Select(test => $"{work.ResultOf(test)?.Passed}");
            string[] remarks = [work.Rule?.Name ?? "", work.Problem ?? "", string.Join(' ', work.Notes)];
            yield return [.. identity, .. totals, .. pointsPerPart, $"{settings.Seeds}", .. passesPerTest, .. remarks];
        }
    }
}
