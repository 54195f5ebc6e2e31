using Workbook.Sim;
using Workbook.Transactions;

namespace Workbook.Tests.Transactions;

public sealed class TransactionLessonTests
{
    [Fact]
    public void A_crash_at_any_moment_leaves_all_or_nothing()
    {
        var lines = TransactionExamples.TryEveryCrash().ToText()
            .Split('\n', StringSplitOptions.RemoveEmptyEntries)[3..];
        Assert.Equal(3, lines.Length);
        Assert.All(lines, line => Assert.EndsWith(" 0", line.TrimEnd()));
    }

    [Fact]
    public void A_lock_keeps_a_reader_waiting_for_the_machine_or_for_an_election()
    {
        Assert.InRange(TransactionExamples.MeasureBlocking(5.Seconds()).TotalSeconds, 5, 5.1);
        Assert.InRange(TransactionExamples.MeasureBlocking(5.Seconds(), replicas: 3).TotalSeconds, 0.1, 1);
    }

    [Fact]
    public void A_record_that_is_not_locked_can_be_read_while_the_coordinator_is_away() =>
        Assert.InRange(TransactionExamples.MeasureBlocking(5.Seconds(), record: "u").TotalMilliseconds, 1, 4);

    [Theory]
    [InlineData(0.05, 328, 3219)]
    [InlineData(0.5, 286, 668)]
    [InlineData(1.0, 250, 333)]
    public void Locking_at_first_use_pays_when_few_need_the_record(double share, double simple, double atFirstUse)
    {
        Assert.Equal(simple, TransactionFigures.MeasureThroughput(share, usesSimpleLocking: true), simple * 0.1);
        Assert.Equal(
            atFirstUse, TransactionFigures.MeasureThroughput(share, usesSimpleLocking: false), atFirstUse * 0.1);
    }

    [Fact]
    public void Exercises_say_why_an_answer_is_not_right_yet()
    {
        Assert.True(TransactionExercises.CheckOrders("x y", "y z", "x z").IsRight);
        Assert.Contains(
            "forever", TransactionExercises.CheckOrders("x y", "y z", "z x").Reason, StringComparison.Ordinal);
        Assert.False(TransactionExercises.CheckOrders("x y").IsRight);
        Assert.True(TransactionExercises.CheckDone(4, 5).IsRight);
        Assert.Contains(
            "No decision is on", TransactionExercises.CheckDone(3, 4, 5).Reason, StringComparison.Ordinal);
        Assert.False(TransactionExercises.CheckDone(5).IsRight);
        Assert.False(TransactionExercises.CheckDone(0).IsRight);
        Assert.True(TransactionExercises.CheckOutOfTime("T1 0-3: w x 1\nT2 4-5: r x 0").IsRight);
        Assert.Contains(
            "is strictly serializable",
            TransactionExercises.CheckOutOfTime("T1 0-3: w x 1\nT2 2-5: r x 0").Reason,
            StringComparison.Ordinal);
        Assert.Contains(
            "no serial order", TransactionExercises.CheckOutOfTime("T1: r x 7").Reason, StringComparison.Ordinal);
        Assert.False(TransactionExercises.CheckOutOfTime("what?").IsRight);
        Assert.Contains(
            "no record q",
            Assert.Throws<ArgumentException>(() => new TransactionCluster().ServerOf("q")).Message,
            StringComparison.Ordinal);
    }
}
