using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// The <c>#r</c> and <c>using</c> lines that open a cell, and the library's set-up call. In a
/// <c>.dib</c> file, a comment among them may stand for a tag.
/// </summary>
internal static partial class SetupLines
{
    /// <summary>The number of these lines, including the blank lines that follow them.</summary>
    public static int Count(string code) =>
        SetupPattern().Match(code.TrimEnd() + "\n").Value.Count(character => character == '\n');

    /// <summary>Whether the cell has nothing else.</summary>
    public static bool IsOnlySetup(string code) => Count(code) == code.TrimEnd().Split('\n').Length;

    [GeneratedRegex(
        """
        \A(( \#r[ ]"[^"\n]*"
            | using[ ](static[ ]|\w+[ ]=[ ])?[\w.]+;
            | [\w.]*NotebookSetup\.Run\(\);
            | //[ ]remove-(cell|input)
        )\s*\n)+
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SetupPattern();
}
