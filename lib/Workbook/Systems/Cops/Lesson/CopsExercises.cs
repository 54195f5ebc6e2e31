using Workbook.Check;
using Workbook.Notebooks;

namespace Workbook.Cops;

/// <summary>
/// Checks the exercises of lecture 17. Each check says what is wrong, not just that something is.
/// </summary>
public static class CopsExercises
{
    /// <summary>
    /// Exercise 1: if c1 reads x, reads y, puts z and then reads u, which versions does its next
    /// put depend on? Leave out versions that the others already depend on.
    /// </summary>
    public static ExerciseResult CheckNearest(params IReadOnlyList<string> keys)
    {
        if (keys.Except(["x", "y", "z", "u"]).FirstOrDefault() is { } unknownKey)
            return ExerciseResult.NotYet($"There is no {unknownKey}: name some of x, y, z and u.");
        if (keys.FirstOrDefault(key => key is "x" or "y") is { } impliedKey)
            return ExerciseResult.NotYet(
                $"z was put after {impliedKey} was read. Wherever z can be seen, {impliedKey} is there already.");
        if (keys.Contains("z") && keys.Contains("u"))
            return ExerciseResult.Right("z implies everything before it, and c1 has read u since.");

        var missingKey = keys.Contains("z") ? "u" : "z";
        return ExerciseResult.NotYet($"Without {missingKey} something may be missing that c1 had seen.");
    }

    /// <summary>
    /// Checks that a history is causal, and that its clients nevertheless see the changes to a key
    /// in different orders.
    /// </summary>
    /// <param name="history">The history, as <see cref="CausalHistory.Parse"/> reads it.</param>
    public static ExerciseResult CheckDisagreement(string history)
    {
        try
        {
            var causality = CausalHistory.Parse(history).IsCausal();
            if (causality.Anomaly == Causality.DivergentOrder) return ExerciseResult.Right(causality.Reason);
            return ExerciseResult.NotYet(causality.Verdict == Verdict.Yes
                ? "Nobody disagrees here."
                : $"It is not even causal. {causality.Reason}");
        }
        catch (Exception problem) when (problem is FormatException or ArgumentException)
        {
            return ExerciseResult.NotYet(problem.Message);
        }
    }
}
