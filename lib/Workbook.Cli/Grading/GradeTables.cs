namespace Workbook.Cli.Grading;

/// <summary>Writes the results as CSV: all of them, and the points for a course system.</summary>
internal sealed class GradeTables(GradeSettings settings, Points points, IReadOnlyList<StudentResult> results)
{
    /// <summary>The course system that <c>upload.csv</c> is for; null when there is none.</summary>
    internal CourseSystem? UploadTarget => results.Select(result => (CourseSystem?)result.Student.System)
        .FirstOrDefault(system => system is CourseSystem.Canvas or CourseSystem.Moodle or CourseSystem.Blackboard);

    internal IEnumerable<(string Name, string Text)> FormatFiles()
    {
        // Excel reads a file as UTF-8 only when it starts with a byte order mark.
        yield return ("grades.csv", "\uFEFF" + FormatCsv(BuildGradeRows()));
        if (UploadTarget is not null) yield return ("upload.csv", FormatCsv(BuildUploadRows()));
    }

    private IEnumerable<string[]> BuildGradeRows()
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
            string[] totals = [Points.Format(points.SumEarned(work)), Points.Format(points.SumPossible())];
            var pointsPerPart = parts.Select(part => Points.Format(points.SumEarned(work, part)));
            var passesPerTest = settings.ListTests().Select(test => $"{work.ResultOf(test)?.Passed}");
            string[] remarks = [work.Rule?.Name ?? "", work.Problem ?? "", string.Join(' ', work.Notes)];
            yield return [.. identity, .. totals, .. pointsPerPart, $"{settings.Seeds}", .. passesPerTest, .. remarks];
        }
    }

    private IEnumerable<string[]> BuildUploadRows()
    {
        var rows = results.Where(result => result.Student.System == UploadTarget).Select(BuildUploadRow);
        return BuildUploadHeader().Concat(rows);
    }

    private string[][] BuildUploadHeader()
    {
        var title = $"Lab {settings.Lab}";
        return UploadTarget switch
        {
            CourseSystem.Canvas =>
            [
                ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", title],
                ["Points Possible", "", "", "", "", Points.Format(points.SumPossible())],
            ],
            CourseSystem.Moodle => [["Identifier", "Full name", "Grade", "Last modified (grade)"]],
            _ => [["Username", title]],
        };
    }

    /// <summary>
    /// One student's row. The course system identifies the student by the number that it put into
    /// the names of the downloaded files.
    /// </summary>
    private string[] BuildUploadRow(StudentResult result)
    {
        var student = result.Student;
        var grade = Points.Format(points.SumEarned(result.Work));
        return student.System switch
        {
            CourseSystem.Canvas => [student.Name, student.Number, "", "", "", grade],
            CourseSystem.Moodle => [$"Participant {student.Number}", student.Name, grade, ""],
            _ => [student.Number, grade],
        };
    }

    private static string FormatCsv(IEnumerable<string[]> rows) =>
        string.Concat(rows.Select(row => string.Join(',', row.Select(EscapeField)) + "\r\n"));

    /// <summary>
    /// A spreadsheet computes a field that starts with =, +, - or @, so an apostrophe goes in
    /// front. In many countries it also splits fields at semicolons, so the same holds after those.
    /// </summary>
    private static string EscapeField(string text)
    {
        var pieces = SubmissionProcess.ToSafeLine(text).Split(';')
            .Select(piece => IsFormula(piece) ? $"'{piece}" : piece);
        var field = string.Join(';', pieces);

        const string Quote = "\"";
        var needsQuotes = field.AsSpan().ContainsAny(',', ';', '"');
        return needsQuotes ? Quote + field.Replace(Quote, Quote + Quote) + Quote : field;
    }

    private static bool IsFormula(string text)
    {
        var firstCharacter = text.TrimStart().TrimStart('"').FirstOrDefault();
        return firstCharacter is '=' or '+' or '-' or '@';
    }
}
