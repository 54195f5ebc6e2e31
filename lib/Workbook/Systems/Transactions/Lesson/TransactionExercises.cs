using Workbook.Check;
using Workbook.Notebooks;

namespace Workbook.Transactions;

/// <summary>
/// Checks the exercises of lecture 11. Each check says what is wrong, not just that something is.
/// </summary>
public static class TransactionExercises
{
    private static readonly string[] Moments =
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
        string[] wanted = ["x y", "y z", "x z"];
        var pairs = orders.Select(order => order.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        var given = pairs.Select(pair => string.Join(' ', pair.Order(StringComparer.Ordinal))).ToHashSet();
        if (pairs.Count != wanted.Length || !given.SetEquals(wanted))
            return ExerciseResult.NotYet(
                "Give three orders, for x and y, for y and z, and for z and x: \"x y\", \"y z\", \"z x\".");
        var first = pairs.ToLookup(pair => pair[0], pair => pair[1]);
        foreach (var start in new[] { "x", "y", "z" })
        {
            var at = start;
            var way = new List<string> { start };
            while (first[at].FirstOrDefault() is { } next && way.Count < 4)
            {
                way.Add(at = next);
                if (at == start)
                    return ExerciseResult.NotYet(
                        $"{string.Join(", then ", way)}: each holds one record and waits forever for the next.");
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
        if (cases.FirstOrDefault(number => number is < 1 or > 5) is not 0 and var unknown)
            return ExerciseResult.NotYet($"There is no case {unknown}, only 1 to 5.");
        if (cases.Where(number => number < 4).Order().ToList() is [var early, ..])
            return ExerciseResult.NotYet(
                $"In case {early} the coordinator crashes {Moments[early - 1]}. "
                + "No decision is on its disk yet, so it will answer “abort”.");
        return cases.Contains(4) && cases.Contains(5)
            ? ExerciseResult.Right("The transaction commits once the decision is on disk.")
            : ExerciseResult.NotYet(
                $"What if the coordinator crashes {Moments[cases.Contains(4) ? 4 : 3]}? It then reads its disk.");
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

        if (parsed.IsSerializable() is { Verdict: Verdict.No } never)
            return ExerciseResult.NotYet($"It has no serial order at all: {never.Reason}");
        return parsed.IsStrictlySerializable() is { Verdict: Verdict.No } late
            ? ExerciseResult.Right(late.Reason)
            : ExerciseResult.NotYet(
                "This history is strictly serializable. Transactions that overlap may count in either order.");
    }
}
