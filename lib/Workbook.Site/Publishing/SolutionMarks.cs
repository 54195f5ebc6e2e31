using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Finds the solutions that are only a part of a cell or a file. A wrong guess about their end
/// would publish them, so a course without solutions refuses the whole file.
/// </summary>
internal static partial class SolutionMarks
{
    /// <summary>The line of the first mark, counted from 1; null if there is none.</summary>
    public static int? FindLine(string text)
    {
        var mark = MarkRegex().Match(text);
        return mark.Success ? text.AsSpan(0, mark.Index).Count('\n') + 1 : null;
    }

    /// <summary>Whether a file is Markdown or source code, and has a mark.</summary>
    public static bool AreInFile(string file)
    {
        var isCode = Path.GetExtension(file).ToLowerInvariant() is ".cs" or ".csx" or ".go";
        if (!isCode && !NotebookFile.IsMarkdown(file)) return false;

        try
        {
            return FindLine(File.ReadAllText(file)) is not null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The attempt to publish the file fails, too, and reports the reason.
            return false;
        }
    }

    /// <summary>Whether nbgrader has marked a cell as an answer.</summary>
    public static bool AreInMetadata(JsonNode cell) =>
        cell["metadata"] is JsonObject metadata
        && metadata["nbgrader"] is JsonObject nbgrader
        && nbgrader["solution"]?.GetValueKind() == JsonValueKind.True;

    [GeneratedRegex(
        """
        (?-i: (?<!`)BEGIN[ ](SOLUTION|HIDDEN[ ]TESTS) )     # nbgrader and Otter
        | //[ \t]*solution[ \t\r:.]*$                       # the word alone, in any comment
        | //(?<=(\A|(```|~~~).*\n)\s*//)[ \t]*solution\b    # the start of a file or a code block
        | <summary>(\s|<\w+>)*solutions?[\s:.]*<            # a fold
        """,
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex MarkRegex();
}
