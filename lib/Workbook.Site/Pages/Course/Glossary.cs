using System.Text.RegularExpressions;
using Workbook.Cells;

namespace Workbook.Site.Pages;

/// <summary>A term of the glossary.</summary>
/// <param name="Id">The id of its element in the glossary's page.</param>
/// <param name="Name">The term.</param>
/// <param name="Definition">Plain text of its definition.</param>
/// <param name="Html">The definition as HTML.</param>
/// <param name="From">The paper or lecture it is from; may be empty.</param>
/// <param name="OtherForms">Other forms of the term that appear in texts.</param>
/// <param name="Notebooks">Names of notebooks that are about it.</param>
/// <param name="IsQuiet">Whether it is so common that pages do not link to it.</param>
public sealed record GlossaryTerm(
    string Id,
    string Name,
    string Definition,
    string Html,
    string From,
    IReadOnlyList<string> OtherForms,
    IReadOnlyList<string> Notebooks,
    bool IsQuiet)
{
    /// <summary>Whether the word has this meaning only in the notebooks about it.</summary>
    public bool IsLocal { get; init; }

    /// <summary>Its names in simplified Chinese, the most common one first.</summary>
    public IReadOnlyList<string> Chinese { get; init; } = [];
}

/// <summary>
/// The words of the course, made of one text: a part for each term, with its definition, and a list
/// of <c>from:</c>, <c>also:</c>, <c>see:</c>, <c>zh:</c>, <c>local</c> and <c>quiet</c>.
/// </summary>
/// <param name="Terms">The terms, in alphabetical order.</param>
/// <param name="Failure">One sentence when the text cannot be used; then there are no
/// terms.</param>
/// <param name="Version">Changes whenever the text does.</param>
public sealed partial record Glossary(IReadOnlyList<GlossaryTerm> Terms, string? Failure, string Version)
{
    /// <summary>The path of the text, from the repository's root.</summary>
    public const string File = "data/glossary/glossary.md";

    /// <summary>The terms of a text.</summary>
    public static Glossary Of(CourseText text)
    {
        ArgumentNullException.ThrowIfNull(text);
        List<GlossaryTerm> terms = [];
        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        var ids = new PageIds();
        foreach (var part in text.Parts)
        {
            var (term, error) = ReadTerm(part, ids);
            if (term is null) return ReportFailure($"{File}, line {part.Line}: {error}");
            if (!names.Add(part.Name))
                return ReportFailure($"{File}, line {part.Line}: “{part.Name}” is defined twice; keep one of them.");
            terms.Add(term);
        }

        if (terms.Count == 0)
        {
            return ReportFailure(
                text.Failure ?? $"{File} has no terms; give each a heading of level 2, with its definition below.");
        }

        var sortedTerms = terms.OrderBy(term => term.Name, StringComparer.OrdinalIgnoreCase);
        return new Glossary([.. sortedTerms], Failure: null, text.Version);

        Glossary ReportFailure(string reason) => new([], reason, text.Version);
    }

    /// <summary>
    /// Removes our lectures and labs from each term's sources, and keeps the papers. In an
    /// instructor's course, "lecture 3" would mean another lecture.
    /// </summary>
    internal Glossary WithoutLectureSources() => this with { Terms = [.. Terms.Select(RemoveLectureSources)] };

    private static GlossaryTerm RemoveLectureSources(GlossaryTerm term)
    {
        var papers = term.From.Split("; ").Where(source => !LectureSourceRegex().IsMatch(source));
        return term with { From = string.Join("; ", papers) };
    }

    [GeneratedRegex(@"\b(lectures?|labs?|workbook)\b")]
    private static partial Regex LectureSourceRegex();

    private static (GlossaryTerm? Term, string Error) ReadTerm(CoursePart part, PageIds ids)
    {
        if (part.Name.Length == 0) return (null, "a term has no name; write it after the ##.");
        if (part.Html.Length == 0) return (null, $"“{part.Name}” has no definition; write a sentence or two below it.");

        var origin = "";
        List<string> otherForms = [];
        List<string> notebooks = [];
        List<string> chinese = [];
        var isQuiet = false;
        var isLocal = false;
        foreach (var item in part.Items)
        {
            var values = item.Text.Split(
                [',', ';', '，', '、'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            switch (item.Name)
            {
                case "from" when values.Length > 0:
                    origin = item.Text;
                    break;
                case "also" when values.Length > 0:
                    otherForms.AddRange(values);
                    break;
                case "see" when values.Length > 0:
                    notebooks.AddRange(values);
                    break;
                case "zh" when values.Length > 0:
                    chinese.AddRange(values);
                    break;
                case "quiet" when item.Text.Length == 0:
                    isQuiet = true;
                    break;
                case "local" when item.Text.Length == 0:
                    isLocal = true;
                    break;
                default:
                    var line = item.Text.Length > 0 ? $"{item.Name}: {item.Text}" : item.Name;
                    return (null,
                        $"“{part.Name}” has the line “{line}”; write from: …, also: …, see: …, zh: …, local or quiet.");
            }
        }

        var id = ids.Allocate(part.Name);
        var html = LinkOrImageTagRegex().Replace(part.Html, "");
        var term = new GlossaryTerm(id, part.Name, part.PlainText, html, origin, otherForms, notebooks, isQuiet);
        return (term with { IsLocal = isLocal, Chinese = chinese }, "");
    }

    /// <summary>
    /// The tags that are removed from a definition. The glossary's page computes its own links to
    /// the places that use a term.
    /// </summary>
    [GeneratedRegex("</?(?:a|img)\\b[^>]*>")]
    private static partial Regex LinkOrImageTagRegex();
}
