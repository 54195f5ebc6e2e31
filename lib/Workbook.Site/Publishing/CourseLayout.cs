using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>Lays out the site's first page, or one of the whole course.</summary>
/// <param name="Page">The page.</param>
/// <param name="Site">The information about the whole site.</param>
/// <param name="Lectures">Each lecture's contribution to this page.</param>
/// <param name="Text">The text that it is made of.</param>
/// <param name="Glossary">The glossary, where the page needs it.</param>
internal sealed record CourseLayout(
    CoursePage Page, SiteMap Site, IReadOnlyList<LectureFacts> Lectures, CourseText Text, Glossary? Glossary)
{
    /// <summary>The first page's other inputs; null for all other pages.</summary>
    public CourseTexts? First { get; init; }

    public async Task<LaidOutPage> LayOutAsync()
    {
        var lectures = Site.Lectures.Zip(Lectures).ToList();
        var facts = lectures.SelectMany(lecture => lecture.Second.Facts.Select(fact => (lecture.First, fact)));
        var mentions = lectures.ConvertAll(lecture => (lecture.First, lecture.Second.Mentions));
        if (Page == CoursePage.First)
        {
            var more = First!;
            var map = CourseMap.Of(Site.Lectures, more.Course.Parts);
            var first = FirstPage.Of(map, Text, [.. facts], more.Course.Lectures) with
            {
                Pictures = more.Pictures,
            };
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, first), [], []) { Scripts = first.Scripts };
        }

        if (Page == CoursePage.Rules)
        {
            var rules = RulesPage.Of(facts, Text);
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, rules), rules.Search, [])
            {
                Scripts = rules.Scripts,
            };
        }

        if (Page == CoursePage.Figures)
        {
            var figures = FiguresPage.Of(facts);
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, figures), figures.Search, []);
        }

        if (Page == CoursePage.Threads)
        {
            var threads = ThreadsPage.Of(Text, Glossary, mentions);
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, threads), threads.Search, []);
        }

        if (Page == CoursePage.Practice)
            return new LaidOutPage(await PageRenderer.RenderPracticeAsync(Site), [], []);

        if (Page == CoursePage.License)
            return new LaidOutPage(await PageRenderer.RenderLicenseAsync(Site), [], []);

        var glossary = GlossaryPage.Of(Glossary!, mentions);
        return new LaidOutPage(await PageRenderer.RenderAsync(Site, glossary), glossary.Search, []);
    }
}
