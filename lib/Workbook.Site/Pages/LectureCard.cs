using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A notebook's summary for the rest of the site: its line in the sidebar and on the first page.
/// </summary>
/// <param name="Name">The notebook's file name without ending; its page is
/// <c>Name.html</c>.</param>
/// <param name="Title">Plain text of its first heading, or its name when it has none.</param>
/// <param name="Summary">Plain text of its first paragraph of prose; empty without one.</param>
/// <param name="CodeCells">The number of its code cells.</param>
/// <param name="Failures">
/// The number of cells that failed; an unreadable notebook counts as one failure.
/// </param>
/// <param name="HasFigure">Whether its page needs plotly.js.</param>
public sealed record LectureCard(string Name, string Title, string Summary, int CodeCells, int Failures, bool HasFigure)
{
    /// <summary>Whether it has a question for the page Practice.</summary>
    public bool HasQuestion { get; init; }

    /// <summary>Whether it is made from a Markdown file, and so has no download.</summary>
    public bool IsMarkdown { get; init; }

    /// <summary>One sentence if it has markup that is not supported; otherwise null.</summary>
    public FileWarning? MarkupWarning { get; init; }

    /// <summary>The part of its title before the colon: <c>Raft</c>.</summary>
    public string Topic => Title.Split(':')[0];

    /// <summary>The part after that colon; null when there is none.</summary>
    public string? Subtitle => Title.Split(':', 2) is [_, var about] ? about.Trim() : null;

    /// <summary>Whether it is a lab.</summary>
    internal bool IsLab => Name.StartsWith("lab-", StringComparison.Ordinal);

    /// <summary>Whether it is a lecture beyond the numbered ones.</summary>
    internal bool IsExtra => Name.StartsWith("extra-", StringComparison.Ordinal);

    /// <summary>Its short name: <c>5</c>, <c>lab 2</c>, <c>lock lab</c>, or its topic.</summary>
    public string ShortName
    {
        get
        {
            if (IsLab)
            {
                var lab = Name.Split('-')[1];
                return lab.All(char.IsAsciiDigit) ? $"lab {lab}" : $"{lab} lab";
            }

            if (Number is null) return Topic;
            var digits = Number.TrimStart('0');
            return digits.Length > 0 ? digits : "0";
        }
    }

    /// <summary>The page's address, relative to the site's folder.</summary>
    public string Href => Uri.EscapeDataString(Name) + ".html";

    /// <summary>The address of the notebook itself, which lies beside the page.</summary>
    public string NotebookHref => Uri.EscapeDataString(Name) + ".ipynb";

    /// <summary>
    /// The number in front of the name (<c>01</c> of <c>01-mapreduce</c>), or null when there is
    /// none. A year is no lecture's number.
    /// </summary>
    public string? Number
    {
        get
        {
            var digitCount = Name.TakeWhile(char.IsAsciiDigit).Count();
            var isHyphenNext = digitCount < Name.Length && Name[digitCount] == '-';
            return isHyphenNext && digitCount is >= 1 and <= 3 ? Name[..digitCount] : null;
        }
    }
}

/// <summary>A heading that the contents of a page link to.</summary>
/// <param name="Level">1 to 6.</param>
/// <param name="Id">The id of its element, unique in the page.</param>
/// <param name="Text">Its plain text.</param>
/// <param name="Html">Its text with formulas; null when it has none.</param>
public sealed record Heading(int Level, string Id, string Text, string? Html = null);

/// <summary>The information about the whole site that every page needs.</summary>
/// <param name="Lectures">All lectures, in reading order.</param>
/// <param name="AssetVersion">Changes when our style or script does, and with it their names in
/// every page.</param>
public sealed record SiteMap(IReadOnlyList<LectureCard> Lectures, string AssetVersion)
{
    /// <summary>The site's title and description.</summary>
    public CourseCover Cover { get; init; } = new("");

    /// <summary>
    /// The path from the page's folder up to the site's: empty, or one <c>../</c> per level.
    /// </summary>
    public string PathToRoot { get; init; } = "";

    /// <summary>
    /// The scripts with which a page runs its cells, relative to the site's folder; none where that
    /// is not possible.
    /// </summary>
    public IReadOnlyList<string> RunnerScripts { get; init; } = [];

    /// <summary>
    /// Why a page can't run its cells, in half a sentence; null when it can, or was never meant to.
    /// </summary>
    public string? WhyNoRunner { get; init; }

    /// <summary>The pages of the whole course, below the lectures.</summary>
    public IReadOnlyList<CoursePage> CoursePages { get; init; } = [];

    /// <summary>The threads through the course.</summary>
    public IReadOnlyList<CourseThread> Threads { get; init; } = [];

    /// <summary>The kinds of mistakes, so that each page can count the reader's failures.</summary>
    public IReadOnlyList<CoursePart> Mistakes { get; init; } = [];

    /// <summary>The examples that the first page and the top bar lead to.</summary>
    public IReadOnlyList<CourseLink> Examples { get; init; } = [];

    /// <summary>The first page's link for each kind of reader.</summary>
    public IReadOnlyList<CourseLink> Readers { get; init; } = [];

    /// <summary>The first page's links to the code of the examples.</summary>
    public IReadOnlyList<CourseLink> ExampleCode { get; init; } = [];

    internal bool HasPractice => CoursePages.Contains(CoursePage.Practice);

    internal LectureCard? FindPrevious(LectureCard lecture) => FindNeighbor(lecture, -1);

    internal LectureCard? FindNext(LectureCard lecture) => FindNeighbor(lecture, +1);

    private LectureCard? FindNeighbor(LectureCard lecture, int offset)
    {
        for (var index = 0; index < Lectures.Count; index++)
        {
            if (Lectures[index].Name == lecture.Name) return Lectures.ElementAtOrDefault(index + offset);
        }

        return null;
    }
}
