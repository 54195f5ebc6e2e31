using System.Text.RegularExpressions;

namespace Workbook.Cli.Commands;

/// <summary>
/// Makes text from a file safe to print. An escape sequence could overwrite a verdict on the
/// screen, or fill the clipboard.
/// </summary>
internal static partial class TerminalText
{
    /// <summary>Replaces all control characters except tabs and line ends.</summary>
    public static string ReplaceControls(string text) => ControlPattern().Replace(text, "\uFFFD");

    /// <summary>Removes a cell's color codes, so that its text stays readable.</summary>
    public static string RemoveColors(string text) => ColorPattern().Replace(text, "");

    [GeneratedRegex(@"(?!\t|\r?\n)\p{Cc}")]
    private static partial Regex ControlPattern();

    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex ColorPattern();
}
