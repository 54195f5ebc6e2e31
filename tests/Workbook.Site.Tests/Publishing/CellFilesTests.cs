using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>A site publishes the listed files, and no other data or code.</summary>
public sealed class CellFilesTests : IDisposable
{
    private readonly SmallRepository _workbook = new();

    public CellFilesTests()
    {
        foreach (var file in "a.txt data/a.txt data/b.txt data/exam.csv data/old/c.txt _key.txt ../up.txt".Split(' '))
            _workbook.Write($"mine/{file}", "text");
        _workbook.Write("mine/Zoë's, #1.csv", "text");
        _workbook.Write("mine/data/grades/all.txt", "text");
        _workbook.Write("mine/_grader.cs", "#load \"shared.cs\"");
        _workbook.Write("mine/empty.txt", "");
        _workbook.Write("mine/helpers.csx", "var two = 2;");
        _workbook.Write("mine/Mine.dll", "code");
        _workbook.Write("mine/notes/draft.md", "---\ndraft: true\n---\n");
        _workbook.Write("mine/shared.cs", """string Read() => File.ReadAllText("a.txt");""");
    }

    public void Dispose() => _workbook.Dispose();

    [Theory]
    [InlineData("", "")]
    [InlineData("./data/a.txt, empty.txt", "data/a.txt empty.txt")]
    [InlineData(@"'data\?.txt'", "data/a.txt data/b.txt")]
    [InlineData("data/*", "data/a.txt data/b.txt data/exam.csv")]
    [InlineData("data/", "data/a.txt data/b.txt data/exam.csv data/old/c.txt")]
    [InlineData("'**/*.txt'", "a.txt data/a.txt data/b.txt data/old/c.txt empty.txt")]
    public void The_list_brings_its_files(string list, string expected)
    {
        var course = ReadCourse($"files: [{list}]");

        Assert.Equal(expected, ListData(course, "1"));
        Assert.Empty(ListedFiles.ListWarnings(course));
    }

    [Theory]
    [InlineData("data/typo.txt")]
    [InlineData("_key.txt")]
    [InlineData("data/grades")]
    [InlineData("notes")]
    [InlineData("'**/../up.txt'")]
    public void An_entry_that_publishes_nothing_gets_a_warning(string entry)
    {
        var course = ReadCourse($"files: [{entry}]");

        Assert.Empty(ListData(course, "1"));
        Assert.Single(ListedFiles.ListWarnings(course));
    }

    [Theory]
    [InlineData("""File.ReadAllText("data/a.txt")""")]
    [InlineData("""Directory.GetFiles("data"); job.Run("data/*.txt")""")]
    [InlineData("#!import shared.cs")]
    [InlineData("#load \"shared.cs\"")]
    public void Code_brings_no_file(string code) => Assert.Empty(ListData(ReadCourse(""), code));

    [Theory]
    [InlineData("""Open("Zoë's, #1.csv")""")]
    [InlineData("#load \"helpers.csx\"")]
    [InlineData("#r \"Mine.dll\"")]
    public void The_note_on_an_unlisted_file_has_a_line_that_lists_it(string code)
    {
        var note = Assert.Single(FindFiles(ReadCourse(""), code).Notes);

        var files = FindFiles(ReadCourse(note.Split("course.yml: ")[1]), code);

        Assert.Empty(files.Notes);
        Assert.Empty(files.FindCellsLackingFiles([[]]));
    }

    [Theory]
    [InlineData("""Open("a.txt")""", true)]
    [InlineData("""Open("_key.txt")""", true)]
    [InlineData("""Open("../up.txt")""", true)]
    [InlineData("""job.Run("notes")""", true)]
    [InlineData("#load \"_grader.cs\"", true)]
    [InlineData("""Directory.CreateDirectory("data"); Directory.GetFiles("data")""", true)]
    [InlineData("File.Exists(Console.ReadLine())", true)]
    [InlineData("""Open("data/a.txt", "*", ".") // Open("a.txt")""", false)]
    public void A_page_knows_when_it_may_lack_a_file(string code, bool expected) =>
        Assert.Equal(expected, FindFiles(ReadCourse("files: [data/*.txt]"), code).FindCellsLackingFiles([[]]) is [0]);

    [Fact]
    public void Only_the_cell_with_a_private_file_and_those_that_build_on_it_may_lack_it()
    {
        var course = ReadCourse("");
        Cell[] cells = [Code("a", "1"), Code("b", ""), Code("c", "Open(\"a.txt\")"), Code("d", "2"), Code("e", "3")];

        var files = new CellFiles(new(course), new Notebook(Path.Combine(course.Root, "week.ipynb"), cells));

        Assert.Equal([1, 3], files.FindCellsLackingFiles([[], [], [0], [1]]));
    }

    [Fact]
    public void The_folder_is_listed_only_once_for_a_notebook()
    {
        _workbook.Write("clean/course.yml", "");
        var course = new CourseFile(new Course(Path.Combine(_workbook.Root, "clean"), _workbook.Root), []).Read();
        var files = FindFiles(course, "File.Exists(Console.ReadLine())");
        Assert.Empty(files.FindCellsLackingFiles([[]]));

        _workbook.Write("clean/new.txt", "text");

        Assert.Empty(files.FindCellsLackingFiles([[]]));
        Assert.Single(FindFiles(course, "File.Exists(Console.ReadLine())").FindCellsLackingFiles([[]]));
    }

    private Course ReadCourse(string yaml)
    {
        _workbook.Write("mine/course.yml", yaml);
        return new CourseFile(new Course(Path.Combine(_workbook.Root, "mine"), _workbook.Root), []).Read();
    }

    private static string ListData(Course course, string code) =>
        string.Join(' ', CellFiles.ListOwnData(new(course), [FindFiles(course, code)]).Select(course.LabelOf));

    private static CellFiles FindFiles(Course course, string code) =>
        new(new FileListing(course), new Notebook(Path.Combine(course.Root, "week.ipynb"), [Code("a", code)]));
}
