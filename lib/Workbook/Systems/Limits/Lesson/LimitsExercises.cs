using Workbook.Draw;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>Checks the lecture's exercises, by playing the reader's answer.</summary>
public static class LimitsExercises
{
    private const int Messengers = 4;
    private const int MaxMoves = 20;

    private static readonly string[] Moves = ["split", "heal", "c1 writes", "c2 writes", "c1 reads", "c2 reads"];

    /// <summary>
    /// A rule for generals with four messengers, which must be right if none is lost, and if the
    /// last one is. The verdict names the loss that defeats it instead.
    /// </summary>
    /// <param name="attacks">Says whether a general attacks.</param>
    public static ExerciseResult CheckGenerals(Func<Knowledge, bool> attacks)
    {
        foreach (var lost in new[] { 0, Messengers })
        {
            if (TwoGenerals.Losing(lost, Messengers, attacks).Violation is { } harm) return ExerciseResult.NotYet(harm);
        }

        if (attacks(new Knowledge("B", 0, Messengers / 2)))
            return ExerciseResult.NotYet("B would attack without ever having heard the plan, so it can't know when.");
        return TwoGenerals.Explore(Messengers, attacks).Counterexample?.Broken is { } broken
            ? ExerciseResult.Right($"Your rule survives that loss, but the weak spot has only moved. {broken.Message}")
            : ExerciseResult.NotYet("A general knows only its name and its messengers: let the rule use nothing else.");
    }

    /// <summary>
    /// Moves that make a store which always answers break linearizability. The store is Dynamo
    /// with R = W = 1.
    /// </summary>
    /// <param name="moves">
    /// Each is <c>split</c>, <c>heal</c>, or a request such as <c>c1 writes</c> or <c>c2 reads</c>.
    /// </param>
    public static ExerciseResult CheckVendor(params IReadOnlyList<string> moves)
    {
        if (moves.Except(Moves).FirstOrDefault() is { } unknown)
            return ExerciseResult.NotYet($"There is no move “{unknown}”: choose from {Words.List(Moves)}.");
        if (moves.Count > MaxMoves) return ExerciseResult.NotYet("Three moves are enough: take some away.");
        var store = TestedStore.Dynamo("The store", 1, quorum: 1);
        var writes = 0;
        foreach (var move in moves)
        {
            if (move == "split") store.Split();
            else if (move == "heal") store.Run.Heal();
            else if (move.Split(' ') is [var writer, "writes"])
                store.Await(store.Replace(writer, "x", $"value {++writes}"));
            else if (store.Await(store.Get(move[..2], "x")).Answer is var value && !store.IsLinearizable)
                return ExerciseResult.Right($"{move} “{value}”, which is not linearizable. The claim is false.");

            // The store gets time to catch up, so that only a partition can defeat it.
            store.Run.RunFor(3.Seconds());
        }

        return ExerciseResult.NotYet(
            "Every answer was right. A client must read on a side that can't have heard of a finished write.");
    }
}
