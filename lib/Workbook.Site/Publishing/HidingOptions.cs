using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Finds the options with which Quarto, R Markdown and MyST keep code or its output from readers. A
/// render obeys only tags, so it refuses a page with such an option. Lines are counted from 1.
/// </summary>
internal static partial class HidingOptions
{
    /// <summary>Whether a cell is code, or a text with a block that those tools run.</summary>
    public static bool IsOrHoldsCode(Cell cell) => cell.IsFilledCode || RunnableBlockRegex().IsMatch(cell.Source);

    /// <summary>The line of the first such option of a cell; or null.</summary>
    public static int? FindInCode(Cell cell) => IsOrHoldsCode(cell)
        ? FindLine(cell.Source, OptionLineRegex().Matches(cell.Source).Where(line => HidingRegex().IsMatch(line.Value)))
        : null;

    /// <summary>The line of the first such option in a page's front matter; or null.</summary>
    public static int? FindInSettings(string yaml) => FindLine(yaml, HidingRegex().Matches(yaml));

    private static int? FindLine(string text, IEnumerable<Match> matches) =>
        matches.FirstOrDefault() is { } first ? TextPlace.CountLines(text, first.Index) + 1 : null;

    [GeneratedRegex(@"^[ \t>]*(```|~~~|:::)+[`~:]*[ ]*\{(?![.#=])", RegexOptions.Multiline)]
    private static partial Regex RunnableBlockRegex();

    [GeneratedRegex(
        """
        ^[ \t>]*( (//|\#|%%|--)[ \t]*\|    # Quarto
            | ```+[ ]*\{                   # R Markdown
            | :?tags:                      # MyST
        ).*
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex OptionLineRegex();

    [GeneratedRegex(
        """
        (?<![\w-])(echo|include|output)["']?[ ]*[:=][ "']*(false|f|no|off)\b
        | (?<![\w-])echo["']?[ ]*[:=][ ]*([\[\d!-]|c\()    # only some lines, or a condition
        | \bremove[-_](cell|input|output)(?![\w-])
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex HidingRegex();
}
