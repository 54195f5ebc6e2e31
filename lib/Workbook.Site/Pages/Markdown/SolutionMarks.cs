using System.Text.RegularExpressions;
using Markdig.Syntax;

namespace Workbook.Site.Pages;

/// <summary>
/// Finds the solutions and hidden tests that are only a part of a cell or a file. A wrong guess
/// about their end would publish them, so a render refuses the whole file.
/// </summary>
internal static partial class SolutionMarks
{
    /// <summary>The line of the first solution, counted from 1; null if there is none.</summary>
    public static int? FindLine(string text) => FindLine(SolutionRegex(), text);

    /// <summary>The same for the tests and the marking schemes that students must never see.</summary>
    public static int? FindHiddenTests(string text) => FindLine(HiddenTestsRegex(), text);

    /// <summary>
    /// The parts of a text that the search leaves out. Each reaches from a mark to the end of its
    /// fold or its code. After any other mark, the rest of the text may be the solution.
    /// </summary>
    public static IEnumerable<SourceSpan> FindInText(string markdown)
    {
        foreach (Match mark in SolutionRegex().Matches(markdown))
        {
            var closing = mark.Value switch
            {
                ['<', ..] => "</details>",
                ['/', ..] => "\n```",
                _ => null,
            };
            var end = closing is null ? -1 : markdown.IndexOf(closing, mark.Index, StringComparison.OrdinalIgnoreCase);
            yield return new SourceSpan(mark.Index, end < 0 ? markdown.Length : end);
        }
    }

    private static int? FindLine(Regex marks, string text)
    {
        var mark = marks.Match(text);
        return mark.Success ? TextPlace.CountLines(text, mark.Index) + 1 : null;
    }

    [GeneratedRegex(
        """
        (?-i: (?<!`)BEGIN[ ]SOLUTION )                      # nbgrader and Otter
        | //[ \t]*solution[ \t\r:.]*$                       # the word alone, in any comment
        | ^[ \t]*//[ \t]*solutions[ \t\r:.]*$
        | /\*[\s*]*solutions?[\s:.*]*\*/
        | /[/*](?<=(\A|(```|~~~).*\n)\s*/[/*])[ \t*]*       # the start of a file or a code block
            solution(s[ ](to|for))?\b
        | <summary>(\s|<\w+>)*solutions?[\s:.]*<            # a fold
        | ^```+[ ]*\{solution\b                             # MyST
        | ^[ \t>*-]*:::+[ \t]*(\{[.]?|\{\#(?=sol-))?sol(ution)?\b # Pandoc and Quarto
        | ^(:|//\||//[ ]?%%|[+]{3}).*\btags\b.*\bsolution\b # a tag in MyST, Quarto or Jupytext
        """,
        RegexOptions.IgnoreCase | RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SolutionRegex();

    [GeneratedRegex("(?<!`)BEGIN (HIDDEN TESTS|MARK SCHEME)")]
    private static partial Regex HiddenTestsRegex();
}
