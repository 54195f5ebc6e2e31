using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Workbook.Site.Pages;

/// <summary>Lays pages out: the Razor components of this folder as text.</summary>
public static class PageRenderer
{
    /// <summary>The HTML document of one lecture.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="page">The page's content.</param>
    public static Task<string> RenderAsync(SiteMap site, LecturePage page) =>
        RenderAsync<LectureDocument>(
            new() { [nameof(LectureDocument.Site)] = site, [nameof(LectureDocument.Page)] = page });

    /// <summary>The HTML document of the first page.</summary>
    /// <param name="site">The lectures and pages that it lists.</param>
    /// <param name="page">The page's content.</param>
    public static Task<string> RenderAsync(SiteMap site, FirstPage page) =>
        RenderAsync<IndexDocument>(new() { [nameof(IndexDocument.Site)] = site, [nameof(IndexDocument.Page)] = page });

    /// <summary>The HTML document of one source file.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="page">The page's content.</param>
    /// <param name="users">The lectures that link to it.</param>
    public static Task<string> RenderSourceAsync(SiteMap site, SourcePage page, IReadOnlyList<LectureCard> users) =>
        RenderAsync<SourceDocument>(new()
        {
            [nameof(SourceDocument.Site)] = site with { Lectures = [], PathToRoot = page.PathToRoot },
            [nameof(SourceDocument.Page)] = page,
            [nameof(SourceDocument.Users)] = users,
        });

    /// <summary>The HTML document of the license and the third-party notices.</summary>
    /// <param name="site">The information about the whole site.</param>
    internal static Task<string> RenderLicenseAsync(SiteMap site)
    {
        var (html, headings) = GuideReader.ReadLicense(site.Cover);
        RenderFragment text = page => page.AddMarkupContent(0, $"<div class=\"prose license\">{html}</div>");
        return RenderAsync<CourseDocument>(new()
        {
            [nameof(CourseDocument.Site)] = site,
            [nameof(CourseDocument.Page)] = CoursePage.License,
            [nameof(CourseDocument.Contents)] = headings,
            [nameof(CourseDocument.ChildContent)] = text,
        });
    }

    /// <summary>The HTML document of the page Practice.</summary>
    internal static Task<string> RenderPracticeAsync(SiteMap site) =>
        RenderAsync<PracticeDocument>(new() { [nameof(PracticeDocument.Site)] = site });

    /// <summary>The HTML of a lecture's questions, for the page Practice.</summary>
    internal static Task<string> RenderQuestionsAsync(LecturePage page) =>
        RenderAsync<QuestionPack>(new() { [nameof(QuestionPack.Page)] = page });

    /// <summary>The HTML document of the atlas of failures.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="page">The page's content.</param>
    public static Task<string> RenderAsync(SiteMap site, RulesPage page) =>
        RenderAsync<RulesDocument>(new() { [nameof(RulesDocument.Site)] = site, [nameof(RulesDocument.Page)] = page });

    /// <summary>The HTML document of the page of all figures.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="page">The page's content.</param>
    public static Task<string> RenderAsync(SiteMap site, FiguresPage page) =>
        RenderAsync<FiguresDocument>(
            new() { [nameof(FiguresDocument.Site)] = site, [nameof(FiguresDocument.Page)] = page });

    /// <summary>The HTML document of the ideas that come back.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="page">The page's content.</param>
    public static Task<string> RenderAsync(SiteMap site, ThreadsPage page) =>
        RenderAsync<ThreadsDocument>(
            new() { [nameof(ThreadsDocument.Site)] = site, [nameof(ThreadsDocument.Page)] = page });

    /// <summary>The HTML document of the glossary.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="page">The page's content.</param>
    public static Task<string> RenderAsync(SiteMap site, GlossaryPage page) =>
        RenderAsync<GlossaryDocument>(
            new() { [nameof(GlossaryDocument.Site)] = site, [nameof(GlossaryDocument.Page)] = page });

    /// <summary>The HTML of a component with these parameters.</summary>
    internal static async Task<string> RenderAsync<TDocument>(Dictionary<string, object?> parameters)
        where TDocument : IComponent
    {
        await using var services = new ServiceCollection().BuildServiceProvider();
        await using var renderer = new HtmlRenderer(services, NullLoggerFactory.Instance);
        return await renderer.Dispatcher.InvokeAsync(async () =>
        {
            var document = await renderer.RenderComponentAsync<TDocument>(ParameterView.FromDictionary(parameters));
            return document.ToHtmlString();
        });
    }
}
