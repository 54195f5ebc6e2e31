using Workbook.Check;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// Versions of Raft that each lack one rule, for you to diagnose. The answers are in this file.
/// </summary>
public static class RaftMutants
{
    /// <summary>Runs the version of Raft with the given number, under random faults.</summary>
    /// <param name="number">1 to 8 are those of lecture 8; 9 and 10 are exercises.</param>
    /// <param name="schedule">Decides the run; a seed is one.</param>
    public static ScenarioRun Run(int number, Schedule schedule) => GetMissingRule(number).Run(schedule);

    /// <summary>Shows the mutant's mistake, scripted by hand in a few messages.</summary>
    /// <param name="number">1 to 10, except 6.</param>
    /// <exception cref="ArgumentException">That mutant needs a longer run.</exception>
    public static ScenarioRun Scripted(int number) =>
        RaftMistakes.PlayScenario(GetMissingRule(number).Name, isOn: false)
        ?? throw new ArgumentException($"Mutant {number} has no script; explore RaftMutants.Run({number}, seed).");

    /// <summary>Checks your guess at the missing rule.</summary>
    /// <param name="number">1 to 8 are those of lecture 8; 9 and 10 are exercises.</param>
    /// <param name="answer">The name of a member of <see cref="RaftRules"/>.</param>
    public static ExerciseResult Check(int number, string answer)
    {
        var (name, explanation, _) = GetMissingRule(number);
        if (typeof(RaftRules).GetProperty(answer)?.PropertyType != typeof(bool))
            return ExerciseResult.NotYet($"RaftRules has no rule “{answer}”; write nameof(RaftRules.…).");
        return answer == name
            ? ExerciseResult.Right(explanation)
            : ExerciseResult.NotYet(
                $"It is not {answer}. Without that rule, the same seeds go wrong in another way, or not at all. "
                + "Step backwards from the broken property: which step does the paper forbid?");
    }

    private static MissingRule GetMissingRule(int number) =>
        number >= 1 && number <= Answers.Length
            ? Answers[number - 1]
            : throw new ArgumentException($"There is no mutant {number}; there are {Answers.Length}.");

    private static readonly MissingRule[] Answers =
    [
        new(
            nameof(RaftRules.PersistVote),
            "A voter crashed, had forgotten its vote, and gave it a second time in the same term.",
            schedule => RaftScenarios.VotersCrash(schedule, RaftRules.All with { PersistVote = false })),
        new(
            nameof(RaftRules.TruncateOnlyOnConflict),
            "A late, shorter AppendEntries took back entries that did not conflict with it.",
            schedule => RaftScenarios.Chaos(schedule, RaftRules.All with { TruncateOnlyOnConflict = false })),
        new(
            nameof(RaftRules.IgnoreOldReplies),
            "The leader mistook an old reply for a reply to its latest request.",
            schedule => RaftScenarios.Chaos(schedule, RaftRules.All with { IgnoreOldReplies = false })),
        new(
            nameof(RaftRules.ElectionRestriction),
            "Servers voted for a candidate whose log lacked what they had.",
            schedule => RaftScenarios.Chaos(schedule, RaftRules.All with { ElectionRestriction = false })),
        new(
            nameof(RaftRules.CommitOnlyOwnTerm),
            "A leader counted the copies of an entry of an earlier term, and a later leader overwrote it.",
            schedule => RaftScenarios.Figure8(schedule, RaftRules.All with { CommitOnlyOwnTerm = false })),
        new(
            nameof(RaftRules.ResetTimerSparingly),
            "The only server that could win restarted its timer whenever it refused a vote.",
            schedule => RaftScenarios.OneCanWin(schedule, RaftRules.All with { ResetTimerSparingly = false })),
        new(
            nameof(RaftRules.PersistSnapshotWithLog),
            "The server discarded its log before the snapshot was on disk.",
            schedule =>
                RaftScenarios.CrashAfterSnapshot(schedule, RaftRules.All with { PersistSnapshotWithLog = false })),
        new(
            nameof(RaftRules.IgnoreOldSnapshots),
            "A late snapshot took the follower back to a state that it had left behind.",
            schedule => RaftScenarios.LateSnapshots(schedule, RaftRules.All with { IgnoreOldSnapshots = false })),
        new(
            nameof(RaftRules.PersistLog),
            "A follower acknowledged entries, crashed, and came back without them. The leader had counted it.",
            schedule => RaftScenarios.Chaos(schedule, RaftRules.All with { PersistLog = false })),
        new(
            nameof(RaftRules.JointConsensus),
            "Old and new servers each had a majority of their own set, and both decided.",
            schedule => RaftScenarios.ChangingGroup(schedule, RaftRules.All with { JointConsensus = false })),
    ];

    private sealed record MissingRule(string Name, string Explanation, Func<Schedule, ScenarioRun> Run);
}
