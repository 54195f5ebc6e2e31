using System.Text;

namespace Workbook.Cells;

/// <summary>
/// The ids given out in one page. No two elements get the same, whatever headings and cells are
/// called.
/// </summary>
/// <param name="prefix">
/// A prefix for all ids. A part of a page that is made later than the rest needs its own.
/// </param>
internal sealed class PageIds(string prefix = "")
{
    /// <summary>The ids that the page's own frame uses.</summary>
    internal static readonly string[] Reserved =
    [
        "top", "main", "sidebar", "contents", "theme", "find", "fonts", "symbols", "search", "keys", "progress",
        "progress-title", "read-on",
    ];

    private readonly HashSet<string> _usedIds = new(Reserved, StringComparer.Ordinal);

    /// <summary>
    /// An id made of the words of <paramref name="text"/>, with a number behind it when those words
    /// are taken.
    /// </summary>
    public string Allocate(string text)
    {
        var slug = ToSlug($"{prefix} {text}");
        if (slug.Length == 0) slug = "section";
        var id = slug;
        for (var number = 2; _usedIds.Contains(id); number++) id = $"{slug}-{number}";
        _usedIds.Add(id);
        return id;
    }

    /// <summary>
    /// The id that a cell's element has, unless two cells of the page want the same.
    /// </summary>
    internal static string OfCell(string cell) => ToSlug("cell-" + cell);

    /// <summary>
    /// Lower-case letters and digits, everything else one hyphen: safe in an attribute, an address
    /// and a selector.
    /// </summary>
    internal static string ToSlug(string text)
    {
        var slug = new StringBuilder();
        foreach (var rune in text.EnumerateRunes())
        {
            if (Rune.IsLetterOrDigit(rune)) slug.Append(Rune.ToLowerInvariant(rune));
            else if (slug.Length > 0 && slug[^1] != '-') slug.Append('-');
        }

        return slug.ToString().TrimEnd('-');
    }
}
