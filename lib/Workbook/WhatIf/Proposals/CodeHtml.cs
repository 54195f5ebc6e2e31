using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Mutants;

/// <summary>
/// Numbered lines of C# as HTML. The library has no compiler, so a word's color comes from its
/// look. The classes are the site's: comment, string, keyword, number, method.
/// </summary>
internal static partial class CodeHtml
{
    public static string Of(Excerpt excerpt) => string.Concat(LinesOf(excerpt));

    /// <summary>The whole excerpt, with the difference in its place.</summary>
    public static string DiffInContext(Proposal proposal)
    {
        var (first, removed, _) = proposal.Difference;
        var lines = LinesOf(proposal.Excerpt).ToArray();
        var start = first - proposal.Excerpt.FirstLine;
        return string.Concat(lines[..start]) + DiffOf(proposal) + string.Concat(lines[(start + removed.Length)..]);
    }

    /// <summary>The old lines above the new ones. The part that differs is marked.</summary>
    public static string DiffOf(Proposal proposal)
    {
        var (first, removed, added) = proposal.Difference;
        var (old, @new) = (Pieces(removed), Pieces(added));
        var before = old.Zip(@new).TakeWhile(pair => pair.First == pair.Second).Count();
        var after = Enumerable.Reverse(old[before..]).Zip(Enumerable.Reverse(@new[before..]))
            .TakeWhile(pair => pair.First == pair.Second).Count();
        return Lines("del", old) + Lines("ins", @new);

        string Lines(string element, string[] pieces)
        {
            if (pieces is []) return "";
            var marked = Encode(pieces[before..^after]).Replace("\n", "</mark>\n<mark>");
            var lines = $"{Encode(pieces[..before])}<mark>{marked}</mark>{Encode(pieces[^after..])}".Split('\n');
            return string.Concat(lines.Select((line, place) => Line(element, first + place, line)));
        }

        static string Encode(string[] pieces) => WebUtility.HtmlEncode(string.Concat(pieces));

        static string[] Pieces(string[] lines) =>
            [.. Piece().Matches(string.Join('\n', lines)).Select(piece => piece.Value)];
    }

    private static IEnumerable<string> LinesOf(Excerpt excerpt) =>
        excerpt.Text.Split('\n').Select((line, place) => Line("div", excerpt.FirstLine + place, Colored(line)));

    private static string Line(string element, int number, string html) =>
        $"<{element} class=\"cl-line\" data-line=\"{number}\"><code>{html}</code></{element}>";

    private static string Colored(string line) => Token().Replace(line, token =>
        token.Groups.Values.Skip(1).FirstOrDefault(group => group.Success) is { } kind
            ? $"<span class=\"cl-{kind.Name}\">{WebUtility.HtmlEncode(token.Value)}</span>"
            : WebUtility.HtmlEncode(token.Value));

    [GeneratedRegex(@"\w+|[\s\S]")]
    private static partial Regex Piece();

    [GeneratedRegex("""
        (?<comment>//.*) | (?<string>\$?"(\\.|[^"\\])*" | '(\\.|[^'\\])') | (?<number>\d\w*(\.\d+)?)
        | (?<keyword>(and|as|async|await|base|bool|break|byte|case|catch|const|continue|default|do|double|else|false
            |finally|for|foreach|if|in|int|internal|is|long|nameof|new|not|null|or|out|override|private|protected
            |public|readonly|ref|return|static|string|switch|this|throw|true|try|uint|ulong|using|var|void|when
            |while|with|yield)\b)
        | (?<method>\w+(?=\()) | \w+ | [<>&"']
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Token();
}
