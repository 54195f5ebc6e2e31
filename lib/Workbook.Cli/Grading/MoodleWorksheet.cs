using System.Globalization;
using System.Text.RegularExpressions;
using ADRaffy.ENSNormalize;
using Workbook.Data;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;

namespace Workbook.Cli.Grading;

/// <summary>An assignment's grading worksheet, as Moodle writes it.</summary>
/// <remarks>
/// Its headers are in the instructor's language, so the columns are found by their order, which is
/// fixed in Moodle's <c>mod/assign/gradingtable.php</c>. The first column has the participant's id,
/// and the second has the name unless grading is anonymous. The team comes later, and then the
/// grade, directly before the maximum grade. The dates of the submission and of the grade follow,
/// and all comments come after those.
/// </remarks>
internal sealed partial class MoodleWorksheet
{
    internal const long MaxBytes = 16 << 20;

    private const int FirstTeamColumn = 2;

    /// <summary>The id, the grade and its maximum are never the only columns.</summary>
    private const int MinSeparators = 3;

    private const int MaxDateColumns = 2;
    private const string NoDate = "-";

    private readonly string[] _header;
    private readonly List<string[]> _rows;
    private readonly int _gradeColumn;
    private readonly List<int> _dateColumns;

    private MoodleWorksheet(string name, string[] header, List<string[]> rows)
    {
        _header = header;
        _rows = rows;
        if (rows.Find(row => IdOf(row).Length == 0) is { } oddRow)
            throw CreateError(name, $"its row '{oddRow[0]}' doesn't begin with a participant's id");
        if (rows.GroupBy(IdOf).FirstOrDefault(copies => copies.Count() > 1) is { } duplicates)
            throw CreateError(name, $"it has participant {duplicates.Key} twice");

        _gradeColumn = Enumerable.Range(0, header.Length).LastOrDefault(IsGradeColumn);
        if (_gradeColumn == 0)
            throw CreateError(name, "no column of numbers is followed by one with the same maximum grade in each row");

        MaxGrade = ParseNumber(rows[0][_gradeColumn + 1])!.Value;
        _dateColumns = [.. Enumerable.Range(0, header.Length).Where(IsDateColumn).Take(MaxDateColumns)];
        if (_dateColumns.Count == 0)
            throw CreateError(name, "no column after the maximum grade has a date or a dash in each row");
    }

    internal decimal MaxGrade { get; }

    /// <exception cref="CommandException">The file is no such worksheet.</exception>
    internal static MoodleWorksheet Read(string path, TextDecoder decoder)
    {
        if (!File.Exists(path)) throw CreateError(path, "there is no such file");

        using var file = File.OpenRead(path);
        var bytes = new MemoryStream();
        Archive.CopyWithLimit(
            file, bytes, MaxBytes, () => CreateError(path, $"it has more than {ByteSize.Format(MaxBytes)}"));
        if (bytes.GetBuffer().AsSpan().StartsWith("PK\u0003\u0004"u8)) throw CreateError(path, "it is no CSV file");

        var (text, isGarbled) = decoder.DecodeFile(bytes.ToArray());
        return isGarbled ? throw new CommandException(TextDecoder.DescribeGarbledFile(path)) : Parse(path, text);
    }

    /// <exception cref="CommandException">The text is no such worksheet.</exception>
    internal static MoodleWorksheet Parse(string name, string text)
    {
        // A title and Excel's line "sep=" have only one cell.
        var rows = ReadRows(name, text).Where(row => row.Any(cell => cell.Length > 0))
            .SkipWhile(row => row.Count(cell => cell.Length > 0) == 1)
            .ToList();
        if (rows.Count < 2) throw CreateError(name, "it lists nobody");
        if ((long)rows.Count * rows[0].Length > MaxBytes) throw CreateError(name, "it has too many cells");

        // A spreadsheet may add empty columns, or drop empty cells at the end of a row.
        var width = CountCells(rows[0]);
        if (rows.Find(row => CountCells(row) > width) is { } longRow)
            throw CreateError(name, $"its row '{longRow[0]}' has more cells than the first one, '{rows[0][0]}'");

        var columns = Enumerable.Range(0, width)
            .Where(column => rows.Any(row => row.ElementAtOrDefault(column)?.Length > 0))
            .ToList();
        rows = rows.ConvertAll(row => columns.Select(column => row.ElementAtOrDefault(column) ?? "").ToArray());
        return new(name, rows[0], rows[1..]);

        static int CountCells(string[] row) => Array.FindLastIndex(row, cell => cell.Length > 0) + 1;
    }

    /// <summary>The rows that certainly belong to each submission. A team has several.</summary>
    /// <remarks>
    /// The number in a folder's name is a participant's id or a team's, and the name doesn't show
    /// which. So the reading that agrees with the most names in the worksheet counts. In a tie,
    /// nobody gets a row, and neither does a participant whose name disagrees.
    /// </remarks>
    internal ILookup<Student, int> FindRows(IReadOnlyList<Student> submitters)
    {
        var students = submitters.Where(student => student.System == CourseSystem.Moodle).ToList();
        var participants = students
            .Join(_rows.Index(), student => student.Number, row => IdOf(row.Item), (student, row) =>
                new Claim(student, row.Index))
            .Where(HasSameName)
            .ToList();

        List<(List<Claim> Matches, int Agreements)> readings = [(participants, participants.Count)];
        for (var column = FirstTeamColumn; column < _gradeColumn; column++)
        {
            var members = MatchTeams(students, column);
            readings.Add((members, members.DistinctBy(member => member.Student).Count()));
        }

        var mostAgreements = readings.Max(reading => reading.Agreements);
        var best = readings.FindAll(reading => reading.Agreements == mostAgreements);
        var matches = mostAgreements > 0 && best.Count == 1 ? best[0].Matches : [];
        return matches.GroupBy(match => match.Row)
            .Where(claims => claims.Count() == 1)
            .ToLookup(claims => claims.Single().Student, claims => claims.Key);
    }

    /// <summary>
    /// The worksheet with only these grades, and without comments. Moodle leaves alone whatever is
    /// missing, while a copy could overwrite a newer grade, or a comment with its links.
    /// </summary>
    internal string Fill(IReadOnlyDictionary<int, string> gradesByRow)
    {
        int[] columns = [.. Enumerable.Range(0, _gradeColumn + 2), .. _dateColumns];
        var rows = _rows.Select((row, index) => columns.Select(column =>
            column == _gradeColumn ? gradesByRow.GetValueOrDefault(index, "") : row[column]));
        return CsvText.ByteOrderMark + CsvText.Format(rows.Prepend(columns.Select(column => _header[column])));
    }

    /// <summary>Whether the row's grade has a date, in another language than English.</summary>
    internal bool HasForeignDate(int row)
    {
        var date = _rows[row][_dateColumns[^1]];
        return date != NoDate && !DateTime.TryParse(date, CultureInfo.InvariantCulture, out _);
    }

    private bool IsDateColumn(int column) =>
        column > _gradeColumn && _rows.All(row => row[column] == NoDate || DatePattern().IsMatch(row[column]));

    /// <summary>The maximum is one number in all rows, and words such as "Yes" follow it.</summary>
    private bool IsGradeColumn(int column)
    {
        if (column + 2 >= _header.Length || ParseNumber(_header[column + 1]) is not null) return false;

        var maximum = ParseNumber(_rows[0][column + 1]);
        return maximum > 0 && _rows.All(row =>
            IsNumberOrEmpty(row[column])
            && ParseNumber(row[column + 1]) == maximum
            && !IsNumberOrEmpty(row[column + 2]));

        static bool IsNumberOrEmpty(string cell) => cell.Length == 0 || ParseNumber(cell) is not null;
    }

    /// <summary>With anonymous grading, a folder has a name like <c>Participant_7</c>.</summary>
    private bool HasSameName(Claim match)
    {
        var (student, row) = (match.Student, _rows[match.Row]);
        var fullName = SimplifyName(row[1]);
        return (fullName.Length > 0 && SimplifyName(student.Name).EndsWith(fullName, StringComparison.Ordinal))
            || SimplifyName(student.Name + student.Number) == SimplifyName(row[0]);
    }

    /// <summary>Two teams whose folders would have the same name match nothing.</summary>
    private List<Claim> MatchTeams(List<Student> teams, int column)
    {
        var rowsByName = _rows.Index()
            .Where(row => row.Item[column].Length > 0)
            .ToLookup(row => SimplifyName(row.Item[column]));
        return
        [
            .. from team in teams
               let members = rowsByName[SimplifyName(team.Name)]
               where members.DistinctBy(row => row.Item[column]).Count() == 1
               from member in members
               select new Claim(team, member.Index),
        ];
    }

    /// <summary>Moodle writes commas, but a spreadsheet may save semicolons or tabs.</summary>
    private static IEnumerable<string[]> ReadRows(string name, string text)
    {
        var lines = LineEndPattern().Split(text);
        var header = lines.FirstOrDefault(line => line.AsSpan().CountAny(',', ';', '\t') >= MinSeparators) ?? "";
        var separator = ",;\t".MaxBy(candidate => header.AsSpan().Count(candidate));

        var rowStart = 0;
        var quoteCount = 0;
        foreach (var (index, line) in lines.Index())
        {
            // A quoted cell may have several lines.
            quoteCount += line.AsSpan().Count('"');
            if (int.IsOddInteger(quoteCount)) continue;

            if (Csv.SplitRow(string.Concat(lines[rowStart..(index + 1)]), separator) is not { } row) break;
            yield return row;
            rowStart = index + 1;
        }

        if (rowStart < lines.Length) throw CreateError(name, $"a quote in line {rowStart + 1} is never closed");
    }

    private static string IdOf(string[] row) => IdPattern().Match(row[0]).Groups["id"].Value;

    /// <summary>Moodle writes a decimal comma in many languages, but never groups digits.</summary>
    private static decimal? ParseNumber(string cell)
    {
        var isNumber = decimal.TryParse(
            cell.Replace(',', '.'), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number);
        return isNumber ? number : null;
    }

    /// <summary>A Mac writes the accents in a folder's name as separate characters.</summary>
    private static string SimplifyName(string name) =>
        DroppedCharacterPattern().Replace(ENSNormalize.NF.NFC(name), "");

    private static CommandException CreateError(string name, string reason) => new(SubmissionProcess.ToSafeLine(
        $"{name} can't be used as Moodle's grading worksheet, because {reason}; name the file as Moodle wrote it."));

    /// <summary><c>Participant 7</c>, in any language.</summary>
    [GeneratedRegex("^[^0-9]+(?<id>[0-9]+)$")]
    private static partial Regex IdPattern();

    /// <summary>The characters that Moodle drops or changes in a folder's name.</summary>
    [GeneratedRegex("""amp;|[\s_&<>"'`|:\\/?*]""")]
    private static partial Regex DroppedCharacterPattern();

    /// <summary>A day, a year, an hour and a minute, with a few words in any language.</summary>
    [GeneratedRegex(@"^\D{0,30}(?>\d{1,4}\D{0,30}){4,6}$")]
    private static partial Regex DatePattern();

    [GeneratedRegex(@"(?<=\n|\r(?!\n))")]
    private static partial Regex LineEndPattern();

    private sealed record Claim(Student Student, int Row);
}
