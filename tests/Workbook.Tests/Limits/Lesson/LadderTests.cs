using Workbook.Draw;
using Workbook.Limits;
using Workbook.Sim;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Limits;

/// <summary>Each history stops at its rung, and no text breaks the toy.</summary>
public sealed class LadderTests
{
    [Theory]
    [InlineData("c1: Wx1 / c2: Rx1 Wy1 / c3: . Ry1 Rx-", "eventual")]
    [InlineData("c1: Wx1 Rx2 / c2: Wx2 Rx1", "causal")]
    [InlineData("c1: Wx1 Ry- / c2: Wy1 Rx-", "causal+")]
    [InlineData("c1: Wx1 / c2: . Rx-", "sequential")]
    [InlineData("c1: Wx1 / c2: Rx-", "strictly serializable")]
    [InlineData("T1: r x 0, w x 1 / T2: r x 0, w x 2", "on the ground")]
    [InlineData("T1: r x 0, w y 1 / T2: r y 0, w x 1", "snapshot isolation")]
    [InlineData("initially x 0 / T1 0-1: w x 1 / T2 2-3: r x 0", "serializable")]
    public void A_history_climbs_to_its_rung(string history, string rung) =>
        Assert.Contains($"**{rung}**", Toy(history).Introduction, StringComparison.OrdinalIgnoreCase);

    [Theory]
    [InlineData("", "Nobody does anything yet")]
    [InlineData("Wx1", "names no client")]
    [InlineData("c1: Wx", "is no step")]
    [InlineData("c1: Wx-", "is no step")]
    [InlineData("c1: Wx1 / c2: Wx1", "appears twice")]
    [InlineData("a: Wx1 / b: Rx1 / c: Rx1 / d: Rx1 / e: Rx1", "room for 4 clients")]
    [InlineData("c1: . . . . . . Wx1", "room for 6 turns")]
    [InlineData("T1: r x", "the line ends where a value should be")]
    [InlineData("T1: w x 1 / T2: w x 1 / T3: r x 1", "was written twice")]
    [InlineData("T1: w x 1 aborted", "No transaction committed")]
    public void A_text_without_a_verdict_gets_one_sentence(string history, string sentence)
    {
        var toy = Toy(history);

        Assert.Contains(sentence, toy.Introduction, StringComparison.Ordinal);
        Assert.Null(toy.Score);
    }

    [Fact]
    public void Causal_consistency_is_beside_eventual_consistency_and_not_above_it()
    {
        const string TwoWinners = "c1: Wx1 Rx2 / c2: Wx2 Rx1";

        var rungs = ((LadderView)Toy(TwoWinners).Picture).Ladders[0].Rungs;

        Assert.Equal(["Causal", "Eventual"], rungs.SkipWhile(rung => !rung.IsBesideNext).Select(rung => rung.Name));
        Assert.True(LadderExercises.CheckRung(TwoWinners, "eventual").IsRight);
        Assert.True(LadderExercises.CheckRung(TwoWinners, "causal").IsRight);
    }

    [Fact]
    public void A_snapshot_may_be_older_than_its_transaction() =>
        Assert.True(Rung.ForTransactions[^1].Judge(LadderHistory.Parse("T1 0-3: w x 1 / T2 4-5: r x 0")).Holds);

    [Fact]
    public void A_rung_never_allows_what_the_one_below_it_forbids()
    {
        var heights = new HashSet<int>();
        for (var seed = 1; seed <= Seeds.Count(400); seed++)
        {
            var text = Draw(new Rng((ulong)seed));
            var history = LadderHistory.Parse(text);
            var verdicts = Rung.ForOperations.Select(rung => rung.Judge(history).Holds!.Value).ToList();

            Assert.True(verdicts.SequenceEqual(verdicts.Order()), text);
            Assert.True(Rung.Strongest.Judge(history).Holds == verdicts[0], text);
            heights.Add(verdicts.Count(holds => holds));
        }

        Assert.Equal([1, 2, 3, 4, 5], heights.Order());

        // Each client writes a value of its own, and then reads twice.
        static string Draw(Rng random)
        {
            var values = Enumerable.Range(1, 2 + random.Next(2));
            string[] writes = [.. values.Select(value => $"{random.Pick(["x", "y"])}{value}")];
            string[] seen = [.. writes, .. writes, "x-", "y-"];
            return string.Join(" / ", writes.Select((write, client) =>
                $"c{client}: {random.Pick(["", ". "])}W{write} R{random.Pick(seen)} R{random.Pick(seen)}"));
        }
    }

    [Theory]
    [InlineData("causal+", true, "The next rung forbids it")]
    [InlineData("Causal", false, "so does a stronger one")]
    [InlineData("sequential", false, "too high")]
    [InlineData("strong", false, "There is no rung")]
    public void Only_the_strongest_model_is_the_right_answer(string model, bool isRight, string reason)
    {
        var result = LadderExercises.CheckRung("c1: Wx1 / c2: Wy1 / c3: Rx1 Ry- / c4: Ry1 Rx-", model);

        Assert.Equal(isRight, result.IsRight);
        Assert.Contains(reason, result.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("c1: Wx1 / c2: Rx1 Rx-", "✓")]
    [InlineData("c1: Wx1 Rx-", "Not yet. For “monotonic reads”: This history breaks “read your writes”, so write one")]
    [InlineData("c1: Wx1 / c2: Rx- Rx1", "Not yet. For “monotonic reads”: This history breaks nothing.")]
    [InlineData("T1: r x 0", "Not yet. For “monotonic reads”: These are transactions")]
    public void Each_guarantee_needs_its_own_history(string monotonicReads, string says) => Assert.StartsWith(
        says,
        LadderExercises.CheckGuarantees(
            "c1: Wx1 Rx-", monotonicReads, "c1: Wx1 Wy1 / c2: Ry1 Rx-", "c1: Wx1 / c2: Rx1 Wy1 / c3: Ry1 Rx-")
            .ToString(),
        StringComparison.Ordinal);

    private static SystemStage Toy(string history) =>
        new LadderToy { Script = $"seed 1; set history {history}" }.Record().Run.Stage;
}
