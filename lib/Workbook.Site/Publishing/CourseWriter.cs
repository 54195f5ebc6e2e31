using System.Text.Json;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Writes the site's first page and the pages of the whole course: practice, rules, figures,
/// threads, glossary and license. Each page is cached under a key of all its inputs.
/// </summary>
/// <param name="lectures">The lectures, in reading order.</param>
/// <param name="texts">The texts about the course.</param>
internal sealed class CourseWriter(IReadOnlyList<RenderedLecture> lectures, CourseTexts texts)
{
    /// <summary>
    /// The pages besides the first. A page without content is left out: if no cell showed a rule,
    /// there is no page of rules.
    /// </summary>
    public IReadOnlyList<CoursePage> Pages
    {
        get
        {
            var pages = new List<CoursePage>();
            if (lectures.Any(lecture => lecture.Card.HasQuestion)) pages.Add(CoursePage.Practice);
            if (HasFacts(CourseFact.Rules)) pages.Add(CoursePage.Rules);
            if (HasFacts(CourseFact.Comparison)) pages.Add(CoursePage.Figures);
            if (texts.Threads.Parts.Count > 0 || texts.Threads.Failure is not null) pages.Add(CoursePage.Threads);
            if (texts.Glossary is not null) pages.Add(CoursePage.Glossary);
            return pages;
        }
    }

    /// <summary>The threads through the lectures that there are.</summary>
    public IReadOnlyList<CourseThread> Threads =>
        CourseThread.Of(texts.Threads, [.. lectures.Select(lecture => lecture.Card)]);

    /// <summary>The kinds of mistakes, with the rules of the systems that are there.</summary>
    public IReadOnlyList<CoursePart> Mistakes
    {
        get
        {
            if (texts.Course.LeftOut.Count == 0) return texts.Mistakes.Parts;

            var facts = lectures.SelectMany(lecture => lecture.Facts.Select(fact => (lecture.Card, fact)));
            return [.. RulesPage.Of(facts, texts.Mistakes).Mistakes.Select(RemoveAbsentSystems)];
        }
    }

    /// <summary>Writes the pages, and returns their search records.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="siteKey">Changes whenever that information does.</param>
    /// <param name="mentions">
    /// Each lecture's uses of the glossary's terms, in reading order.
    /// </param>
    /// <param name="write">Writes a page, from the cache if possible.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    public async Task<IReadOnlyList<SearchRecord>> WriteAsync(
        SiteMap site,
        string siteKey,
        IReadOnlyList<IReadOnlyList<Mention>> mentions,
        WritePage write,
        CancellationToken cancellationToken)
    {
        var searchRecords = new List<SearchRecord>();
        var cardsKey = string.Join('\n', site.Lectures.Select(card => card.Summary));
        foreach (var page in Pages.Prepend(CoursePage.First).Append(CoursePage.License))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (kinds, text) = InputsOf(page);
            var needsGlossary = page == CoursePage.Threads || page == CoursePage.Glossary;
            var glossary = needsGlossary ? TrimGlossary(mentions) : null;
            var firstPageTexts = page == CoursePage.First ? texts : null;
            var facts = new List<LectureFacts>();
            foreach (var (lecture, lectureMentions) in lectures.Zip(mentions))
            {
                var neededFacts = lecture.Facts.Where(fact => kinds.Contains(fact.Kind));
                facts.Add(new LectureFacts([.. neededFacts], glossary is null ? [] : lectureMentions));
            }

            var cacheKey = $"{page.Name} {siteKey} {cardsKey} {text.Version} {glossary?.Version} "
                + $"{CreateFactsKey(kinds)} {CreateMentionsKey(facts)} ";
            if (page == CoursePage.First) cacheKey += $"{texts.Version} {string.Concat(site.Readers)}";

            var layout = new CourseLayout(page, site, facts, text, glossary) { FirstPageTexts = firstPageTexts };
            var writtenPage = await write(page.Href, cacheKey, layout.LayOutAsync);
            searchRecords.AddRange(writtenPage.Search);
        }

        return searchRecords;
    }

    private static CoursePart RemoveAbsentSystems(MistakeEntry mistake)
    {
        var systems = mistake.Rules.Select(rule => rule.System);
        return mistake.About with { Items = [.. mistake.About.Items.Where(item => systems.Contains(item.Name))] };
    }

    /// <summary>A course without some lectures has only the terms that its pages use.</summary>
    private Glossary? TrimGlossary(IEnumerable<IReadOnlyList<Mention>> mentions)
    {
        var glossary = texts.Glossary;
        if (glossary is null || texts.Course.LeftOut.Count == 0) return glossary;

        var usedTermIds = mentions.SelectMany(lectureMentions => lectureMentions)
            .Select(mention => mention.Term).ToHashSet();
        return glossary with { Terms = [.. glossary.Terms.Where(term => usedTermIds.Contains(term.Id))] };
    }

    /// <summary>The facts and the text that a page is made of.</summary>
    private (string[] Facts, CourseText Text) InputsOf(CoursePage page)
    {
        if (page == CoursePage.First) return ([CourseFact.Opening, CourseFact.Protocol], texts.FirstPageText);
        if (page == CoursePage.Rules) return ([CourseFact.Rules, CourseFact.Challenges], texts.Mistakes);
        if (page == CoursePage.Figures) return ([CourseFact.Comparison], CourseText.None);
        if (page == CoursePage.Threads) return ([], texts.Threads);
        return ([], CourseText.None);
    }

    private bool HasFacts(string kind) => lectures.Any(lecture => lecture.Facts.Any(fact => fact.Kind == kind));

    /// <summary>
    /// The inputs of a page that shows such facts. Drawings take megabytes, so a cached run is
    /// represented by its key.
    /// </summary>
    private string CreateFactsKey(string[] kinds) => string.Join('\n',
        from lecture in lectures
        from fact in lecture.Facts
        where kinds.Contains(fact.Kind)
        select $"{lecture.Card.Name} {fact.Cell} {fact.Plot} {lecture.CacheKey ?? SerializeFact(fact)}");

    private static string SerializeFact(CourseFact fact) => Serialize(new LectureFacts([fact], Mentions: []));

    private static string CreateMentionsKey(IEnumerable<LectureFacts> facts) =>
        string.Join('\n', facts.Select(lecture => Serialize(lecture with { Facts = [] })));

    private static string Serialize(LectureFacts facts) =>
        JsonSerializer.Serialize(facts, CacheJson.Default.LectureFacts);
}
