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
        ReadSections(name, text, sourceOf, null);

    /// <summary>Reads a file of the folder <c>cells</c>.</summary>
    /// <param name="cell">
    /// The code that its edits change. Without it, each edit's excerpt is just its old lines.
    /// </param>
    /// <exception cref="FormatException">A section has the wrong form, or does not fit.</exception>
    public static ProposalFile ReadEdits(string lecture, string text, string? cell = null) =>
        ReadSections($"cells/{lecture}", text, _ => null, old => new("The protocol", lecture, 1, cell ?? old, 0));

    private static ProposalFile ReadSections(
        string name, string text, Func<string, string?> sourceOf, Func<string, Excerpt>? cellAround)
    {
        List<Excerpt> excerpts = [];
        List<Proposal> proposals = [];
        foreach (var section in $"\n{text.ReplaceLineEndings("\n")}".Split("\n## ").Skip(1))
        {
            var parts = $"{section}\n".Split('\n', 2);
            var (heading, body) = (parts[0].Trim(), parts[1].Trim());
            try
            {
                if (heading.StartsWith(LinesHeading, StringComparison.Ordinal))
                    excerpts.Add(ReadExcerpt(heading[LinesHeading.Length..], body, sourceOf));
                else if (heading.StartsWith(ProposalHeading, StringComparison.Ordinal))
                    proposals.Add(ReadProposal(heading[ProposalHeading.Length..], body, LinesFor));
                else if (heading.StartsWith(TestHeading, StringComparison.Ordinal))
                    proposals.Add(ReadProposal(heading[TestHeading.Length..], body, LinesFor) with { IsAsked = false });
                else
                    throw new FormatException($"Begin with “{LinesHeading}”, “{ProposalHeading}” or “{TestHeading}”.");
            }
            catch (FormatException error)
            {
                throw new FormatException($"data/proposals/{name}.md, “{heading}”: {error.Message}", error);
            }
        }

        return new(name, excerpts, proposals);

        List<Excerpt> LinesFor(string old) => cellAround is null ? excerpts : [cellAround(old)];
    }

    private static Excerpt ReadExcerpt(string title, string body, Func<string, string?> sourceOf)
    {
        if (ExcerptForm().Match(body) is not { Success: true, Groups: [_, var file, var from, var to, var note] })
            throw new FormatException("Begin with three lines: “- File: `…`”, “- From: `…`” and “- To: `…`”.");
        var source = sourceOf(file.Value) ?? throw new FormatException($"lib/Workbook/Systems has no file {file}.");
        return Excerpt.Cut(title, file.Value, source, from.Value, to.Value) with { Note = note.Value.Trim() };
    }

    private static Proposal ReadProposal(string title, string body, Func<string, List<Excerpt>> linesFor)
    {
        if (ProposalForm().Match(body) is not { Success: true, Groups: var parts })
        {
            throw new FormatException("Write an argument, a diff with its “-” lines before its “+” lines, and an "
                + "explanation that begins with **Unsafe.**, **Stuck.** or **Safe.**");
        }

        // The old text need not have the source's line breaks or indentation.
        var words = parts["old"].Captures
            .SelectMany(line => line.Value.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        var old = string.Join(@"\s+", words.Select(Regex.Escape));
        var excerpts = linesFor(string.Join('\n', parts["old"].Captures.Select(line => line.Value)));
        var places = excerpts.SelectMany(lines => Regex.Matches(lines.Text, old), (lines, match) => (lines, match));
        if (places.ToList() is not [var (excerpt, found)])
            throw new FormatException($"“{string.Join(' ', words)}” must occur exactly once in the lines above it.");

        var edited = Replace(excerpt.Text, found, [.. parts["new"].Captures.Select(line => line.Value)]);
        if (edited == excerpt.Text) throw new FormatException("The diff must change something.");
        return new(
            title, parts["argument"].Value.Trim(), excerpt, edited,
            Enum.Parse<Answer>(parts["answer"].Value), parts["explanation"].Value.Trim());
    }

    /// <summary>Further new lines get the first one's indentation. An emptied line goes.</summary>
    private static string Replace(string text, Match old, string[] lines)
    {
        var (before, after) = (text[..old.Index].Split('\n'), text[(old.Index + old.Length)..].Split('\n'));
        var indentation = before[^1][..^before[^1].TrimStart().Length];
        var changed = (before[^1] + string.Join($"\n{indentation}", lines) + after[0]).TrimEnd();
        return string.Join('\n', [.. before[..^1], .. changed.Length > 0 ? [changed] : (string[])[], .. after[1..]]);
    }

    [GeneratedRegex(@"\A- File: `(.+)`\n- From: `(.+)`\n- To: `(.+)`([\s\S]*)\z")]
    private static partial Regex ExcerptForm();

    [GeneratedRegex(@"\A(?<argument>[\s\S]+?)\n```diff\n(- ?(?<old>.*)\n)+(\+ ?(?<new>.*)\n)*```\s+"
        + @"\*\*(?<answer>Unsafe|Stuck|Safe)\.\*\*(?<explanation>[\s\S]+)\z")]
    private static partial Regex ProposalForm();
}
