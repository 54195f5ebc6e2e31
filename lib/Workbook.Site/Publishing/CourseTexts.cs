using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The texts about the whole course. An unreadable text affects only its own part of the site,
/// which then says why.
/// </summary>
/// <param name="Course">The course.</param>
/// <param name="FirstPageText">The first page's own words.</param>
/// <param name="Mistakes">The kinds of mistakes, for the atlas of failures.</param>
/// <param name="Threads">The ideas that come back.</param>
/// <param name="Glossary">The glossary; null when there is none.</param>
internal sealed record CourseTexts(
    Course Course, CourseText FirstPageText, CourseText Mistakes, CourseText Threads, Glossary? Glossary)
{
    /// <summary>The first page's pictures, by their file names without extension.</summary>
    public IReadOnlyDictionary<string, Thumbnail> Pictures { get; } = ReadPictures(Course.WorkbookRoot)
        .Where(picture => !IsInstructorsPage(Course, picture.Key))
        .ToDictionary();

    /// <summary>Changes when a text or picture does, or the reason why it can't be read.</summary>
    public string Version =>
        $"{FirstPageText.Version} {Course.Version} {Mistakes.Version} {Threads.Version} {Glossary?.Version} "
        + TextHash.Of(string.Concat(Pictures));

    /// <summary>One of the first page's lists, without the links that would lead nowhere.</summary>
    public IReadOnlyList<CourseLink> GetLinks(string heading, IEnumerable<LectureCard> lectures)
    {
        if (!Course.Policy.FirstPageLists.Contains(heading)) return [];

        var workbookLectures = lectures.Where(card => !IsInstructorsPage(Course, card.Name));
        return CourseLink.Of(FirstPageText, heading, workbookLectures, Course, CanPublish);

        bool CanPublish(string file) => SiteLinks.FindPublishProblem(Course.WorkbookRoot, file) is null;
    }

    /// <summary>
    /// Reads the texts. If the course leaves lectures out, a thread (an idea that comes back) stays
    /// only if two of its lectures remain.
    /// </summary>
    public static CourseTexts Read(Course course)
    {
        var threads = ReadText(course.WorkbookRoot, "data/course/threads.md");
        var cards = course.Pages.Where(page => File.Exists(Path.Combine(course.Lectures, $"{page.Name}.ipynb")))
            .Where(page => course.IsFromWorkbook(page.File))
            .Select(page => LectureReader.CreatePlaceholderCard(page.Name)).ToList();
        if (course.LeftOut.Count > 0) threads = threads with { Parts = [.. RestrictThreads(threads, cards)] };

        var firstPage = ReadText(course.WorkbookRoot, "data/course/first-page.md");
        var mistakes = ReadText(course.WorkbookRoot, "data/course/mistakes.md");
        var hasGlossary = cards.Count > 0 && File.Exists(course.FullPathOf(Glossary.File));
        return new(course, firstPage, mistakes, threads, hasGlossary ? ReadGlossary(course) : null);
    }

    /// <summary>Keeps only the given lectures, and the threads with two or more of them.</summary>
    private static IEnumerable<CoursePart> RestrictThreads(CourseText threads, List<LectureCard> lectures)
    {
        foreach (var thread in threads.Parts)
        {
            var stops = new List<CourseItem>();
            foreach (var item in thread.Items)
            {
                // The text names a lecture by a prefix, such as "05". It gets the full name here,
                // because an instructor's own notebook may have the same prefix.
                var lecture = CourseMap.FindByPrefix(item.Name, lectures).FirstOrDefault();
                if (lecture is not null) stops.Add(item with { Name = lecture.Name });
            }

            var termItems = thread.Items.Where(item => item.Name == ThreadsPage.TermsItemName);
            if (stops.Count > 1) yield return thread with { Items = [.. termItems, .. stops] };
        }
    }

    private static bool IsInstructorsPage(Course course, string name) =>
        course.Pages.Any(page => page.Name == name && !course.IsFromWorkbook(page.File));

    private static Glossary ReadGlossary(Course course)
    {
        var glossary = Glossary.Of(ReadText(course.WorkbookRoot, Glossary.File));
        return course.LeftOut.Any(course.IsOurs) ? glossary.WithoutLectureSources() : glossary;
    }

    private static CourseText ReadText(string root, string file)
    {
        var path = Path.Combine(root, file);
        try
        {
            return File.Exists(path) ? CourseText.Parse(File.ReadAllText(path)) : CourseText.None;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = new PrivatePaths(root).Hide(error.Message).TrimEnd('.');
            return new(Parts: [], Version: reason) { Failure = $"{file} can't be read: {reason}." };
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
                if (SiteLinks.FindPublishProblem(root, path) is null)
                    pictures[name] = Thumbnail.Of(File.ReadAllText(file));
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                pictures[name] = Thumbnail.Default with { Caption = $"{path} can't be read." };
            }
        }

        return pictures;
    }
}
