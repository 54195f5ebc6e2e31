using Workbook.Aurora;
using Workbook.ChainReplication;
using Workbook.Clusters;
using Workbook.Cops;
using Workbook.Craq;
using Workbook.Dynamo;
using Workbook.Frangipani;
using Workbook.Gfs;
using Workbook.KeyValue;
using Workbook.Memcache;
using Workbook.Paxos;
using Workbook.Pbft;
using Workbook.Rpc;
using Workbook.ShardedKeyValue;
using Workbook.Sim;
using Workbook.Spanner;
using Workbook.Sundr;
using Workbook.VirtualMachineFt;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Systems;

/// <summary>Overlapping calls on one client get right answers, and the run passes.</summary>
public sealed class OverlappingCallTests
{
    private static readonly string[] Names = ["a", "b", "c", "d"];

    /// <summary>On this network, a message often overtakes a whole round trip.</summary>
    private static readonly NetworkOptions Uneven = new() { Delay = Delay.Uniform(TimeSpan.Zero, 5.Milliseconds()) };

    [Fact]
    public void Every_store_keeps_the_order_of_the_calls()
    {
        PlayStore(seed => new RpcCluster(seed: seed));
        PlayStore(seed => new KeyValueCluster(seed: seed));
        PlayStore(seed => new ShardedKeyValueCluster(seed: seed).Join(1));
        PlayStore(seed => new DrivenCluster(seed: seed));
        PlayStore(seed => new MultiPaxosCluster(seed: seed));
        PlayStore(seed => new ChainCluster(seed: seed));
        PlayStore(seed => new CraqCluster(seed: seed));
        PlayStore(seed => new AuroraCluster(seed: seed));
        PlayStore(seed => new PbftCluster(seed: seed));
    }

    [Fact]
    public void COPS_keeps_the_order_of_the_calls() => Play(seed =>
        new CopsCluster(seed: seed).DoAndWait("c1", client => ForAllNames(async name =>
        {
            var write = client.Put("x", name);
            Assert.Equal(name, await client.Get("x"));
            await Task.WhenAll(write, client.GetTransaction("x", "y"), client.Put("y", name));
        })));

    [Theory, InlineData(SundrDesign.StrawMan), InlineData(SundrDesign.Serialized), InlineData(SundrDesign.Concurrent)]
    public void SUNDR_keeps_the_order_of_the_calls(SundrDesign design) => Play(seed =>
        new SundrCluster(design, seed: seed, network: Uneven).DoAndWait("A", user => ForAllNames(async name =>
        {
            var write = user.Write("f", name);
            Assert.Equal(name, await user.Read("f"));
            await write;
        })));

    [Fact]
    public void ZooKeeper_keeps_the_order_of_the_calls_and_every_addition() => Play(seed =>
        new ZooKeeperCluster(seed: seed).Create("/x").Create("/sum", "0").DoAndWait("c1", async client =>
        {
            await ForAllNames(async name =>
            {
                var write = client.SetData("/x", name);
                Assert.Equal(name, (await client.GetData("/x")).Data);
                await Task.WhenAll(write, client.Add("/sum"));
            });
            Assert.Equal("4", (await client.GetData("/sum")).Data);
        }));

    [Fact]
    public void Dynamo_keeps_every_put_item_and_addition() => Play(seed =>
        new DynamoCluster(seed: seed, network: Uneven).DoAndWait("c1", async client =>
        {
            await client.AddToCart("old");
            await ForAllNames(name => Task.WhenAll(
                client.Put("x", name), client.Get("x"), client.AddToCounter("n", 1), client.AddToCounter("n", 0),
                client.AddToCart(name), client.RemoveFromCart("old")));
            Assert.Equal(Names, (await client.Get("x")).Values.Order());
            Assert.Equal(Names, (await client.ViewCart()).Order());
            Assert.Equal(4, await client.AddToCounter("n", 0));
        }));

    [Fact]
    public void A_web_server_reads_its_own_writes() => Play(seed =>
        new MemcacheCluster(seed: seed, network: Uneven).DoAndWait("c1", server => ForAllNames(async name =>
        {
            await Task.WhenAll(server.Read(name), server.Write(name, "new"), server.Read("k"), server.Write("k", name));
            Assert.Equal("new", await server.Read(name));
            Assert.Contains(await server.Read("k"), Names);
        })));

    [Fact]
    public void GFS_keeps_every_record_and_write() => Play(seed =>
        new GfsCluster(seed: seed, network: Uneven).DoAndWait("c1", async client =>
        {
            await ForAllNames(name => Task.WhenAll(client.Append("/log", name), client.ReadRecords("/log")));
            var (records, _) = await client.ReadRecords("/log");
            Assert.Equal(Names, records!.Select(record => record.Text).Order());

            await Task.WhenAll(client.Write("/f", 0, [1, 2]), client.Write("/f", 2, [3]), client.Read("/f", 0, 3));
            Assert.Equal([1, 2, 3], Assert.IsType<ChunkData>(await client.Read("/f", 0, 3)).Bytes);

            await Task.WhenAll(
                client.Write("/f", 0, [4]), client.Write("/f", 0, [5]), client.Append("/log", "e"),
                client.SendOrder(new Workbook.Gfs.Snapshot("/log", "/copy")), client.ReadRecords("/copy"));
            Assert.InRange((await client.ReadRecords("/copy")).Records!.Count, 4, 5);
        }));

    [Fact]
    public void Frangipani_keeps_every_file() => Play(seed =>
    {
        const int Photos = FrangipaniCluster.Photos;
        const int Trash = FrangipaniCluster.Trash;
        var fs = new FrangipaniCluster(seed: seed, network: Uneven);
        fs.Do("ws2", machine => ForAllNames(name => Task.WhenAll(machine.List(Trash), machine.Remove(Photos, "z"))));
        fs.DoAndWait("ws1", machine => ForAllNames(async name =>
        {
            Assert.Single(await Task.WhenAll(machine.Create(Photos, name), machine.Create(Photos, name)), true);
            await Task.WhenAll(machine.Read(Photos, name), machine.Write(Photos, name, name), machine.Sync());
            await Task.WhenAll(machine.List(Trash), machine.Move(Photos, Trash, name));
        }));

        Assert.Equal(Names, Names.Select(name => fs.Read($"trash/{name}", "ws2")));
        Assert.Equal("", fs.List("photos", "ws2"));
        return fs;
    });

    [Fact]
    public void A_snapshot_of_Spanner_sees_whole_transactions() => Play(seed =>
        new SpannerCluster(seed: seed).RunUntilLeaders().DoAndWait("c1", client => ForAllNames(async _ =>
        {
            Assert.True(await client.Run(async transaction =>
            {
                transaction.Put("x", await transaction.Get("x") - 1);
                transaction.Put("y", await transaction.Get("y") + 1);
            }));
            var snapshots = await Task.WhenAll(client.ReadSnapshot(["x", "y"]), client.ReadSnapshot(["y", "x"]));
            Assert.All(snapshots, values => Assert.Equal(20, values!.Sum()));
        })));

    [Fact]
    public void A_virtual_machine_answers_each_request_once() => Play(seed =>
    {
        var pair = new FtCluster(seed: seed);
        var first = pair.Request();
        List<int> answers = [];

        pair.Run.Ask(new("c1", "ask four times", async process =>
        {
            await ForAllNames(async _ => answers.Add(await ((FtClient)process).Request()));
            return "done";
        }));
        pair.RunFor(1.Seconds());

        Assert.Equal(Enumerable.Range(first + 1, 4), answers);
        return pair;
    });

    private static Task ForAllNames(Func<string, Task> script) => Task.WhenAll(Names.Select(script));

    private static void PlayStore<T>(Func<ulong, T> createStore) where T : StoreCluster<T> => Play(seed =>
        createStore(seed).Do("c1", client => client.Put("x", "a")).DoAndWait("c1", async client =>
        {
            var replies = await Task.WhenAll(client.Get("x"), client.Put("x", "b"), client.Get("x"));
            Assert.Equal(("a", "b"), (replies[0].Value, replies[2].Value));
        }));

    private static void Play<T>(Func<ulong, T> runScript) where T : Cluster<T>
    {
        for (var seed = 1UL; seed <= (ulong)Seeds.Count(3); seed++)
            Assert.Null(runScript(seed).Play(cluster => cluster.Quiesce()).Message);
    }
}
