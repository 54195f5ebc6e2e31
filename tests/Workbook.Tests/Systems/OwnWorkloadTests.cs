using Workbook.ChainReplication;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Cops;
using Workbook.Dynamo;
using Workbook.Ethereum;
using Workbook.Frangipani;
using Workbook.KeyValue;
using Workbook.Sim;
using Workbook.Sundr;
using Workbook.VirtualMachineFt;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Systems;

/// <summary>A reader's correct script passes, although it differs from our workloads.</summary>
public sealed class OwnWorkloadTests
{
    [Fact]
    public void Other_writes_may_spell_the_text_of_an_append()
    {
        AssertPasses(new KeyValueCluster(), store => store.Put("song", "la").Append("song", "la").Get("song"));
        AssertPasses(new ChainCluster(), chain => chain.Append("x", "1").Append("x", "10").Get("x"));
        AssertPasses(new ChainCluster(), chain => chain.Put("x", "a").Append("x", "b").Append("x", "ab").Get("x"));
    }

    [Fact]
    public void A_key_of_COPS_may_return_to_an_earlier_value() => AssertPasses(new CopsCluster(), cops =>
    {
        foreach (var status in new[] { "online", "away", "online" })
            cops.Put("status", status).RunFor(1.Seconds()).Get("status", "c2");
        Assert.Equal(Verdict.Yes, cops.History.IsCausal().Verdict);
    });

    [Theory]
    [InlineData("")]
    [InlineData("5")]
    public void A_script_may_use_the_names_of_our_examples(string text)
    {
        AssertPasses(new ZooKeeperCluster(), zk => zk.Create("/n", text));
        AssertPasses(new DynamoCluster(), dynamo => dynamo.AddToCart("milk").Put("cart", text));
    }

    [Fact]
    public void A_script_may_change_files_on_a_workstation() => AssertPasses(new FrangipaniCluster(), fs =>
    {
        fs.Create("photos/a").Create("photos/b").Write("photos/b", "old");
        fs.DoAndWait("ws1", machine => machine.Write(FrangipaniCluster.Photos, "a", "new")).Read("photos/a", "ws2");
        fs.DoAndWait("ws1", machine => machine.Move(FrangipaniCluster.Photos, FrangipaniCluster.Trash, "b"));
        Assert.Equal((null, "old"), (fs.Read("photos/b", "ws2"), fs.Read("trash/b", "ws2")));
    });

    [Theory]
    [InlineData("M/notes", "mine")]
    [InlineData("g/plan", "real")]
    [InlineData("g/plan", "fake")]
    public void An_intruder_may_write_as_long_as_nobody_is_fooled(string path, string text) =>
        AssertPasses(new SundrCluster(users: "A B M", groups: "g: A B", intruder: "M"), files =>
        {
            files.Write("A", "g/plan", "real").Read("B", "g/plan");
            files.Write("M", path, text).Read("B", path);
        });

    [Fact]
    public void An_interrupted_write_may_repeat_a_value() => AssertPasses(new SundrCluster(), files =>
    {
        files.Fork("C").Write("A", "f", "on").Read("B", "A/f");
        files.Write("A", "f", "off").RunFor(1.Seconds()).Isolate("A");
        files.Do("A", user => user.Write("f", "on")).RunFor(10.Milliseconds()).Crash("A").Heal().Restart("A");
        files.Read("A", "A/f");
    });

    [Fact]
    public void A_guest_need_not_answer_requests() => AssertPasses(
        new FtCluster(GuestProgram.Parse("main: wait\njump main")), pair => pair.RunFor(50.Milliseconds()));

    [Fact]
    public void Two_chains_need_not_agree() => AssertPasses(
        new EthereumCluster(nodes: 4, chainOf: node => node <= 2 ? 1UL : 2UL), chains => chains.RunForBlocks(2));

    [Theory]
    [InlineData("green tea")]
    [InlineData("-5%20 @home")]
    public void An_item_of_a_cart_may_have_any_name(string item)
    {
        AssertPasses(new DynamoCluster(), dynamo => dynamo.AddToCart(item).RemoveFromCart(item).AddToCart(item, "c2"));
        Assert.Equal([item], ObservedRemoveSet.Parse($"{ObservedRemoveSet.Empty.Add(item, "c1/1")}").Items);
    }

    private static void AssertPasses<T>(T cluster, Action<T> script)
        where T : Cluster<T> => Assert.Null(cluster.Play(_ =>
        {
            script(cluster);
            cluster.Quiesce();
        }).Message);
}
