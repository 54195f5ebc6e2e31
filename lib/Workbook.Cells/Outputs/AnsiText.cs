using System.Globalization;
using System.Net;
using System.Text;

namespace Workbook.Cells;

/// <summary>
/// Console text as HTML: ANSI colors become spans, every other escape sequence is dropped, control
/// characters are shown as their Unicode pictures, and all text is escaped.
/// </summary>
internal static class AnsiText
{
    private const char Escape = '\u001b';
    private const char Bell = '\u0007';
    private const char Delete = '\u007f';
    private const char FirstControlPicture = '\u2400';
    private const char DeletePicture = '\u2421';

    /// <summary>
    /// One piece of well-formed HTML per line: spans close at a line's end and reopen on the next.
    /// </summary>
    public static IReadOnlyList<string> ToHtmlLines(string text)
    {
        var lines = new List<string>();
        var style = AnsiStyle.Plain;
        foreach (var line in text.Split('\n'))
        {
            var visible = DropOverwrittenText(line);
            lines.Add(LineToHtml(visible, ref style));
        }

        if (lines.Count > 1 && lines[^1].Length == 0) lines.RemoveAt(lines.Count - 1);
        return lines;
    }

    /// <summary>All of it, lines joined by line feeds.</summary>
    public static string ToHtml(string text) => string.Join('\n', ToHtmlLines(text));

    /// <summary>
    /// A carriage return moves a terminal to the line's start, so what a progress bar wrote before
    /// it is gone.
    /// </summary>
    private static string DropOverwrittenText(string line)
    {
        var end = line.TrimEnd('\r');
        return end[(end.LastIndexOf('\r') + 1)..];
    }

    private static string LineToHtml(string line, ref AnsiStyle style)
    {
        var html = new StringBuilder();
        var position = 0;
        while (position < line.Length)
        {
            if (line[position] == Escape)
            {
                position = ReadEscape(line, position, ref style);
                continue;
            }

            var end = line.IndexOf(Escape, position);
            end = end < 0 ? line.Length : end;
            AppendStyledText(html, line[position..end], style);
            position = end;
        }

        return html.ToString();
    }

    private static void AppendStyledText(StringBuilder html, string text, AnsiStyle style)
    {
        var escaped = WebUtility.HtmlEncode(WithoutControls(text));
        var attributes = style.Attributes;
        if (attributes.Length == 0) html.Append(escaped);
        else html.Append("<span").Append(attributes).Append('>').Append(escaped).Append("</span>");
    }

    /// <summary>
    /// Reads one escape sequence (ECMA-48 §5.4 and the operating-system commands) and returns what
    /// follows it.
    /// </summary>
    private static int ReadEscape(string line, int start, ref AnsiStyle style)
    {
        var position = start + 1;
        if (position >= line.Length) return position;
        if (line[position] == ']') return SkipOperatingSystemCommand(line, position + 1);
        if (line[position] != '[') return position + 1;

        position++;
        var parametersStart = position;
        while (position < line.Length && IsParameterCharacter(line[position])) position++;
        if (position < line.Length && line[position] == 'm') style = style.Apply(line[parametersStart..position]);
        return Math.Min(position + 1, line.Length);
    }

    private static bool IsParameterCharacter(char character) => character is >= '\u0020' and <= '\u003f';

    private static int SkipOperatingSystemCommand(string line, int position)
    {
        for (; position < line.Length; position++)
        {
            // The command ends with a bell, or with the two characters ESC and backslash.
            if (line[position] == Bell) return position + 1;
            if (line[position] == Escape) return Math.Min(position + 2, line.Length);
        }

        return position;
    }

    private static string WithoutControls(string text)
    {
        if (!text.Any(IsHarmful)) return text;
        var clean = new StringBuilder(text.Length);
        foreach (var character in text)
        {
            if (!IsHarmful(character)) clean.Append(character);
            else if (character < ' ') clean.Append((char)(FirstControlPicture + character));
            else if (character == Delete) clean.Append(DeletePicture);
            else clean.Append(CultureInfo.InvariantCulture, $"\\u{(int)character:x4}");
        }

        return clean.ToString();
    }

    /// <summary>
    /// Control characters, and marks that reverse the direction of text. They can make a line look
    /// like something else.
    /// </summary>
    private static bool IsHarmful(char character) =>
        (char.IsControl(character) && character != '\t')
        || character is (>= '\u202a' and <= '\u202e') or (>= '\u2066' and <= '\u2069');
}
