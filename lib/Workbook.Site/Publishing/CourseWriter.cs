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
    public IReadOnlyList<CoursePage> Pages =>
    [
        .. lectures.Any(lecture => lecture.Card.HasQuestion) ? [CoursePage.Practice] : Array.Empty<CoursePage>(),
        .. Has(CourseFact.Rules) ? [CoursePage.Rules] : Array.Empty<CoursePage>(),
        .. Has(CourseFact.Comparison) ? [CoursePage.Figures] : Array.Empty<CoursePage>(),
        .. texts.Threads is { Parts.Count: > 0 } or { Failure: not null }
            ? [CoursePage.Threads]
            : Array.Empty<CoursePage>(),
        .. texts.Glossary is not null ? [CoursePage.Glossary] : Array.Empty<CoursePage>(),
    ];

    /// <summary>The threads through the lectures that there are.</summary>
    public IReadOnlyList<CourseThread> Threads =>
        CourseThread.Of(texts.Threads, [.. lectures.Select(lecture => lecture.Card)]);

    /// <summary>The kinds of mistakes, with the rules of the systems that are there.</summary>
    public IReadOnlyList<CoursePart> Mistakes => texts.Course.LeftOut.Count == 0 ? texts.Mistakes.Parts :
    [
        .. from mistake in RulesPage.Of(
               from lecture in lectures from fact in lecture.Facts select (lecture.Card, fact), texts.Mistakes).Mistakes
           let systems = mistake.Rules.Select(rule => rule.System)
           select mistake.About with { Items = [.. mistake.About.Items.Where(item => systems.Contains(item.Name))] },
    ];

    /// <summary>Writes the pages, and returns their search records.</summary>
    /// <param name="site">The information about the whole site.</param>
    /// <param name="key">Changes whenever that information does.</param>
    /// <param name="mentions">
    /// Each lecture's uses of the glossary's terms, in reading order.
    /// </param>
    /// <param name="write">Writes a page, from the cache if possible.</param>
    /// <param name="cancellationToken">Ends the writing.</param>
    public async Task<IReadOnlyList<SearchRecord>> WriteAsync(
        SiteMap site,
        string key,
        IReadOnlyList<IReadOnlyList<Mention>> mentions,
        WritePage write,
        CancellationToken cancellationToken)
    {
        var found = new List<SearchRecord>();
        var cards = string.Join('\n', site.Lectures.Select(card => $"{card.Minutes} {card.Summary}"));
        foreach (var page in Pages.Prepend(CoursePage.First).Append(CoursePage.License))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (kinds, text) = MadeOf(page);
            var glossary = page == CoursePage.Threads || page == CoursePage.Glossary ? GlossaryFor(mentions) : null;
            var first = page == CoursePage.First ? texts : null;
            var facts = lectures.Zip(mentions, (lecture, used) => new LectureFacts(
                [.. lecture.Facts.Where(fact => kinds.Contains(fact.Kind))], glossary is null ? [] : used)).ToList();
            var content = $"{page.Name} {key} {cards} {text.Version} {glossary?.Version} "
                + $"{Shown(kinds)} {Mentioned(facts)} "
                + (first is null ? "" : $"{texts.Version} {string.Concat(site.Readers)}");
            var layout = new CourseLayout(page, site, facts, text, glossary) { First = first };
            var written = await write(page.Href, content, layout.LayOutAsync);
            found.AddRange(written.Search);
        }

        return found;
    }

    /// <summary>A course without some lectures has only the terms that its pages use.</summary>
    private Glossary? GlossaryFor(IEnumerable<IReadOnlyList<Mention>> mentions)
    {
        if (texts is not { Course.LeftOut.Count: > 0, Glossary: { } glossary }) return texts.Glossary;
        var used = mentions.SelectMany(all => all).Select(mention => mention.Term).ToHashSet();
        return glossary with { Terms = [.. glossary.Terms.Where(term => used.Contains(term.Id))] };
    }

    /// <summary>The facts and the text that a page is made of.</summary>
    private (string[] Facts, CourseText Text) MadeOf(CoursePage page) =>
        page == CoursePage.First ? ([CourseFact.Opening, CourseFact.Protocol], texts.First)
        : page == CoursePage.Rules ? ([CourseFact.Rules, CourseFact.Challenges], texts.Mistakes)
        : page == CoursePage.Figures ? ([CourseFact.Comparison], CourseText.None)
        : ([], page == CoursePage.Threads ? texts.Threads : CourseText.None);

    private bool Has(string kind) => lectures.Any(lecture => lecture.Facts.Any(fact => fact.Kind == kind));

    /// <summary>
    /// The inputs of a page that shows such facts. Drawings take megabytes, so a cached run is
    /// represented by its key.
    /// </summary>
    private string Shown(string[] kinds) => string.Join('\n',
        from lecture in lectures
        from fact in lecture.Facts
        where kinds.Contains(fact.Kind)
        select $"{lecture.Card.Name} {fact.Cell} {fact.Plot} {lecture.Key ?? Whole(fact)}");

    private static string Whole(CourseFact fact) =>
        JsonSerializer.Serialize(new LectureFacts([fact], []), CacheJson.Default.LectureFacts);

    private static string Mentioned(IEnumerable<LectureFacts> facts) =>
        string.Join(
            '\n',
            facts.Select(each => JsonSerializer.Serialize(each with { Facts = [] }, CacheJson.Default.LectureFacts)));
}
