using System.Net;
using System.Text.RegularExpressions;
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
    public void A_system_has_a_few_lines_and_three_to_five_proposals_of_which_some_do_harm(string system)
    {
        var file = Read(system);

        Assert.InRange(file.Excerpts.Count, 1, 3);
        Assert.InRange(file.Excerpts.Sum(excerpt => excerpt.LastLine - excerpt.FirstLine + 1), 1, MaxLines);
        Assert.All(file.Excerpts, excerpt => Assert.StartsWith($"{system.Split('-')[0]}/", excerpt.File));
        Assert.InRange(file.Proposals.Count, 3, 5);
        Assert.All(file.Proposals, proposal => Assert.InRange(proposal.Excerpt.Note.Length, 1, MaxNoteLength));
        Assert.Contains(file.Proposals, proposal => proposal.Answer != Answer.Safe);
        Assert.True(
            NotebookFiles.CodeCells.Any(cell =>
                cell.Code.StartsWith("Workbook.Mutants.Proposals.For(", StringComparison.Ordinal)
                && cell.Code.Contains($"\"{system}\"", StringComparison.Ordinal)),
            $"No lecture has a section “Change one line” for {system}: see {Folder}/README.md.");
    }

    [Fact]
    public void One_list_asks_the_edits_of_a_cell_and_then_a_systems_proposals_but_not_its_tests()
    {
        var edits = ProposalFile.ReadEdits("05-raft", Repository.Text($"{Folder}/cells/05-raft.md")).Proposals;
        var system = Read("Raft").Proposals;

        var html = Proposals.For("05-raft", "Raft").ToMimeBundle().Html!;

        Assert.Contains(system, proposal => !proposal.IsAsked);
        Assert.Equal(
            edits.Concat(system.Where(proposal => proposal.IsAsked)).Select(proposal => proposal.Title),
            Regex.Matches(html, " data-question=\"(.*?)\"").Select(id => WebUtility.HtmlDecode(id.Groups[1].Value)));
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
            if ((verdict.Picture.Length > 0) != (proposal.IsAsked && verdict.Story.Length > 0))
                return $"{name} needs a picture exactly if readers are asked it: record {system} again.";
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

    /// <summary>A safe edit may cost more than a scenario allows.</summary>
    private static bool Fits(Answer answer, Judgment kind) =>
        kind == KindOf(answer) || (answer, kind) is (Answer.Safe, Judgment.Slower);

    private static Judgment KindOf(Answer answer) => answer switch
    {
        Answer.Unsafe => Judgment.Unsafe,
        Answer.Stuck => Judgment.Stuck,
        _ => Judgment.NoCounterexample,
    };

    private static ProposalFile Read(string system) => ProposalFile.Read(
        system, Repository.Text($"{Folder}/{system}.md"), file => Repository.Text($"{Systems}/{file}"));
}
