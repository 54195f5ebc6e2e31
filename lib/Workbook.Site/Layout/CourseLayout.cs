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
            var opening = facts.Where(each => each.fact.Kind == CourseFact.Opening)
                .Select(each => ((string, PlaceInLecture)?)(each.fact.Json, new(each.First, each.fact.Cell)))
                .FirstOrDefault();
            // The atlas writes the scripts that hold its pictures.
            var (map, atlas) = (CourseMap.Of(site.Lectures, text), RulesPage.Of(facts, asked.Mistakes));
            return new LaidOutPage(await PageRenderer.RenderIndexAsync(site, map, opening, atlas), [], []);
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
