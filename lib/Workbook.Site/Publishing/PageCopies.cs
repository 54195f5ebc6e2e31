using System.Text.RegularExpressions;

namespace Workbook.Site.Publishing;

/// <summary>
/// Recognizes the copies of pages that editors, exporters and people leave in a folder. They have
/// all that the page withholds, so a listed folder or pattern must not publish them.
/// </summary>
/// <param name="texts">The full paths of the author's notebooks and texts.</param>
/// <param name="pages">Those that are published.</param>
internal sealed partial class PageCopies(IReadOnlyList<string> texts, IEnumerable<string> pages)
{
    private readonly HashSet<string> _stems = [.. texts.Select(StemOf)];
    private readonly HashSet<string> _privateStems = [.. texts.Except(pages).Select(StemOf)];
    private readonly ILookup<long, string> _textsByLength = texts.ToLookup(LengthOf);

    public PageCopies(Course course)
        : this(course.Texts, course.Pages.Select(page => page.File))
    {
    }

    /// <summary>Whether a file is a backup, an export or an exact copy of a text.</summary>
    public bool IsCopy(string file)
    {
        var name = Path.GetFileName(file);
        if (BackupRegex().IsMatch(name)) return true;
        if (ExportRegex().IsMatch(name) && _stems.Contains(StemOf(file))) return true;

        // A text file with the name of a listed page is far more often that page's data.
        if (name.EndsWith(".txt", StringComparison.OrdinalIgnoreCase) && _privateStems.Contains(StemOf(file)))
            return true;

        // A pipe has the length 0, and might be read forever.
        var length = LengthOf(file);
        return length > 0 && _textsByLength[length].Any(text => HaveSameBytes(text, file));
    }

    /// <summary>A file's name without its extension, and without what a copy adds to it.</summary>
    private static string StemOf(string file) =>
        AdditionsRegex().Replace(Path.GetFileNameWithoutExtension(file).ToLowerInvariant(), "");

    private static long LengthOf(string file) => new FileInfo(file) is { Exists: true } info ? info.Length : 0;

    private static bool HaveSameBytes(string first, string second)
    {
        try
        {
            return File.ReadAllBytes(first).AsSpan().SequenceEqual(File.ReadAllBytes(second));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // Nothing can be published from a file that can't be read.
            return false;
        }
    }

    /// <summary>A page's extension with anything after it, or the extension of any backup.</summary>
    [GeneratedRegex(
        @"\.(ipynb|dib|md|markdown|qmd|rmd|rst|mdx|adoc)[^a-z0-9]|\.(bak|backup|old|orig|rej|save|swp|tmp)\d*$",
        RegexOptions.IgnoreCase)]
    private static partial Regex BackupRegex();

    /// <summary>The formats into which nbconvert, Jupytext, Quarto and Pandoc turn a page.</summary>
    [GeneratedRegex(@"\.(html?|pdf|tex|docx?|odt|rtf|epub|pptx|csx?|py)$", RegexOptions.IgnoreCase)]
    private static partial Regex ExportRegex();

    [GeneratedRegex(@"^[_.]+|(\.[a-z]+|[ _-]*(\(\d+\)|\(?copy ?\d*\)?)|[ _-]+old)+$")]
    private static partial Regex AdditionsRegex();
}
