using Workbook.Site.Pages;

namespace Workbook.Site.Layout;

/// <summary>
/// Lays out the site's first page and the pages of the whole course, for <see cref="PageHost"/>.
/// </summary>
internal static class CourseLayout
{
    /// <summary>The page that is asked for.</summary>
    public static async Task<LaidOutPage> LayOutAsync(LayOutCoursePage asked)
    {
        var (site, text) = (asked.Site, asked.Text);
        var lectures = site.Lectures.Zip(asked.Lectures).ToList();
        var facts = lectures.SelectMany(lecture => lecture.Second.Facts.Select(fact => (lecture.First, fact)));
        var mentions = lectures.ConvertAll(lecture => (lecture.First, lecture.Second.Mentions));
        if (asked.Page == CoursePage.First)
        {
            var more = asked.First!;
            var first = FirstPage.Of(CourseMap.Of(site.Lectures, more.Map), text, [.. facts], more.Notebooks) with
            {
                Atlas = RulesPage.Of(facts, more.Mistakes),
                Pictures = more.Pictures,
            };
            return new LaidOutPage(await PageRenderer.RenderAsync(site, first), [], []) { Scripts = first.Scripts };
        }

        if (asked.Page == CoursePage.Rules)
        {
            var rules = RulesPage.Of(facts, text);
            return new LaidOutPage(await PageRenderer.RenderAsync(site, rules), rules.Search, [])
            {
                Scripts = rules.Scripts,
            };
        }

        if (asked.Page == CoursePage.Figures)
        {
            var figures = FiguresPage.Of(facts);
            return new LaidOutPage(await PageRenderer.RenderAsync(site, figures), figures.Search, []);
        }

        if (asked.Page == CoursePage.Threads)
        {
            var threads = ThreadsPage.Of(text, asked.Glossary, mentions);
            return new LaidOutPage(await PageRenderer.RenderAsync(site, threads), threads.Search, []);
        }

        if (asked.Page == CoursePage.Licence)
            return new LaidOutPage(await PageRenderer.RenderLicenceAsync(site), [], []);

        var glossary = GlossaryPage.Of(asked.Glossary!, mentions);
        return new LaidOutPage(await PageRenderer.RenderAsync(site, glossary), glossary.Search, []);
    }
}
