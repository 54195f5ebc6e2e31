using System.Text.Json;
using Workbook.Live;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>Writes single pages into a folder, from the cache if possible.</summary>
/// <param name="Folder">The folder of a site.</param>
/// <param name="Cache">Pages that were laid out before.</param>
/// <param name="Layout">Lays the pages out.</param>
/// <param name="Texts">The texts about the course.</param>
internal sealed record PageWriter(string Folder, ContentCache Cache, PageLayout Layout, CourseTexts Texts)
{
    private const string Pages = "pages";
    private const string Besides = "besides";

    /// <summary>
    /// Stands for <see cref="SiteMap.Runner"/> during layout. The real addresses are known only
    /// when the browser program is built, and a page must not wait for that or be laid out again.
    /// </summary>
    private const string Blank = "addresses-of-the-runner";

    /// <summary>Stands for the address of the notebook as a script during layout.</summary>
    private const string NotebookBlank = " data-script=\"address-of-the-notebook\"";

    /// <summary>The scripts that run cells; none while they are missing.</summary>
    public IReadOnlyList<string> Runner { get; init; } = [];

    /// <summary>The site's public address.</summary>
    public SiteAddress Address { get; init; } = SiteAddress.Unknown;

    /// <summary>HTML that is added to the end of each page.</summary>
    public string Note { get; init; } = "";

    /// <summary>The information about the whole site, as far as the lectures have run.</summary>
    /// <param name="lectures">The lectures, in reading order.</param>
    /// <param name="runsCells">Whether the pages can run their cells, now or later.</param>
    public SiteMap MapOf(IReadOnlyList<RenderedLecture> lectures, bool runsCells)
    {
        var course = new CourseWriter(lectures, Texts);
        LectureCard[] cards = [.. lectures.Select(lecture => lecture.Card)];
        return new SiteMap(cards, SiteAssets.Version)
        {
            Cover = Texts.Course.Cover,
            Examples = Texts.Links(CourseLink.Examples, cards),
            Readers = Texts.Links(CourseLink.Readers, cards),
            ExampleCode = Texts.Links(CourseLink.ExampleCode, cards),
            Course = course.Pages,
            Threads = course.Threads,
            Mistakes = course.Mistakes,
            Runner = runsCells ? [Blank] : [],
        };
    }

    /// <summary>Writes a lecture's page. A page that can't be laid out says why.</summary>
    /// <returns>The page, and the lecture with a new failure if the layout failed.</returns>
    public async Task<(RenderedLecture Lecture, LaidOutPage Page)> WriteAsync(SiteMap site, RenderedLecture lecture)
    {
        var name = lecture.Card.Name + ".html";
        var content = lecture.Key is null ? null
            : $"page {lecture.Key} {KeyOf(site)} {Texts.Glossary?.Version} {site.WhyNoRunner}";
        try
        {
            if (lecture.Content is { } read) return (lecture, await WriteAsync(name, content, () => LayOut(read())));
        }
        catch (SiteException error)
        {
            lecture = lecture.And([new PrivatePaths(Layout.Course.Root).Hide(error.Message)]);
        }

        var broken =
            await PageRenderer.RenderAsync(site, LectureReader.CreateErrorPage(lecture.Card, lecture.Failures[^1]));
        return (lecture, Write(name, new LaidOutPage(broken, [], [])));

        Task<LaidOutPage> LayOut((Notebook Notebook, NotebookRun Run) ran) =>
            Layout.OfLectureAsync(site, lecture.Card, ran.Notebook, ran.Run);
    }

    /// <inheritdoc cref="WritePage"/>
    public async Task<LaidOutPage> WriteAsync(string name, string? content, Func<Task<LaidOutPage>> layOut)
    {
        var key = content is null ? null : TextHash.Of($"{ProgramVersion.Id} {Layout.Course.Version} {content}");
        var page = key is null ? null : Kept(key);
        if (page is null)
        {
            page = await LayOutAsync(name, layOut);
            if (key is not null) Keep(page, key);
        }

        return Write(name, page);
    }

    /// <summary>Writes a file in one step: a browser or another page may be using it.</summary>
    public static void WriteFile(string path, string text)
    {
        var folder = Directory.CreateDirectory(Path.GetDirectoryName(path)!).FullName;
        var unfinished = Path.Combine(folder, $"{Guid.NewGuid():n}");
        File.WriteAllText(unfinished, text);
        BusyFiles.MoveFile(unfinished, path);
    }

    /// <summary>The element of <c>HeadView.razor</c> that names the runner's scripts.</summary>
    public static string RunnerElement(IReadOnlyList<string> runner) =>
        runner.Count == 0
            ? "<meta name=\"workbook-no-runner\" />"
            : $"<meta name=\"workbook-runner\" content=\"{string.Join(' ', runner)}\" />";

    /// <summary>The part of the site map that appears in a page, as a cache key.</summary>
    public static string KeyOf(SiteMap site) =>
        JsonSerializer.Serialize(
            site.Lectures.Select(card => new[] { card.Name, card.Title })
                .ToArray(), CacheJson.Default.StringArrayArray)
        + string.Join(' ', site.Runner)
        + string.Join(' ', site.Course.Select(page => page.Name)
            .Concat(site.Threads.Select(thread => $"{thread.Name} {string.Join(' ', thread.Lectures)}")))
        + string.Concat(site.Mistakes.Select(kind => kind.Name + string.Concat(kind.Items)))
        + string.Concat(site.Examples)
        + site.AssetVersion;

    private static async Task<LaidOutPage> LayOutAsync(string name, Func<Task<LaidOutPage>> layOut)
    {
        try
        {
            return await layOut();
        }
        catch (Exception error)
        {
            // The parsers' own errors don't say which text they were reading.
            throw new SiteException($"{name} can't be laid out: {error.Message}", error);
        }
    }

    private LaidOutPage Write(string name, LaidOutPage page)
    {
        var html = page.Html.Replace(RunnerElement([Blank]), RunnerElement(Runner), StringComparison.Ordinal) + Note;
        html = Address.Locate(name, html);
        if (html.Contains(NotebookBlank, StringComparison.Ordinal))
        {
            var script = RunScripts.WriteNotebook(Folder, Path.ChangeExtension(name, ".ipynb"));
            html = html.Replace(NotebookBlank, $" data-script=\"{script}\"", StringComparison.Ordinal);
        }

        foreach (var (file, text) in page.Scripts.Append(new(name, html))) WriteFile(Path.Combine(Folder, file), text);
        return page with { Html = html };
    }

    /// <summary>
    /// The page that an earlier render has kept under a key; null when it has kept none.
    /// </summary>
    private LaidOutPage? Kept(string key)
    {
        try
        {
            return Cache.Read(Pages, key) is { } html && Cache.Read(Besides, key) is { } besides
                ? JsonSerializer.Deserialize(besides, CacheJson.Default.LaidOutPage)! with { Html = html }
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>Keeps a page for the next render.</summary>
    private void Keep(LaidOutPage page, string key)
    {
        Cache.Write(Pages, key, page.Html);
        Cache.Write(Besides, key, JsonSerializer.Serialize(page with { Html = "" }, CacheJson.Default.LaidOutPage));
    }
}
