using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Tests.ShardedKeyValue;

public sealed class ShardedKeyValueStoriesTests
{
    [Fact]
    public void A_value_is_there_wherever_its_shard_goes()
    {
        var store = new ShardedKeyValueCluster(groups: 3, seed: 7)
            .Join(1)
            .Put("x", "1")
            .Join(2)
            .Append("x", "2")
            .Join(3)
            .Leave(1, 2)
            .Append("x", "3");
        Assert.Equal("123", store.Get("x"));
        Assert.Null(store.RunFor(1.Seconds()).DescribePendingMove());
        Assert.All(
            store.Groups.SelectMany(group => group.Servers), server => Assert.Empty(store[server].OutgoingShards));
    }

    [Fact]
    public void Two_groups_that_wait_for_each_other_both_go_on()
    {
        var store = new ShardedKeyValueCluster(groups: 2).Join(1, 2).Put("x", "1").Put("1", "2");
        var (first, second) = (store.LatestConfiguration.Shards[0].Number, store.LatestConfiguration.Shards[9].Number);
        Assert.NotEqual(first, second);
        store.Move(0, second).Move(9, first).RunFor(1.Seconds());
        Assert.Null(store.DescribePendingMove());
        Assert.Equal(("1", "2"), (store.Get("x"), store.Get("1")));
    }

    [Fact]
    public void A_script_cannot_name_a_shard_or_add_a_group_that_does_not_exist()
    {
        Group[] wrongGroups = [new(9, []), new(9, ["q"]), new(0, ["2a"]), new(2, ["1a"])];
        var store = new ShardedKeyValueCluster(replicas: 1).Join(1).Put("x", "1");
        var admin = store.Run.Process<Administrator>("admin");
        var driven = new DrivenCluster(replicas: 1);

        Assert.Throws<ArgumentException>(() => { _ = admin.Move(10, 1); });
        Assert.Throws<ArgumentException>(() => driven.RunMover("m1", mover => mover.Move(-1, 1)));
        foreach (var group in wrongGroups)
        {
            Assert.Throws<ArgumentException>(() => { _ = admin.Join(group); });
            Assert.Throws<ArgumentException>(() => driven.RunMover("m1", mover => mover.Join(group)));
        }

        Assert.Equal("1", store.Join(2).Quiesce().Get("x"));
        driven.RunMover("m1", mover => mover.Move(0, 2)).Quiesce();
    }

    [Fact]
    public void Unknown_groups_and_shards_are_refused()
    {
        var store = new ShardedKeyValueCluster(groups: 2, replicas: 1);
        Assert.Contains(
            "There is no group 3; there are 1 to 2", Assert.Throws<ArgumentException>(() => store.Join(3)).Message);
        Assert.Contains("There is no shard 10", Assert.Throws<ArgumentException>(() => store.Move(10, 1)).Message);
        Assert.Contains(
            "1 to 9 servers", Assert.Throws<ArgumentException>(() => new ShardedKeyValueCluster(replicas: 0)).Message);
    }
}
