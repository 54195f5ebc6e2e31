using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>Checks the exercises of the lecture on Dynamo. Each check says what is wrong.</summary>
public static class DynamoExercises
{
    /// <summary>Exercise 1: how does [A:2, B:1] compare to [A:1, B:2] and [A:2, B:2]?</summary>
    public static ExerciseResult CheckClocks(CausalOrder first, CausalOrder second)
    {
        var clock = VectorClock.Parse("[A:2, B:1]");
        if (first != clock.Compare(VectorClock.Parse("[A:1, B:2]")))
            return ExerciseResult.NotYet("Look at [A:1, B:2] again: compare A's counters, and then B's.");
        return second == clock.Compare(VectorClock.Parse("[A:2, B:2]"))
            ? ExerciseResult.Right("A node keeps it beside [A:1, B:2], and drops it for [A:2, B:2].")
            : ExerciseResult.NotYet("The first is right. Is any counter of [A:2, B:1] higher than in [A:2, B:2]?");
    }

    /// <summary>
    /// Exercise 2: with N = 3 and R = W = 1, a put has reached one replica. What is the chance that
    /// a get at a random replica misses it?
    /// </summary>
    /// <param name="chance">A number from 0 to 1.</param>
    public static ExerciseResult CheckMiss(double chance)
    {
        const double Tolerance = 0.01;
        if (Math.Abs(chance - 2.0 / 3) < Tolerance)
            return ExerciseResult.Right("Two of the three replicas don't have it yet.");
        if (Math.Abs(chance - 1.0 / 3) < Tolerance)
            return ExerciseResult.NotYet("That is the chance that the get finds it.");
        return ExerciseResult.NotYet(
            "Count the replicas that lack the put. Give a chance from 0 to 1, such as 1.0 / 4.");
    }

    /// <summary>Test yourself: merge one writer's entry in two siblings of a counter.</summary>
    /// <param name="merge">
    /// Takes the writer's total in each sibling, and returns the new total.
    /// </param>
    public static ExerciseResult CheckMerge(Func<int, int, int> merge)
    {
        int[] totals = [1, 2, 5, 0, 12];
        var brokenLaws =
            from a in totals
            from b in totals
            from c in totals
            select FindBrokenLaw(merge, a, b, c);
        var wrongTotals =
            from old in totals
            from latest in totals
            where old < latest && merge(old, latest) != latest
            select $"The three laws hold. But a writer counted to {old} and then to {latest}, "
                + $"and the merge says {merge(old, latest)}.";

        // A law that holds gives null, which OfType leaves out.
        var mistake = brokenLaws.OfType<string>().Concat(wrongTotals).FirstOrDefault();
        return mistake is not null
            ? ExerciseResult.NotYet(mistake)
            : ExerciseResult.Right("A writer's total only grows, so the higher one includes the lower one.");
    }

    /// <summary>Exercise 3: one of 1,024 leaves differs. How many hashes are compared?</summary>
    public static ExerciseResult CheckHashes(int hashes)
    {
        var excess = hashes - DynamoFigures.CountComparedHashes(leaves: 1024);
        return excess switch
        {
            0 => ExerciseResult.Right("The root, and then two children on each of ten levels."),
            -1 => ExerciseResult.NotYet("Nearly. Which hash do they compare first?"),
            < 0 => ExerciseResult.NotYet("More: below a hash that differs, they compare both children."),
            _ => ExerciseResult.NotYet("Fewer: they never look below a hash that is equal."),
        };
    }

    private static string? FindBrokenLaw(Func<int, int, int> merge, int a, int b, int c)
    {
        if (merge(a, a) != a)
            return $"It is not idempotent: merge({a}, {a}) is {merge(a, a)}, so a repeated message changes the count.";
        if (merge(a, b) != merge(b, a))
            return $"It is not commutative: merge({a}, {b}) is {merge(a, b)}, but merge({b}, {a}) is {merge(b, a)}.";
        if (merge(merge(a, b), c) != merge(a, merge(b, c)))
            return $"It is not associative: for {a}, {b} and {c}, the result depends on which two merge first.";
        return null;
    }
}
