using System.Text.Json;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// The facts that each published page was made with, in <c>.workbook/facts</c>. A render that keeps
/// an old page needs them for the pages of the whole course. Readers don't need them, so they are
/// not in the site. Their key is the hash of the page and its source, so they can't be mistaken for
/// those of another site or another text.
/// </summary>
/// <param name="course">The course.</param>
internal sealed class PublishedFacts(Course course)
{
    private readonly ContentCache _store =
        new(Path.Combine(course.StateFolder, "facts"), ignoresOldEntries: false);

    private readonly string _settings = ReadSettings(Path.Combine(course.CourseFileFolder, CourseFile.Name));

    /// <summary>The facts of a lecture's page in a site; null when they are unknown.</summary>
    public LectureFacts? Read(string site, NotebookText text)
    {
        try
        {
            if (Find(site, text) is not { } readJson) return null;

            var facts = JsonSerializer.Deserialize(readJson(), CacheJson.Default.LectureFacts);
            return facts is { Facts: not null, Mentions: not null } ? facts : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>
    /// Whether a notebook has a published page that can't be kept. Its facts are unknown if its
    /// source has changed since, or if another machine made it. Or somebody has edited one of its
    /// files, which the new site must not list as its own.
    /// </summary>
    public bool IsStale(SiteFolder folder, NotebookText text)
    {
        var lecture = text.Name;
        var page = PageOf(folder.Path, lecture);
        if (!folder.IsPublished || !File.Exists(page)) return false;
        if (Find(folder.Path, text) is null) return true;

        var assets = AssetFiles.ListAssetsOfPage(File.ReadAllText(page));
        return assets.Append(lecture + ".ipynb").Any(folder.IsEdited);
    }

    /// <summary>Keeps the facts of a site whose pages are complete.</summary>
    public void Save(string site, IEnumerable<RenderedLecture> lectures)
    {
        foreach (var lecture in lectures)
        {
            var facts = new LectureFacts(lecture.Facts, lecture.Mentions, lecture.RunWarnings);
            var json = JsonSerializer.Serialize(facts, CacheJson.Default.LectureFacts);
            _store.Write(kind: "", KeyOf(site, lecture.Card.Name, lecture.SourceHash), json);
        }

        _store.DeleteUnused();
    }

    private Func<string>? Find(string site, NotebookText text)
    {
        try
        {
            return _store.Find(kind: "", KeyOf(site, text.Name, text.Hash));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// The hash of the page, its source and <c>course.yml</c>. When one of them changes, the facts
    /// count as lost, so an old page with anything withdrawn is rendered again.
    /// </summary>
    private string KeyOf(string site, string lecture, string sourceHash) =>
        TextHash.Of(_settings + sourceHash + TextHash.OfFile(PageOf(site, lecture)));

    private static string ReadSettings(string file) => File.Exists(file) ? File.ReadAllText(file) : "";

    private static string PageOf(string site, string lecture) => Path.Combine(site, lecture + ".html");
}
