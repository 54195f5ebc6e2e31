using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>The third-party scripts on this machine; null for each that is missing.</summary>
/// <param name="MiniSearch">The file of MiniSearch.</param>
/// <param name="Program">
/// The program that runs cells in pages. It is ours, but contains .NET and its compiler.
/// </param>
internal sealed record SiteScripts(string? MiniSearch, PublishedProgram Program);

/// <summary>Writes a whole site into the folder where it waits to be published.</summary>
/// <param name="folder">The folder.</param>
/// <param name="writer">Writes single pages there.</param>
/// <param name="scripts">The third-party scripts.</param>
internal sealed class SiteWriter(SiteFolder folder, PageWriter writer, SiteScripts scripts)
{
    private readonly Lazy<ILookup<string, SearchRecord>> _published =
        new(() => SearchIndex.Read(Path.Combine(folder.Path, SearchIndex.File)).ToLookup(record => record.Page));

    /// <summary>Whether a written page needs MathJax.</summary>
    public bool HasFormula { get; private set; }

    /// <summary>Whether all pages could be laid out, and no link is broken.</summary>
    public bool IsFlawless { get; private set; }

    /// <summary>The links of the written pages.</summary>
    public SiteLinks Links { get; } = new(writer.Layout.Course, folder.Staging);

    /// <summary>Writes all pages and what they need.</summary>
    /// <param name="lectures">The lectures, in reading order.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    /// <returns>The lectures, with failures for bad layouts, and with their dead links.</returns>
    public async Task<IReadOnlyList<RenderedLecture>> WriteAsync(
        IReadOnlyList<RenderedLecture> lectures, CancellationToken cancellationToken)
    {
        var course = new CourseWriter(lectures, writer.Texts);
        var sources = new SourcePages(writer.Layout);
        WriteAssets();
        var runner = scripts.Program.Folder is { } program
            ? await RunScripts.WriteAsync(
                folder.Staging, program, writer.Layout.Course, writer.Cache, cancellationToken)
            : [];
        runner = [.. runner, .. RunScripts.WriteCodeMirror(folder.Staging, scripts.Program)];
        var whole = writer with { Runner = runner };
        var site = whole.MapOf(lectures, runner.Count > 0) with
        {
            WhyNoRunner = scripts.Program.Problem,
        };
        var written = lectures.ToArray();
        var pages = new LaidOutPage[lectures.Count];
        await Parallel.ForAsync(0, lectures.Count, cancellationToken, async (place, _) =>
        {
            if (lectures[place].KeepsPage) pages[place] = await KeepPageAsync(lectures[place]);
            else (written[place], pages[place]) = await whole.WriteAsync(site, lectures[place]);
            sources.Use(lectures[place].Card, pages[place].Html);
            written[place] = written[place] with { Mentions = pages[place].Mentions };
        });
        foreach (var (_, page) in lectures.Zip(pages).Where(pair => pair.First.KeepsPage))
            AssetFiles.CopyFor(page.Html, folder);
        AssetFiles.WriteTasks(folder.Staging, pages);
        sources.UseForFirstPage(site);
        IReadOnlyList<Mention>[] mentions = [.. pages.Select(page => page.Mentions)];
        var others = await Task.WhenAll(
            course.WriteAsync(site, PageWriter.KeyOf(site), mentions, whole.WriteAsync, cancellationToken),
            sources.WriteAsync(site, whole.WriteAsync, cancellationToken));
        SearchIndex.Write(
            folder.Staging,
            pages.SelectMany(page => page.Search).Concat(others.SelectMany(found => found)),
            site.Examples,
            writer.Texts.Glossary?.Terms ?? [],
            scripts.MiniSearch is null ? null : PinnedScript.MiniSearch);
        HasFormula = pages.Any(page => page.Html.Contains(PinnedScript.MathJax.MetaTag, StringComparison.Ordinal));
        written =
            [.. written.Zip(pages, (lecture, page) => lecture with { DeadLinks = Links.Follow(lecture.File, page) })];
        SitePictures.Write(folder.Staging);
        writer.Address.WriteHostFiles(folder.Staging, site.Cover);
        IsFlawless = written.All(lecture => lecture is { Failures: [], DeadLinks: [] });
        return written;
    }

    private void WriteAssets()
    {
        AssetFiles.WriteOwn(folder.Staging, writer.Layout.Course.Cover, writer.Cache);
        var assets = Path.Combine(folder.Staging, "assets");
        if (scripts.MiniSearch is not null)
            File.Copy(scripts.MiniSearch, Path.Combine(assets, PinnedScript.MiniSearch.Name));
    }

    private async Task<LaidOutPage> KeepPageAsync(RenderedLecture lecture)
    {
        var name = lecture.Card.Name + ".html";
        foreach (var kept in new[] { lecture.Card.Name + ".ipynb", name })
        {
            if (File.Exists(Path.Combine(folder.Path, kept)))
                File.Copy(Path.Combine(folder.Path, kept), Path.Combine(folder.Staging, kept));
        }

        var html = writer.Address.Locate(name, await File.ReadAllTextAsync(Path.Combine(folder.Staging, name)));
        await File.WriteAllTextAsync(Path.Combine(folder.Staging, name), html);
        return new LaidOutPage(html, [.. _published.Value[lecture.Card.Href]], lecture.Mentions);
    }
}
