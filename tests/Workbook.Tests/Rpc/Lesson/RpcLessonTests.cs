using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Tests.Rpc;

public sealed class RpcLessonTests
{
    [Theory]
    [InlineData(0.1)]
    [InlineData(0.4)]
    public void With_a_share_of_messages_lost_the_same_share_of_calls_is_done_again_and_none_where_calls_are_known(
        double loss)
    {
        Assert.Equal(
            loss,
            RpcFigures.MeasureDuplicateShare(loss, 5_000, RpcRules.All with { FilterDuplicates = false }),
            tolerance: 0.02);
        Assert.Equal(0, RpcFigures.MeasureDuplicateShare(loss, 500, RpcRules.All));
    }

    [Theory]
    [InlineData(5, "nothing to forget")]
    [InlineData(12, "lost")]
    [InlineData(125, "how does the server know")]
    [InlineData(130, "✓")]
    [InlineData(200, "earlier")]
    public void A_reply_may_be_forgotten_when_the_server_knows_that_it_was_heard(int moment, string reason) =>
        Assert.Contains(reason, RpcExercises.CheckForget(moment.Milliseconds()).ToString(), StringComparison.Ordinal);
}
