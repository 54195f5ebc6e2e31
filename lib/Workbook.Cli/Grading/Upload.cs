using Workbook.Data;

namespace Workbook.Cli.Grading;

/// <summary>The points for a course system. They never go to an id that is only guessed.</summary>
/// <param name="Csv">The text of <c>upload.csv</c>; null when it would have no points.</param>
/// <param name="Remarks">Sentences that name the system and each omitted submission.</param>
internal sealed record Upload(string? Csv, IReadOnlyList<string> Remarks)
{
    internal const string FileName = "upload.csv";

    internal static Upload Create(
        string lab, Points points, IReadOnlyList<StudentResult> results, MoodleWorksheet? worksheet)
    {
        var upload = worksheet is null
            ? CreateFromNames(lab, points, results)
            : FillWorksheet(points, results, worksheet);
        var ungraded = NameStudents(
            "These submissions have no grade, and the table says what to do",
            results.Where(result => result.Work.IsUngraded));
        return upload with { Remarks = [.. upload.Remarks, .. ungraded] };
    }

    private static Upload CreateFromNames(string lab, Points points, IReadOnlyList<StudentResult> results)
    {
        // In an instructor's own folder, a few names may fit a system's pattern by chance.
        var system = results.CountBy(result => result.Student.System)
            .OrderByDescending(group => (group.Value, group.Key))
            .FirstOrDefault().Key;
        return system switch
        {
            CourseSystem.Canvas or CourseSystem.Blackboard => ListPoints(lab, points, results, system),
            CourseSystem.Moodle =>
                new(Csv: null, [$"To get an {FileName} for Moodle, name its grading worksheet with --worksheet."]),
            _ => new(Csv: null, Remarks: []),
        };
    }

    /// <summary>These systems know a student by the id in the files' names.</summary>
    private static Upload ListPoints(
        string lab, Points points, IReadOnlyList<StudentResult> results, CourseSystem system)
    {
        var studentsById = results.Select(result => result.Student)
            .Where(student => student.System == system && student.Number.Length > 0 && !student.IsNumberGuessed)
            .ToLookup(student => student.Number);
        var (included, remarks) = SelectResults(
            results,
            student => studentsById[student.Number].SequenceEqual([student]),
            $"the files' names don't show a certain id in {system}");

        var isCanvas = system == CourseSystem.Canvas;
        string[][] canvasHeader =
        [
            ["Student", "ID", "SIS User ID", "SIS Login ID", "Section", $"Lab {lab}"],
            ["Points Possible", "", "", "", "", Points.Format(points.SumPossible())],
        ];
        var header = isCanvas ? canvasHeader : [["Username", $"Lab {lab}"]];
        var rows = header.Concat(included.Select(BuildRow)).Select(row => row.Select(SubmissionProcess.ToSafeLine));
        if (included.Count == 0) return new(Csv: null, remarks);
        return new(CsvText.Format(rows), [$"{FileName} is for {system}.", .. remarks]);

        string[] BuildRow(StudentResult result)
        {
            var (student, grade) = (result.Student, points.FormatEarned(result.Work));
            return isCanvas ? [student.Name, student.Number, "", "", "", grade] : [student.Number, grade];
        }
    }

    private static Upload FillWorksheet(Points points, IReadOnlyList<StudentResult> results, MoodleWorksheet worksheet)
    {
        var rowsByStudent = worksheet.FindRows([.. results.Select(result => result.Student)]);
        var (included, remarks) =
            SelectResults(results, rowsByStudent.Contains, "no row of the worksheet is certainly theirs");
        if (included.Count == 0) return new(Csv: null, remarks);

        if (points.SumPossible() != worksheet.MaxGrade)
            remarks.Add($"The tests are worth {Points.Format(points.SumPossible())} points, but the maximum grade in "
                + $"Moodle is {Points.Format(worksheet.MaxGrade)}. The points are not scaled; --points changes them.");

        remarks.AddRange(NameStudents(
            "Moodle 5.3 silently skips a grade of 0, so enter these by hand",
            included.Where(result => points.SumEarned(result.Work) == 0)));
        remarks.AddRange(NameStudents(
            "Moodle reads only English dates, so it silently keeps these students' earlier grades, unless you tick "
                + "\"Allow updating records that have been modified more recently\"",
            included.Where(result => rowsByStudent[result.Student].Any(worksheet.HasForeignDate))));

        var gradesByRow = included
            .SelectMany(result => rowsByStudent[result.Student], (result, row) => (Row: row, result.Work))
            .ToDictionary(entry => entry.Row, entry => points.FormatEarned(entry.Work));
        return new(worksheet.Fill(gradesByRow), [$"{FileName} is for Moodle.", .. remarks]);
    }

    /// <summary>The grades that can be uploaded, and a sentence that names the others.</summary>
    private static (List<StudentResult> Included, List<string> Remarks) SelectResults(
        IReadOnlyList<StudentResult> results, Func<Student, bool> isIdentified, string whyNotIdentified)
    {
        var graded = results.Where(result => !result.Work.IsUngraded).ToLookup(result => isIdentified(result.Student));
        var remark = $"These submissions are in no {FileName}, because {whyNotIdentified}";
        return ([.. graded[true]], NameStudents(remark, graded[false]));
    }

    /// <summary>One sentence that ends with the students' names; none without students.</summary>
    private static List<string> NameStudents(string remark, IEnumerable<StudentResult> results)
    {
        var names = results.Select(result => SubmissionProcess.ToSafeLine($"{result.Student}")).ToList();
        return names.Count > 0 ? [$"{remark}: {string.Join("; ", names)}."] : [];
    }
}
