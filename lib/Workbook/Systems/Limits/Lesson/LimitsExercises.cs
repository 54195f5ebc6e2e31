using Workbook.Draw;
using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>Checks the lecture's exercises, by playing the reader's answer.</summary>
public static class LimitsExercises
{
    private const int MessengerCount = 4;
    private const int MaxMoves = 20;

    private static readonly string[] KnownMoves = ["split", "heal", "c1 writes", "c2 writes", "c1 reads", "c2 reads"];

    /// <summary>
    /// Checks a rule for generals with four messengers. The rule must work if no messenger is lost,
    /// and also if the last one is. No rule survives every loss, so a right answer is told which
    /// other loss defeats it.
    /// </summary>
    /// <param name="attacks">Says whether a general attacks.</param>
    public static ExerciseResult CheckGenerals(Func<Knowledge, bool> attacks)
    {
        foreach (var lostMessenger in new[] { TwoGenerals.NoMessenger, MessengerCount })
        {
            var night = TwoGenerals.PlayWithLoss(lostMessenger, MessengerCount, attacks);
            if (night.Message is { } failure) return ExerciseResult.NotYet(failure);
        }

        if (attacks(new Knowledge("B", Received: 0, Expected: MessengerCount / 2)))
            return ExerciseResult.NotYet("B would attack without ever having heard the plan, so it can't know when.");

        // A rule that uses only what a general knows always has a counterexample.
        var counterexample = TwoGenerals.Explore(MessengerCount, attacks).Counterexample;
        return counterexample?.Violation is { } violation
            ? ExerciseResult.Right(
                $"Your rule survives that loss, but the weak spot has only moved. {violation.Message}")
            : ExerciseResult.NotYet("A general knows only its name and its messengers: let the rule use nothing else.");
    }

    /// <summary>
    /// Checks that the moves break linearizability in a store that always answers. The store is
    /// Dynamo with R = W = 1.
    /// </summary>
    /// <param name="moves">
    /// Each is <c>split</c>, <c>heal</c>, or a request such as <c>c1 writes</c> or <c>c2 reads</c>.
    /// </param>
    public static ExerciseResult CheckVendor(params IReadOnlyList<string> moves)
    {
        if (moves.Except(KnownMoves).FirstOrDefault() is { } unknownMove)
            return ExerciseResult.NotYet($"There is no move “{unknownMove}”: choose from {Words.List(KnownMoves)}.");
        if (moves.Count > MaxMoves) return ExerciseResult.NotYet("Three moves are enough: take some away.");

        var store = TestedStore.BootDynamo("The store", schedule: 1, quorum: 1);
        var writeCount = 0;
        foreach (var move in moves)
        {
            switch (move.Split(' '))
            {
                case ["split"]:
                    store.SplitNetwork();
                    break;
                case ["heal"]:
                    store.Run.Heal();
                    break;
                case [var client, "writes"]:
                    writeCount++;
                    store.Await(store.Replace(client, "x", $"value {writeCount}"));
                    break;
                case [var client, "reads"]:
                    var value = store.Await(store.Get(client, "x")).Answer;
                    if (store.IsLinearizable) break;
                    return ExerciseResult.Right($"{move} “{value}”, which is not linearizable. The claim is false.");
            }

            // The store gets time to catch up, so that only a partition can defeat it.
            store.Run.RunFor(3.Seconds());
        }

        return ExerciseResult.NotYet(
            "Every answer was right. A client must read on a side that can't have heard of a finished write.");
    }
}
