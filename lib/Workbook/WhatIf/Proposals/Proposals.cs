using Workbook.Draw;
using Workbook.Mutation;

namespace Workbook.Mutants;

/// <summary>
/// "Change one line": proposals to change a lecture's protocol, or a system's source. The reader
/// decides about each, and may also edit the lines that are the heart of the system.
/// </summary>
/// <remarks>The texts and the recorded verdicts come from <c>data/proposals</c>.</remarks>
[TypeFormatterSource]
public sealed class Proposals : IDisplay
{
    private readonly List<ProposalFile> _systems = [];

    /// <summary>
    /// The verdict is null for an edit of a lecture's cell, because the lecture's own check judges
    /// that.
    /// </summary>
    private readonly List<(Proposal Proposal, RecordedVerdict? Verdict)> _questions = [];

    private Proposals(string[] names)
    {
        foreach (var name in names)
        {
            if (ProposalTexts.Read($"cells/{name}.md") is { } text) AddEdits(ProposalFile.ReadEdits(name, text));
            else AddSystem(name);
        }
    }

    private IEnumerable<Excerpt> Excerpts => _systems.SelectMany(system => system.Excerpts);

    /// <summary>The proposals of lectures and systems, in one list. Nothing is run.</summary>
    /// <param name="names">
    /// Each is a notebook, such as <c>05-raft</c>, or a folder in <c>lib/Workbook/Systems</c>, such
    /// as <c>Raft</c>.
    /// </param>
    /// <exception cref="ArgumentException">A name has no proposals.</exception>
    public static Proposals For(params string[] names) => new(names);

    /// <summary>The system with your own lines in place of an excerpt, ready to judge.</summary>
    /// <param name="excerpt">The excerpt's number, from 1.</param>
    /// <param name="lines">All its lines after your edit.</param>
    /// <exception cref="ArgumentException">There is no such excerpt, or no change.</exception>
    public Mutant Edit(int excerpt, string lines) =>
        Excerpts.ElementAtOrDefault(excerpt - 1)?.ToMutant(lines.ReplaceLineEndings("\n"))
        ?? throw new ArgumentException($"There is no excerpt {excerpt}; count from 1 to {Excerpts.Count()}.");

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => new(ProposalsHtml.Of(_questions, _systems), ToString());

    /// <summary>The proposals, then the lines, and then the answers.</summary>
    public override string ToString()
    {
        List<string> questions = [];
        List<string> answers = [];
        foreach (var (proposal, _) in _questions)
        {
            var number = questions.Count + 1;
            var diff = string.Join('\n', proposal.Diff);
            questions.Add($"{number}. {proposal.Title}\n{proposal.Argument}\n{diff}");
            answers.Add($"{number}. {proposal.Answer}. {proposal.Explanation}");
        }

        var excerpts = Excerpts.Select(excerpt => $"{excerpt.Title} ({excerpt.Location})\n{excerpt.Text}");
        return string.Join("\n\n", [.. questions, .. excerpts, "The answers", .. answers]);
    }

    internal static ProposalFile? ReadFile(string system) =>
        ProposalTexts.Read($"{system}.md") is { } text ? ProposalFile.Read(system, text, SystemSources.Read) : null;

    private void AddEdits(ProposalFile file)
    {
        foreach (var edit in file.Proposals) _questions.Add((edit, Verdict: null));
    }

    private void AddSystem(string name)
    {
        var file = ReadFile(name) ?? throw new ArgumentException(
            $"There are no proposals for “{name}”; name a lecture, such as 05-raft, or a system, such as Raft.");
        var recordedVerdicts = RecordedVerdict.Read(ProposalTexts.Read($"{name}.json") ?? "[]");
        _systems.Add(file);
        foreach (var proposal in file.Proposals.Where(proposal => proposal.IsAsked))
        {
            var verdict = recordedVerdicts.FirstOrDefault(candidate => candidate.IsFor(proposal))
                ?? throw new InvalidOperationException(
                    $"“{proposal.Title}” has no verdict; record it as data/proposals/README.md says, and build again.");
            _questions.Add((proposal, verdict));
        }
    }
}
