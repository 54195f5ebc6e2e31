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
/// <param name="listing">The course's files, after all notebooks have run.</param>
internal sealed class SiteWriter(SiteFolder folder, PageWriter writer, SiteScripts scripts, FileListing listing)
{
    private readonly Lazy<ILookup<string, SearchRecord>> _oldSearchRecords =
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
        var courseWriter = new CourseWriter(lectures, writer.Texts);
        var sources = new SourcePages(writer.Layout);
        WriteAssets();
        var runner = await WriteRunnerAsync(cancellationToken);
        var pageWriter = writer with { RunnerScripts = runner };
        var site = pageWriter.CreateSiteMap(lectures, runsCells: runner.Count > 0) with
        {
            WhyNoRunner = scripts.Program.Problem,
        };

        var results = lectures.ToArray();
        var pages = new LaidOutPage[lectures.Count];
        await Parallel.ForAsync(0, lectures.Count, cancellationToken, async (index, _) =>
        {
            var lecture = lectures[index];
            LaidOutPage page;
            if (lecture.KeepsPage) page = await KeepPageAsync(lecture, runner);
            else (lecture, page) = await pageWriter.WriteAsync(site, lecture);

            sources.AddLinksFrom(lecture.Card, page.Html);
            pages[index] = page;
            results[index] = lecture with { Mentions = page.Mentions };
        });

        foreach (var (lecture, page) in lectures.Zip(pages))
        {
            if (lecture.KeepsPage) AssetFiles.CopyAssetsOfPage(page.Html, folder);
        }

        AssetFiles.WriteTasks(folder.Staging, pages);
        sources.AddFirstPageLinks(site);
        IReadOnlyList<Mention>[] mentions = [.. pages.Select(page => page.Mentions)];
        var otherRecords = await Task.WhenAll(
            courseWriter.WriteAsync(site, PageWriter.KeyOf(site), mentions, pageWriter.WriteAsync, cancellationToken),
            sources.WriteAsync(site, pageWriter.WriteAsync, cancellationToken));

        SearchIndex.Write(
            folder.Staging,
            pages.SelectMany(page => page.Search).Concat(otherRecords.SelectMany(records => records)),
            site.Lectures.Where(card => card.Number is not null || card.IsExtra),
            site.Examples,
            writer.Texts.Glossary?.Terms ?? [],
            scripts.MiniSearch is null ? null : PinnedScript.MiniSearch);
        HasFormula = pages.Any(page => page.Html.Contains(PinnedScript.MathJax.MetaTag, StringComparison.Ordinal));

        foreach (var (index, page) in pages.Index())
        {
            var deadLinks = Links.ResolveLinks(results[index].File, page);
            results[index] = results[index] with { DeadLinks = deadLinks };
        }

        SitePictures.Write(folder.Staging);
        writer.Address.WriteHostFiles(folder.Staging, site.Cover);
        IsFlawless = results.All(lecture => lecture is { Failures: [], DeadLinks: [] });
        return results;
    }

    /// <summary>Writes the scripts that run and edit cells, and returns their addresses.</summary>
    private async Task<IReadOnlyList<string>> WriteRunnerAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<string> addresses = [];
        if (scripts.Program.Folder is { } programFolder)
        {
            addresses = await RunScripts.WriteAsync(
                folder.Staging, programFolder, listing, writer.Cache, cancellationToken);
        }

        return [.. addresses, .. RunScripts.WriteCodeMirror(folder.Staging, scripts.Program)];
    }

    private void WriteAssets()
    {
        AssetFiles.WriteSiteAssets(folder.Staging, writer.Layout.Course.Cover, writer.Cache);
        SiteIdentity.Write(folder.Staging, writer.Layout.Course);
        var assets = Path.Combine(folder.Staging, "assets");
        if (scripts.MiniSearch is not null)
            File.Copy(scripts.MiniSearch, Path.Combine(assets, PinnedScript.MiniSearch.Name));
    }

    private async Task<LaidOutPage> KeepPageAsync(RenderedLecture lecture, IReadOnlyList<string> runner)
    {
        var name = lecture.Card.Name + ".html";
        foreach (var file in new[] { lecture.Card.Name + ".ipynb", name })
        {
            if (File.Exists(Path.Combine(folder.Path, file)))
                File.Copy(Path.Combine(folder.Path, file), Path.Combine(folder.Staging, file));
        }

        var html = writer.Address.AddToPage(name, await File.ReadAllTextAsync(Path.Combine(folder.Staging, name)));
        // All pages share the packs, and the old ones may hold files that have been withdrawn.
        html = HtmlTag.Replace(html, "<meta name=\"workbook-runner\"", _ => PageWriter.RenderRunnerElement(runner));
        await File.WriteAllTextAsync(Path.Combine(folder.Staging, name), html);
        return new LaidOutPage(html, [.. _oldSearchRecords.Value[lecture.Card.Href]], lecture.Mentions);
    }
}
