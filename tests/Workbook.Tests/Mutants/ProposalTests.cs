using Workbook.Mutants;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Mutants;

/// <summary>The files of <c>data/proposals</c>, whose README says how to record verdicts.</summary>
public sealed class ProposalTests
{
    private const string Folder = "data/proposals";
    private const string Systems = "lib/Workbook/Systems";
    private const int MaxLines = 45;
    private const int MaxNoteLength = 280;

    /// <summary>The search for a proposal's harm gives up after these runs.</summary>
    private const int MaxRuns = 2_000;

    /// <summary>The runs in which a proposal of the sample must do no unexpected harm.</summary>
    private const int FewRuns = 20;

    /// <summary>These systems are judged again in every run of the tests.</summary>
    private static readonly string[] Sample = ["Seats", "Raft"];

    private static string? Chosen => Environment.GetEnvironmentVariable("WORKBOOK_SYSTEM");

    private static IEnumerable<string> Written => Repository.Under(Folder, ".md")
        .Where(file => !file.StartsWith($"{Folder}/cells/", StringComparison.Ordinal))
        .Select(file => Repository.Name(file)[..^".md".Length]).Where(name => name != "README");

    public static TheoryData<string> Files => Chosen is null ? [.. Written] : [.. Chosen.Split(',')];

    [Fact]
    public void Every_system_with_rules_has_proposals()
    {
        Assert.SkipWhen(Chosen is not null, "WORKBOOK_SYSTEM has chosen one system.");
        Complaints.None(
            MutationSweepTests.Protocols.Except(Written)
                .Select(system => $"{system} has no proposals: write {Folder}/{system}.md."));
    }

    [Theory, Slow]
    [MemberData(nameof(Files))]
    public void A_lecture_shows_a_few_lines_and_three_to_five_proposals_of_which_some_do_harm(string system)
    {
        var file = Read(system);

        Assert.InRange(file.Excerpts.Count, 1, 3);
        Assert.InRange(file.Excerpts.Sum(excerpt => excerpt.LastLine - excerpt.FirstLine + 1), 1, MaxLines);
        Assert.All(file.Excerpts, excerpt => Assert.StartsWith($"{system.Split('-')[0]}/", excerpt.File));
        Assert.InRange(file.Proposals.Count, 3, 5);
        Assert.All(file.Proposals, proposal => Assert.InRange(proposal.Excerpt.Note.Length, 1, MaxNoteLength));
        Assert.Contains(file.Proposals, proposal => proposal.Answer < Answer.Slower);
        Assert.True(
            NotebookFiles.CodeCells.Any(cell => cell.Code == $"Workbook.Mutants.Proposals.For(\"{system}\")"),
            $"No lecture has a section “Change one line” for {system}: see {Folder}/README.md.");
    }

    [Fact]
    public void A_reader_cannot_guess_how_many_proposals_are_safe_or_harmless()
    {
        Assert.SkipWhen(Chosen is not null, "WORKBOOK_SYSTEM has chosen one system.");
        var files = Written.Select(Read).ToList();

        Assert.All([Answer.Slower, Answer.Harmless], least =>
        {
            var counts = files.CountBy(file => file.Proposals.Count(proposal => proposal.Answer >= least)).ToList();
            Assert.Equal([0, 1, 2, 3], counts.Select(count => count.Key).Order());
            Complaints.None(counts.Where(count => count.Value > 0.4 * files.Count).Select(count =>
                $"{count.Value} of {files.Count} files have {count.Key} proposals that are {least} or better."));
        });
    }

    [Theory, Slow]
    [MemberData(nameof(Files))]
    public void Each_answer_is_the_recorded_verdict_and_a_new_judgment_agrees(string system)
    {
        var (proposals, path) = (Read(system).Proposals, Repository.FullPath($"{Folder}/recorded/{system}.json"));
        // Accepting other golden files must not judge a hundred edits.
        var isThorough = Chosen is not null || Seeds.Count(0) > 0;
        var isRecording = Golden.IsAccepting && isThorough;
        var runs = isRecording || Chosen is not null ? Mutant.DefaultRuns : Seeds.Count(FewRuns);
        if (isRecording)
        {
            var verdicts = proposals.Select(proposal => RecordedVerdict.Of(proposal, Judge(proposal, runs)));
            File.WriteAllText(path, RecordedVerdict.Write([.. verdicts]));
        }

        var recorded = File.Exists(path) ? RecordedVerdict.Read(File.ReadAllText(path)) : [];
        var isJudged = !isRecording && (isThorough || Sample.Contains(system));
        Complaints.None(proposals.Select(Complaint).OfType<string>());

        string? Complaint(Proposal proposal)
        {
            var name = $"{system}, “{proposal.Title}”";
            if (recorded.FirstOrDefault(verdict => verdict.IsFor(proposal)) is not { } verdict)
                return $"{name} has no verdict: run this test with WORKBOOK_ACCEPT=1 and WORKBOOK_SYSTEM={system}.";
            if (!Fits(proposal.Answer, verdict.Kind))
                return $"{name} says {proposal.Answer}, but its verdict is {verdict.Kind}: {verdict.Reason}";
            return isJudged && Judge(proposal, runs) is var now && !Fits(proposal.Answer, now.Kind)
                ? $"{name} was {verdict.Kind}, and is now {now.Kind}: {now.Reason}"
                : null;
        }
    }

    /// <summary>
    /// Looks further, as a reader may, while the harm that the author expects is missing.
    /// </summary>
    private static MutantVerdict Judge(Proposal proposal, int runs)
    {
        var verdict = proposal.Mutant.Judge(runs);
        while (verdict.Kind > KindOf(proposal.Answer) && !verdict.IsFinal && verdict.Runs < MaxRuns)
            verdict = verdict.KeepLooking(FewRuns);
        return verdict;
    }

    /// <summary>Only some costs have a property, so a slower edit may break none.</summary>
    private static bool Fits(Answer answer, Judgment kind) =>
        kind == KindOf(answer) || (answer, kind) is (Answer.Slower, Judgment.Slower);

    private static Judgment KindOf(Answer answer) => answer switch
    {
        Answer.Unsafe => Judgment.Unsafe,
        Answer.Stuck => Judgment.Stuck,
        _ => Judgment.NoCounterexample,
    };

    private static ProposalFile Read(string system) => ProposalFile.Read(
        system, Repository.Text($"{Folder}/{system}.md"), file => Repository.Text($"{Systems}/{file}"));
}
