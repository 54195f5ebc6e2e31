namespace Workbook.Mutants;

/// <summary>A few whole lines of a system's source.</summary>
/// <param name="Title">What the lines do.</param>
/// <param name="File">The file, from <c>lib/Workbook/Systems</c> on.</param>
/// <param name="FirstLine">The number of the first line, from 1.</param>
/// <param name="Text">The lines, without the indentation that they share.</param>
/// <param name="Indentation">The number of spaces that they share.</param>
internal sealed record Excerpt(string Title, string File, int FirstLine, string Text, int Indentation)
{
    /// <summary>The sentences that introduce the lines. May be empty.</summary>
    public string Note { get; init; } = "";

    public int LastLine => FirstLine + Text.Count('\n');

    public string Location =>
        FirstLine == LastLine ? $"{File}, line {FirstLine}" : $"{File}, lines {FirstLine} to {LastLine}";

    /// <summary>
    /// Cuts from the only line that has <paramref name="from"/> to the next line that has
    /// <paramref name="to"/>, and on until all braces that these lines open are closed.
    /// </summary>
    /// <exception cref="FormatException">An anchor is not in the source.</exception>
    public static Excerpt Cut(string title, string file, string source, string from, string to)
    {
        var lines = source.ReplaceLineEndings("\n").Split('\n');
        var first = Array.FindIndex(lines, line => line.Contains(from));
        if (first < 0 || first != Array.FindLastIndex(lines, line => line.Contains(from)))
            throw new FormatException($"“{from}” must be in exactly one line of {file}.");
        var last = Array.FindIndex(lines, first, line => line.Contains(to));
        if (last < 0) throw new FormatException($"“{to}” must be in {file}, in line {first + 1} or below it.");

        while (last + 1 < lines.Length && HasOpenBraces(lines[first..(last + 1)])) last++;

        var excerptLines = lines[first..(last + 1)];
        var indentation = excerptLines.Where(line => line.Length > 0)
            .Min(line => line.Length - line.TrimStart().Length);
        var text = string.Join('\n', excerptLines.Select(line => line.Length > 0 ? line[indentation..] : line));
        return new(title, file, first + 1, text, indentation);
    }

    /// <summary>The system with other lines in place of these.</summary>
    public Mutant ToMutant(string lines) => Mutant.Of(File, Indent(Text), Indent(lines));

    private static bool HasOpenBraces(string[] lines) => lines.Sum(line => line.Count('{') - line.Count('}')) > 0;

    private string Indent(string text)
    {
        var spaces = new string(' ', Indentation);
        var lines = text.Split('\n').Select(line => line.Length > 0 ? spaces + line : line);
        return string.Join('\n', lines);
    }
}
