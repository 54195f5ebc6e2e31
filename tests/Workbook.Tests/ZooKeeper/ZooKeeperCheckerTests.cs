using Workbook.ZooKeeper;

namespace Workbook.Tests.ZooKeeper;

/// <summary>The checker notices a tree or a watch that is changed behind its back.</summary>
public sealed class ZooKeeperCheckerTests
{
    [Fact]
    public void A_wrong_version_in_a_reply_is_a_violation() => Assert.Equal("Specification", FindViolation(zk =>
    {
        var tree = zk.Server("s1").Tree;
        tree.Put("/a", tree["/a"]! with { Version = 7 });
        zk.GetData("/a");
    }));

    [Fact]
    public void An_event_that_has_not_happened_is_a_violation() => Assert.Equal("Specification", FindViolation(zk =>
    {
        var watch = new Watch();
        zk.DoAndWait("c1", client => client.Exists("/a", watch));
        watch.Fire(new("/a", EventKind.Deleted));
        zk.GetData("/a");
    }));

    [Fact]
    public void A_znode_that_outlives_its_session_is_unsafe() => Assert.Equal("Ephemeral znodes", FindViolation(zk =>
    {
        var tree = zk.Server("s1").Tree;
        tree.Put("/a", tree["/a"]! with { Owner = zk["c1"].Session });
        zk.DoAndWait("c1", client => client.Close());
    }));

    private static string? FindViolation(Action<ZooKeeperCluster> story) =>
        new ZooKeeperCluster(1, 1).Create("/a").Play(story).Property;
}
