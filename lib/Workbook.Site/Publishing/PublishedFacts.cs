using System.Text.Json;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// The facts that each published page was made with, in <c>.workbook/facts</c>. A render that keeps
/// an old page needs them for the pages of the whole course. Readers don't need them, so they are
/// not in the site. Their key is the hash of the page, so they can't be mistaken for those of
/// another site.
/// </summary>
/// <param name="course">The course.</param>
internal sealed class PublishedFacts(Course course)
{
    private readonly ContentCache _store =
        new(Path.Combine(course.Root, ".workbook", "facts"), ignoresOldEntries: false);

    /// <summary>The facts of a lecture's page in a site; null when they are unknown.</summary>
    public LectureFacts? Read(string site, string lecture)
    {
        try
        {
            if (Find(site, lecture) is not { } readJson) return null;

            var facts = JsonSerializer.Deserialize(readJson(), CacheJson.Default.LectureFacts);
            return facts is { Facts: not null, Mentions: not null } ? facts : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether a notebook has a published page whose facts are unknown, perhaps because another
    /// machine made it. That page can't be kept, or the atlas would lose its rules.
    /// </summary>
    public bool AreLost(SiteFolder folder, string notebook)
    {
        var lecture = course.NameOf(notebook);
        var hasPage = folder.IsPublished && File.Exists(PageOf(folder.Path, lecture));
        return hasPage && Find(folder.Path, lecture) is null;
    }

    /// <summary>Keeps the facts of a site whose pages are complete.</summary>
    public void Save(string site, IEnumerable<RenderedLecture> lectures)
    {
        foreach (var lecture in lectures)
        {
            var facts = new LectureFacts(lecture.Facts, lecture.Mentions, lecture.RunWarnings);
            var json = JsonSerializer.Serialize(facts, CacheJson.Default.LectureFacts);
            _store.Write(kind: "", KeyOf(site, lecture.Card.Name), json);
        }

        _store.DeleteUnused();
    }

    private Func<string>? Find(string site, string lecture)
    {
        try
        {
            return _store.Find(kind: "", KeyOf(site, lecture));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// The hash of the page and of the setting <c>solutions</c>. When that setting changes, the
    /// facts count as lost, so an old page with solutions is rendered again.
    /// </summary>
    private string KeyOf(string site, string lecture) =>
        TextHash.Of(course.HasSolutions + File.ReadAllText(PageOf(site, lecture)));

    private static string PageOf(string site, string lecture) => Path.Combine(site, lecture + ".html");
}
