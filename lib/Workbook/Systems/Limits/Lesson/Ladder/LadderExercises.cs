using Workbook.Check;
using Workbook.Notebooks;

namespace Workbook.Limits;

/// <summary>Checks the exercises on the ladder of consistency models, with its checkers.</summary>
public static class LadderExercises
{
    /// <summary>Checks the name of the strongest model that allows a history.</summary>
    /// <param name="history">Single operations: <c>c1: Wx1 / c2: Rx1 Ry-</c>.</param>
    /// <param name="model">
    /// One of <c>linearizable</c>, <c>sequential</c>, <c>causal+</c>, <c>causal</c> and
    /// <c>eventual</c>.
    /// </param>
    public static ExerciseResult CheckRung(string history, string model) => ParseAndCheck(history, parsedHistory =>
    {
        var rungs = Rung.ForOperations.ToList();
        var rungIndex = rungs.FindIndex(rung => rung.Name.Equals(model.Trim(), StringComparison.OrdinalIgnoreCase));
        if (rungIndex < 0)
        {
            var names = string.Join(", ", rungs.Select(rung => rung.Name.ToLowerInvariant()));
            return ExerciseResult.NotYet($"There is no rung “{model}”: choose from {names}.");
        }

        var verdict = rungs[rungIndex].Judge(parsedHistory);
        if (verdict.Holds != true) return ExerciseResult.NotYet($"That rung is too high. {verdict.Reason}");
        if (rungIndex == 0) return ExerciseResult.Right("This ladder has no stronger model for single operations.");

        // The strongest rungs come first. A rung that shares its height with the next is skipped.
        var rungAbove = rungs.Take(rungIndex).Last(rung => !rung.IsBesideNext);
        var verdictAbove = rungAbove.Judge(parsedHistory);
        return verdictAbove.Holds == true
            ? ExerciseResult.NotYet("That model allows the history, but so does a stronger one.")
            : ExerciseResult.Right($"The next rung forbids it. {verdictAbove.Reason}");
    });

    /// <summary>Checks four histories, of which each must break one session guarantee.</summary>
    /// <param name="readYourWrites">A client misses its own write.</param>
    /// <param name="monotonicReads">A client misses a write that it has read before.</param>
    /// <param name="monotonicWrites">A client sees a write, but not the one before it.</param>
    /// <param name="writesFollowReads">A client sees a write, but not what its writer read.</param>
    public static ExerciseResult CheckGuarantees(
        string readYourWrites, string monotonicReads, string monotonicWrites, string writesFollowReads)
    {
        ExerciseResult[] results =
        [
            CheckGuarantee(Causality.ReadYourWrites, readYourWrites),
            CheckGuarantee(Causality.MonotonicReads, monotonicReads),
            CheckGuarantee(Causality.MonotonicWrites, monotonicWrites),
            CheckGuarantee(Causality.WritesFollowReads, writesFollowReads),
        ];
        return results.FirstOrDefault(result => !result.IsRight)
            ?? ExerciseResult.Right("Each history breaks its guarantee. Causal consistency forbids all four.");
    }

    private static ExerciseResult CheckGuarantee(string guarantee, string history)
    {
        var result = ParseAndCheck(history, parsedHistory => CheckBrokenGuarantee(guarantee, parsedHistory.Sessions!));
        return result with { Reason = $"For “{guarantee}”: {result.Reason}" };
    }

    private static ExerciseResult CheckBrokenGuarantee(string guarantee, CausalHistory sessions)
    {
        var causality = sessions.IsCausal();
        if (causality.Guarantee == guarantee) return ExerciseResult.Right(causality.Reason);
        if (causality.Verdict == Verdict.Yes) return ExerciseResult.NotYet("This history breaks nothing.");
        var isOtherAnomaly = causality.Guarantee == "";
        if (isOtherAnomaly) return ExerciseResult.NotYet($"{causality.Headline}, which is another anomaly.");
        return ExerciseResult.NotYet(
            $"This history breaks “{causality.Guarantee}”, so write one that keeps it. {causality.Reason}");
    }

    private static ExerciseResult ParseAndCheck(string history, Func<LadderHistory, ExerciseResult> check)
    {
        try
        {
            var parsedHistory = LadderHistory.Parse(history);
            return parsedHistory.Sessions is not null
                ? check(parsedHistory)
                : ExerciseResult.NotYet("These are transactions: write single operations, as in “c1: Wx1 Ry-”.");
        }
        catch (FormatException exception)
        {
            return ExerciseResult.NotYet(exception.Message);
        }
    }
}
