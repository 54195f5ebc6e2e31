using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// The texts about the whole course. An unreadable text affects only its own part of the site,
/// which then says why.
/// </summary>
/// <param name="Root">The repository's folder.</param>
/// <param name="First">The first page's own words.</param>
/// <param name="Map">The parts of the course, for the first page.</param>
/// <param name="Mistakes">The kinds of mistakes, for the atlas of failures.</param>
/// <param name="Threads">The ideas that come back.</param>
/// <param name="Glossary">The glossary; null when there is none.</param>
internal sealed record CourseTexts(
    string Root, CourseText First, CourseText Map, CourseText Mistakes, CourseText Threads, Glossary? Glossary)
{
    /// <summary>The first page's pictures, by their file names without extension.</summary>
    public IReadOnlyDictionary<string, Thumbnail> Pictures { get; } = ReadPictures(Root);

    /// <summary>Changes when a text or picture does, or the reason why it can't be read.</summary>
    public string Version => $"{First.Version} {Map.Version} {Mistakes.Version} {Threads.Version} {Glossary?.Version} "
        + TextHash.Of(string.Concat(Pictures));

    /// <summary>The inputs that the first page needs besides its own words.</summary>
    public FirstPageInputs ForFirstPage => new(Map, Mistakes, Pictures, Path.Combine(Root, "notebooks"));

    /// <summary>One of the first page's lists, without the links that would lead nowhere.</summary>
    public IReadOnlyList<CourseLink> Links(string list, IEnumerable<LectureCard> lectures) =>
        CourseLink.Of(First, list, lectures, file => SiteLinks.Refusal(Root, file) is null);

    /// <summary>Sorts lectures by <see cref="CourseMap.ReadingOrder"/>.</summary>
    public IReadOnlyList<RenderedLecture> InReadingOrder(IReadOnlyList<RenderedLecture> lectures)
    {
        var order = CourseMap.ReadingOrder([.. lectures.Select(lecture => lecture.Card)], Map);
        return [.. lectures.OrderBy(lecture => order.IndexOf(lecture.Card))];
    }

    /// <summary>Reads the texts of a repository.</summary>
    public static CourseTexts Read(string root) => new(
        root,
        Read(root, "data/course/first-page.md"),
        Read(root, "data/course/map.md"),
        Read(root, "data/course/mistakes.md"),
        Read(root, "data/course/threads.md"),
        File.Exists(Path.Combine(root, Glossary.File)) ? Glossary.Of(Read(root, Glossary.File)) : null);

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
            var (name, path) = (Path.GetFileNameWithoutExtension(file), $"{folder}/{Path.GetFileName(file)}");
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
