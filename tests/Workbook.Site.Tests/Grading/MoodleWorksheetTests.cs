using System.Text;
using Workbook.Cli.Grading;
using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Grading;

public sealed class MoodleWorksheetTests
{
    internal const string Teams = """
        ID,"Vollständiger Name",Matrikelnummer,Status,Gruppe,Bewertung,Bestwertung,Änderbar,Geändert,Kommentar
        Teilnehmer/in12,"Ada King",4711,Abgegeben,"R&D: 1/2","3,00","100,00",Ja,"Montag, 2. März 2026, 10:00","Gut.

        Sagt ""Ja""."
        Teilnehmer/in13,"Bob Li",4712,Abgegeben,Team_B,,"100,00",Ja,-,
        Teilnehmer/in14,"Cy Wu",,Abgegeben,Team_B,,"100,00",Ja,-,
        Teilnehmer/in15,"Dee Oh",4714,Abgegeben,Standardgruppe,,"100,00",Ja,-,

        """;

    private const string Header =
        "Identifier,Full name,Status,Grade,Maximum grade,Grade can be changed,Last modified (grade),Feedback comments";

    /// <summary>A worksheet for participants such as <c>7,Ada King</c>.</summary>
    internal static string Sheet(params string[] participants) =>
        $"{Header}\n{string.Concat(participants.Select(cells => $"Participant {cells},Submitted,,100.00,Yes,-,\n"))}";

    [Theory]
    [InlineData("\n", ",")]
    [InlineData("\r\n", ";")]
    [InlineData("\r", "\t")]
    public void Each_student_gets_the_points_in_their_own_row(string lineEnd, string separator)
    {
        var sheet = (Sheet("7,Li Wei", "8,Li Wei", "9,Seán O'Brien") + ",,,\n").Replace("-,\n", "-\n");

        var upload = Fill(
            sheet.Replace("\n", lineEnd).Replace(",", separator), "Li Wei_8", "Seán OBrien_9", "Dropped Out_10");

        Assert.Equal(
            "\uFEFFIdentifier,Full name,Status,Grade,Maximum grade,Last modified (grade)\r\n"
            + "Participant 7,Li Wei,Submitted,,100.00,-\r\n"
            + "Participant 8,Li Wei,Submitted,1,100.00,-\r\n"
            + "Participant 9,Seán O'Brien,Submitted,2,100.00,-\r\n",
            upload.Csv);
        Assert.Contains("Dropped Out (10)", string.Concat(upload.Remarks));
    }

    [Fact]
    public void A_teams_points_go_to_its_members_and_not_to_the_participant_with_its_number()
    {
        var lines = Fill(Teams.ReplaceLineEndings("\n"), "Team B_12", "Standardgruppe").Csv!.Split("\r\n");

        Assert.Equal(
            [
                "Teilnehmer/in12,Ada King,4711,Abgegeben,R&D: 1/2,,\"100,00\",\"Montag, 2. März 2026, 10:00\"",
                "Teilnehmer/in13,Bob Li,4712,Abgegeben,Team_B,1,\"100,00\",-",
                "Teilnehmer/in14,Cy Wu,,Abgegeben,Team_B,1,\"100,00\",-",
                "Teilnehmer/in15,Dee Oh,4714,Abgegeben,Standardgruppe,2,\"100,00\",-",
            ],
            lines[1..^1]);
        Assert.Contains("R&D: 1/2,1,", Fill(Teams, "Ramp;D 12_13").Csv);
    }

    [Fact]
    public void A_folder_with_another_students_number_changes_no_grade()
    {
        var upload = Fill(Sheet("7,Ada King", "8,Carol Jones", "9,Bob Smith"), "Ada King_7", "Bob Smith_8");

        Assert.Contains("Carol Jones,Submitted,,", upload.Csv);
        Assert.Contains("Bob Smith (8)", string.Concat(upload.Remarks));
    }

    [Theory]
    [InlineData("sep=;\n")]
    [InlineData("Lab 2, spring\n\n")]
    [InlineData("Grades;;;;;;;\n")]
    public void A_title_above_the_header_changes_nothing(string title)
    {
        var sheet = Sheet("7,Ada");

        Assert.Equal(Fill(sheet, "Ada_7").Csv, Fill(title + sheet.Replace(',', ';'), "Ada_7").Csv);
    }

    [Fact]
    public void An_empty_column_is_not_taken_for_the_grades()
    {
        var sheet = Sheet("7,Ada");
        var spacedSheet = sheet.Replace(",Maximum", ",,Maximum").Replace(",100", ",,100");

        Assert.Equal(Fill(sheet, "Ada_7").Csv, Fill(spacedSheet, "Ada_7").Csv);
    }

    [Fact]
    public void A_wide_header_above_many_short_rows_does_not_fill_the_memory()
    {
        var sheet = string.Concat(Enumerable.Repeat("a,", 5000).Concat(Enumerable.Repeat("\nb", 5000)));

        Assert.Contains("cells", Assert.Throws<CommandException>(() => MoodleWorksheet.Parse("w.csv", sheet)).Message);
    }

    [Fact]
    public void Anonymous_grading_needs_no_names()
    {
        var sheet = Sheet("7,x", "8,x").Replace(",x", "").Replace(",Full name", "");

        Assert.Contains("Participant 8,Submitted,1,", Fill(sheet, "Participant_8").Csv);
    }

    [Fact]
    public void Nobody_gets_points_from_a_folder_that_is_not_certainly_theirs()
    {
        Upload[] uploads =
        [
            Fill(Sheet("12,Ada King"), "Team B_12"),
            Fill(Teams, "Team B_1", "Team B_2"),
            Fill(Teams.Replace("Standardgruppe", "Team B"), "Team B_1"),
        ];

        Assert.All(uploads, upload => Assert.Null(upload.Csv));
        Assert.All(uploads, upload => Assert.Contains("Team B (1", Assert.Single(upload.Remarks)));
    }

    [Theory]
    [InlineData("=1+1")]
    [InlineData("\"Good:\n- tidy\"")]
    [InlineData("'- check the timeout")]
    [InlineData("Good.See the notes.")]
    [InlineData("-")]
    [InlineData("Seen on 2 March 2026 at 10:15")]
    public void No_cell_becomes_a_formula_and_no_comment_is_sent_back(string comment)
    {
        var sheet = Sheet("7,=Ada").Replace("changed,", "changed,Submitted,Online text,")
            .Replace("-,\n", $"2 March 2026 9:00,My text,-,{comment}\n");

        Assert.EndsWith(
            "(grade)\r\nParticipant 7,'=Ada,Submitted,1,100.00,2 March 2026 9:00,-\r\n", Fill(sheet, "=Ada_7").Csv);
    }

    [Theory]
    [InlineData("Zo\u00eb", "Zoe\u0308")]
    [InlineData("Zoe\u0308", "Zo\u00eb")]
    [InlineData("Nguy\u1ec5n", "Nguye\u0302\u0303n")]
    [InlineData("\uae40", "\u1100\u1175\u11b7")]
    [InlineData("Who? *", "Who_ _")]
    public void A_name_matches_however_its_folder_spells_it(string name, string folder)
    {
        Assert.Contains("Submitted,1,", Fill(Sheet($"7,{name}"), $"{folder}_7").Csv);
        Assert.Contains($"{name},1,", Fill(Teams.Replace("Team_B", name), $"{folder}_1").Csv);
    }

    [Fact]
    public void Another_accent_is_another_name() => Assert.Null(Fill(Sheet("7,Zo\u00e9"), "Zoe\u0308_7").Csv);

    [Theory]
    [InlineData("-", false)]
    [InlineData("Monday, 2 March 2026, 10:15 AM", false)]
    [InlineData("Montag, 2. März 2026, 10:15", true)]
    [InlineData("lundi 2 mars 2026, 10 h 15", true)]
    [InlineData("2026年03月2日 星期一 10:15", true)]
    public void A_student_is_named_if_Moodle_cannot_read_the_date_of_their_grade(string date, bool isNamed)
    {
        var upload = Fill(Sheet("7,Ada").Replace("Yes,-", $"Yes,\"{date}\""), "Ada_7");

        Assert.Contains(date, upload.Csv);
        Assert.Equal(isNamed, upload.Remarks.Any(remark => remark.Contains("Ada (7)")));
    }

    [Fact]
    public void A_student_with_0_points_is_named()
    {
        var result = new StudentResult(new("Ada", "7", System: CourseSystem.Moodle), new([], null, null, []));
        var worksheet = MoodleWorksheet.Parse("w.csv", Sheet("7,Ada"));

        var upload = Upload.Create("2", new(GradeBookTests.Settings), [result], worksheet);

        Assert.Contains("Submitted,0,", upload.Csv);
        Assert.Contains("Ada (7)", string.Concat(upload.Remarks));
    }

    [Theory]
    [InlineData("100.00", "\"Fail\nPass\"")]
    [InlineData("Participant 8", "Participant 7")]
    [InlineData("Participant 8", "Total")]
    [InlineData("Yes,-", "Yes,")]
    [InlineData("Bob", "\"Bob")]
    [InlineData(Header + "\n", "")]
    public void Another_table_is_refused(string text, string replacement) => Assert.Throws<CommandException>(() =>
        MoodleWorksheet.Parse("w.csv", Sheet("7,Ada", "8,Bob").Replace(text, replacement)));

    [Fact]
    public void A_file_that_is_too_large_or_not_UTF_8_gets_one_sentence()
    {
        using var folder = new TemporaryFolder();
        var path = folder.Write("w.csv", "");

        File.WriteAllBytes(path, new byte[MoodleWorksheet.MaxBytes + 1]);
        Assert.Contains("16 MiB", Refusal());
        File.WriteAllText(path, Teams, Encoding.Latin1);
        Assert.Contains("--encoding", Refusal());
        Assert.Equal(100, MoodleWorksheet.Read(path, TextDecoder.ForEncoding("windows-1252")).MaxGrade);

        string Refusal() =>
            Assert.Throws<CommandException>(() => MoodleWorksheet.Read(path, TextDecoder.Default)).Message;
    }

    /// <summary>The first folder earns one point, the second two, and so on.</summary>
    internal static Upload Fill(string sheet, params string[] folders)
    {
        var settings = GradeBookTests.Settings with { Parts = [new("2A", ["A", "B", "C"], [])] };
        var passedTests = settings.ListTests().Select(test => new Cli.Grading.TestResult("2A", test.Name, "", 3));
        var results = folders.Select((folder, index) => new StudentResult(
            DownloadNames.Parse($"{folder}_assignsubmission_file")!.Student,
            new([.. passedTests.Take(index + 1)], null, null, [])));
        return Upload.Create("2", new(settings), [.. results], MoodleWorksheet.Parse("w.csv", sheet));
    }
}
