using Workbook.Cells;

namespace Workbook.Site.Pages;

/// <summary>
/// An idea that comes back in several lectures, in the short form that their pages need.
/// </summary>
/// <param name="Id">The id of its heading in the page of threads.</param>
/// <param name="Name">Its name.</param>
/// <param name="Lectures">The names of the lectures that it goes through, in its order.</param>
public sealed record CourseThread(string Id, string Name, IReadOnlyList<string> Lectures)
{
    /// <summary>
    /// The threads of a text: a part for each, with a list of <c>lecture: what the idea is
    /// there</c>.
    /// </summary>
    public static IReadOnlyList<CourseThread> Of(CourseText text, IReadOnlyList<LectureCard> lectures)
    {
        ArgumentNullException.ThrowIfNull(text);
        var threads = new List<CourseThread>();
        foreach (var part in text.Parts)
        {
            var name = part.Name.Split(':')[0];
            var lectureNames = part.Items.SelectMany(item => CourseMap.FindByPrefix(item.Name, lectures))
                .Select(lecture => lecture.Name)
                .Distinct();
            threads.Add(new CourseThread(PageIds.ToSlug(name), name, [.. lectureNames]));
        }

        return threads;
    }
}

/// <summary>A thread's idea in one lecture.</summary>
/// <param name="Lecture">The lecture.</param>
/// <param name="Sentence">The form that the idea takes there.</param>
/// <param name="Places">The headings under which the lecture mentions it, with their texts.</param>
public sealed record ThreadStop(
    LectureCard Lecture, string Sentence, IReadOnlyList<(PlaceInLecture Place, string Text)> Places);

/// <summary>A thread, ready to be laid out.</summary>
/// <param name="Id">The id of its heading.</param>
/// <param name="About">Its name, and what it is.</param>
/// <param name="Stops">The lectures, in its order.</param>
public sealed record ThreadEntry(string Id, CoursePart About, IReadOnlyList<ThreadStop> Stops);

/// <summary>The threads through the course.</summary>
/// <param name="Threads">Each with its lectures; lectures that are not there yet are left
/// out.</param>
public sealed record ThreadsPage(IReadOnlyList<ThreadEntry> Threads)
{
    /// <summary>The name of the list item that holds a thread's glossary terms.</summary>
    internal const string TermsItemName = "words";

    private const int MaxPlaces = 3;

    /// <summary>One sentence when the text about them can't be read; otherwise null.</summary>
    public string? Failure { get; init; }

    /// <summary>Its search records.</summary>
    public IReadOnlyList<SearchRecord> Search => [.. Threads.Select(ToSearchRecord)];

    /// <summary>Puts the text together with the places where the lectures use its words.</summary>
    /// <param name="text">A part for each thread; its item <c>words</c> names terms of the
    /// glossary.</param>
    /// <param name="glossary">The glossary; null when there is none, and then no places are
    /// known.</param>
    /// <param name="lectures">The lectures, each with the terms it uses.</param>
    public static ThreadsPage Of(
        CourseText text,
        Glossary? glossary,
        IReadOnlyList<(LectureCard Lecture, IReadOnlyList<Mention> Mentions)> lectures)
    {
        ArgumentNullException.ThrowIfNull(text);
        List<LectureCard> cards = [.. lectures.Select(entry => entry.Lecture)];
        var threads = new List<ThreadEntry>();
        foreach (var (part, thread) in text.Parts.Zip(CourseThread.Of(text, cards)))
        {
            var termIds = FindTermIds(part, glossary);
            var stops = from item in part.Items
                        from lecture in CourseMap.FindByPrefix(item.Name, cards)
                        select CreateStop(lecture, item.Text, termIds);
            threads.Add(new ThreadEntry(thread.Id, part, [.. stops]));
        }

        return new ThreadsPage(threads) { Failure = text.Failure };

        ThreadStop CreateStop(LectureCard lecture, string sentence, HashSet<string> termIds)
        {
            var mentions = lectures.First(entry => entry.Lecture == lecture).Mentions;
            var places = mentions.Where(mention => termIds.Contains(mention.Term) && !mention.IsInSolution)
                .Where(mention => mention.Id.Length > 0 && mention.Heading != lecture.Title)
                .DistinctBy(mention => mention.Id)
                .Take(MaxPlaces)
                .Select(mention => (new PlaceInLecture(lecture, mention.Id, mention.Words), mention.Heading));
            return new ThreadStop(lecture, sentence, [.. places]);
        }
    }

    private static HashSet<string> FindTermIds(CoursePart thread, Glossary? glossary)
    {
        if (glossary is null) return [];

        var names = thread.Items.Where(item => item.Name == TermsItemName)
            .SelectMany(item => item.Text.Split(',', StringSplitOptions.TrimEntries))
            .ToHashSet();
        return [.. glossary.Terms.Where(term => names.Contains(term.Name)).Select(term => term.Id)];
    }

    private static SearchRecord ToSearchRecord(ThreadEntry thread)
    {
        var stops = string.Join(' ', thread.Stops.Select(stop => $"{stop.Lecture.Title}: {stop.Sentence}"));
        return CoursePage.Threads.CreateSearchRecord(thread.About.Name, thread.Id, $"{thread.About.PlainText} {stops}");
    }
}
