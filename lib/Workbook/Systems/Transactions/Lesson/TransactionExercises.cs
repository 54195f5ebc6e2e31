using Workbook.Check;
using Workbook.Notebooks;

namespace Workbook.Transactions;

/// <summary>
/// Checks the exercises of lecture 11. Each check says what is wrong, not just that something is.
/// </summary>
public static class TransactionExercises
{
    private static readonly string[] CrashMoments =
    [
        "before it has asked anybody",
        "when A has said yes",
        "when A and B have said yes",
        "when it has written down its decision",
        "when it has told A",
    ];

    /// <summary>
    /// In which order should each of three transfers lock its two records, so that they
    /// can never deadlock? The transfers are between x and y, y and z, and z and x.
    /// </summary>
    /// <param name="orders">One text per transfer. <c>"x y"</c> locks x first.</param>
    public static ExerciseResult CheckOrders(params IReadOnlyList<string> orders)
    {
        string[] expectedPairs = ["x y", "y z", "x z"];
        var pairs = orders.Select(order => order.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        var givenPairs = pairs.Select(pair => string.Join(' ', pair.Order(StringComparer.Ordinal))).ToHashSet();
        if (pairs.Count != expectedPairs.Length || !givenPairs.SetEquals(expectedPairs))
            return ExerciseResult.NotYet(
                "Give three orders, for x and y, for y and z, and for z and x: \"x y\", \"y z\", \"z x\".");

        // A deadlock is a cycle, in which the holder of each record waits for the next record.
        var secondKeysByFirst = pairs.ToLookup(pair => pair[0], pair => pair[1]);
        foreach (var start in new[] { "x", "y", "z" })
        {
            var current = start;
            var path = new List<string> { start };
            while (secondKeysByFirst[current].FirstOrDefault() is { } next && path.Count <= pairs.Count)
            {
                current = next;
                path.Add(current);
                if (current == start)
                    return ExerciseResult.NotYet(
                        $"{string.Join(", then ", path)}: each holds one record and waits forever for the next.");
            }
        }

        return ExerciseResult.Right(
            "The waits cannot form a cycle. One transaction can always finish, and then the others can.");
    }

    /// <summary>
    /// Exercise 1: in which cases does the transaction commit although the coordinator crashes and
    /// reboots? The participants, A and B, are both willing. The crash comes (1) before the
    /// coordinator has asked anybody, (2) after A has said yes, (3) after both have, (4) after it
    /// has written down its decision, or (5) after it has told A.
    /// </summary>
    /// <param name="cases">The numbers of the cases in which it commits.</param>
    public static ExerciseResult CheckDone(params IReadOnlyList<int> cases)
    {
        var unknownCases = cases.Where(number => number is < 1 or > 5).ToList();
        if (unknownCases.Count > 0)
            return ExerciseResult.NotYet($"There is no case {unknownCases[0]}, only 1 to 5.");

        if (cases.Any(number => number < 4))
        {
            var earliestCase = cases.Min();
            return ExerciseResult.NotYet(
                $"In case {earliestCase} the coordinator crashes {CrashMoments[earliestCase - 1]}. "
                + "No decision is on its disk yet, so it will answer “abort”.");
        }

        if (cases.Contains(4) && cases.Contains(5))
            return ExerciseResult.Right("The transaction commits once the decision is on disk.");

        var missingCase = cases.Contains(4) ? 5 : 4;
        return ExerciseResult.NotYet(
            $"What if the coordinator crashes {CrashMoments[missingCase - 1]}? It then reads its disk.");
    }

    /// <summary>
    /// Exercise 2: write a history that is serializable, but not strictly serializable.
    /// </summary>
    /// <param name="history">The history, as <see cref="TransactionHistory.Parse"/> reads
    /// it.</param>
    public static ExerciseResult CheckOutOfTime(string history)
    {
        TransactionHistory parsed;
        try
        {
            parsed = TransactionHistory.Parse(history);
        }
        catch (HistoryFormatException problem)
        {
            return ExerciseResult.NotYet(problem.Message);
        }

        if (parsed.IsSerializable(SearchLimits.ForOneRun) is { Verdict: Verdict.No } plainResult)
            return ExerciseResult.NotYet($"It has no serial order at all: {plainResult.Reason}");
        return parsed.IsStrictlySerializable(SearchLimits.ForOneRun) is { Verdict: Verdict.No } strictResult
            ? ExerciseResult.Right(strictResult.Reason)
            : ExerciseResult.NotYet(
                "This history is strictly serializable. Transactions that overlap may count in either order.");
    }
}
