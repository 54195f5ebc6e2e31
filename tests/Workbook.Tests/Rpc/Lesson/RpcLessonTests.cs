using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Tests.Rpc;

public sealed class RpcLessonTests
{
    [Theory]
    [InlineData(5, "nothing to forget")]
    [InlineData(12, "lost")]
    [InlineData(125, "how does the server know")]
    [InlineData(130, "✓")]
    [InlineData(200, "earlier")]
    public void A_reply_may_be_forgotten_when_the_server_knows_that_it_was_heard(int moment, string reason) =>
        Assert.Contains(reason, RpcExercises.CheckForget(moment.Milliseconds()).ToString(), StringComparison.Ordinal);
}
