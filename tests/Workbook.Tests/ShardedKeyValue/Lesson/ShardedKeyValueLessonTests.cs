using Workbook.ShardedKeyValue;

namespace Workbook.Tests.ShardedKeyValue;

public sealed class ShardedKeyValueLessonTests
{
    [Fact]
    public void When_a_group_is_dead_the_others_answer_for_their_own_shards() =>
        Assert.Equal([5, 5, 10], ShardedKeyValueExamples.CountAnswersWithDeadOwner());
}
