using System.Text;

namespace Workbook.Cli.Grading;

/// <summary>Writes the results as CSV: all of them, and the points for a course system.</summary>
internal sealed class GradeTables(GradeSettings settings, Points points, IReadOnlyList<StudentResult> results)
{
    /// <summary>The course system that <c>upload.csv</c> is for; null when there is none.</summary>
    internal CourseSystem? Target => results.Select(result => (CourseSystem?)result.Student.System)
        .FirstOrDefault(system => system is CourseSystem.Canvas or CourseSystem.Moodle or CourseSystem.Blackboard);

    internal void Write(string folder)
    {
        // Excel reads a file as UTF-8 only when it starts with a byte order mark.
        File.WriteAllText(Path.Combine(folder, "grades.csv"), Csv(Everything()), new UTF8Encoding(true));
        var upload = Path.Combine(folder, "upload.csv");
        if (Target is null) File.Delete(upload);
        else File.WriteAllText(upload, Csv(ForUpload()));
    }

    private IEnumerable<string[]> Everything()
    {
        var parts = settings.Tests().GroupBy(test => test.Part).ToList();
        yield return
        [
            "student", "number", "late", "points", "possible points", .. parts.Select(part => $"points in {part.Key}"),
            "seeds", .. settings.Tests().Select(test => test.Name), "likely missing rule", "problem", "notes",
        ];
        foreach (var (student, work) in results)
        {
            yield return
            [
                student.Name, student.Number, student.IsLate ? "yes" : "", Points.Text(points.Earned(work)),
                Points.Text(points.Possible()), .. parts.Select(part => Points.Text(points.Earned(work, part))),
                $"{settings.Seeds}", .. settings.Tests().Select(test => $"{work.Of(test)?.Passed}"),
                work.Rule?.Name ?? "", work.Problem ?? "", string.Join(' ', work.Notes),
            ];
        }
    }

    /// <summary>Each system finds its students by the number in its own files' names.</summary>
    private IEnumerable<string[]> ForUpload()
    {
        var title = $"Lab {settings.Lab}";
        var possible = Points.Text(points.Possible());
        var rows = results.Where(result => result.Student.System == Target)
            .Select(row => (row.Student.Name, row.Student.Number, Earned: Points.Text(points.Earned(row.Work))));
        return Target switch
        {
            CourseSystem.Canvas =>
            [
                ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", title],
                ["Points Possible", "", "", "", "", possible],
                .. rows.Select(row => (string[])[row.Name, row.Number, "", "", "", row.Earned]),
            ],
            CourseSystem.Moodle =>
            [
                ["Identifier", "Full name", "Grade", "Last modified (grade)"],
                .. rows.Select(row => (string[])[$"Participant {row.Number}", row.Name, row.Earned, ""]),
            ],
            _ => [["Username", title], .. rows.Select(row => (string[])[row.Number, row.Earned])],
        };
    }

    private static string Csv(IEnumerable<string[]> rows) =>
        string.Concat(rows.Select(row => string.Join(',', row.Select(Field)) + "\r\n"));

    /// <summary>
    /// A spreadsheet computes a field that starts with =, +, - or @, so an apostrophe goes in
    /// front. In many countries it also splits fields at semicolons, so the same holds after those.
    /// </summary>
    private static string Field(string text)
    {
        var pieces = SubmissionProcess.Line(text).Split(';')
            .Select(piece => piece.TrimStart().TrimStart('"') is ['=' or '+' or '-' or '@', ..] ? $"'{piece}" : piece);
        var safe = string.Join(';', pieces);
        return safe.AsSpan().ContainsAny(",;\"") ? $"\"{safe.Replace("\"", "\"\"")}\"" : safe;
    }
}
