using System.Text.RegularExpressions;

namespace Workbook.Mutants;

/// <summary>One file of <c>data/proposals</c>, whose README describes the format.</summary>
/// <param name="Name">The file's name, without <c>.md</c>.</param>
/// <param name="Excerpts">Its lines, as the source has them now.</param>
/// <param name="Proposals">Its proposals, in order.</param>
internal sealed partial record ProposalFile(
    string Name, IReadOnlyList<Excerpt> Excerpts, IReadOnlyList<Proposal> Proposals)
{
    private const string LinesHeading = "Lines: ";
    private const string ProposalHeading = "Proposal: ";
    private const string TestHeading = "Test: ";

    /// <param name="name">The file's name, without <c>.md</c>.</param>
    /// <param name="sourceOf">Gives the text of a system's file; null if there is none.</param>
    /// <exception cref="FormatException">
    /// A section has the wrong form, or does not fit the source.
    /// </exception>
    public static ProposalFile Read(string name, string text, Func<string, string?> sourceOf) =>
        ReadSections(name, text, sourceOf, createCellExcerpt: null);

    /// <summary>Reads a file of the folder <c>cells</c>.</summary>
    /// <param name="cell">
    /// The code that its edits change. Without it, each edit's excerpt is just its old lines.
    /// </param>
    /// <exception cref="FormatException">A section has the wrong form, or does not fit.</exception>
    public static ProposalFile ReadEdits(string lecture, string text, string? cell = null)
    {
        return ReadSections($"cells/{lecture}", text, sourceOf: _ => null, CreateCellExcerpt);

        Excerpt CreateCellExcerpt(string oldLines) =>
            new("The protocol", lecture, FirstLine: 1, cell ?? oldLines, Indentation: 0);
    }

    private static ProposalFile ReadSections(
        string name, string text, Func<string, string?> sourceOf, Func<string, Excerpt>? createCellExcerpt)
    {
        List<Excerpt> excerpts = [];
        List<Proposal> proposals = [];
        var markdown = "\n" + text.ReplaceLineEndings("\n");
        foreach (var section in markdown.Split("\n## ").Skip(1))
        {
            var parts = $"{section}\n".Split('\n', 2);
            var heading = parts[0].Trim();
            var body = parts[1].Trim();
            try
            {
                if (heading.StartsWith(LinesHeading, StringComparison.Ordinal))
                    excerpts.Add(ReadExcerpt(heading[LinesHeading.Length..], body, sourceOf));
                else if (heading.StartsWith(ProposalHeading, StringComparison.Ordinal))
                    proposals.Add(ReadProposal(heading[ProposalHeading.Length..], body, ListExcerpts));
                else if (heading.StartsWith(TestHeading, StringComparison.Ordinal))
                    proposals.Add(
                        ReadProposal(heading[TestHeading.Length..], body, ListExcerpts) with { IsAsked = false });
                else
                    throw new FormatException($"Begin with “{LinesHeading}”, “{ProposalHeading}” or “{TestHeading}”.");
            }
            catch (FormatException error)
            {
                throw new FormatException($"data/proposals/{name}.md, “{heading}”: {error.Message}", error);
            }
        }

        return new(name, excerpts, proposals);

        List<Excerpt> ListExcerpts(string oldText) =>
            createCellExcerpt is null ? excerpts : [createCellExcerpt(oldText)];
    }

    private static Excerpt ReadExcerpt(string title, string body, Func<string, string?> sourceOf)
    {
        if (ExcerptPattern().Match(body) is not { Success: true, Groups: [_, var file, var from, var to, var note] })
            throw new FormatException("Begin with three lines: “- File: `…`”, “- From: `…`” and “- To: `…`”.");
        var source = sourceOf(file.Value) ?? throw new FormatException($"lib/Workbook/Systems has no file {file}.");
        return Excerpt.Cut(title, file.Value, source, from.Value, to.Value) with { Note = note.Value.Trim() };
    }

    private static Proposal ReadProposal(string title, string body, Func<string, List<Excerpt>> listExcerpts)
    {
        if (ProposalPattern().Match(body) is not { Success: true, Groups: var parts })
        {
            throw new FormatException("Write an argument, a diff with its “-” lines before its “+” lines, and an "
                + "explanation that begins with **Unsafe.**, **Stuck.** or **Safe.**");
        }

        // The old text need not have the source's line breaks or indentation.
        var oldLines = parts["old"].Captures.Select(line => line.Value).ToList();
        var words = oldLines.SelectMany(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        var oldPattern = string.Join(@"\s+", words.Select(Regex.Escape));
        List<(Excerpt Excerpt, Match Match)> occurrences = [];
        foreach (var candidate in listExcerpts(string.Join('\n', oldLines)))
        {
            foreach (Match match in Regex.Matches(candidate.Text, oldPattern)) occurrences.Add((candidate, match));
        }

        if (occurrences.Count != 1)
            throw new FormatException($"“{string.Join(' ', words)}” must occur exactly once in the lines above it.");

        var (excerpt, oldText) = occurrences[0];
        var editedText = Replace(excerpt.Text, oldText, [.. parts["new"].Captures.Select(line => line.Value)]);
        if (editedText == excerpt.Text) throw new FormatException("The diff must change something.");
        return new(
            title, parts["argument"].Value.Trim(), excerpt, editedText,
            Enum.Parse<Answer>(parts["answer"].Value), parts["explanation"].Value.Trim());
    }

    /// <summary>
    /// Replaces the match with these lines, each indented like the line in which the match begins.
    /// If that leaves only white space, the line is removed.
    /// </summary>
    private static string Replace(string text, Match oldText, string[] lines)
    {
        var linesBefore = text[..oldText.Index].Split('\n');
        var linesAfter = text[(oldText.Index + oldText.Length)..].Split('\n');
        var lineStart = linesBefore[^1];
        var lineEnd = linesAfter[0];
        var indentation = string.Concat(lineStart.TakeWhile(char.IsWhiteSpace));
        var changedText = (lineStart + string.Join($"\n{indentation}", lines) + lineEnd).TrimEnd();

        List<string> result = [.. linesBefore[..^1]];
        if (changedText != "") result.Add(changedText);
        result.AddRange(linesAfter[1..]);
        return string.Join('\n', result);
    }

    [GeneratedRegex(@"\A- File: `(.+)`\n- From: `(.+)`\n- To: `(.+)`([\s\S]*)\z")]
    private static partial Regex ExcerptPattern();

    [GeneratedRegex(@"\A(?<argument>[\s\S]+?)\n```diff\n(- ?(?<old>.*)\n)+(\+ ?(?<new>.*)\n)*```\s+"
        + @"\*\*(?<answer>Unsafe|Stuck|Safe)\.\*\*(?<explanation>[\s\S]+)\z")]
    private static partial Regex ProposalPattern();
}
