using System.Globalization;
using Workbook.Dynamo;
using Workbook.Sim;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Dynamo;

/// <summary>The lecture's stages, figures and exercises show what their words claim.</summary>
public sealed class DynamoLessonTests
{
    [Fact]
    public void The_milk_is_lost_unless_siblings_are_kept() => Assert.Equal(
        [
            "holds:",
            "holds: milk",
            "holds: milk eggs",
            "broken: ~milk! eggs",
            "holds: milk eggs",
            "holds: milk eggs eggs, milk, tea",
        ],
        TileSketch.OfSteps<DynamoStage>(0));

    [Fact]
    public void The_milk_returns_unless_the_remove_leaves_a_mark() => Assert.Equal(
        ["broken: milk empty eggs, milk", "holds: milk −milk eggs, milk"],
        TileSketch.OfSteps<DynamoStage>(1).TakeLast(2));

    [Fact]
    public void The_stage_refuses_a_quorum_above_N() => Assert.Contains(
        "keep R between 1 and N",
        Assert.Throws<FormatException>(() => new DynamoStage { Script = "set R 4" }.Play()).Message);

    [Theory]
    [InlineData("set ring 0; set nodes ABCD+E", false, 75, 85)]
    [InlineData("set nodes ABCD+E", true, 15, 25)]
    [InlineData("set nodes ABCD-B; set tokens 6", true, 20, 30)]
    public void The_ring_moves_only_one_nodes_keys(string script, bool holds, int least, int most)
    {
        var score = StageRecording.Of(typeof(RingToy), StageScript.Read(script)).Run.Stage.Score!;

        Assert.Equal(holds, score.Holds);
        Assert.InRange(int.Parse(score.Figures[^1].Number.TrimEnd('%'), CultureInfo.InvariantCulture), least, most);
    }

    [Theory]
    [InlineData("")]
    [InlineData("A")]
    [InlineData("AB-B")]
    [InlineData("AB+A")]
    [InlineData("ABC-D")]
    [InlineData("ABZ")]
    [InlineData("AB++")]
    [InlineData("+A")]
    public void The_ring_refuses_nodes_that_make_no_sense(string nodes) => Assert.Throws<FormatException>(
        () => new RingToy { Script = $"set nodes {nodes}" }.Play());

    [Fact]
    public void The_puts_of_Figure_3_end_with_the_papers_clock()
    {
        var dynamo = new DynamoCluster(nodes: 3);
        dynamo.Put("x", "D1", "c1", via: "A").Put("x", "D2", "c1", via: "A").Get("x", "c2");
        dynamo.Put("x", "D3", "c1", via: "B").Put("x", "D4", "c2", via: "C").Get("x", "c1");

        var last = dynamo.Put("x", "D5", "c1", via: "A").Get("x").Versions;

        Assert.Equal("[A:3, B:1, C:1]", Assert.Single(last).ClockText);
    }

    [Fact]
    public void Figure_8_is_within_two_hundredths_of_the_papers() => Assert.All(
        DynamoFigures.Figure8().Numbers.Where(number => number.Paper is not null),
        number => Assert.Equal(number.Paper!.Value, number.Ours, tolerance: 0.02));

    [Fact]
    public void Small_quorums_are_faster_but_stale()
    {
        var (small, overlapping) = (DynamoFigures.Measure((3, 1, 1)), DynamoFigures.Measure((3, 2, 2)));

        Assert.True(small.PutMilliseconds < overlapping.PutMilliseconds);
        Assert.True(small.GetMilliseconds < overlapping.GetMilliseconds);
        Assert.Equal((true, 0), (small.StaleGets > 0, overlapping.StaleGets));
    }

    [Fact]
    public void The_exercises_accept_only_their_solutions()
    {
        Assert.True(DynamoExercises.CheckClocks(CausalOrder.Concurrent, CausalOrder.Before).IsRight);
        Assert.False(DynamoExercises.CheckClocks(CausalOrder.Concurrent, CausalOrder.After).IsRight);
        Assert.True(DynamoExercises.CheckMiss(0.67).IsRight);
        Assert.False(DynamoExercises.CheckMiss(0.33).IsRight);
        Assert.Equal(21, Enumerable.Range(19, 5).Single(hashes => DynamoExercises.CheckHashes(hashes).IsRight));
        Assert.True(DynamoExercises.CheckMerge(Math.Max).IsRight);
        Assert.Contains("idempotent", DynamoExercises.CheckMerge((a, b) => a + b).Reason);
        Assert.Contains("commutative", DynamoExercises.CheckMerge((a, _) => a).Reason);
        Assert.Contains("associative", DynamoExercises.CheckMerge((a, b) => (a + b) / 2).Reason);
        Assert.Contains("laws hold", DynamoExercises.CheckMerge(Math.Min).Reason);
    }

    [Fact]
    public void A_figure_without_quorums_is_refused() =>
        Assert.Throws<ArgumentException>(() => DynamoFigures.CompareQuorums());
}
