using Workbook.Clusters;
using Workbook.Rpc;
using Workbook.Sim;

namespace Workbook.Tests.Rpc;

/// <summary>A lock with versions, on networks that copy and delay messages.</summary>
public sealed class LockTests
{
    [Fact]
    public void A_put_that_the_network_has_copied_is_not_taken_for_a_failure()
    {
        var run = new Simulation(1, new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()), Duplication = 1 });
        var locks = new LockCluster(run, clients: 1);

        // Two replies answer the get. The third says that the put is done, and the fourth refuses
        // its copy.
        run.Plan([new LostMessageFault(default, RpcCluster.Server, "c1", 3)]);

        Assert.Null(((ICluster)locks).RunToCompletion(_ => locks.RunFor(1.Seconds())).Message);
    }

    [Theory]
    [InlineData(30)]
    [InlineData(300)]
    [InlineData(3000)]
    public void Locks_and_calls_work_on_a_slow_network(int milliseconds)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(milliseconds.Milliseconds()) };

        Assert.Null(new LockCluster(new(1, network), clients: 2).RunFor(40 * milliseconds.Milliseconds())
            .DescribeWaitingClient());
        Assert.Equal("ab", new RpcCluster(network: network).Append("x", "a").Append("x", "b").Get("x"));
    }
}
