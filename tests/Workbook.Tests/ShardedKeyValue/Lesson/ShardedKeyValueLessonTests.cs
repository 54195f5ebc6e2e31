using Workbook.ShardedKeyValue;

namespace Workbook.Tests.ShardedKeyValue;

public sealed class ShardedKeyValueLessonTests
{
    [Fact]
    public void When_a_group_is_dead_the_others_answer_for_their_own_shards() =>
        Assert.Equal([5, 5, 10], ShardedKeyValueExamples.CountAnswersWithDeadOwner());

    [Fact, Slow]
    public void Six_to_nine_groups_are_no_better_than_five()
    {
        var one = ShardedKeyValueFigures.MeasureThroughput(1);
        foreach (var (groups, times) in new[] { (2, 2.0), (3, 2.5), (5, 5.0), (7, 5.0), (10, 10.0) })
            Assert.InRange(ShardedKeyValueFigures.MeasureThroughput(groups) / one, 0.96 * times, 1.04 * times);
    }
}
