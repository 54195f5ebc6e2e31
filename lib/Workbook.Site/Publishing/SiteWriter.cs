using System.Text.Json;
using Workbook.Site.Layout;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>The third-party scripts on this machine; null for each that is missing.</summary>
/// <param name="Plotly">The file of plotly.js.</param>
/// <param name="MiniSearch">The file of MiniSearch.</param>
/// <param name="Program">
/// The program that runs cells in pages. It is ours, but contains .NET and its compiler.
/// </param>
internal sealed record SiteScripts(string? Plotly, string? MiniSearch, PublishedProgram Program);

/// <summary>Writes a whole site into the folder where it waits to be published.</summary>
/// <param name="folder">The folder.</param>
/// <param name="cache">Pages of earlier renders.</param>
/// <param name="process">Lays the pages out.</param>
/// <param name="scripts">The third-party scripts.</param>
/// <param name="root">The repository's folder.</param>
/// <param name="texts">The texts about the course.</param>
internal sealed class SiteWriter(
    SiteFolder folder, ContentCache cache, PageProcess process, SiteScripts scripts, string root, CourseTexts texts)
{
    private const string Pages = "pages";
    private const string Besides = "besides";

    private readonly SourceTree _sources = new(root, Guid.NewGuid());
    private readonly Lazy<ILookup<string, SearchRecord>> _published =
        new(() => SearchIndex.Read(Path.Combine(folder.Path, SearchIndex.File)).ToLookup(record => record.Page));

    /// <summary>Whether a written page needs MathJax.</summary>
    public bool HasFormula { get; private set; }

    /// <summary>The links of the written pages.</summary>
    public SiteLinks Links { get; } = new(root, folder.Staging);

    /// <summary>Writes all pages and what they need.</summary>
    /// <param name="lectures">The lectures, in reading order.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    /// <returns>The lectures, with new failures for bad layouts and broken links.</returns>
    public async Task<IReadOnlyList<RenderedLecture>> WriteAsync(
        IReadOnlyList<RenderedLecture> lectures, CancellationToken cancellationToken)
    {
        var hasFigures = lectures.Any(lecture => lecture.Card.HasFigure);
        var link = !hasFigures ? null : scripts.Plotly is null ? PlotlyScript.Remote : PlotlyScript.Local;
        var course = new CourseWriter(lectures, texts, process);
        var sources = new SourcePages(_sources, process);
        WriteAssets(keepsPages: lectures.Any(lecture => lecture.KeepsPage));
        var site = new SiteMap(lectures.Select(lecture => lecture.Card).ToArray(), SiteAssets.Version, link)
        {
            Course = course.Pages,
            Threads = course.Threads,
            Runner = scripts.Program.Folder is { } program
                ? await RunScripts.WriteAsync(folder.Staging, program, root, cache, cancellationToken)
                : [],
            WhyNoRunner = scripts.Program.Problem,
        };
        var written = lectures.ToArray();
        var pages = new LaidOutPage[lectures.Count];
        await Parallel.ForAsync(0, lectures.Count, cancellationToken, async (place, cancelled) =>
        {
            try
            {
                pages[place] = await WritePageAsync(site, lectures[place], cancelled);
            }
            catch (NotebookException error)
            {
                written[place] = lectures[place].And([new PrivatePaths(root).Hide(error.Message)]);
                pages[place] = await WriteBrokenPageAsync(site, written[place]);
            }

            sources.Use(lectures[place].Card, pages[place].Html);
            new LectureFacts(lectures[place].Facts, pages[place].Mentions)
                .Write(folder.Staging, lectures[place].Card.Name);
        });
        if (site.Runner.Count > 0) RunScripts.WriteNotebooks(folder.Staging);
        var others = await Task.WhenAll(
            course.WriteAsync(
                site, KeyOf(site), [.. pages.Select(page => page.Mentions)], WriteAsync, cancellationToken),
            sources.WriteAsync(site, WriteAsync, cancellationToken));
        var engine = scripts.MiniSearch is null ? null : PinnedScript.MiniSearch.Name;
        var index = SearchIndex.Format(
            pages.SelectMany(page => page.Search).Concat(others.SelectMany(found => found)), engine);
        await File.WriteAllTextAsync(Path.Combine(folder.Staging, SearchIndex.File), index, cancellationToken);
        HasFormula = pages.Any(page => page.Html.Contains(PinnedScript.MathJax.Meta, StringComparison.Ordinal));
        return [.. written.Zip(pages, (lecture, page) => lecture.And(Links.Follow(lecture.Card.Name, page)))];
    }

    private async Task<LaidOutPage> WritePageAsync(
        SiteMap site, RenderedLecture lecture, CancellationToken cancellationToken)
    {
        if (lecture.KeepsPage) return await KeepPageAsync(lecture);
        if (lecture.Content is null) return await WriteBrokenPageAsync(site, lecture);
        var content = lecture.Key is null ? null
            : $"page {lecture.Key} {KeyOf(site)} {texts.Glossary?.Version} {site.WhyNoRunner}";
        return await WriteAsync(lecture.Card.Name + ".html", content, async () =>
        {
            var (notebook, run) = lecture.Content();
            return await process.LayOutAsync(
                new LayOutLecture(notebook, run, lecture.Card, site, texts.Glossary, _sources), cancellationToken);
        });
    }

    /// <summary>A page that says why there is nothing else on it.</summary>
    private Task<LaidOutPage> WriteBrokenPageAsync(SiteMap site, RenderedLecture lecture) =>
        WriteAsync(lecture.Card.Name + ".html", null, async () =>
            new LaidOutPage(
                await PageRenderer.RenderAsync(site, LectureReader.BrokenPage(lecture.Card, lecture.Failures[^1])),
                [],
                []));

    private async Task<LaidOutPage> WriteAsync(string name, string? content, Func<Task<LaidOutPage>> layOut)
    {
        var key = content is null ? null : TextHash.Of($"{typeof(SiteWriter).Module.ModuleVersionId} {content}");
        var page = key is null ? null : Kept(key);
        if (page is null)
        {
            page = await layOut();
            if (key is not null && page.IsWhole) Keep(page, key);
        }

        foreach (var (file, text) in page.Scripts.Append(new(name, page.Html)))
        {
            var path = Path.Combine(folder.Staging, file);
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            // Another page may be writing the same script.
            var unfinished = Path.Combine(Path.GetDirectoryName(path)!, $"{Guid.NewGuid():n}");
            await File.WriteAllTextAsync(unfinished, text);
            File.Move(unfinished, path, overwrite: true);
        }

        return page;
    }

    /// <summary>The part of the site map that appears in a page, as a cache key.</summary>
    private static string KeyOf(SiteMap site) =>
        JsonSerializer.Serialize(
            site.Lectures.Select(card => new[] { card.Name, card.Title, card.Steps.ToString() })
                .ToArray(), CacheJson.Default.StringArrayArray)
        + string.Join(' ', site.Runner)
        + string.Join(' ', site.Course.Select(page => page.Name)
            .Concat(site.Threads.Select(thread => $"{thread.Name} {string.Join(' ', thread.Lectures)}")))
        + site.AssetVersion
        + site.Plotly;

    private void WriteAssets(bool keepsPages)
    {
        var assets = Directory.CreateDirectory(Path.Combine(folder.Staging, "assets")).FullName;
        foreach (var (name, text) in SiteAssets.Files) File.WriteAllText(Path.Combine(assets, name), text);
        // Pages that are kept as they are go on loading theirs.
        if (keepsPages && Directory.Exists(Path.Combine(folder.Path, SharedParts.Folder)))
        {
            Directory.CreateDirectory(Path.Combine(folder.Staging, SharedParts.Folder));
            foreach (var script in Directory.EnumerateFiles(Path.Combine(folder.Path, SharedParts.Folder)))
                File.Copy(script, Path.Combine(folder.Staging, SharedParts.Folder, Path.GetFileName(script)));
        }

        if (scripts.Plotly is not null) File.Copy(scripts.Plotly, Path.Combine(assets, PinnedScript.Plotly.Name));
        if (scripts.MiniSearch is not null)
            File.Copy(scripts.MiniSearch, Path.Combine(assets, PinnedScript.MiniSearch.Name));
    }

    private async Task<LaidOutPage> KeepPageAsync(RenderedLecture lecture)
    {
        var name = Path.GetFileNameWithoutExtension(lecture.File) + ".html";
        foreach (var kept in new[] { Path.GetFileName(lecture.File), name })
        {
            if (File.Exists(Path.Combine(folder.Path, kept)))
                File.Copy(Path.Combine(folder.Path, kept), Path.Combine(folder.Staging, kept));
        }

        return new LaidOutPage(
            await File.ReadAllTextAsync(Path.Combine(folder.Staging, name)),
            [.. _published.Value[lecture.Card.Href]],
            lecture.Mentions);
    }

    /// <summary>
    /// The page that an earlier render has kept under a key; null when it has kept none.
    /// </summary>
    private LaidOutPage? Kept(string key)
    {
        try
        {
            return cache.Read(Pages, key) is { } html && cache.Read(Besides, key) is { } besides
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
        cache.Write(Pages, key, page.Html);
        cache.Write(Besides, key, JsonSerializer.Serialize(page with { Html = "" }, CacheJson.Default.LaidOutPage));
    }
}
