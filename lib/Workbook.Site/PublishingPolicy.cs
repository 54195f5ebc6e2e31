using Workbook.Draw;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site;

/// <summary>
/// What a render may publish and link to. It is chosen once, and the rest of the renderer reads
/// these values instead of asking what kind of course it has.
/// </summary>
/// <param name="WorkbookFiles">The files that are public anyway. All others are the author's.</param>
/// <param name="CourseFileFolder">The folder of <c>course.yml</c> and of the author's pages.</param>
/// <param name="AuthorPrefix">The start of the public path of each file in the course's root.</param>
internal sealed record PublishingPolicy(WorkbookFiles WorkbookFiles, string CourseFileFolder, string AuthorPrefix)
{
    // The headings of the lists in the first page's text.
    public const string ExamplesList = "Examples";
    public const string ExampleCodeList = "Their code";
    public const string ReadersList = "Readers";

    public static readonly IReadOnlyList<string> OurLists = [ExamplesList, ExampleCodeList, ReadersList];

    /// <summary>The author's decision on all solutions. Without one, only ours are published.</summary>
    public bool? Solutions { get; init; }

    /// <summary>The end of a sentence that says how to publish solutions.</summary>
    public string SolutionsAdvice { get; init; } = "write “solutions: true” in course.yml";

    /// <summary>Whether readers can run the cells of a page.</summary>
    public bool RunsCells { get; init; } = true;

    /// <summary>The folders of our Markdown files that <c>course.yml</c> may list as pages.</summary>
    public IReadOnlyList<string> GuideFolders { get; init; } = [];

    /// <summary>Patterns for the data and the built libraries that change along with the pages.</summary>
    public IReadOnlyList<string> SourcePatterns { get; init; } = [];

    /// <summary>The headings of the lists about our course that the first page shows.</summary>
    public IReadOnlyList<string> FirstPageLists { get; init; } = [];

    /// <summary>How the site presents itself until <c>course.yml</c> has been read.</summary>
    public required CourseCover Cover { get; init; }

    /// <summary>The policy for the course in a folder, which is a clone or an instructor's own.</summary>
    public static PublishingPolicy ForCourse(string root, string workbookRoot)
    {
        var files = new WorkbookFiles(workbookRoot);
        var cover = new CourseCover(Path.GetFileName(root));
        if (root != workbookRoot)
        {
            return new(files, CourseFileFolder: root, AuthorPrefix: $"{Course.InstructorFolder}/")
            {
                Cover = cover with { Notices = SiteNotices.OfAuthor, SharesSavedWork = false },
            };
        }

        return new(files, CourseFileFolder: Path.Combine(root, "notebooks"), AuthorPrefix: "")
        {
            Cover = cover,
            GuideFolders = [Path.Combine(root, "data", "guides")],
            SourcePatterns = ["data/**", "lib/*/bin/**/*.dll"],
            FirstPageLists = OurLists,
        };
    }

    /// <summary>The policy for a page that is one file. A course around it has no say.</summary>
    public static PublishingPolicy ForFile(string folder, string workbookRoot, bool publishesSolutions) =>
        new(new WorkbookFiles(workbookRoot), CourseFileFolder: folder, AuthorPrefix: $"{Course.InstructorFolder}/")
        {
            Cover = new(Title: "") { Notices = SiteNotices.OfAuthor },
            Solutions = publishesSolutions,
            SolutionsAdvice = "add --solutions",
            RunsCells = false,
        };

    /// <summary>Whether a page may show a solution that is a cell of its own.</summary>
    public bool Publishes(string path, Cell solution) => Solutions ?? WorkbookFiles.HasSolution(path, solution);

    /// <summary>Whether a page keeps removed code for Run, because it is no secret.</summary>
    public bool KeepsForRun(Cell cell) =>
        RunsCells && (WorkbookFiles.HasCode(cell) || SetupLines.IsOnlySetup(cell.Submission.Trim()));

    /// <summary>One sentence that says how many solutions are left out; none if there are none.</summary>
    public IEnumerable<string> DescribeWithheld(int count)
    {
        if (count == 0) yield break;

        var (verb, pronoun) = count == 1 ? ("is", "it") : ("are", "them");
        yield return $"{Words.Count(count, "solution cell")} {verb} left out; to publish {pronoun}, {SolutionsAdvice}.";
    }

    /// <summary>Whether a public path may be an author's private work.</summary>
    public bool IsAuthorFile(string path) => !WorkbookFiles.Contains(path) && !WorkbookFiles.IsSource(path);
}
