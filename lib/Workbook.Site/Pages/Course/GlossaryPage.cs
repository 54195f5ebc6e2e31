using Workbook.Cells;

namespace Workbook.Site.Pages;

/// <summary>The places of one page that use a term.</summary>
/// <param name="First">The page's first use of the term.</param>
/// <param name="Places">The headings under which it uses the term, with their texts; empty if it
/// uses the term only above its first section.</param>
public sealed record TermUse(PlaceInLecture First, IReadOnlyList<(PlaceInLecture Place, string Text)> Places);

/// <summary>A term, and where it is used.</summary>
/// <param name="Term">The term.</param>
/// <param name="Uses">The pages that use it, in reading order. Only pages about the term list
/// their headings, and a very common ("quiet") term lists only those pages.</param>
public sealed record GlossaryEntry(GlossaryTerm Term, IReadOnlyList<TermUse> Uses);

/// <summary>The terms with one letter.</summary>
/// <param name="Id">The id of the letter's heading.</param>
/// <param name="Letter">The letter, or a sign for terms that begin with none.</param>
/// <param name="Entries">The terms.</param>
public sealed record GlossaryLetter(string Id, string Letter, IReadOnlyList<GlossaryEntry> Entries);

/// <summary>The glossary, ready to be laid out.</summary>
/// <param name="Letters">The terms by their first letters.</param>
/// <param name="Failure">One sentence when the glossary cannot be used.</param>
public sealed record GlossaryPage(IReadOnlyList<GlossaryLetter> Letters, string? Failure)
{
    /// <summary>A very common term needs no list of all its places.</summary>
    private const int MaxPlaces = 3;

    /// <summary>Its search records.</summary>
    public IReadOnlyList<SearchRecord> Search =>
    [
        .. from letter in Letters
           from entry in letter.Entries
           let text = string.Join(" · ", entry.Term.Chinese.Append(entry.Term.Definition))
           select CoursePage.Glossary.CreateSearchRecord(entry.Term.Name, entry.Term.Id, text),
    ];

    /// <summary>Puts terms and their mentions together.</summary>
    /// <param name="glossary">The terms.</param>
    /// <param name="lectures">The lectures in reading order, each with its mentions.</param>
    public static GlossaryPage Of(
        Glossary glossary, IReadOnlyList<(LectureCard Lecture, IReadOnlyList<Mention> Mentions)> lectures)
    {
        var letters = new List<GlossaryLetter>();
        foreach (var terms in glossary.Terms.GroupBy(FirstLetterOf))
        {
            var slug = PageIds.ToSlug(terms.Key);
            var id = slug.Length == 0 ? "letter-other" : $"letter-{slug}";
            var entries = terms.Select(term => new GlossaryEntry(term, [.. FindUses(term, lectures)]));
            letters.Add(new GlossaryLetter(id, terms.Key, [.. entries]));
        }

        return new GlossaryPage(letters, glossary.Failure);
    }

    private static IEnumerable<TermUse> FindUses(
        GlossaryTerm term, IReadOnlyList<(LectureCard Lecture, IReadOnlyList<Mention> Mentions)> lectures)
    {
        foreach (var (lecture, mentions) in lectures)
        {
            var places = mentions.Where(mention => mention.Term == term.Id && !mention.IsInSolution).ToList();
            var isAboutTerm = term.Notebooks.Count == 0 || term.Notebooks.Contains(lecture.Name);
            if (places.Count == 0 || (term.IsQuiet && !isAboutTerm)) continue;

            var headings = places.Where(mention => mention.Id.Length > 0 && mention.Heading != lecture.Title)
                .Take(isAboutTerm ? MaxPlaces : 0)
                .Select(mention => (new PlaceInLecture(lecture, mention.Id, mention.Words), mention.Heading));
            yield return new TermUse(new PlaceInLecture(lecture, places[0].Id, places[0].Words), [.. headings]);
        }
    }

    private static string FirstLetterOf(GlossaryTerm term) =>
        char.IsLetter(term.Name[0]) ? term.Name[..1].ToUpperInvariant() : "#";
}
