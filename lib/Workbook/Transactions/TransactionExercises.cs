using Workbook.Check;
using Workbook.Parts;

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
    /// Exercise 1: three transfers, between x and y, y and z, z and x. In which order does each
    /// lock its two records, so that they can never wait for each other in a circle?
    /// </summary>
    /// <param name="orders">One text for each: <c>"x y"</c> locks x first.</param>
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
            var (at, way) = (start, new List<string> { start });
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
    /// Exercise 2: A and B are asked, and both are willing. The coordinator crashes and boots
    /// again: 1 before it has asked anybody, 2 when A has said yes, 3 when both have, 4 when it has
    /// written down its decision, 5 when it has told A. In which cases is the transaction done?
    /// </summary>
    /// <param name="cases">The numbers.</param>
    public static ExerciseResult CheckDone(params IReadOnlyList<int> cases)
    {
        if (cases.FirstOrDefault(one => one is < 1 or > 5) is not 0 and var unknown)
            return ExerciseResult.NotYet($"There is no case {unknown}, only 1 to 5.");
        if (cases.Where(one => one < 4).Order().ToList() is [var early, ..])
            return ExerciseResult.NotYet(
                $"In case {early} the coordinator crashes {Moments[early - 1]}. "
                + "No decision is on its disk yet, so it will answer “abort”.");
        return cases.Contains(4) && cases.Contains(5)
            ? ExerciseResult.Right("The transaction commits once the decision is on disk.")
            : ExerciseResult.NotYet(
                $"What if the coordinator crashes {Moments[cases.Contains(4) ? 4 : 3]}? It then reads its disk.");
    }

    /// <summary>Exercise 3: a history that is serializable, and not strictly so.</summary>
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
