using Workbook.Draw;
using Workbook.Limits;
using Workbook.Notebooks;
using Workbook.Sim;
using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Limits;

public sealed class LimitsLessonTests
{
    [Theory, InlineData(10, 0.02), InlineData(30, 0.01), InlineData(50, 0.004)]
    public void False_suspicions_are_as_frequent_as_the_formula_says(int timeout, double tolerance) =>
        Assert.Equal(Math.Exp(-timeout / 10.0), LimitsFigures.MeasureMistakeRate(timeout.Milliseconds()), tolerance);

    [Theory]
    [InlineData("set clocks 0", false, "a 11, c 8")]
    [InlineData("set clocks 1", false, "h 4, i 3")]
    [InlineData("set clocks 2", true, "e 3, f 2")]
    [InlineData("set clocks 3", true, "e 1,2,0, f 2,0,0")]
    public void The_toy_shows_the_stamps_that_its_story_names(string script, bool holds, string stamps)
    {
        var toy = new HappensBeforeToy { Script = script }.Record().Run.Stage;

        var shown = ((EventsView)toy.Picture).Events.Select(dot => $"{dot.Name} {dot.Stamp}");
        Assert.Subset(shown.ToHashSet(), stamps.Split(", ").ToHashSet());
        Assert.Equal(holds, toy.Score!.Holds);
    }

    [Fact]
    public void The_toy_names_the_past_and_the_future_of_an_event() => Assert.Equal(
        "At e, stock sends “charge” to bank. Its past: a, c. Its future: g, h, i, j. Concurrent with it: b, d, f.",
        new HappensBeforeToy { Script = "set event e" }.Record().Run.Stage.Introduction);

    [Fact]
    public void The_exercises_accept_only_right_answers()
    {
        Assert.True(ClockExercises.CheckStamps(5, "[p:2, q:3, r:2]").IsRight);
        Assert.True(ClockExercises.CheckStamps(5, "[2,3,2]").IsRight);
        Assert.True(ClockExercises.CheckConcurrent("b", "c").IsRight);
        Assert.All<ExerciseResult>(
            [
                ClockExercises.CheckStamps(2, "[p:2, q:3, r:2]"), ClockExercises.CheckStamps(5, "[q:3, r:2]"),
                ClockExercises.CheckStamps(5, "[p:2, q:3, r:2, s:1]"), ClockExercises.CheckStamps(5, "2 3 2"),
                ClockExercises.CheckConcurrent("a", "c"), ClockExercises.CheckConcurrent("g", "a"),
                ClockExercises.CheckConcurrent("b", "b"), ClockExercises.CheckConcurrent("b", "z"),
            ],
            result => Assert.False(result.IsRight));
    }

    /// <summary>Each world has the values of c1, s2, s3, s1 and c2.</summary>
    [Fact]
    public void The_story_shows_a_wrong_answer_and_then_a_waiting_client() => Assert.Equal(
        [
            "holds: 0 0 0 0 ?? | 0 0 0 0 ??",
            "holds: 0 0 0 0 ?? | 0 0 0 0 ??",
            "holds: 1 1 1 0 ?? | 0 0 0 0 ??",
            "broken: 1! 1 1 0 0! | 0 0 0 0 0",
            "holds: 1 1 1 0 ?? | 0 0 0 0 ??",
            "holds: 1 1 1 1 1 | 0 0 0 0 0",
        ],
        TileSketch.OfSteps<CapStage>(0));

    [Fact]
    public void The_two_worlds_look_alike_to_s1_until_the_network_heals() => Assert.Equal(
        [true, true, true, true, true, false],
        new CapStage().Scenarios.Single().ListSteps().Select(step => LookAlike($"{step.Script}")));

    [Fact]
    public void Without_a_partition_a_write_tells_the_worlds_apart()
    {
        Assert.True(LookAlike("seed 3; 1ms c2 get x; 100ms crash s3"));
        Assert.False(LookAlike("seed 3; 1ms c1 put x"));
    }

    [Theory]
    [InlineData(true, "split", "c1 writes", "c2 reads")]
    [InlineData(true, "split", "c2 writes", "c1 reads")]
    [InlineData(false, "c1 writes", "split", "c2 reads")]
    [InlineData(false, "split", "c1 writes", "c1 reads")]
    [InlineData(false, "split", "c1 writes", "heal", "c2 reads")]
    [InlineData(false, "c1 writes", "c2 writes", "c1 reads")]
    [InlineData(false, "split", "c1 writes", "c2 writes", "c2 reads")]
    [InlineData(true, "split", "c1 writes", "c2 writes", "c1 reads")]
    [InlineData(false, "unplug")]
    [InlineData(false)]
    public void Only_a_read_behind_the_cut_refutes_the_vendor(bool isRight, params string[] moves) =>
        Assert.Equal(isRight, LimitsExercises.CheckVendor(moves).IsRight);

    [Theory, InlineData(1, 0.2), InlineData(4, 0.2), InlineData(2, 0.5)]
    public void Lone_attacks_are_as_frequent_as_the_formula_says(int messengers, double loss)
    {
        var (alone, together) = LimitsFigures.MeasureAttackRates(messengers, loss);

        Assert.Equal(loss * Math.Pow(1 - loss, messengers - 1), alone, tolerance: 0.04);
        Assert.Equal(Math.Pow(1 - loss, messengers), together, tolerance: 0.05);
    }

    [Fact]
    public void The_exercise_accepts_only_a_rule_that_moves_the_weak_spot()
    {
        var moved = LimitsExercises.CheckGenerals(general => general.Received >= 1);

        Assert.True(moved.IsRight);
        Assert.Contains("Messenger 2 of 4 is lost", moved.Reason);
        Assert.Contains("B attacks alone", LimitsExercises.CheckGenerals(TwoGenerals.AttackIfAllArrived).Reason);
        Assert.Contains("Nobody attacks", LimitsExercises.CheckGenerals(_ => false).Reason);
        Assert.False(LimitsExercises.CheckGenerals(_ => true).IsRight);
        Assert.False(LimitsExercises.CheckGenerals(_ => throw new InvalidOperationException()).IsRight);
    }

    [Fact]
    public void Numbers_that_make_no_sense_are_refused()
    {
        Assert.Contains("give 1 to 100", Assert.Throws<ArgumentException>(() => TwoGenerals.Explore(0)).Message);
        Assert.Contains("give 1 to 100", Assert.Throws<ArgumentException>(() => TwinRuns.OfGenerals(-1)).Message);
        Assert.Contains("from 0 to 1", Assert.Throws<ArgumentException>(() => LimitsFigures.LoneAttacks(20)).Message);
    }

    private static bool LookAlike(string script) =>
        TileSketch.Within(StageRecording.Of(typeof(CapStage), StageScript.Read(script)).Run.Stage.Picture)
            .OfType<TextView>().Any(text => text.Text.Contains("the same", StringComparison.Ordinal));
}
