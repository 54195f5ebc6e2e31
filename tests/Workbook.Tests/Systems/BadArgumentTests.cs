using Workbook.Bitcoin;
using Workbook.Cops;
using Workbook.Craq;
using Workbook.Dynamo;
using Workbook.Frangipani;
using Workbook.KeyValue;
using Workbook.Memcache;
using Workbook.Raft;
using Workbook.Rpc;
using Workbook.Sim;
using Workbook.Spanner;
using Workbook.Sundr;
using Workbook.ZooKeeper;

namespace Workbook.Tests.Systems;

/// <summary>A bad argument gets one sentence, and reaches no server.</summary>
public sealed class BadArgumentTests
{
    [Fact]
    public void A_client_sends_no_null_as_a_key_or_a_value() => AssertRefused(
        "can't be null",
        () => new KeyValueCluster(3).DoAndWait("c1", client => client.Get(null!)),
        () => new KeyValueCluster(3).DoAndWait("c1", client => client.Put("x", null!)),
        () => new KeyValueCluster(3).DoAndWait("c1", client => client.Append(null!, "1")),
        () => new KeyValueCluster(3).DoAndWait("c1", client => client.CompareAndSet("x", null!, "1")),
        () => new CraqCluster().TryGetAt(null!, "s1"),
        () => new CopsCluster().Put("x", null!),
        () => new DynamoCluster().DoAndWait("c1", client => client.Get(null!)),
        () => new DynamoCluster().DoAndWait("c1", client => client.Put("x", null!)),
        () => new DynamoCluster().DoAndWait("c1", client => client.Put(null!, "1")),
        () => new DynamoCluster().DoAndWait("c1", client => client.TryPut(null!, "1")),
        () => new FrangipaniCluster().Create("photos/a").Write("photos/a", null!),
        () => new FrangipaniCluster().DoAndWait("ws1", station => station.Write(FrangipaniCluster.Photos, "a", null!)),
        () => new MemcacheCluster().Write("k", null!),
        () => new RaftCluster(3).Start(null!),
        () => new SundrCluster().DoAndWait("A", user => user.Write("f", null!)),
        () => new ZooKeeperCluster().Create("/a", null!),
        () => new ZooKeeperCluster().Create("/a").SetData("/a", null!));

    [Fact]
    public void A_negative_time_or_count_is_refused() => AssertRefused(
        "0 or more",
        () => new BitcoinCluster().RunUntilBlocks(-1),
        () => new CraqCluster().TryGetAt("x", "s1", new Consistency(Versions: -1, Age: TimeSpan.Zero)),
        () => new CraqCluster().TryGetAt("x", "s1", new Consistency(Versions: 0, Age: -1.Seconds())),
        () => new MemcacheCluster().ReadSteadily("k", perSecond: 10, during: -1.Seconds()),
        () => new RpcCluster().SlowRequests("c1", by: -1.Seconds(), during: 1.Seconds()),
        () => new RpcCluster().SlowRequests("c1", by: 1.Seconds(), during: -1.Seconds()),
        () => new SpannerCluster().RunUntilLeaders().ReadSnapshot(["x"], past: -1.Seconds()));

    [Fact]
    public void A_bad_path_is_not_reported_as_a_missing_file() => AssertRefused(
        "is no file",
        () => new FrangipaniCluster().Create("photos/a").Find("photos/a"),
        () => new FrangipaniCluster().Create("photos/a b").Find("a b"),
        () => new SundrCluster().Write("A", "f", "1").Read("B", "/A/f"));

    private static void AssertRefused(string words, params Action[] mistakes) =>
        Assert.All(mistakes, mistake => Assert.Contains(words, Assert.Throws<ArgumentException>(mistake).Message));
}
