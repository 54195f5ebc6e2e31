using Workbook.Bitcoin;
using Workbook.Cops;
using Workbook.Frangipani;
using Workbook.Memcache;
using Workbook.Sim;

namespace Workbook.Tests.Systems;

/// <summary>A cluster's members stay true to their summaries when machines crash.</summary>
public sealed class CrashedClusterTests
{
    [Fact]
    public void A_cluster_shows_its_state_while_a_server_is_down()
    {
        Assert.Contains("B1", new CopsCluster().Put("x", "1").Crash("B1").ToString(), StringComparison.Ordinal);
        Assert.Contains("petal", new FrangipaniCluster().Crash("petal").ToString(), StringComparison.Ordinal);
        Assert.False(new MemcacheCluster().Crash("west").IsQuiet);
        Assert.False(new MemcacheCluster(east: true).Crash("east").IsQuiet);
    }

    [Fact]
    public void New_links_and_hash_rates_outlast_a_reboot()
    {
        var cluster = new BitcoinCluster(options: new() { Peers = 4 });
        var hashRate = cluster["p1"].HashRate;

        cluster.Crash("p2").MultiplyHashRate(2).Rewire("p1", "p2").AddNewcomer("new", "p1");
        foreach (var name in cluster.Names) cluster.Crash(name).Restart(name);

        Assert.Equal<NodeId>(["p2", "new"], cluster["p1"].Neighbors);
        Assert.DoesNotContain(new NodeId("p1"), cluster["p3"].Neighbors);
        Assert.Equal(2 * hashRate, cluster["p1"].HashRate);
        Assert.Equal(2 * hashRate, cluster["p2"].HashRate);
    }
}
