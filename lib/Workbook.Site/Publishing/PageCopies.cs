using System.Text.RegularExpressions;

namespace Workbook.Site.Publishing;

/// <summary>
/// Recognizes the copies of pages that editors, exporters and people leave in a folder. They have
/// all that the page withholds, so a listed folder or pattern must not publish them.
/// </summary>
internal static partial class PageCopies
{
    /// <summary>Whether a file is a backup, an export or an exact copy of one of the course's texts.</summary>
    public static bool IsCopy(Course course, string file)
    {
        var name = Path.GetFileName(file);
        if (BackupRegex().IsMatch(name)) return true;

        var stem = Path.GetFileNameWithoutExtension(name);
        var isExport = ExportRegex().IsMatch(name);
        return course.Texts.Any(text =>
            (isExport && stem.Equals(Path.GetFileNameWithoutExtension(text), StringComparison.OrdinalIgnoreCase))
            || HaveSameBytes(text, file));
    }

    private static bool HaveSameBytes(string first, string second)
    {
        try
        {
            // A pipe has the length 0, and might be read forever.
            var length = new FileInfo(first).Length;
            return length > 0
                && length == new FileInfo(second).Length
                && File.ReadAllBytes(first).AsSpan().SequenceEqual(File.ReadAllBytes(second));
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
    [GeneratedRegex(@"\.(html?|pdf|tex|docx|odt|pptx|csx?|py)$", RegexOptions.IgnoreCase)]
    private static partial Regex ExportRegex();
}
