using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The texts about the whole course. An unreadable text affects only its own part of the site,
/// which then says why.
/// </summary>
/// <param name="Course">The course.</param>
/// <param name="First">The first page's own words.</param>
/// <param name="Mistakes">The kinds of mistakes, for the atlas of failures.</param>
/// <param name="Threads">The ideas that come back.</param>
/// <param name="Glossary">The glossary; null when there is none.</param>
internal sealed record CourseTexts(
    Course Course, CourseText First, CourseText Mistakes, CourseText Threads, Glossary? Glossary)
{
    /// <summary>The first page's pictures, by their file names without extension.</summary>
    public IReadOnlyDictionary<string, Thumbnail> Pictures { get; } = ReadPictures(Course.Home)
        .Where(picture => !IsInstructorsPage(Course, picture.Key))
        .ToDictionary();

    /// <summary>Changes when a text or picture does, or the reason why it can't be read.</summary>
    public string Version =>
        $"{First.Version} {Course.Version} {Mistakes.Version} {Threads.Version} {Glossary?.Version} "
        + TextHash.Of(string.Concat(Pictures));

    /// <summary>One of the first page's lists, without the links that would lead nowhere.</summary>
    /// <remarks>An instructor's course has neither our examples nor our ways in.</remarks>
    public IReadOnlyList<CourseLink> Links(string list, IEnumerable<LectureCard> lectures) =>
        !Course.IsWorkbook ? []
        : CourseLink.Of(
            First,
            list,
            lectures.Where(card => !IsInstructorsPage(Course, card.Name)),
            Course,
            file => SiteLinks.Refusal(Course.Home, file) is null);

    /// <summary>Reads the texts. A thread needs two of the course's lectures.</summary>
    public static CourseTexts Read(Course course)
    {
        var threads = Read(course.Home, "data/course/threads.md");
        var cards = course.Pages.Where(page => File.Exists(Path.Combine(course.Lectures, $"{page.Name}.ipynb")))
            .Where(page => course.IsFromWorkbook(page.File))
            .Select(page => LectureReader.CreateErrorCard(page.Name)).ToList();
        var returning = from thread in threads.Parts
                        let stops = thread.Items.Where(item => CourseMap.FindByPrefix(item.Name, cards).Any()).ToList()
                        where stops.Count > 1
                        let words = thread.Items.Where(item => item.Name == ThreadsPage.TermsItemName)
                        select thread with { Items = [.. words, .. stops.Select(Spelled)] };
        return new(
            course,
            Read(course.Home, "data/course/first-page.md"),
            Read(course.Home, "data/course/mistakes.md"),
            course.LeftOut.Count == 0 ? threads : threads with { Parts = [.. returning] },
            cards.Count > 0 && File.Exists(course.FullPath(Glossary.File))
                ? ReadGlossary(course)
                : null);

        // The text says "05", and an instructor's own notebook may begin with that, too.
        CourseItem Spelled(CourseItem stop) =>
            stop with { Name = CourseMap.FindByPrefix(stop.Name, cards).First().Name };
    }

    private static bool IsInstructorsPage(Course course, string name) =>
        course.Pages.Any(page => page.Name == name && !course.IsFromWorkbook(page.File));

    private static Glossary ReadGlossary(Course course)
    {
        var glossary = Glossary.Of(Read(course.Home, Glossary.File));
        return course.IsWorkbook ? glossary : glossary.WithoutLectureSources();
    }

    private static CourseText Read(string root, string file)
    {
        var path = Path.Combine(root, file);
        try
        {
            return File.Exists(path) ? CourseText.Parse(File.ReadAllText(path)) : CourseText.None;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var why = new PrivatePaths(root).Hide(error.Message).TrimEnd('.');
            return new([], why) { Failure = $"{file} can't be read: {why}." };
        }
    }

    private static SortedDictionary<string, Thumbnail> ReadPictures(string root)
    {
        const string folder = "data/course/pictures";
        SortedDictionary<string, Thumbnail> pictures = new(StringComparer.Ordinal);
        if (!Directory.Exists(Path.Combine(root, folder))) return pictures;
        foreach (var file in Directory.EnumerateFiles(Path.Combine(root, folder), "*.svg"))
        {
            var name = Path.GetFileNameWithoutExtension(file);
            var path = $"{folder}/{Path.GetFileName(file)}";
            try
            {
                if (SiteLinks.Refusal(root, path) is null) pictures[name] = Thumbnail.Of(File.ReadAllText(file));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                pictures[name] = Thumbnail.Default with { Caption = $"{path} can't be read." };
            }
        }

        return pictures;
    }
}
