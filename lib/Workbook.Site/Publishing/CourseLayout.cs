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
    public CourseTexts? FirstPageTexts { get; init; }

    public async Task<LaidOutPage> LayOutAsync()
    {
        var lectures = Site.Lectures.Zip(Lectures, (card, data) => (Card: card, data.Facts, data.Mentions)).ToList();
        var facts = lectures.SelectMany(lecture => lecture.Facts.Select(fact => (lecture.Card, fact)));
        var mentions = lectures.ConvertAll(lecture => (lecture.Card, lecture.Mentions));

        if (Page == CoursePage.First)
        {
            var texts = FirstPageTexts!;
            var course = texts.Course;
            var isPlainList = !Site.Lectures.Any(card => texts.Pictures.ContainsKey(card.Name));
            var parts = isPlainList ? course.Parts.SelectMany(course.SplitByFolder) : course.Parts;
            var map = CourseMap.Of(Site.Lectures, parts);
            var firstPage = FirstPage.Of(map, Text, [.. facts], course.Lectures) with
            {
                Pictures = texts.Pictures,
                IsPlainList = isPlainList,
            };
            var html = await PageRenderer.RenderAsync(Site, firstPage);
            return new LaidOutPage(html, Search: [], Mentions: []) { Scripts = firstPage.Scripts };
        }

        if (Page == CoursePage.Rules)
        {
            var rules = RulesPage.Of(facts, Text);
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, rules), rules.Search, Mentions: [])
            {
                Scripts = rules.Scripts,
            };
        }

        if (Page == CoursePage.Figures)
        {
            var figures = FiguresPage.Of(facts);
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, figures), figures.Search, Mentions: []);
        }

        if (Page == CoursePage.Threads)
        {
            var threads = ThreadsPage.Of(Text, Glossary, mentions);
            return new LaidOutPage(await PageRenderer.RenderAsync(Site, threads), threads.Search, Mentions: []);
        }

        if (Page == CoursePage.Practice)
            return new LaidOutPage(await PageRenderer.RenderPracticeAsync(Site), Search: [], Mentions: []);

        if (Page == CoursePage.License)
            return new LaidOutPage(await PageRenderer.RenderLicenseAsync(Site), Search: [], Mentions: []);

        var glossary = GlossaryPage.Of(Glossary!, mentions);
        return new LaidOutPage(await PageRenderer.RenderAsync(Site, glossary), glossary.Search, Mentions: []);
    }
}
