using Workbook.Aurora;
using Workbook.ChainReplication;
using Workbook.Dynamo;
using Workbook.Ethereum;
using Workbook.Farm;
using Workbook.Frangipani;
using Workbook.Sim;
using Workbook.Sundr;

namespace Workbook.Tests.Systems;

/// <summary>A cluster reports a command that was refused.</summary>
public sealed class RefusedVerbTests
{
    [Theory]
    [InlineData("D")]
    [InlineData("A1")]
    [InlineData("")]
    public void An_unknown_zone_is_refused(string zone) =>
        Assert.Throws<ArgumentException>(() => new AuroraCluster().CrashZone(zone));

    [Fact]
    public void A_refused_server_is_not_listed()
    {
        var chain = new ChainCluster(servers: 3);

        Assert.Throws<ArgumentException>(() => chain.Add("c1"));
        Assert.Equal(3, chain.Servers.Count);
    }

    [Fact]
    public void A_paused_node_takes_no_change_of_the_ring()
    {
        var dynamo = new DynamoCluster(nodes: 5).Pause("A");

        Assert.Throws<ArgumentException>(() => dynamo.Leave("E"));
        Assert.Throws<ArgumentException>(() => dynamo.Join("F"));
        Assert.Equal(6, dynamo.Join("F", via: "B").Ring.Nodes.Count);
    }

    [Fact]
    public void A_node_that_is_down_or_paused_takes_no_transaction()
    {
        var world = new EthereumCluster(nodes: 3).Crash("n2").Pause("n3");
        var payment = world.Alice.Sign(world.Bob.Address, [], 1.Ethers());

        Assert.Throws<InvalidOperationException>(() => world.Submit(payment, "n2"));
        Assert.Throws<InvalidOperationException>(() => world.Submit(payment, "n3"));
    }

    [Fact]
    public void An_aborted_transaction_is_reported()
    {
        var farm = new FarmCluster().Do("C2", machine => machine.Run(FarmStories.Increment));

        Assert.Throws<InvalidOperationException>(() => farm.Transact("C1", async transaction =>
        {
            await FarmStories.Increment(transaction);
            await farm["C1"].Sleep(1.Milliseconds());
        }));
        Assert.True(farm.TryTransact("C1", FarmStories.Increment));
    }

    [Fact]
    public void A_forbidden_write_is_reported_even_if_nobody_awaits_it() =>
        Assert.Throws<ArgumentException>(() => new SundrCluster().DoAndWait("B", user =>
        {
            _ = user.Write("A/f", "hacked");
            return Task.CompletedTask;
        }));

    [Fact]
    public void A_block_that_is_no_directory_is_refused()
    {
        Func<Workstation, Task>[] scripts =
        [
            station => station.List(0), station => station.Create(0, "a"), station => station.Remove(3, "a"),
            station => station.Read(0, "a"), station => station.Write(0, "a", "b"), station => station.Move(1, 0, "a"),
        ];

        Assert.All(scripts, script =>
            Assert.Throws<ArgumentException>(() => new FrangipaniCluster().DoAndWait("ws1", script)));
    }

    [Fact]
    public void A_file_is_neither_created_nor_removed_twice()
    {
        var fs = new FrangipaniCluster().Create("photos/x");
        Assert.Throws<ArgumentException>(() => fs.Create("photos/x", "ws2"));

        fs.Remove("photos/x");
        Assert.Throws<ArgumentException>(() => fs.Remove("photos/x", "ws2"));
    }
}
