using Workbook.Check;
using Workbook.Sim;
using Workbook.Spanner;

namespace Workbook.Tests.Spanner;

public sealed class SpannerLessonTests
{
    [Fact]
    public void A_deposed_Spanner_leader_does_not_announce_a_write_that_it_has_lost() => Assert.Null(new SpannerStage
    {
        Script = "10ms c2 read x; 11ms cut A1 A3; 12ms cut A1 A2; 60ms c1 write x; 1000ms heal A1 A3",
    }.Visit().Message);

    [Fact]
    public void A_transfer_and_a_local_read_have_a_caption_for_each_step()
    {
        Assert.Equal(4, SpannerExamples.RunTwoGroupTransfer().SpaceTime().Callouts.Count);
        Assert.Equal(4, SpannerExamples.RunLocalRead().SpaceTime().Callouts.Count);
    }

    /// <summary>
    /// Twice the error, whatever the clock's own error is; and the way to the leader and back.
    /// </summary>
    [Theory]
    [InlineData(5, 0.8)]
    [InlineData(5, -0.8)]
    [InlineData(10, 0.0)]
    [InlineData(100, 0.0)]
    public void A_writer_waits_for_twice_the_error(int error, double ahead) =>
        Assert.InRange(
            SpannerExamples.MeasureWrite(error.Milliseconds(), ahead).TotalMilliseconds, 2 * error, (2 * error) + 4);

    [Fact]
    public void Clocks_may_lie_by_as_much_as_both_sides_allow_for()
    {
        Assert.Equal(
            [0, 0, 1], new double[] { 6, 10, 14 }
                .Select(apart => SpannerFigures.CountStaleReads(apart, SpannerRules.All)));
        Assert.Equal(1, SpannerFigures.CountStaleReads(8, SpannerRules.All with { CommitWait = false }));
    }

    [Fact]
    public void A_replica_that_was_cut_off_answers_late_and_not_wrongly() =>
        Assert.Equal(Verdict.Yes, SpannerExamples.RunLocalRead().History.IsStrictlySerializable().Verdict);

    [Fact]
    public void A_dead_coordinator_blocks_only_until_the_next_election()
    {
        Assert.InRange(SpannerExamples.MeasureBlocking(5.Seconds(), 1).TotalSeconds, 5, 5.2);
        Assert.InRange(SpannerExamples.MeasureBlocking(5.Seconds(), 3).TotalSeconds, 0.1, 1);
        Assert.InRange(SpannerExamples.MeasureBlocking(100.Seconds(), 1).TotalSeconds, 100, 100.2);
    }

    [Fact]
    public void Exercises_say_why_an_answer_is_not_right_yet()
    {
        Assert.True(SpannerExercises.CheckTimestamp(17).IsRight);
        Assert.All([10, 15, 16, 18], time => Assert.False(SpannerExercises.CheckTimestamp(time).IsRight));
        Assert.True(SpannerExercises.CheckSafe(10, 24).IsRight);
        Assert.Contains("may be written", SpannerExercises.CheckSafe(10, 25).Reason, StringComparison.Ordinal);
        Assert.False(SpannerExercises.CheckSafe(10).IsRight);
        Assert.False(SpannerExercises.CheckSafe(0, 10, 24).IsRight);
        Assert.Contains(
            "no record q",
            Assert.Throws<ArgumentException>(() => new SpannerCluster().GroupOf("q")).Message,
            StringComparison.Ordinal);
    }
}
