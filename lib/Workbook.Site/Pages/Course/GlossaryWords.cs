using System.Text.RegularExpressions;

namespace Workbook.Site.Pages;

/// <summary>A place in a page where a term is used.</summary>
/// <param name="Term">The term's id.</param>
/// <param name="Id">The id of the heading above; empty before the first.</param>
/// <param name="Heading">Its text.</param>
/// <param name="Words">The term as it is first written under that heading.</param>
/// <param name="IsInSolution">Whether it is in a solution, which no link may open.</param>
public sealed record Mention(string Term, string Id, string Heading, string Words = "", bool IsInSolution = false);

/// <summary>
/// Finds the glossary's terms in texts: whole words, also their plurals and other forms.
/// </summary>
public sealed class GlossaryWords
{
    private readonly Dictionary<string, GlossaryTerm> _termsByForm = new(StringComparer.Ordinal);
    private readonly Regex? _termRegex;

    /// <param name="glossary">The terms.</param>
    public GlossaryWords(Glossary glossary)
    {
        ArgumentNullException.ThrowIfNull(glossary);
        Glossary = glossary;
        foreach (var term in glossary.Terms)
        {
            foreach (var form in ListForms(term)) _termsByForm.TryAdd(form, term);
        }

        if (_termsByForm.Count == 0) return;

        var singulars = glossary.Terms.SelectMany(term => term.OtherForms.Prepend(term.Name))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

        // The longest first: a "fork" must not take the place of a "fork consistency".
        var escapedForms = _termsByForm.Keys.OrderByDescending(form => form.Length)
            .ThenBy(form => form, StringComparer.Ordinal)
            .Select(form => Regex.Escape(form) + (singulars.Contains(form) ? "" : ForbidSingularWordBefore(form)));
        const string wordCharacter = @"[\p{L}\p{N}_\-/]";
        var anyForm = string.Join('|', escapedForms);
        _termRegex = new Regex($"(?<!{wordCharacter})(?:{anyForm})(?!{wordCharacter})", RegexOptions.CultureInvariant);
    }

    /// <summary>The glossary.</summary>
    public Glossary Glossary { get; }

    /// <summary>The same without the terms that mean something else in this notebook.</summary>
    internal GlossaryWords For(string notebook)
    {
        var terms = Glossary.Terms.Where(term => !term.IsLocal || term.Notebooks.Contains(notebook));
        return new GlossaryWords(Glossary with { Terms = [.. terms] });
    }

    /// <summary>The terms in a text, in their order, each with its place.</summary>
    internal IEnumerable<(GlossaryTerm Term, int Start, int Length)> FindTerms(string text)
    {
        if (_termRegex is null) return [];
        return _termRegex.Matches(text).Select(match => (_termsByForm[match.Value], match.Index, match.Length));
    }

    /// <summary>
    /// The term and its other forms, their plurals, and all of these at the beginning of a
    /// sentence.
    /// </summary>
    private static IEnumerable<string> ListForms(GlossaryTerm term)
    {
        foreach (var singular in term.OtherForms.Prepend(term.Name))
        {
            var plural = Pluralize(singular);
            yield return singular;
            yield return Capitalize(singular);
            yield return plural;
            yield return Capitalize(plural);
        }
    }

    /// <summary>
    /// No plural follows "a" or "each": in "a commit waits", the last word is a verb. The pattern
    /// looks back only after the form has matched, which is rare.
    /// </summary>
    private static string ForbidSingularWordBefore(string plural) =>
        $@"(?<!\b(?:an?|An?|[Ee]ach|[Ee]very|[Oo]ne)\s{Regex.Escape(plural)})";

    private static string Capitalize(string word) => char.ToUpperInvariant(word[0]) + word[1..];

    private static string Pluralize(string word)
    {
        var endsInConsonantAndY =
            word.EndsWith('y') && word.Length > 1 && !"aeiou".Contains(word[^2], StringComparison.Ordinal);
        if (endsInConsonantAndY) return word[..^1] + "ies";

        string[] endingsThatTakeEs = ["s", "sh", "ch", "x"];
        if (endingsThatTakeEs.Any(ending => word.EndsWith(ending, StringComparison.Ordinal))) return word + "es";
        return word + "s";
    }
}
